#!/usr/bin/python3
"""Generates the tables of bench/README.md and README.md from the data files in bench/results.

Each benchmark does this after a run with --publish. Run this program after you have edited or merged a data file.
"""
import fcntl
from statistics import geometric_mean, median

import cpu_split
import results
from disk import LOCAL, SLOW
from harness import BENCH, CHECKOUT
from results import CURRENT_READS, FAILOVER, OUTAGES, PAGE_TIME, RATIO, ROUND_TRIPS, THROUGHPUT

KILL, SILENT_LOSS, SWITCHOVER = "crash", "silent loss", "switchover"
LEADER, FOLLOWER, ONE_SERVER = "Shared DB leader", "Shared DB follower", "One server"
ROLES = {LEADER: "leader", FOLLOWER: "follower"}
DISKS = {LOCAL: "local disk", SLOW: "slow disk"}
ENGINES = {"mysql": "MariaDB", "postgresql": "PostgreSQL", "mongodb": "MongoDB"}
NOT_MEASURED, TOO_NOISY = "Not measured", "Too noisy"
TOLERANCE = 1 / 3  # A page shows a ratio only if every round is this close to the median. README.md states the rule.

# The cases that the pages show. The data files may hold more.
WRITES = {"mysql": [f"{name}:{count}" for name in ("insert", "write_only", "read_write") for count in (1, 16)],
          "postgresql": ["insert:1", "insert:16", "tpcb-like:1", "tpcb-like:16"],
          "mongodb": ["insert:1", "insert:16"]}
READS = {"mysql": ["point_select:16"], "postgresql": ["login:1"], "mongodb": ["read:16"]}
CPU_SPLIT_CASE = "insert:16"
OPERATIONS = ("Insert", "Login, `SET NAMES`, insert", "`BEGIN`, insert, `COMMIT`", "Query",
              "A read-only transaction with three queries")
SHORT_CONNECTIONS, QUIET_BLOG_VIEW = "Short connections per second", "WordPress at two views a second"
BLOG_VIEW, WIKI_VIEW, WIKI_SAVE = "WordPress view", "MediaWiki view", "MediaWiki save"
EVENTUAL, DEFAULT_LEVEL = "Shared DB, `eventual`", "Shared DB, default"
GALERA, GALERA_SYNC_WAIT = "Galera", "Galera, `wsrep_sync_wait`"
ONE_READER, SIX_READERS = "One reader on each follower", "Six readers on each follower"
OTHER_TABLE = "One reader on each follower, beside inserts into another table"
SAME_TABLE = "One reader on each follower, beside inserts into its table"
LEADER_READER = "One reader on the leader, beside inserts into its table"
INSERTS_BESIDE_READS, POOL = "Inserts beside reads", "Rows of 900 that a pool over all nodes missed"
FIRST_MINUTES, STEADY_STATE = "first minutes", "steady state"
REFERENCES = {"mysql": "Semi-sync", "postgresql": "Patroni", "mongodb": "Replica set"}
SYSTEMS = {("mysql", "Semi-sync"): "Semi-synchronous MariaDB",
           ("mysql", ONE_SERVER): "One MariaDB server",
           ("mysql", "Galera"): "Galera",
           ("mysql", LEADER): "**Shared DB, MariaDB**",
           ("postgresql", "Patroni"): "Patroni",
           ("postgresql", LEADER): "**Shared DB, PostgreSQL**",
           ("mongodb", "Replica set"): "MongoDB replica set",
           ("mongodb", LEADER): "**Shared DB, MongoDB**"}
SUMMARY_PEERS = {"mysql": ("Galera", "Galera"), "postgresql": ("Patroni", "Patroni"),
                 "mongodb": ("Replica set", "A replica set")}
WITHOUT_FAILOVER = ("Semi-sync", ONE_SERVER)
OPERATION_SCALES, INTERFACES = (1, 10), ("SQL", "API", "CLI", "UI")
OUTAGE_SECONDS = 60
OUTAGE_SYSTEMS = {"MariaDB": "mysql", "MySQL": "mysql", "PostgreSQL": "postgresql", "MongoDB": "mongodb"}
OUTAGE_PEERS = {"Galera": "mysql", "Patroni": "postgresql"}
OUTAGE_ROWS = [(title, f"{case}:{OUTAGE_SECONDS}", metric) for title, case, metric in (
    ("The network fails, counted from its return", "network-outage:all", "return_s"),
    ("A lost leader starts at a new address, until it serves", "lost-machine:leader", "return_s"),
    ("The leader's syncs hang", "hanging-syncs:leader", "pause_s"),
    ("The same, through HAProxy", "hanging-syncs:leader", "haproxy_pause_s"),
    ("The leader's disk freezes", "frozen-disk:leader", "pause_s"),
    ("The same, through HAProxy", "frozen-disk:leader", "haproxy_pause_s"),
    ("Only the disk of the leader's engine freezes", "frozen-engine-disk:leader", "pause_s"),
    ("The leader's engine answers no login, for new clients", "no-logins:leader", "login_pause_s"),
    ("`root` uses all connections, for open sessions", "all-connections:leader", "pause_s"),
    ("The leader cannot send to the followers", "outbound-partition:leader", "pause_s"),
    ("The leader cannot receive from the followers", "inbound-partition:leader", "pause_s"),
    ("The leader and one follower lose their link", "partial-partition:leader", "pause_s"))]
OUTAGE_CASES = {case for _, case, _ in OUTAGE_ROWS}


def shown_cases(family):
    return WRITES[family] + READS[family]


def has_cpu_split(case, target):
    return case == CPU_SPLIT_CASE and target in (REFERENCES["mysql"], REFERENCES["postgresql"], *ROLES)


def _rounded(value):
    return f"{value:,.0f}" if value >= 9.95 else f"{value:#.2g}"


def _with_range(figure):
    show = "{:.2f}".format if figure.metric == RATIO else _rounded
    return f"{show(figure.median)} ({show(figure.low)}-{show(figure.high)})"


def _is_steady(figure):
    return max(figure.high - figure.median, figure.median - figure.low) <= TOLERANCE * figure.median


def _table(header, rows):
    lines = ["| " + " | ".join(row) + " |" for row in (header, *rows)]
    lines.insert(1, "|---|" + "--:|" * (len(header) - 1))
    return "\n".join([*lines, ""])


def print_figures(figures):
    """Prints all figures of a run, including the noisy ones, with a column for each target."""
    targets, rows = list(dict.fromkeys(figure.target for figure in figures)), {}
    for figure in figures:
        rows.setdefault((figure.metric, figure.case, figure.disk), {})[figure.target] = _with_range(figure)
    print(_table(["Metric, case, disk", *targets],
                 [[", ".join(key), *(rows[key].get(target, "") for target in targets)]
                  for key in sorted(rows, key=lambda key: key[0])]), flush=True)


class Cells:
    """Formats the published figures for one table."""

    def __init__(self):
        self._files = {name: results.read(name)
                       for name in (THROUGHPUT, FAILOVER, OUTAGES, CURRENT_READS, PAGE_TIME, ROUND_TRIPS,
                                    results.OPERATIONS)}

    def _find(self, name, *key):
        return self._files[name].get(key)

    def median(self, name, *key, show=_rounded, unit=""):
        figure = self._find(name, *key)
        return show(figure.median) + unit if figure else NOT_MEASURED

    def ratio(self, name, *key):
        if not (figure := self._find(name, *key, RATIO)):
            return NOT_MEASURED
        return _with_range(figure) if _is_steady(figure) else TOO_NOISY

    def pause(self, family, fault, target):
        """Returns the span of the disks' medians."""
        if target in WITHOUT_FAILOVER:
            return "No failover"
        figures = [self._find(FAILOVER, family, disk, fault, target, "pause_s") for disk in DISKS]
        if not all(figures):
            return NOT_MEASURED
        return "-".join(dict.fromkeys(map(_rounded, sorted(figure.median for figure in figures)))) + " s"

    def outage(self, family, case, system, metric):
        if not (figure := self._find(OUTAGES, family, LOCAL, case, system, metric)):
            return "" if system in OUTAGE_PEERS else NOT_MEASURED
        lasted = metric != "return_s" and figure.median >= OUTAGE_SECONDS - 1
        return "Until the repair" if lasted else _rounded(figure.median) + " s"

    def cpu_time(self, family, target, part):
        user, kernel = (self._find(THROUGHPUT, family, LOCAL, CPU_SPLIT_CASE, target, cpu_split.metric(part, mode))
                        for mode in (cpu_split.USER, cpu_split.KERNEL))
        return f"{user.median:,.0f} + {kernel.median:,.0f}" if user and kernel else ""

    def _write_means(self, family, disk, target):
        """Summarizes each round by the geometric mean of the ratios of all write workloads, so that none is omitted."""
        figures = [self._find(THROUGHPUT, family, disk, case, target, RATIO) for case in WRITES[family]]
        if not all(figures):
            return None
        means = [geometric_mean(map(float, ratios)) for ratios in zip(*(figure.values.split() for figure in figures))]
        return figures[0]._replace(median=median(means), low=min(means), high=max(means))

    def writes(self, family, disk, target):
        if target == REFERENCES[family]:
            return "1"
        if not (summary := self._write_means(family, disk, target)):
            return NOT_MEASURED
        return _with_range(summary) if _is_steady(summary) else TOO_NOISY

    def writes_beside(self, family, peer):
        """Returns the write throughput of the leader on the local disk, as a ratio to any peer's."""
        theirs = 1 if peer == REFERENCES[family] else self._write_means(family, LOCAL, peer).median
        return f"{self._write_means(family, LOCAL, LEADER).median / theirs:.2f}"


def _systems(cells):
    faults = (KILL, SILENT_LOSS)
    header = ["System", *(f"Pause after a {fault}" for fault in faults),
              *(f"Write throughput, {title}" for title in DISKS.values())]
    return _table(header, [[title, *(cells.pause(family, fault, target) for fault in faults),
                            *(cells.writes(family, disk, target) for disk in DISKS)]
                           for (family, target), title in SYSTEMS.items()])


def _summary(cells):
    def pause(family, target):
        return cells.median(FAILOVER, family, LOCAL, KILL, target, "pause_s", unit=" s")

    return _table(["Engine", "Peer", "Pause after a crash", "The peer's pause", "Write throughput (peer = 1)"],
                  [[ENGINES[family], title, pause(family, LEADER), pause(family, peer),
                    cells.writes_beside(family, peer)] for family, (peer, title) in SUMMARY_PEERS.items()])


def _outages(cells):
    systems = OUTAGE_SYSTEMS | OUTAGE_PEERS
    return _table(["Fault", *systems],
                  [[title, *(cells.outage(family, case, system, metric) for system, family in systems.items())]
                   for title, case, metric in OUTAGE_ROWS])


def _throughput(cells):
    header = ["Workload, connections",
              *(f"{role.capitalize()}, {title}" for role in ROLES.values() for title in DISKS.values())]
    return _table(header, [[f"{engine} `{case.replace(':', '`, ')}",
                            *(cells.ratio(THROUGHPUT, family, disk, case, target)
                              for target in ROLES for disk in DISKS)]
                           for family, engine in ENGINES.items() for case in shown_cases(family)])


def _cpu_split(cells):
    columns = [(family, target) for family in ("mysql", "postgresql") for target in (REFERENCES[family], *ROLES)]
    header = [f"{ENGINES[family]} {ROLES[target]}" if target in ROLES else target for family, target in columns]
    return _table(["Part", *header], [[title, *(cells.cpu_time(family, target, part) for family, target in columns)]
                                      for part, title in cpu_split.TITLES.items()])


def _current_reads(cells):
    targets = (DEFAULT_LEVEL, GALERA, GALERA_SYNC_WAIT)
    rows = [[case, *(cells.ratio(CURRENT_READS, "mysql", LOCAL, case, target) for target in targets)]
            for case in (ONE_READER, SIX_READERS, OTHER_TABLE, SAME_TABLE, LEADER_READER, INSERTS_BESIDE_READS)]
    missed = [cells.median(CURRENT_READS, "mysql", LOCAL, POOL, target, "missed_rows", show="{:.0f}".format)
              for target in targets]
    return _table(["Case", *targets], [*rows, [POOL, *missed]])


def _page_time(cells):
    columns = [(phase, target) for phase in (FIRST_MINUTES, STEADY_STATE) for target in ROLES]
    rows = []
    for case in QUIET_BLOG_VIEW, BLOG_VIEW, WIKI_VIEW, WIKI_SAVE, SHORT_CONNECTIONS:
        metric, unit = ("rate", "") if case == SHORT_CONNECTIONS else ("time_ms", " ms")
        peer = cells.median(
            PAGE_TIME, "mysql", LOCAL, f"{case}:{FIRST_MINUTES}", REFERENCES["mysql"], metric, unit=unit)
        rows.append([case, peer, *(cells.ratio(PAGE_TIME, "mysql", LOCAL, f"{case}:{phase}", target)
                                   for phase, target in columns)])
    return _table(["Case", "Semi-sync", *(f"{ROLES[target].capitalize()}, {phase}" for phase, target in columns)], rows)


def _round_trips(cells):
    columns = [(family, target) for family in ("mysql", "postgresql") for target in ROLES]
    return _table(["Operation", *(f"{ENGINES[family]} {ROLES[target]}" for family, target in columns)],
                  [[operation, *(cells.median(ROUND_TRIPS, family, LOCAL, operation, target, "round_trips",
                                              show="{:.1f}".format) for family, target in columns)]
                   for operation in OPERATIONS])


def _operations(cells):
    def cell(name, scale, target, metric, unit):
        return cells.median(results.OPERATIONS, "mysql", LOCAL, f"{name}:{scale}", target, metric, unit=unit)

    targets = {}
    for _, _, case, target, _ in results.read(results.OPERATIONS):
        targets.setdefault(case.rpartition(":")[0], set()).add(target)
    rows = []
    for name, measured in targets.items():
        baseline = min(measured.difference(INTERFACES))
        rows += [[f"{name}, {interface}",
                  *(f"{cell(name, scale, interface, 'seconds', ' s')}, {cell(name, scale, interface, 'peak_mb', ' MB')}"
                    for scale in OPERATION_SCALES),
                  baseline, *(cell(name, scale, interface, RATIO, "") for scale in OPERATION_SCALES)]
                 for interface in INTERFACES if interface in measured]
    return _table(["Operation, interface", "Usual size", "Ten times", "Baseline", "Ratio, usual", "Ratio, ten times"],
                  rows)


def _fill(page, tables):
    """Writes each table between the comments <!-- NAME --> and <!-- end -->."""
    content = page.read_text()
    for name, generate in tables.items():
        marker = f"<!-- {name} -->"
        start = content.index(marker) + len(marker)
        end = content.index("<!-- end -->", start)
        content = f"{content[:start]}\n\n{generate(Cells())}\n{content[end:]}"
    page.write_text(content)


def write_pages():
    _fill(BENCH / "README.md", {"systems": _systems, "outages": _outages, "throughput": _throughput,
                                "cpu split": _cpu_split, "current reads": _current_reads, "page time": _page_time,
                                "round trips": _round_trips, "operations": _operations})
    _fill(CHECKOUT / "README.md", {"benchmark": _summary})


def publish(name, figures):
    """Stores figures in the named data file, and rewrites the pages. Concurrent runs take turns."""
    with open(__file__) as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        results.store(name, figures)
        write_pages()


def deliver(name, figures, publishes):
    """Prints the figures of a run, and publishes them on request."""
    print_figures(figures)
    if publishes:
        publish(name, figures)


if __name__ == "__main__":
    write_pages()
