# A named volume that only stands for a directory of the host.
services:
  app:
    image: ${IMAGES}/plain:1
    environment: { SETTING: first }
    volumes: ["data:/case/data"]
volumes:
  data:
    driver_opts: { type: none, o: bind, device: "${HOST_DIRECTORY}/bound" }
