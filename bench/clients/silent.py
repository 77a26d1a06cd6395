"""One listener for `bench/silent`: silent.py NAME ADDRESS PORT COUNT DIRECTORY prints how many it held at once and 20 s later, the longest answer, and what was missing."""
import resource
import socket
import ssl
import sys
import threading
import time

name, address, port, count, work = sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4]), sys.argv[5]
resource.setrlimit(resource.RLIMIT_NOFILE, (count + 500, count + 500))
answers, missing, stop = [], 0, threading.Event()


def ask():
    """From another address, as a client that means it."""
    with socket.create_connection((address, port), 5, ("127.0.0.1", 0)) as plain:
        if name == "router":
            # Its greeting.
            return plain.recv(5)[4:] == b"\x0a"
        connection = plain
        if name in ("agent", "registry"):
            context = ssl.create_default_context(cafile=f"{work}/ca.pem")
            context.check_hostname = False
            if name == "agent":
                context.load_cert_chain(f"{work}/host.pem", f"{work}/host.key")
            connection = context.wrap_socket(plain)
        path = {"agent": "/healthz", "registry": "/v2/", "edge": "/"}[name]
        connection.sendall(f"GET {path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".encode())
        return connection.recv(9).startswith(b"HTTP/1.1")


def asking():
    global missing
    while not stop.wait(0.5):
        start = time.monotonic()
        try:
            assert ask()
            answers.append(time.monotonic() - start)
        except (OSError, AssertionError):
            missing += 1


asker = threading.Thread(target=asking)
asker.start()
silent = []
for number in range(count):
    one = socket.socket()
    one.setblocking(False)
    one.bind(("127.0.0.66", 0))
    one.connect_ex((address, port))
    silent.append(one)
    if number % 100 == 0:
        time.sleep(0.02)


def held():
    """As the listener's host sees it: connections from the silent address that neither side has closed."""
    with open("/proc/net/tcp") as table, open("/proc/net/tcp6") as other:
        rows = [line.split() for line in [*table, *other]]
    return sum(row[3] == "01" and row[1].endswith(f":{port:04X}") and "4200007F" in row[2] for row in rows)


first = held()
time.sleep(20)
last = held()
stop.set()
asker.join()
print(first, last, f"{max(answers, default=5):.2f}", missing)
