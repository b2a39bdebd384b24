#!/usr/bin/python3
"""Times operations on MariaDB through each of their interfaces, at a usual size and at ten times that size.

Each data set and size gets a new cluster. The results are Markdown tables on standard output.
"""
import argparse
import pathlib
import re
import time

import disk
import report
import results
from harness import CHECKOUT, Node, Testbed, current_commit, say
from operation_cases import DATA_SETS, TIMEOUT_SECONDS, Action, Operation, Systems


def measure(systems: Systems, action: Action) -> tuple[float, float]:
    """Returns the seconds of an action, and the highest resident memory of an operator during it, in MB."""
    action.prepare()
    processes = [pathlib.Path(f"/proc/{pid}") for pid in systems.cluster.pids()]
    for process in processes:
        (process / "clear_refs").write_text("5")  # This resets the peak.
    start = time.monotonic()
    action.run()
    seconds = time.monotonic() - start
    systems.ui.leave()
    systems.cluster.catch_up()
    peaks = [re.findall(r"VmHWM:\s*(\d+)", (process / "status").read_text())[0] for process in processes]
    return seconds, max(map(int, peaks)) / 1024


def compare(systems: Systems, operation: Operation, scale: int, rounds: int, run: results.Run) -> list[results.Figure]:
    case, actions = f"{operation.name}:{scale}", [operation.baseline, *operation.interfaces]
    samples: dict[Action, list[tuple[float, float]]] = {action: [] for action in actions}
    for _ in range(rounds):
        for action in actions:
            samples[action].append(measure(systems, action))
            say(f"{case}, {action.name}: {samples[action][-1][0]:.2f} s, {samples[action][-1][1]:.0f} MB")
    seconds = {action: [duration for duration, _ in values] for action, values in samples.items()}
    return run.comparison(disk.LOCAL, case, "seconds", seconds) + [
        run.figure(disk.LOCAL, case, action.name, "peak_mb", [peak for _, peak in samples[action]])
        for action in operation.interfaces]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--data", choices=DATA_SETS, action="append", help="the data set (default: all)")
    parser.add_argument("--scale", type=int, action="append", help="the multiple of the usual size (default: 1 and 10)")
    parser.add_argument("--only", default="", metavar="PATTERN", help="a regular expression for the operations' names")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--checkout", type=pathlib.Path, default=CHECKOUT, help="measures another checkout")
    parser.add_argument("--publish", action="store_true", help="replaces the published figures")
    options = parser.parse_args()
    if options.publish and options.checkout != CHECKOUT:
        parser.error("only the figures of this checkout can be published")
    Node.API_TIMEOUT_SECONDS = TIMEOUT_SECONDS
    figures: list[results.Figure] = []
    for data_set in options.data or DATA_SETS:
        for scale in options.scale or report.OPERATION_SCALES:
            with Testbed() as testbed:
                systems = Systems(testbed, options.checkout)
                engine = "MariaDB " + re.findall(r"\d+\.\d+\.\d+(?=-)", systems.plain.version)[-1]
                run = results.Run("mysql", current_commit(), engine, f"rounds={options.rounds}")
                for operation in DATA_SETS[data_set](systems, scale):
                    if re.search(options.only, operation.name):
                        figures += compare(systems, operation, scale, options.rounds, run)
    report.deliver(results.OPERATIONS, figures, options.publish)


if __name__ == "__main__":
    main()
