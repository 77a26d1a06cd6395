services:
  app:
    environment: { SETTING: first }
    volumes: ["./local:/case/data"]
