#!/usr/bin/python3
"""Measures what PostgreSQL's leader would gain if its engine did not sync, as in decision 32. Takes seven minutes.

One cluster runs inserts, alternately with and without `fsync` on the leader. The script first counts the syncs of a
statement that began before `fsync` was turned on again. Needs PostgreSQL 15 to 17.
"""
import argparse
import collections
import concurrent.futures
import itertools
import os
import shlex
import signal
import time
from statistics import median

import report
from harness import Testbed, say
from postgresql_systems import Family, SharedDb, session, sql

WRITERS, SECONDS, COMMITS = (1, 16), 10, 200
COMMIT_LOOP = f"""DO $$ BEGIN
    PERFORM pg_advisory_xact_lock(1);
    FOR n IN 1..{COMMITS} LOOP INSERT INTO inserts (client) VALUES (n); COMMIT; END LOOP;
END $$"""
# Preloads the default library, without the mirror of the installation that an allowed extension needs.
OPTIONS = "--shareddb.extensions=none --shared_preload_libraries=pg_stat_statements"


def without_fsync_argument(programs, directory):
    """Returns programs whose server drops the operator's --fsync=on, which would override a configuration file."""
    directory.mkdir()
    server = directory / "postgres"
    server.write_text('#!/bin/sh\nfor word; do shift; [ "$word" = --fsync=on ] || set -- "$@" "$word"; done\n'
                      f'exec {shlex.quote(str(programs / "postgres"))} "$@"\n')
    server.chmod(0o755)
    for program in programs.iterdir():
        if program.name != server.name:
            (directory / program.name).symlink_to(program)
    return directory


def sync_latency_ms(file):
    """Returns the median time to overwrite and sync one page."""
    times = []
    with open(file, "wb") as output:
        for _ in range(1000):
            start = time.monotonic()
            os.pwrite(output.fileno(), bytes(8192), 0)
            os.fdatasync(output)
            times.append(time.monotonic() - start)
    return median(times) * 1000


def set_fsync(testbed, leader, fsync):
    with open(f"/proc/{leader.engine_pid}/cwd/postgresql.auto.conf", "w") as file:
        file.write(f"fsync = {fsync}\n")
    os.kill(leader.engine_pid, signal.SIGHUP)
    testbed.wait_for("the setting", lambda: sql(leader.port, "SHOW fsync") == [fsync])


def count_syncs(leader):
    return sql(leader.port, "SELECT wal_sync FROM pg_stat_wal")[0]


def syncs_of_running_statement(testbed, leader, fsync):
    """Starts a statement under the given setting, and lets it commit only after new sessions have `fsync` on."""
    set_fsync(testbed, leader, fsync)
    with concurrent.futures.ThreadPoolExecutor() as threads, session(leader.port) as lock:
        lock.execute("SELECT pg_advisory_lock(1)")
        statement = threads.submit(sql, leader.port, COMMIT_LOOP)
        [pid] = testbed.wait_for("the lock", lambda: sql(leader.port, "SELECT pid FROM pg_locks WHERE NOT granted"))
        set_fsync(testbed, leader, "on")
        before = count_syncs(leader)
    statement.result()
    testbed.wait_for("the session's final statistics", lambda: not os.path.exists(f"/proc/{pid}"))
    return count_syncs(leader) - before


def measure(testbed, family, cluster, writers, fsync):
    """Returns the inserts per second. Fails unless the engine's count of syncs agrees with the setting."""
    leader = cluster.leader()
    set_fsync(testbed, leader, fsync)
    before = count_syncs(leader)
    rate = family.run(leader.port, "insert", writers, SECONDS).rate
    cluster.catch_up()
    syncs = (count_syncs(leader) - before) / (rate * SECONDS)
    say(f"{writers} writers, fsync={fsync}: {rate:.0f}/s, {syncs:.3f} syncs for each insert")
    if (syncs > 0.02) != (fsync == "on"):
        raise RuntimeError("the setting had no effect")
    os.sync()  # Otherwise the next run would pay for this one's writes.
    return rate


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=6, metavar="N", help="also of the warm-up (default: 6)")
    rounds, rates = parser.parse_args().rounds, collections.defaultdict(list)
    with Testbed() as testbed:
        family = Family(testbed, None)
        print(f"{family.version()}. A sync takes {sync_latency_ms(testbed.directory / 'page'):.2f} ms.", flush=True)
        programs = without_fsync_argument(family.programs, testbed.directory / "bin")
        cluster = SharedDb(testbed, programs, ENGINE_OPTIONS=OPTIONS)
        family.create_inserts(cluster)
        for fsync in "on", "off":
            syncs = syncs_of_running_statement(testbed, cluster.leader(), fsync)
            print(f"{COMMITS} commits of a statement that began with fsync={fsync}: {syncs} syncs.", flush=True)
        for writers in WRITERS * rounds:  # the warm-up
            measure(testbed, family, cluster, writers, "on")
        for number, writers in itertools.product(range(rounds), WRITERS):
            for fsync in ("off", "on") if number % 2 else ("on", "off"):
                rates[writers, fsync].append(measure(testbed, family, cluster, writers, fsync))
    rows = []
    for writers in WRITERS:
        on, off = rates[writers, "on"], rates[writers, "off"]
        ratios = [without / synced for without, synced in zip(off, on)]
        rows.append([str(writers), report.summary(on), report.summary(off), report.ratio_summary(ratios)])
    print(report.table(["Writers", "Inserts per second", "Without the engine's sync", "Ratio"], rows))


if __name__ == "__main__":
    main()
