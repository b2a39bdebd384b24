#!/usr/bin/python3
"""Measures the time of a page view and of a save in MediaWiki, on one plain MariaDB server and on Shared DB's nodes.

Each target has its own wiki, with one logged-in user who sends one request at a time. Each round uses every wiki once,
in rotating order. A sample is the mean of consecutive requests, so it includes the work that follows a response.
"""
import argparse
import collections
import itertools
import sys
import time

import disk
import report
import results
from harness import CHECKOUT, Cluster, Engine, Target, Testbed, current_commit, node_targets, rotated, say
from mysql_systems import Family, engine_settings

sys.path.append(str(CHECKOUT / ".ci/checks"))  # contains the applications

from applications.application import expect
from applications.families import MySql
from applications.mediawiki import MediaWiki

ARTICLE = "".join(f"== Section {n} ==\n{'Some text. ' * 40}[[Topic {n}]] [[Category:Topics]]\n" for n in range(10))


class Wiki(MediaWiki):
    """A running wiki with one article."""

    def __init__(self, testbed, target):
        super().__init__(testbed, MySql(), target.port(), "wiki_" + target.name.split()[-1].lower())
        self.create_database()
        self.install()
        with open(self.environment["MW_CONFIG_FILE"], "a") as file:
            file.write("\n$wgJobRunRate = 0;\n")  # Otherwise the views would run the jobs of earlier saves.
        self.start()
        self._csrf_token, self._edits = self._token("csrf"), itertools.count()
        self.save()

    def view(self):
        expect("the page shows its text", "Section 9" in self.get("/index.php?title=Article"), True)

    def save(self):
        edit = self._api("edit", title="Article", text=f"{ARTICLE}Edit {next(self._edits)}", token=self._csrf_token)
        expect("the save made a revision", "newrevid" in edit, True)


REQUESTS = {"view": Wiki.view, "save": Wiki.save}


def mean_ms(wiki, request, seconds):
    wiki.view()  # The first view after a save may have to render the page.
    start = time.monotonic()
    for count in itertools.count(1):
        request(wiki)
        if (elapsed := time.monotonic() - start) >= seconds:
            return elapsed * 1000 / count


def start_targets(testbed, binary):
    cluster = Cluster(testbed, engine_binary=binary, cache_classes=False)
    plain = Engine(testbed, binary, options=[f"--{k}={v}" for k, v in engine_settings(cluster.port).items()])
    return [Target.of(report.ONE_SERVER, plain), *node_targets("Shared DB", cluster)]


def measure(testbed, storage, targets, options):
    """Returns one time for each round, by disk, request and target."""
    say("installing the wikis and warming up")
    wikis = {target: Wiki(testbed, target) for target in targets}
    for target, request in itertools.product(targets, REQUESTS.values()):
        mean_ms(wikis[target], request, options.warm_up / len(REQUESTS) if target.runs_on_jvm else options.seconds)
    times = collections.defaultdict(list)
    for number, name, condition in itertools.product(range(options.rounds), REQUESTS, options.disks):
        storage.select(condition)
        for target in rotated(targets, number):
            storage.verify(target.system)
            times[condition, name, target.name].append(took := mean_ms(wikis[target], REQUESTS[name], options.seconds))
            target.system.catch_up()
            if target.port() != wikis[target].database_port:
                raise RuntimeError(f"{target.name}: the leader changed during a measurement")
            say(f"round {number + 1}, {name}, {condition} disk, {target.name}: {took:.0f} ms")
    for wiki in wikis.values():
        expect(f"the errors in the log of {wiki.name}", wiki.logged_errors(), [])
    return times, wikis[targets[0]].version()


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name, default, text in (("--warm-up", 60, "the seconds of requests to each node before the first round"),
                                ("--rounds", 5, "the samples for each target, request and disk"),
                                ("--seconds", 3, "the duration of one sample")):
        parser.add_argument(name, type=int, default=default, metavar="N", help=f"{text} (default: {default})")
    disk.add_option(parser)
    parser.add_argument("--engine-binary", metavar="PATH", help="a mariadbd (default: the installed one)")
    parser.add_argument("--publish", action="store_true", help="store the figures, and rewrite the pages' tables")
    options = parser.parse_args()
    if options.publish and (options.rounds < 3 or options.seconds < 2):
        parser.error("--publish needs at least 3 rounds of 2 seconds")
    return options


def main():
    options, commit = parse_options(), current_commit()
    with Testbed() as testbed:
        storage, family = disk.Disk(testbed), Family(testbed, options.engine_binary)
        times, version = measure(testbed, storage, start_targets(testbed, family.binary), options)
    run = results.Run("mysql", commit, family.version(), f"mediawiki={version} rounds={options.rounds}"
                                                         f" seconds={options.seconds} warm-up={options.warm_up}")
    figures = [run.figure(*key, "time_ms", values) for key, values in times.items()]
    for (condition, name, target), values in times.items():
        if target != report.ONE_SERVER:
            pairs = zip(values, times[condition, name, report.ONE_SERVER])
            figures.append(run.figure(condition, name, target, results.RATIO, [ours / plain for ours, plain in pairs]))
    report.deliver(results.PAGE_TIME, figures, options.publish)


if __name__ == "__main__":
    main()
