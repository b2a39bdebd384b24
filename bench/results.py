"""The figures of the benchmarks, and the CSV files in results/ that hold the published ones."""
import csv
import os
import typing
from statistics import median

from harness import BENCH

THROUGHPUT, FAILOVER, PAGE_TIME, ROUND_TRIPS = "throughput", "failover", "page-time", "round-trips"
OUTAGES, CURRENT_READS, OPERATIONS = "outages", "current-reads", "operations"
RATIO = "ratio"  # the metric that compares a target with its reference within each round


class Figure(typing.NamedTuple):
    """One row of a data file. The first five fields identify it."""

    family: str
    disk: str
    case: str
    target: str
    metric: str
    median: float
    low: float | None
    high: float | None
    values: str  # of each round in order, separated by spaces; empty if only their summary was recorded
    commit: str
    engine: str
    cores: int
    parameters: str

    @property
    def key(self):
        return self[:5]


class Run(typing.NamedTuple):
    """The circumstances that the figures of one run share."""

    family: str
    commit: str
    engine: str
    parameters: str

    def figure(self, disk, case, target, metric, values):
        values = [_significant(value) for value in values]
        return Figure(self.family, disk, case, target, metric, _significant(median(values)), min(values), max(values),
                      " ".join(map(str, values)), self.commit, self.engine, len(os.sched_getaffinity(0)),
                      self.parameters)

    def comparison(self, disk, case, metric, values):
        """Returns the figures for the rounds of each target, and their ratios to those of the first target."""
        reference, *others = values
        figures = [self.figure(disk, case, target.name, metric, rounds) for target, rounds in values.items()]
        for target in others:
            ratios = [ours / theirs for ours, theirs in zip(values[target], values[reference])]
            figures.append(self.figure(disk, case, target.name, RATIO, ratios))
        return figures


def _significant(value):
    return float(f"{value:.4g}")


def read(name):
    """Returns the published figures by their keys."""
    with open(BENCH / "results" / f"{name}.csv", newline="") as file:
        figures = [Figure(**row | {field: float(row[field]) if row[field] else None
                                   for field in ("median", "low", "high")}) for row in csv.DictReader(file)]
    return {figure.key: figure for figure in figures}


def store(name, figures):
    """Replaces the published figures that have the same keys, and keeps all others."""
    merged = read(name) | {figure.key: figure for figure in figures}
    with open(BENCH / "results" / f"{name}.csv", "w", newline="") as file:
        csv.writer(file, lineterminator="\n").writerows([Figure._fields, *(merged[key] for key in sorted(merged))])
