"""Turns measurements into Markdown tables and SVG charts.

Every figure is a median with its range. A ratio is computed within each round first, so that a slow phase of the
machine affects both of its sides.
"""
import typing
from statistics import median

from harness import BENCH

KILL = "`kill -9`"
FAULTS = (KILL, "Silent loss")
SWITCHOVER = "Switchover"  # only for Shared DB
GRAY = "#768390"  # These colors are readable on both a white and a dark page.
COLORS = {"Shared DB leader": "#2f81f7", "Shared DB follower": "#2da58d"}
LEFT, TOP, PANEL_WIDTH, ROW_HEIGHT, PANELS_PER_ROW = 130, 50, 230, 18, 3
BOLD = 'font-weight="600"'


class Outcome(typing.NamedTuple):
    pause: float  # the longest time between two acknowledged writes of one client, in seconds
    errors: int  # of all clients together


def _rounded(value):
    return f"{value:,.0f}" if value >= 9.95 else f"{value:#.2g}"


def summary(values, show=_rounded, unit=""):
    """Returns the median and the range, as in "12 ms (9.5-14)"."""
    values = list(values)
    return f"{show(median(values))}{unit} ({show(min(values))}-{show(max(values))})"


def ratio_summary(values):
    return summary(values, "{:.2f}".format)


def table(header, rows):
    lines = ["| " + " | ".join(row) + " |" for row in (header, *rows)]
    lines.insert(1, "|---|" + "--:|" * (len(header) - 1))
    return "\n".join([*lines, ""])


def _text(x, y, content, attributes=""):
    return f'<text x="{x:.0f}" y="{y:.0f}" {attributes}>{content}</text>'


class Results:
    """The samples by case and target, and the outcomes by fault and target."""

    def __init__(self, targets, samples, outcomes):
        self._targets, self._samples, self._outcomes = targets, samples, outcomes
        self._cases = list(dict.fromkeys(case for case, _ in samples))

    def _reference(self, target):
        """Returns the target to which a ratio refers: the baseline's node in the same role, or else the first one."""
        baseline = target.replace("Shared DB", "Baseline")
        return baseline if baseline.startswith("Baseline") and baseline in self._targets else self._targets[0]

    def _ratios(self, case, target):
        pairs = zip(self._samples[case, target], self._samples[case, self._reference(target)])
        return [sample.rate / reference.rate for sample, reference in pairs]

    def _throughput(self, case, target):
        if target == self._reference(target):
            return summary((sample.rate for sample in self._samples[case, target]), unit="/s")
        return ratio_summary(self._ratios(case, target))

    def _latency(self, case, target):
        return summary(sample.p99_ms for sample in self._samples[case, target])

    def _cpu_time(self, case, target):
        return summary(sample.cpu_ms for sample in self._samples[case, target])

    def _failover(self, fault, target):
        outcomes = self._outcomes.get((fault, target))
        if not outcomes:
            return "Not measured" if fault == SWITCHOVER else "No failover"
        return f"{summary((o.pause for o in outcomes), unit=' s')}, {median(o.errors for o in outcomes):.0f} errors"

    def load_table(self):
        rows = []
        for title, cell in (("Throughput", self._throughput), ("p99 latency, ms", self._latency),
                            ("CPU time per transaction, ms", self._cpu_time)):
            rows.append([f"**{title}**", *[""] * len(self._targets)])
            rows += [[f"`{case[0]}`, {case[1]}", *(cell(case, target) for target in self._targets)]
                     for case in self._cases]
        return table(["Workload, connections", *self._targets], rows)

    def failover_table(self):
        return table(["Failover pause", *self._targets],
                     [[fault, *(self._failover(fault, target) for target in self._targets)]
                      for fault in (*FAULTS, SWITCHOVER)])

    def _panels(self):
        """Returns the title, the values by target and the end of the axis for each panel."""
        ratios = {case: {target: self._ratios(case, target) for target in self._targets} for case in self._cases}
        panels = [(f"{workload}, {count} connection{'s' * (count != 1)}", values, 2)
                  for (workload, count), values in ratios.items()]
        if not self._outcomes:
            return panels
        longest = max(outcome.pause for outcomes in self._outcomes.values() for outcome in outcomes)
        for fault in FAULTS:
            pauses = {target: [outcome.pause for outcome in self._outcomes.get((fault, target), ())]
                      for target in self._targets}
            panels.append((f"Pause in seconds: {fault.strip('`').lower()}", pauses, longest))
        return panels

    def svg(self):
        panels, height = self._panels(), len(self._targets) * ROW_HEIGHT + 38
        heading = "Throughput as a ratio to the first row" + ", and the pause of a failover" * bool(self._outcomes)
        shapes = [_text(0, 16, heading, BOLD),
                  _text(0, 34, "Bars show the median, and lines show the range. Ratios above 2 are cut off.")]
        for number, (title, values, limit) in enumerate(panels):
            left, top = LEFT + number % PANELS_PER_ROW * PANEL_WIDTH, TOP + number // PANELS_PER_ROW * height
            shapes.append(_text(left, top + 12, title, BOLD))
            for row, target in enumerate(self._targets):
                y = top + 22 + row * ROW_HEIGHT
                if left == LEFT:
                    shapes.append(_text(left - 8, y + 11, target, 'text-anchor="end"'))
                if values[target]:
                    shapes += _bar(left, y, values[target], limit, COLORS.get(target, GRAY))
        size = LEFT + PANELS_PER_ROW * PANEL_WIDTH, TOP + -(-len(panels) // PANELS_PER_ROW) * height
        return "\n".join([
            f'<svg xmlns="http://www.w3.org/2000/svg" width="{size[0]}" height="{size[1]}"'
            f' font-family="system-ui, sans-serif" font-size="12" fill="{GRAY}">', *shapes, "</svg>\n"])


def _bar(left, y, values, limit, color):
    low, middle, high = (min(value / limit, 1) * (PANEL_WIDTH - 55)
                         for value in (min(values), median(values), max(values)))
    return [f'<rect x="{left}" y="{y}" width="{middle:.1f}" height="14" rx="2" fill="{color}" opacity="0.7"/>',
            f'<path d="M{left + low:.1f} {y + 7}H{left + high:.1f}" stroke="{GRAY}" stroke-width="1.5"/>',
            _text(left + high + 5, y + 11, f"{median(values):.2f}")]


def publish(sections):
    """Writes each text into README.md, between the comments <!-- NAME --> and <!-- end -->."""
    page = BENCH / "README.md"
    content = page.read_text()
    for name, text in sections.items():
        marker = f"<!-- {name} -->"
        start = content.index(marker) + len(marker)
        content = f"{content[:start]}\n\n{text}\n{content[content.index('<!-- end -->', start):]}"
    page.write_text(content)
