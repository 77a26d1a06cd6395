"""Stores notes in SQLite over one lasting connection.

/add/NOTE responds after the commit, /worker/PATH passes a request to the worker, and / lists all notes.
"""

import sqlite3
import threading
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

database = sqlite3.connect("/data/notes.sqlite3", timeout=30, isolation_level=None, check_same_thread=False)
database.executescript("PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL; CREATE TABLE IF NOT EXISTS notes (note)")
lock = threading.Lock()


def respond(path):
    if path.startswith("/worker/"):
        worker = HTTPConnection("worker", timeout=2)
        worker.request("GET", path.removeprefix("/worker"))
        return worker.getresponse().read().decode()
    with lock:
        if path.startswith("/add/"):
            database.execute("INSERT INTO notes VALUES (?)", [path.removeprefix("/add/")])
            return "saved"
        query = "PRAGMA integrity_check" if path == "/check" else "SELECT note FROM notes"
        return " ".join(row[0] for row in database.execute(query))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        body = respond(self.path).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("", 80), Handler).serve_forever()
