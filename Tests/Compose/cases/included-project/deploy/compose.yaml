services:
  app:
    image: ${IMAGES}/plain:1
    volumes: ["./app.conf:/case/app.conf:ro", "../pages:/case/pages:ro"]
