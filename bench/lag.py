#!/usr/bin/python3
"""Shows whether the followers keep up while sysbench writes to the leader.

Prints the commit rate and each follower's lag at regular intervals, and then the time that the followers need to catch
up. Run it with FLOW_CONTROL_LAG=off in the environment to measure the appliers without flow control.
"""
import argparse
import concurrent.futures
import time

from harness import CHECKOUT, Cluster, Testbed, load_tables, sysbench

INTERVAL_SECONDS = 2


def lag(follower):
    status = follower.status()
    backlog = int(status["committedSeq"]) - int(status["appliedSeq"])
    return f"{status['lagSeconds']:5.1f} s {backlog:7}"


def measure(cluster, workload, threads, seconds):
    leader, followers = cluster.leader(), cluster.followers()
    print(f"{workload}, {threads} connections")
    print("time  commits/s", *(f"{follower.name + ' lag':>15}" for follower in followers))
    with concurrent.futures.ThreadPoolExecutor() as executor:
        start = last_time = time.monotonic()
        last_seq = int(leader.status()["committedSeq"])
        load = executor.submit(sysbench, leader.port, workload, threads, seconds)
        while not concurrent.futures.wait([load], INTERVAL_SECONDS).done:
            seq, now = int(leader.status()["committedSeq"]), time.monotonic()
            print(f"{now - start:4.0f} {(seq - last_seq) / (now - last_time):10.0f}", *map(lag, followers), flush=True)
            last_seq, last_time = seq, now
    end = time.monotonic()
    cluster.catch_up()
    print(f"{load.result().rate:.0f} commits/s; the followers caught up in {time.monotonic() - end:.1f} s\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--engine-binary", help="mariadbd or mysqld; the default is the packaged MariaDB")
    parser.add_argument("--duration", type=int, default=60, help="seconds for each workload")
    parser.add_argument("--checkout", default=CHECKOUT, help="the checkout to measure")
    parser.add_argument("--workloads", nargs="+", default=["insert", "write_only"])
    parser.add_argument("--threads", type=int, default=64, help="the number of connections")
    parser.add_argument("--dir", help="keeps the cluster's data for the next run")
    arguments = parser.parse_args()
    with Testbed(arguments.dir) as testbed:
        cluster = Cluster(testbed, checkout=arguments.checkout, engine_binary=arguments.engine_binary)
        load_tables(cluster.leader().port)
        cluster.catch_up()
        for workload in arguments.workloads:
            measure(cluster, workload, arguments.threads, arguments.duration)


if __name__ == "__main__":
    main()
