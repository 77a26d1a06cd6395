# The image declares a volume inside the mounted one, which therefore never gets those files.
services:
  app:
    image: ${IMAGES}/declaring:1
    environment: { SETTING: first }
    volumes: ["outer:/case"]
volumes: { outer: {} }
