#!/usr/bin/python3
"""Runs the main suite of MariaDB's own tests on a plain server, and those that pass there through a follower's node.

The script downloads Debian's tests and server, and chooses all tests that need no special server. It fails if a test
passes only on the plain server, unless mariadb_test.txt explains the difference. A follower that halts or reseeds is a
difference too. The script needs Debian, the MariaDB client and PyMySQL. Example:

    .ci/checks/mariadb_test.py alias join_outer
"""
import argparse
import collections
import contextlib
import functools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

import pymysql

CHECKS = pathlib.Path(__file__).resolve().parent
sys.path.append(str(CHECKS.parents[1] / "bench"))  # contains the harness

from harness import CHECKOUT, HOST, PASSWORD, USER, Cluster, Engine, Testbed, kill_trees, run, say, sql

RESULTS = CHECKOUT / "target" / "mariadb-test"
PROGRAMS = CHECKOUT / "target" / "mariadb-test-packages"
SERVER = PROGRAMS / "usr/sbin/mariadbd"
SUITE = PROGRAMS / "usr/share/mysql/mysql-test"
PACKAGES = ["mariadb-test", "mariadb-test-data", "mariadb-server-core", "mariadb-server", "libpcre2-posix3"]
FAULT = "A node has failed."
KNOWN_FAULT = "The followers halt"  # Only a cause that starts with these words explains a failed node.
UNEXPLAINED = "UNEXPLAINED"
# A few tests fill their tables row by row, and make more commits than all others together.
MAX_COMMITS = 1000
# These tests take minutes on a cluster: one updates a large table without a key, and one defines 1,200 views.
OTHER_LONG_TESTS = ["ctype_euckr", "precedence"]

# The recorded results depend on these settings, so both systems get them.
OPTIONS = ["--character-set-server=latin1", "--default-storage-engine=MyISAM", "--default-time-zone=SYSTEM",
           "--histogram-type=JSON_HB", "--key-buffer-size=1M", "--max-allowed-packet=16M", "--max-heap-table-size=1M",
           "--sort-buffer-size=256K", "--use-stat-tables=PREFERABLY"]

# The options of these included files only ask for features that both systems have.
USUAL_OPTIONS = {"have_innodb", "have_partition", "have_sequence"}

# A test is left out if it matches one of these patterns, or includes a file that does.
COMMAND = r"^\s*(--\s*)?"
SPECIAL_NEEDS = {
    "a special build or platform": r"include/(have_debug\w*|is_embedded|windows)\.inc",
    "a long run": r"include/(big_test|long_test)\.inc",
    "a restart": COMMAND + r"shutdown(_server)?\b",
    "replication or the binlog": r"include/(master-slave|rpl_init)\.inc|\b(reset master|change master|binlog events)\b",
    "a plugin": r"\bsoname\b",
    "other programs": COMMAND + r"(exec|system|perl)\b(?! versioning)",
    "the server's files": r"@@(global\.)?datadir|\b(data|xml) infile\b|\binto (out|dump)file\b|\bload_file\("
                          r"|\b(data|index) directory\b",
    "other system tables": r"\b(alter|drop|rename) table mysql\.",
}

SETUP = ["CREATE OR REPLACE USER root@localhost", "GRANT ALL ON *.* TO root@localhost WITH GRANT OPTION",
         "CREATE DATABASE IF NOT EXISTS sys", "CREATE DATABASE mtr", "CREATE TABLE mtr.probe (id INT)",
         "CREATE DEFINER = root@localhost PROCEDURE mtr.add_suppression(pattern TEXT) BEGIN END"]
SETTINGS = """SELECT variable_name, global_value, numeric_min_value IS NOT NULL FROM information_schema.system_variables
              WHERE read_only = 'NO' AND variable_name NOT RLIKE '^gtid|^rpl|max_dirty|sync_binlog|at_trx_commit'"""
ACCOUNTS = "SELECT user, host FROM mysql.global_priv WHERE user NOT LIKE 'shareddb%' AND user <> 'PUBLIC'"
STATISTICS = ["mysql.table_stats", "mysql.column_stats", "mysql.index_stats"]
# If the result of one of these queries differs after the cleanup, the next test gets a new system.
STATE = [SETTINGS, ACCOUNTS, "SHOW DATABASES", "SHOW CREATE DATABASE test", "SHOW TABLES FROM test", "SHOW GRANTS",
         "SHOW TABLES FROM mysql", "SELECT db, name FROM mysql.proc UNION SELECT db, name FROM mysql.event",
         "XA RECOVER", "SELECT * FROM mysql.db WHERE user NOT LIKE 'shareddb%'",
         " UNION ".join(f"SELECT table_name FROM {table}" for table in STATISTICS)]


def fetch():
    """Only unpacks the packages, because their installation would start a service."""
    if not PROGRAMS.exists():
        if os.getuid() == 0:
            run("apt-get", "update")
        with tempfile.TemporaryDirectory(dir=PROGRAMS.parent) as directory:
            run("apt-get", "download", *PACKAGES, cwd=directory)
            for package in os.listdir(directory):
                run("dpkg", "-x", package, "unpacked", cwd=directory)
            os.rename(f"{directory}/unpacked", PROGRAMS)


@functools.cache
def scan(file):
    """Returns the special needs of one file, and the files that it includes."""
    text = re.sub(r"(?m)^\s*(#|--\s*echo).*", "", file.read_text("latin-1").lower())
    needs = [need for need, pattern in SPECIAL_NEEDS.items() if re.search(pattern, text, re.MULTILINE)]
    endings = (".opt", "-master.opt", "-master.sh", ".cnf", ".combinations")
    if file.stem not in USUAL_OPTIONS and any(file.with_name(file.stem + ending).exists() for ending in endings):
        needs.append("server options")
    paths = (base / name for name in re.findall(r"\bsource\s+([\w./-]+)", text) for base in (file.parent, SUITE))
    return needs, sorted({path.resolve() for path in paths if path.is_file()})


def special_need(test):
    files = [SUITE / "main" / f"{test}.test"]
    for file in files:
        needs, included = scan(file)
        if needs:
            return needs[0]
        files += [other for other in included if other not in files]
    return None


def choose_tests():
    disabled = re.findall(r"(?m)^[\w-]+", (SUITE / "main/disabled.def").read_text())
    needs = {file.stem: special_need(file.stem) for file in SUITE.glob("main/*.test") if file.stem not in disabled}
    for need, count in collections.Counter(filter(None, needs.values())).most_common():
        print(f"{count} tests are left out because they need {need}")
    return sorted(test for test, need in needs.items() if not need)


def connect(port):
    return pymysql.connect(host=HOST, port=port, user=USER, autocommit=True, read_timeout=30)


def query(session, statement, *parameters):
    with session.cursor() as cursor:
        cursor.execute(statement, parameters or None)
        return set(cursor.fetchall())


class System:
    """A server with the accounts and databases that the tests expect."""

    def __init__(self, testbed, port):
        self._testbed, self._port = testbed, port
        with connect(self._port) as session:
            query(session, "CREATE OR REPLACE DATABASE test")
            self._initial = {statement: query(session, statement) for statement in STATE}

    def run_test(self, test):
        """Returns the differences from the recorded result, or an empty text if the test passes."""
        directory, recorded = self._testbed.directory / "var", SUITE / "main" / f"{test}.result"
        shutil.rmtree(directory, ignore_errors=True)
        (directory / "tmp").mkdir(parents=True)
        done = subprocess.run(
            ["timeout", str(self.TIMEOUT_SECONDS), PROGRAMS / "usr/bin/mariadb-test", "--no-defaults", "--silent",
             "--skip-ssl", "--protocol=tcp", f"--host={HOST}", f"--port={self._port}", f"--user={USER}",
             "--database=test", "--max-connect-retries=1", f"--logdir={directory}", f"--tmpdir={directory}/tmp",
             f"--character-sets-dir={SUITE.parent}/charsets", f"--test-file=main/{test}.test", *self.CLIENT_OPTIONS],
            cwd=SUITE, capture_output=True, check=False, env=os.environ | {
                "LD_LIBRARY_PATH": str(next(PROGRAMS.glob("usr/lib/*-linux-*"))), "LC_ALL": "C",
                "MASTER_MYPORT": str(self._port), "MASTER_MYSOCK": "unused.sock", "MYSQL_TEST_DIR": str(SUITE),
                "MYSQLTEST_VARDIR": str(directory), "MYSQL_TMP_DIR": f"{directory}/tmp"})
        # A managed engine runs with skip-name-resolve, so it names some clients by their address.
        for name, text in {"recorded": recorded.read_bytes(), "actual": done.stdout}.items():
            (directory / name).write_bytes(text.replace(HOST.encode(), b"localhost"))
        diff = subprocess.run(["diff", "-au", "recorded", "actual"], cwd=directory, capture_output=True).stdout
        failure = b"exit status %d\n%s" % (done.returncode, done.stderr) if done.returncode else b""
        return (failure + diff).decode("latin-1")

    def faults(self):
        """Describes the damage that a test has done beyond its output."""
        return ""

    def clean(self):
        """Removes the leftovers of a test. Returns whether the system has its initial state again."""
        with contextlib.suppress(pymysql.Error), connect(self._port) as session:
            if not self._changes(session):
                return True
            for name, value, is_number in self._initial[SETTINGS] - query(session, SETTINGS):
                query(session, f"SET GLOBAL {name} = {value if is_number else session.escape(value)}")
            for user, host in query(session, ACCOUNTS) - self._initial[ACCOUNTS]:
                query(session, *(("DROP USER %s@%s", user, host) if host else ("DROP ROLE %s", user)))
            for name, in query(session, "SHOW DATABASES") - self._initial["SHOW DATABASES"]:
                query(session, f"DROP DATABASE `{name.replace('`', '``')}`")
            query(session, "CREATE OR REPLACE DATABASE test")
            for table in STATISTICS:
                query(session, f"TRUNCATE {table}")
            if changes := self._changes(session):
                say(f"the cleanup has missed {changes[:3]}")
            return not changes
        return False

    def _changes(self, session):
        return [row for statement, rows in self._initial.items() for row in query(session, statement) ^ rows]


class Plain(System):
    NAME = "plain"
    TIMEOUT_SECONDS = 45
    CLIENT_OPTIONS = []

    def __init__(self, testbed):
        engine = Engine(testbed, SERVER, options=[
            *OPTIONS, "--skip-name-resolve=0", "--log-bin-trust-function-creators", f"--tmpdir={testbed.directory}"])
        self.pids = engine.pids
        zones = (SUITE.parent / "mysql_test_data_timezone.sql").read_text()
        run("mariadb", "--no-defaults", f"--socket={testbed.directory}/plain.sock", f"--user={USER}", "mysql",
            input=zones + ";".join([*SETUP, f"DROP USER root@'{HOST}'"]))
        super().__init__(testbed, engine.port)

    def run_test(self, test):
        before = self._commits()
        differences = super().run_test(test)
        if not differences and self._commits() - before > MAX_COMMITS:
            (RESULTS / self.NAME / f"{test}.long").touch()
        return differences

    def _commits(self):
        with connect(self._port) as session:
            return int(dict(query(session, "SHOW GLOBAL STATUS LIKE 'Binlog_commits'"))["Binlog_commits"])


class Follower(System):
    NAME = "follower"
    TIMEOUT_SECONDS = 150
    CLIENT_OPTIONS = ["--continue-on-error"]  # One refusal does not hide the rest of a test.

    def __init__(self, testbed):
        self._cluster = Cluster(testbed, engine_binary=SERVER, cache_classes=False, environment={
            "ENGINE_OPTIONS": " ".join(OPTIONS), "INIT_DB_NAME": "test", "LEADER_TIMEOUT": "5s",
            "JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1 -Xmn64m"})  # The optimizing compiler would take a core.
        self.pids = self._cluster.pids
        self._followers = self._cluster.followers()
        port = self._followers[0].port
        sql(port, ";".join(SETUP))
        super().__init__(testbed, port)
        self._logs = [testbed.enter_context(open(log, errors="replace")) for log in testbed.directory.glob("*.log")]
        for log in self._logs:
            log.read()

    def faults(self):
        """Waits for the followers. Returns the nodes' messages if one halts, reseeds or does not catch up."""
        deadline, messages = time.monotonic() + 300, ""  # Large updates of tables without a key apply slowly.
        while True:
            current = all(map(self._is_current, self._followers))
            messages += "".join(log.read() for log in self._logs)
            if re.search(r"the applier stopped|HALTED|RESEEDING| ERROR ", messages) or time.monotonic() > deadline:
                return f"{FAULT}\n{messages}"
            if current:
                return ""
            time.sleep(0.1)

    @staticmethod
    def _is_current(node):
        """A follower answers a strong read itself only if its engine has applied all commits."""
        with contextlib.suppress(pymysql.Error), connect(node.port) as session:
            query(session, "SELECT /* shareddb: consistency=strong */ * FROM mtr.probe")
            return query(session, "SELECT @@shareddb_last_engine") == {("local",)}
        return False


def run_tests(kind, tests):
    """Writes a file of differences for each test that has none yet. Returns the tests that pass."""
    (RESULTS / kind.NAME).mkdir(exist_ok=True)
    files = {test: RESULTS / kind.NAME / f"{test}.diff" for test in tests}
    pending = [test for test in tests if not files[test].exists()]
    while pending:
        with Testbed() as testbed:
            system, usable = kind(testbed), True
            testbed.callback(kill_trees, *system.pids())
            while pending and usable:
                test, started = pending.pop(0), time.monotonic()
                differences, faults = system.run_test(test), system.faults()
                usable = not faults and system.clean()
                files[test].write_text(faults + differences, "latin-1", "replace")
                outcome = "differs" if faults or differences else "passes"
                say(f"{kind.NAME}: {test} {outcome} ({time.monotonic() - started:.1f} s)")
    return [test for test in tests if files[test].stat().st_size == 0]


def known_differences():
    """Returns the last listed cause of each test."""
    groups = re.findall(r"(?m)^((?:[^#\s].*\n)+)((?: +.*\n)+)", (CHECKS / "mariadb_test.txt").read_text())
    return {test: " ".join(cause.split()) for cause, tests in groups for test in tests.split()}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tests", nargs="*", help="the tests to run; the default is all that need no special server")
    parser.add_argument("--resume", action="store_true", help=f"keep the results in {RESULTS}, and add the others")
    arguments = parser.parse_args()
    if not arguments.resume:
        shutil.rmtree(RESULTS, ignore_errors=True)
    RESULTS.mkdir(parents=True, exist_ok=True)
    fetch()
    if shutil.disk_usage("/dev/shm").free > 4 << 30:
        tempfile.tempdir = "/dev/shm"  # On a disk, the tests mostly wait for the syncs of their DDL.

    chosen = arguments.tests or choose_tests()
    expected = run_tests(Plain, chosen)
    print(f"{len(expected)} of {len(chosen)} tests pass on a plain server: {run(SERVER, '--version').split()[2]}")
    if not arguments.tests:
        long = sorted(file.stem for file in (RESULTS / Plain.NAME).glob("*.long")) + OTHER_LONG_TESTS
        print(f"{len(long)} of them take long on a cluster, and continue only if named: {' '.join(long)}")
        expected = [test for test in expected if test not in long]
    passed = run_tests(Follower, expected)

    known = known_differences()
    causes = collections.defaultdict(list)
    for test in expected:
        differences = (RESULTS / Follower.NAME / f"{test}.diff").read_text("latin-1")
        if differences.startswith(FAULT) and not known.get(test, "").startswith(KNOWN_FAULT):
            causes[FAULT].append(test)
        elif test not in passed:
            causes[known.get(test, UNEXPLAINED)].append(test)
        elif test in known:
            causes["These tests are listed, but pass."].append(test)
    for cause, tests in causes.items():
        print(f"{cause}\n    {len(tests)}: {' '.join(tests)}")
    print(f"{len(passed)} of {len(expected)} tests also pass through a follower; see {RESULTS}")
    sys.exit(1 if UNEXPLAINED in causes or FAULT in causes or not expected else 0)


if __name__ == "__main__":
    main()
