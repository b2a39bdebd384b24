#!/usr/bin/python3
"""Imports a plain MariaDB under sysbench's writes, kills the cluster's leader meanwhile, and measures the pause.

The pause lasts from the end of the writes until "shareddb import finish" has exited. The engine's own dump program
then compares both sides.
"""
import argparse
import os
import pathlib
import subprocess
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "bench"))  # contains the harness

from harness import CHECKOUT, HOST, PASSWORD, USER, Cluster, Engine, Testbed, run, say, sql

TABLES = 4
ROWS_PER_MEGABYTE = 4_200


def checksum(port):
    return run("bash", "-o", "pipefail", "-c", f"mariadb-dump --no-defaults --skip-ssl -h {HOST} -P {port} -u {USER}"
               f" -p{PASSWORD} --single-transaction --compact --no-create-info sbtest | sha256sum")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("source", help="the program mariadbd of the source")
    parser.add_argument("--megabytes", type=int, default=1000)
    parser.add_argument("--rate", type=int, default=100, help="transactions per second (default: 100)")
    options = parser.parse_args()
    with Testbed() as testbed:
        source = Engine(testbed, options.source,
                        options=["--innodb-buffer-pool-size=512M", "--default-time-zone=+00:00"])
        cluster = Cluster(testbed, environment={"LEADER_TIMEOUT": "3s"})
        sysbench = ["sysbench", "oltp_write_only", f"--tables={TABLES}", "--threads=2", f"--mysql-host={HOST}",
                    f"--table-size={options.megabytes * ROWS_PER_MEGABYTE // TABLES}", f"--mysql-port={source.port}",
                    f"--mysql-user={USER}", f"--mysql-password={PASSWORD}"]
        sql(source.port, "CREATE DATABASE sbtest")
        run(*sysbench, "prepare")
        writer = testbed.spawn("sysbench", [*sysbench, f"--rate={options.rate}", "--time=0", "run"])
        entry, began = cluster.follower(), time.monotonic()

        def command(name):
            process = testbed.spawn(
                name, [CHECKOUT / "shareddb", "import", name, f"--source={USER}@{HOST}:{source.port}",
                       f"--target={USER}@{HOST}:{entry.port}", f"--dir={testbed.directory / 'import'}"],
                env=os.environ | {"SOURCE_PASSWORD": PASSWORD, "TARGET_PASSWORD": PASSWORD}, stdin=subprocess.DEVNULL)
            return process

        def await_line(name, text):
            testbed.wait_for(text, lambda: text in (testbed.directory / f"{name}.log").read_text(), 3600)
            say(f"{time.monotonic() - began:.0f} s: {text}")

        command("start")
        await_line("start", "Loaded")
        leader = cluster.leader()
        leader.kill()
        leader.start()
        await_line("start", "The copy is complete")
        finishing = command("finish")
        await_line("finish", "Comparing the data")
        await_line("finish", "Stop the application now")
        testbed.stop(writer)
        stopped = time.monotonic()
        sql(source.port, "SET GLOBAL read_only=1")
        await_line("finish", "The import is complete")
        finishing.wait()
        print(f"pause: {time.monotonic() - stopped:.1f} s; equal: {checksum(source.port) == checksum(entry.port)}")


if __name__ == "__main__":
    main()
