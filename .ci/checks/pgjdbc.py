#!/usr/bin/python3
"""Runs pgjdbc's own test suite on a plain PostgreSQL server and through a follower's node, and compares the results.

Both runs use a role with the privileges of DB_USER. The script fails if a test passes only on the plain server, unless
DIFFERENCES explains it. It needs Maven and psycopg2. Example: .ci/checks/pgjdbc.py /usr/lib/postgresql/15/bin
"""
import argparse
import collections
import fnmatch
import pathlib
import shutil
import subprocess
import sys
import xml.etree.ElementTree

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "bench"))  # contains the harness

from harness import CHECKOUT, HOST, PASSWORD, USER, Testbed, run, say, unprivileged_directory
from postgresql_systems import SharedDb, sql, try_sql

VERSION = "42.7.8"
SUITE = CHECKOUT / "target" / f"pgjdbc-{VERSION}"

# Patterns of test names, and the differences in docs/reference/postgresql.md that make those tests fail.
DIFFERENCES = {}


def fetch_suite():
    if not (SUITE / "pom.xml").exists():
        SUITE.mkdir(parents=True, exist_ok=True)
        run("mvn", "-B", "dependency:copy", f"-Dartifact=org.postgresql:postgresql:{VERSION}:tar.gz:jdbc-src",
            "-DoutputDirectory=.", cwd=SUITE)
        run("tar", "--extract", "--strip-components=1", f"--file=postgresql-{VERSION}-jdbc-src.tar.gz", cwd=SUITE)


def start_plain(testbed, programs):
    port = testbed.next_port()
    _, options = unprivileged_directory(testbed, "plain")
    run(programs / "initdb", "data", "--username=superuser", "--auth-host=scram-sha-256", "--locale=C.UTF-8", **options)
    run(programs / "postgres", "--single", "-D", "data", "postgres", **options, input=(
        f"CREATE USER {USER} CREATEDB CREATEROLE PASSWORD '{PASSWORD}' IN ROLE pg_monitor, pg_signal_backend"))
    testbed.spawn("plain", [programs / "postgres", "-D", "data", "-p", port, "-h", HOST, "-k", "", "-F",
                            "--max_prepared_transactions=100", "--max_connections=300"], **options)
    testbed.wait_for("the plain server", lambda: try_sql(port, "SELECT 1"))
    return port


def start_cluster(testbed, programs):
    return SharedDb(testbed, programs, ENGINE_OPTIONS="--max_prepared_transactions=100").follower().port


def run_suite(name, port, tests):
    """Leaves the reports in the directory `name` of the suite."""
    sql(port, "CREATE DATABASE test")
    (SUITE / "build.local.properties").write_text(
        f"test.url.PGHOST={HOST}\ntest.url.PGPORT={port}\nsecondaryPort1=1\nsecondaryPort2=1\n"
        f"user={USER}\npassword={PASSWORD}\nprivilegedUser={USER}\nprivilegedPassword={PASSWORD}\n")
    reports = SUITE / "target/surefire-reports"
    for directory in reports, SUITE / name:
        shutil.rmtree(directory, ignore_errors=True)
    say(f"running the suite; see {SUITE / name}.log")
    with open(SUITE / f"{name}.log", "w") as log:
        subprocess.run(["mvn", "-B", "test", "-Dmaven.test.failure.ignore", f"-Dtest={tests}"],
                       cwd=SUITE, stdout=log, stderr=log, check=True)
    reports.rename(SUITE / name)


def count_passes(name):
    """Returns the number of successful invocations of each test."""
    return collections.Counter(
        f"{case.get('classname').rpartition('.')[2]}.{case.get('name')}"
        for report in (SUITE / name).glob("TEST-*.xml") for case in xml.etree.ElementTree.parse(report).iter("testcase")
        if not any(child.tag in ("failure", "error", "skipped") for child in case))


def main():
    systems = {"plain": start_plain, "shareddb": start_cluster}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=pathlib.Path, help="the directory with postgres and initdb")
    parser.add_argument("--tests", default="*Test,Test*,*Tests,!ConnectTimeoutTest",
                        help="as for Maven's -Dtest; default: all but one, which connects to another machine")
    parser.add_argument("--run", nargs="*", choices=systems, default=list(systems),
                        help="the systems to run; the others keep their previous reports")
    arguments = parser.parse_args()
    fetch_suite()
    for name in arguments.run:
        with Testbed() as testbed:
            run_suite(name, systems[name](testbed, arguments.programs), arguments.tests)

    plain, shared = map(count_passes, systems)
    print(f"passed: {plain.total()} on the plain server, {shared.total()} through a follower")
    unexplained = 0
    for test, count in sorted((plain - shared).items()):
        reason = next((reason for pattern, reason in DIFFERENCES.items() if fnmatch.fnmatchcase(test, pattern)), None)
        unexplained += reason is None
        print(f"{test} ({count}): {reason or 'UNEXPLAINED'}")
    sys.exit(1 if unexplained or not plain else 0)


if __name__ == "__main__":
    main()
