"""Tests of the scripts that dump and restore a stack's own database, with mock programs."""

import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parents[2] / "Sources/Systems/Backups"

HOST = r"""
restic=restic factor=1 missing=84 differs=93 SERVICE=wiki_db
. "$0/stack-dumps.sh"
loading=./loading
docker() { echo "${CONTAINER:-first}"; }
restic() { printf '%s\n' '-- Engine: mariadb' 'CREATE TABLE page' '-- Dump completed'; }
save_dump() { echo saved; }
in_container() { if [ "$1" = ready ]; then echo mariadb; else cat > /dev/null; echo "$REPLY"; fi; }
"""

# Without the password, this server accepts a login as its anonymous user.
CONTAINER = r"""
MARIADB_ROOT_PASSWORD=right
mariadb() {
    case "$MYSQL_PWD $*" in
        right*CURRENT_USER*) echo root@localhost ;;
        *CURRENT_USER*) echo @localhost ;;
        right*DATABASES*) echo "$DATABASES" ;;
    esac
}
mariadb-dump() { echo "dump of ${*: -1}"; }
. "$0/dump-client.sh" dump mariadb
"""


class Dumps(unittest.TestCase):
    def setUp(self):
        self.directory = self.enterContext(tempfile.TemporaryDirectory())

    def bash(self, script):
        command = ["bash", "-c", script, SCRIPTS]
        return subprocess.run(command, cwd=self.directory, capture_output=True, text=True, check=False)

    def restore(self, backup, reply):
        return self.bash(f"{HOST} REPLY={reply} restore_stack_dump 1 dump.sql tern {backup} kept.sql")

    def test_half_loaded_data_is_not_dumped_until_a_restore_succeeds_or_the_container_is_replaced(self):
        self.assertEqual(self.restore("before-1", "error").returncode, 1)
        refused = self.bash(HOST + "save_stack_dump")
        self.assertEqual((refused.returncode, refused.stdout), (1, ""))
        self.assertEqual(self.bash(HOST + "CONTAINER=second save_stack_dump").stdout, "saved\n")
        self.assertEqual(self.restore("before-2", "loaded").returncode, 0)
        self.assertEqual(self.bash(HOST + "save_stack_dump").stdout, "saved\n")

    def test_a_repeated_restore_names_the_backup_of_the_first_attempt(self):
        self.restore("before-1", "error")
        self.restore("before-2", "error")
        self.assertIn("is in before-1", self.restore("before-3", "loaded").stderr)

    def test_the_anonymous_user_does_not_count_as_a_login(self):
        self.assertIn("dump of wiki", self.bash("DATABASES=wiki" + CONTAINER).stdout)

    def test_an_empty_dump_has_a_warning(self):
        self.assertIn("warning: the dump is empty", self.bash("DATABASES=mysql" + CONTAINER).stderr)
