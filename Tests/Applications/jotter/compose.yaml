# A web service and a worker with one SQLite file, written for one machine.
services:
  web:
    image: registry.internal:5000/python:3
    command: [/usr/bin/python3, /notes.py]
    stop_signal: SIGINT
    ports: ["8080:80"]
    volumes: ["data:/data", "./notes.py:/notes.py:ro"]
  worker:
    # It ignores SIGTERM, so it keeps the volume for ten seconds after the web service has stopped.
    image: registry.internal:5000/python:3
    command: [/usr/bin/python3, /notes.py]
    volumes: ["data:/data", "./notes.py:/notes.py:ro"]
volumes:
  data:
