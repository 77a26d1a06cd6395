"""Times outages, and measures throughput and memory."""

import re
import statistics
import subprocess
import tempfile
import time

from full_size.labs import HOSTS
from full_size.processes import say

from .lab import MEMBER_CERTIFICATE, PASSWORD, Ledgers, PostgresLab

OUTAGES = ["primary", "alone", "standby", "switchover"]
LEAVE = "curl -sf --unix-socket /run/trivet/agent.sock -d '{}' http://localhost/v1/postgres/leave"
PROGRAMS = "/var/lib/trivet/postgres/bin"
AS_POSTGRES = "setpriv --reuid=postgres --regid=postgres --clear-groups env -C /"
ON_CEPH = "/srv/trivet/pgbench"
HAPROXY = """defaults
  mode tcp
  timeout connect 5s
  timeout client 1m
  timeout server 1m
listen postgres
  bind 127.0.0.1:6432
  server primary {address}:5433
"""


def summary(values: list[float]) -> str:
    return f"{statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f}, n={len(values)})"


def outage(lab: PostgresLab, kind: str, runs: int) -> None:
    pauses = []
    with Ledgers(lab, seconds=600 * runs) as ledgers:
        for run in range(runs):
            primary = lab.await_health()
            victim = next(host for host in HOSTS if host != primary) if kind == "standby" else primary
            survivors = [host for host in HOSTS if host != victim or kind == "switchover"]
            for host in survivors if kind == "alone" else []:
                lab.on(host, "systemctl stop trivet-agent")
            ledgers.await_commits(HOSTS)
            start = time.time()
            if kind == "switchover":
                lab.on(victim, LEAVE)
            else:
                lab.control("kill", victim)
            ledgers.await_commits(survivors)
            pauses.append(ledgers.longest_pause(survivors, start))
            say(f"{kind} {run + 1}: {pauses[-1]:.2f} s without a commit, {victim} was lost or moved")
            for host in survivors:
                lab.on(host, "systemctl start trivet-agent")
            lab.control("start", "--all")
        lab.await_health()
    print(f"{kind}, seconds without a commit: {summary(pauses)}")


def pgbench(lab: PostgresLab, runs: int) -> None:
    """The client runs beside a standby. Through HAProxy it logs in with that member's certificate."""
    primary = lab.await_health()
    client = next(host for host in HOSTS if host != primary)
    router = f"PGHOST=10.77.255.1 PGUSER=forum PGPASSWORD={PASSWORD}"
    logins = {
        "HAProxy": f"PGHOST=127.0.0.1 PGPORT=6432 PGUSER=forum {MEMBER_CERTIFICATE}",
        "router": f"{router} PGSSLMODE=disable",
        "router, TLS to the client": f"{router} PGSSLMODE=require",
        "files on CephFS": "PGHOST=127.0.0.1 PGPORT=7432 PGUSER=postgres PGDATABASE=postgres",
    }
    rates: dict[str, list[float]] = {name: [] for name in logins}
    lab.on(client, f"install -d -o postgres {ON_CEPH}; {AS_POSTGRES} {PROGRAMS}/initdb -N -D {ON_CEPH}")
    lab.on(client, f"{AS_POSTGRES} {PROGRAMS}/pg_ctl start -D {ON_CEPH} -l {ON_CEPH}/log -o '-p 7432' < /dev/null")
    with tempfile.NamedTemporaryFile("w") as settings:
        print(HAPROXY.format(address=lab.address(primary)), file=settings, flush=True)
        haproxy = subprocess.Popen(lab.in_network(client, "haproxy", "-q", "-f", settings.name))
        try:
            for name in ("router", "files on CephFS"):
                lab.on(client, f"{logins[name]} {PROGRAMS}/pgbench --initialize --quiet --scale 8")
            for _ in range(runs):
                for name, login in logins.items():
                    output = lab.on(client, f"{login} {PROGRAMS}/pgbench --client 8 --time 5")
                    rates[name].append(float(re.findall(r"tps = ([0-9.]+)", output)[0]))
        finally:
            haproxy.terminate()
            lab.on(client, f"{AS_POSTGRES} {PROGRAMS}/pg_ctl stop -D {ON_CEPH} -m immediate; rm -rf {ON_CEPH}")
    for name, values in rates.items():
        share = statistics.median(values) / statistics.median(rates["HAProxy"])
        print(f"pgbench, {name}, transactions a second: {summary(values)}, {share:.2f} of HAProxy's")


def memory(lab: PostgresLab) -> None:
    """Adds up the processes' proportional set sizes, without shared memory."""
    lab.await_health()
    selections = {
        "PostgreSQL": "-x postgres",
        "Patroni": "-x patroni",
        "etcd": "-x etcd",
        "router": "-u trivet-postgres",
    }
    for host in HOSTS:
        sizes = {}
        for name, selection in selections.items():
            text = lab.on(
                host, f"for process in $(pgrep {selection}); do cat /proc/$process/smaps_rollup || true; done"
            )
            sizes[name] = sum(map(int, re.findall(r"^Pss_(?:Anon|File): +(\d+)", text, re.MULTILINE))) * 1024 // 10**6
        print(f"memory on {host}, MB: " + ", ".join(f"{name} {size}" for name, size in sizes.items()))
