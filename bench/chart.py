#!/usr/bin/env python3
"""Prints the results of `compare.sh --json FILE` as Markdown tables, and optionally draws them as an SVG chart.

    bench/chart.py FILE [--svg FILE]

Every figure is a median of the rounds. A ratio is computed within each round first, so that a slow phase of the
machine affects both of its sides.
"""
import argparse
import collections
import json
import math
import pathlib
import statistics

GRAY = "#768390"  # These colors are readable on both a white and a dark page.
COLORS = {"semisync": "#d18616", "leader": "#2f81f7", "follower": "#2da58d"}
COMPARISONS = (("leader", "semisync"), ("follower", "leader"), ("hop", "leader"), ("netty-hop", "leader"),
               ("netty-semisync", "semisync"))


def label(target, delay_ms):
    return f"{target} +{delay_ms:g} ms" if delay_ms else target


class Results:
    """The runs by cell and column. A cell is a workload with a number of connections; a column is a target's label."""

    def __init__(self, document):
        runs = document["runs"]
        self._runs = collections.defaultdict(dict)
        for run in runs:
            self._runs[(run["workload"], run["threads"]), label(run["target"], run["delay_ms"])][run["round"]] = run
        variants = sorted({(run["target"], run["delay_ms"]) for run in runs},
                          key=lambda variant: (document["targets"].index(variant[0]), variant[1]))
        self.targets = {label(target, delay): target for target, delay in variants}  # by column
        self.columns = list(self.targets)
        self.cells = list(dict.fromkeys(cell for cell, _ in self._runs))
        self.failures = collections.Counter(run["target"] for run in runs for _ in range(run["failures"]))

    def values(self, cell, column, figure):
        return [figure(run) for run in self._runs[cell, column].values()]

    def ratios(self, cell, column, reference):
        runs, references = self._runs[cell, column], self._runs[cell, reference]
        return [runs[number]["rate"] / references[number]["rate"] for number in runs if number in references]


def table(title, cells, columns):
    """Each column is a heading, a format, and a function that returns the values of a cell's rounds."""
    lines = [f"{title}:", "", "| Workload | Connections | " + " | ".join(heading for heading, _, _ in columns) + " |",
             "|---|--:|" + "--:|" * len(columns)]
    for cell in cells:
        medians = (format(statistics.median(values(cell)), spec) if values(cell) else "" for _, spec, values in columns)
        lines.append(f"| {cell[0]} | {cell[1]} | " + " | ".join(medians) + " |")
    return "\n".join(lines)


def tables(results):
    def figures(spec, figure):
        return [(column, spec, lambda cell, column=column: results.values(cell, column, figure))
                for column in results.columns]

    def ratio(heading, column, reference):
        return heading, ".2f", lambda cell: results.ratios(cell, column, reference)

    reference, *others = results.columns
    pairs = [pair for pair in COMPARISONS if set(pair) <= set(results.columns)]
    pairs += [(column, target) for column, target in results.targets.items() if column != target]
    sections = {
        f"Throughput as a ratio to {reference}": [ratio(column, column, reference) for column in others],
        "Other throughput ratios": [ratio(" / ".join(pair), *pair) for pair in pairs],
        "Transactions per second": figures(",.0f", lambda run: run["rate"]),
        "Median latency in ms": figures(".2f", lambda run: run["median_ms"]),
        "CPU time of all servers per transaction in µs, including the catch-up":
            figures(",.0f", lambda run: sum(run["cpu_seconds"].values()) / run["transactions"] * 1e6),
        "Seconds until the replicas had caught up": figures(".1f", lambda run: run["catch_up_seconds"]),
    }
    parts = [table(title, results.cells, columns) for title, columns in sections.items() if columns]
    parts += [f"Runs of {target} that failed and were repeated: {count}" for target, count in results.failures.items()]
    return "\n\n".join(parts)


def text(x, y, content, attributes=""):
    return f'<text x="{x:.0f}" y="{y:.0f}" {attributes}>{content}</text>'


def bar(x, y, scale, ratios, target, faint):
    """Draws the median as a bar with a number, and the range of the rounds as a line."""
    median, low, high = statistics.median(ratios), min(ratios), max(ratios)
    color = COLORS.get(target.removeprefix("baseline-"), GRAY)
    return [f'<rect x="{x}" y="{y}" width="{median * scale:.1f}" height="14" rx="2" fill="{color}"'
            f' opacity="{0.4 if faint else 1}"/>',
            f'<path d="M{x + low * scale:.1f} {y + 7}H{x + high * scale:.1f}" stroke="{GRAY}" stroke-width="1.5"/>',
            text(x + high * scale + 5, y + 11, f"{median:.2f}")]


def svg(results):
    """Draws one panel of bars for each cell. Workloads run from left to right, and connections from top to bottom."""
    reference, *columns = results.columns
    workloads = list(dict.fromkeys(workload for workload, _ in results.cells))
    connections = list(dict.fromkeys(threads for _, threads in results.cells))
    left, top, panel_width, row_height = 150, 56, 230, 18
    panel_height = len(columns) * row_height + 38
    largest = max(ratio for cell in results.cells for column in columns
                  for ratio in results.ratios(cell, column, reference))
    scale = (panel_width - 50) / (math.ceil(largest * 10) / 10)
    bold = 'font-weight="600"'
    shapes = [text(0, 16, f"Throughput as a ratio to {reference} (higher is better)", f'font-size="15" {bold}'),
              text(0, 35, "Bars show the median of the rounds, and lines show their range.")]
    for cell in results.cells:
        workload, threads = cell
        x, y = left + workloads.index(workload) * panel_width, top + connections.index(threads) * panel_height
        shapes.append(text(x, y + 12, f"{workload}, {threads} connection{'s' * (threads != 1)}", bold))
        for row, column in enumerate(columns):
            row_y, target = y + 22 + row * row_height, results.targets[column]
            if x == left:
                shapes.append(text(x - 8, row_y + 11, column, 'text-anchor="end"'))
            if ratios := results.ratios(cell, column, reference):
                shapes += bar(x, row_y, scale, ratios, target, faint=column != target or target.startswith("baseline-"))
    width, height = max(left + len(workloads) * panel_width, 480), top + len(connections) * panel_height
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}"'
        f' font-family="system-ui, sans-serif" font-size="12" fill="{GRAY}">', *shapes, "</svg>\n"])


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("file", type=pathlib.Path)
    parser.add_argument("--svg", type=pathlib.Path, metavar="FILE")
    options = parser.parse_args()
    results = Results(json.loads(options.file.read_text()))
    print(tables(results))
    if options.svg:
        options.svg.write_text(svg(results))


if __name__ == "__main__":
    main()
