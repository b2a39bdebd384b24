"""Checks a cluster after the applications have stopped."""
import itertools
import pathlib
import re

from applications.application import STEP_TIMEOUT_SECONDS, expect
from harness import HOST, PASSWORD, USER, run, say


def run_operation(testbed, node, path, body):
    progress = "/v1/operations/" + node.api(path, body)["operation"]["id"]
    testbed.wait_for(path, lambda: node.api(progress)["state"] != "running", STEP_TIMEOUT_SECONDS, 1)
    operation = node.api(progress)
    expect(f"the state of {operation}", operation["state"], "done")
    return operation


def verify_backup(testbed, cluster, databases):
    leader = cluster.leader()
    operation = run_operation(testbed, leader, "/v1/backups", {"verify": True})
    backup = leader.api("/v1/backups/" + operation["result"]["id"])
    expect("the verification", backup["verification"]["state"], "ok")
    expect("the objects that the backup changes", backup["source"]["differences"], [])
    expect("the databases that the backup lacks",
           set(databases) - {table["database"] for table in backup["tables"] if int(table["rows"])}, set())


def compare_engines(cluster, databases):
    """Compares dumps that come directly from the engines, so that no code of Shared DB takes part."""
    cluster.catch_up()
    leader = cluster.leader()
    followers = [node for node in cluster.nodes if node is not leader]
    engine = pathlib.Path(cluster.engine_binary())
    if "MariaDB" in run(engine, "--version"):
        tool = ["mariadb-dump", "--no-defaults"]
    else:
        tool = [engine.parent.parent / "bin/mysqldump", "--no-defaults", "--set-gtid-purged=OFF"]
    for database in databases:
        expected = _dump(tool, leader, database)
        expect(f"the dump of {database} has rows", any(line.startswith("INSERT") for line in expected), True)
        for node in followers:
            for line, leaders_line in itertools.zip_longest(_dump(tool, node, database), expected):
                expect(f"the dump of {database} from {node.name}", line, leaders_line)


def _dump(tool, node, database):
    """Omits the AUTO_INCREMENT counters, because an insert that stores no row advances only the leader's."""
    dump = run(*tool, f"--host={HOST}", f"--port={node.status()['engine']['port']}", f"--user={USER}",
               f"--password={PASSWORD}", "--skip-lock-tables", "--skip-comments", "--skip-extended-insert",
               "--order-by-primary", "--hex-blob", "--routines", "--no-tablespaces", database)
    return re.sub(r"(?m)^(\) ENGINE=\w+) AUTO_INCREMENT=\d+", r"\1", dump).splitlines()


class HealthWatch:
    """Finds the incidents since its creation, including those from which the cluster has recovered."""

    def __init__(self, cluster):
        self._cluster, self._epoch = cluster, cluster.leader().api("/v1/cluster")["epoch"]
        self._earlier_warnings = self._warnings()

    def require_no_incident(self, switchovers):
        """Fails for any warning, which covers halts and reseeds, and for an unplanned change of leader."""
        expect("the nodes' warnings", sorted(self._warnings() - self._earlier_warnings), [])
        view = self._cluster.leader().api("/v1/cluster")
        expect("the epoch", int(view["epoch"]), int(self._epoch) + switchovers)
        expect(view["health"]["sentence"], view["health"]["level"], "ok")
        say(view["health"]["sentence"])

    def _warnings(self):
        return {f"{node.name}: {line}" for node in self._cluster.nodes
                for line in re.findall(r"(?m)^\S+ \S+ (?:WARN|ERROR) .*", node.log.read_text(errors="replace"))}
