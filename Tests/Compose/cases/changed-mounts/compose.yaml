# The edit gives a volume another target, and mounts a file inside another volume.
services:
  moved:
    image: ${IMAGES}/plain:1
    volumes: ["moved:/case/first"]
  added:
    image: ${IMAGES}/plain:1
    volumes:
      - ./data:/case/data
      # - ./app.conf:/case/data/app.conf:ro
volumes: { moved: {} }
