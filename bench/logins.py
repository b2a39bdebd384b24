#!/usr/bin/python3
"""Measures short connections with and without TLS, beside one plain MariaDB or MySQL server behind HAProxy.

The account has the engine's default authentication method, and the clusters are in their first minutes. The results
are Markdown tables on standard output.
"""
import argparse
import functools
import pathlib

import disk
import report
import results
from harness import (HOST, Cluster, Engine, HAProxy, Target, Testbed, current_commit, node_targets, require_program,
                     rotated, run)
from sites import ShortConnections

CASES = {"plain": (), "tls": ("tls",)}
ROUNDS, SECONDS = 3, 2


def start_targets(testbed, binary, baseline):
    key, certificate = testbed.directory / "key.pem", testbed.directory / "certificate.pem"
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=bench", "-keyout", key,
        "-out", certificate)
    cluster = functools.partial(Cluster, testbed, engine_binary=binary, cache_classes=False,
                                environment={"CLIENT_TLS_CERT": certificate, "CLIENT_TLS_KEY": key})
    switch = "--ssl" if "MariaDB" in run(binary, "--version") else "--tls-version=TLSv1.3"
    plain = Engine(testbed, binary, options=[switch, f"--ssl-cert={certificate}", f"--ssl-key={key}"])
    proxy = HAProxy(testbed, [f"server plain {HOST}:{plain.port}"])
    return [Target(report.ONE_SERVER, plain, lambda: proxy.port, None), *node_targets("Shared DB", cluster()),
            *(node_targets("Baseline", cluster("baseline", baseline)) if baseline else ())]


def measure(targets, clients, options):
    """Returns the rate of each round, by target."""
    rates = {target: [] for target in targets}
    for number in range(ROUNDS):
        for target in rotated(targets, number):
            rates[target].append(clients[target].rate(SECONDS, *options))
    return rates


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("engine_binary", metavar="PATH", help="a mariadbd or a mysqld")
    parser.add_argument("--baseline", type=pathlib.Path, metavar="DIRECTORY",
                        help="another checkout of Shared DB, which runs beside this one")
    options = parser.parse_args()
    binary = require_program(options.engine_binary).resolve()
    circumstances = results.Run("mysql", current_commit(), "", "")
    with Testbed() as testbed:
        targets = start_targets(testbed, binary, options.baseline)
        clients = {target: ShortConnections(testbed, target.port()) for target in targets}
        for case, arguments in CASES.items():
            rates = measure(targets, clients, arguments)
            report.print_figures(circumstances.comparison(disk.LOCAL, case, "rate", rates))


if __name__ == "__main__":
    main()
