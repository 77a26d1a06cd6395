"""Runs the test suite of the driver psycopg through the router and directly, and compares the results."""

from collections import Counter
from xml.etree import ElementTree

from full_size.processes import Failure, say

from .lab import MEMBER_CERTIFICATE, PASSWORD, PostgresLab

INSTALL = """
export DEBIAN_FRONTEND=noninteractive
mkdir -p /root/psycopg && cd /root/psycopg
cat /etc/apt/sources.list /etc/apt/sources.list.d/*.list 2> /dev/null | sed -n 's/^deb /deb-src /p' > source.list
mv source.list /etc/apt/sources.list.d/zz-source.list
apt-get -qq update
apt-get -qq install --no-install-recommends python3-psycopg python3-psycopg-c python3-psycopg-pool python3-pytest \
    python3-anyio python3-tenacity python3-dnspython xz-utils
apt-get -qq source --download-only psycopg3
rm /etc/apt/sources.list.d/zz-source.list
tar -xf psycopg3_*.orig.tar.* --strip-components=1 --wildcards '*/tests' '*/pyproject.toml'
"""
# The tests that are left out measure time, or check the driver's type annotations.
SUITE = "timeout 1500 python3 -m pytest tests -q -m 'not timing and not mypy' --junit-xml=results.xml"
LOGINS = {
    "directly": f"{MEMBER_CERTIFICATE} PSYCOPG_TEST_DSN='host=127.0.0.1 port=5433 user=forum dbname=psycopg_test'",
    "through the router": f"PSYCOPG_TEST_DSN='host=10.77.255.1 user=forum password={PASSWORD} dbname=psycopg_test'",
}


def outcomes(report: str) -> dict[str, str]:
    results = {}
    for case in ElementTree.fromstring(report).iter("testcase"):
        marks = [child.tag for child in case if child.tag in ("failure", "error", "skipped")]
        results[f"{case.get('classname')}.{case.get('name')}"] = marks[0] if marks else "passed"
    return results


def compare(lab: PostgresLab) -> None:
    """The suite needs a superuser, so the lab's user is one meanwhile."""
    primary = lab.await_health()
    lab.on(primary, INSTALL)
    results = []
    for name, login in LOGINS.items():
        lab.trivet("db", "shell", "--root", stdin="ALTER ROLE forum SUPERUSER; CREATE DATABASE psycopg_test;")
        try:
            say(f"running psycopg's suite {name}")
            lab.on(primary, f"cd /root/psycopg; rm -f results.xml; {login} {SUITE} > '{name}.log' 2>&1 || true")
            results.append(outcomes(lab.on(primary, "cat /root/psycopg/results.xml")))
        finally:
            lab.trivet(
                "db", "shell", "--root", stdin="ALTER ROLE forum NOSUPERUSER; DROP DATABASE psycopg_test (FORCE);"
            )
        print(f"psycopg {name}: {dict(Counter(results[-1].values()))}")
    direct, routed = results
    differing = [test for test in sorted(direct | routed) if direct.get(test) != routed.get(test)]
    for test in differing:
        print(f"{test}: {direct.get(test)} directly, {routed.get(test)} through the router")
    broken = [test for test in differing if direct.get(test) == "passed"]
    if broken:
        raise Failure(f"{len(broken)} tests pass only directly; the logs are in /root/psycopg on {primary}")
