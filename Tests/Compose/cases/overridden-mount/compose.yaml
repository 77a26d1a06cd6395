# The override file replaces the mount with the same target, and keeps the other.
services:
  app:
    image: ${IMAGES}/plain:1
    volumes: ["data:/case/data", "other:/case/other"]
volumes: { data: {}, other: {} }
