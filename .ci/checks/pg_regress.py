#!/usr/bin/python3
"""Runs PostgreSQL's regression suite on a plain server and through a follower's node, and compares the outputs.

Both runs use a superuser, because most tests need one. The script fails if an output differs, unless DIFFERENCES
explains it. It needs psycopg2, and the source code of the same major version. Example:

    .ci/checks/pg_regress.py /usr/lib/postgresql/15/bin postgresql-15.18/src/test/regress
"""
import argparse
import difflib
import os
import pathlib
import shutil
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "bench"))  # contains the harness

from harness import CHECKOUT, HOST, PASSWORD, USER, Testbed, run, say, unprivileged_directory
from postgresql_systems import SharedDb, sql, try_sql

RESULTS = CHECKOUT / "target" / "regress"

# The tests whose output may differ, and the differences in docs/reference/postgresql.md that cause this.
DIFFERENCES = {
    "create_role": "the roles that can access a node's files are refused",
    "object_address": "the node adds an option to CREATE SUBSCRIPTION",
    "sequence": "an error differs, because an internal role owns the catalog",
    "subscription": "subscriptions are synchronous",
    "tablespace": "CREATE TABLESPACE is refused",
}


def start_plain(testbed, programs):
    port = testbed.next_port()
    directory, options = unprivileged_directory(testbed, "plain")
    (directory / "password").write_text(PASSWORD)
    run(programs / "initdb", "data", "--username", USER, "--pwfile=password", "--auth=scram-sha-256",
        "--locale=C.UTF-8", **options)
    testbed.spawn("plain", [programs / "postgres", "-D", "data", "-p", port, "-h", HOST, "-k", "", "-F",
                            "--max_prepared_transactions=100"], **options)
    testbed.wait_for("the plain server", lambda: try_sql(port, "SELECT 1"))
    return port


def start_cluster(testbed, programs):
    cluster = SharedDb(testbed, programs, ENGINE_OPTIONS="--max_prepared_transactions=100", SUPERUSER_ACCESS="true")
    return cluster.follower().port


def run_suite(name, port, programs, suite):
    """Runs one test at a time, and leaves the outputs in the directory `name` of the results."""
    output = RESULTS / name
    shutil.rmtree(output, ignore_errors=True)
    (output / "results").mkdir(parents=True)
    (output / "results").chmod(0o777)  # Some tests make the server write files.
    sql(port, "CREATE DATABASE regression")
    sql(port, "ALTER DATABASE regression SET compute_query_id = regress")  # Plans omit pg_stat_statements's IDs.
    say(f"running the suite; see {output}")
    driver = pathlib.Path(run(programs / "pg_config", "--pgxs").strip()).parents[1] / "test/regress/pg_regress"
    subprocess.run([driver, "--use-existing", "--max-connections=1", f"--bindir={programs}", f"--host={HOST}",
                    f"--port={port}", f"--user={USER}", f"--inputdir={suite}", f"--outputdir={output}",
                    f"--schedule={suite / 'parallel_schedule'}"],
                   env=os.environ | {"PGPASSWORD": PASSWORD}, stdout=subprocess.DEVNULL, check=False)


def read(name, test):
    return (RESULTS / name / "results" / test).read_text("latin-1").replace(str(RESULTS / name), "").splitlines(True)


def main():
    systems = {"plain": start_plain, "shareddb": start_cluster}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=pathlib.Path, help="the directory with postgres and pg_config")
    parser.add_argument("suite", type=pathlib.Path, help="the directory src/test/regress, which all users can read")
    parser.add_argument("--run", nargs="*", choices=systems, default=list(systems),
                        help="the systems to run; the others keep their previous outputs")
    arguments = parser.parse_args()
    for name in arguments.run:
        with Testbed() as testbed:
            run_suite(name, systems[name](testbed, arguments.programs), arguments.programs, arguments.suite.resolve())

    outputs = sorted((RESULTS / "plain/results").glob("*.out"))
    diffs = {output.stem: list(difflib.unified_diff(*(read(name, output.name) for name in systems), *[output.name] * 2))
             for output in outputs}
    different = [test for test, lines in diffs.items() if lines]
    (RESULTS / "differences").write_text("".join(line for lines in diffs.values() for line in lines))
    print(f"{len(outputs) - len(different)} of {len(outputs)} outputs are identical; see {RESULTS / 'differences'}")
    for test in different:
        print(f"{test}: {DIFFERENCES.get(test, 'UNEXPLAINED')}")
    sys.exit(1 if set(different) - set(DIFFERENCES) or not outputs else 0)


if __name__ == "__main__":
    main()
