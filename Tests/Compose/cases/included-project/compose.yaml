# Relative paths belong to the file that names them.
include: [deploy/compose.yaml]
services:
  extended:
    extends: { file: deploy/compose.yaml, service: app }
