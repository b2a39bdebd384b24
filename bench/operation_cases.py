"""The operations that operations.py times, with their data. Each case is ready to run again when it returns."""
import dataclasses
import json
import os
import pathlib
import shutil
import subprocess
import time
import typing
import urllib.request
from collections.abc import Callable, Iterator

import pymysql
from harness import CHECKOUT, HOST, PASSWORD, USER, Cluster, Engine, Node, Testbed, sql
from web_ui import WebUi

ROWS, TABLES, ACCOUNTS = 100_000, 200, 500  # the usual size
LOGINS, LOGINS_PER_CHANGE = 1000, 50
TIMEOUT_SECONDS = 1800
QUERY = "SELECT * FROM sales.orders"
ORDERS = """
    CREATE DATABASE sales; USE sales;
    CREATE TABLE orders (id BIGINT PRIMARY KEY, customer INT, status ENUM('open', 'paid', 'sent'), total DECIMAL(9,2),
        note VARCHAR(80), created DATETIME, KEY (customer));
    INSERT INTO orders SELECT seq, seq DIV 7, 1 + CRC32(seq) % 3, CRC32(-seq) % 100000 / 100,
        IF(seq % 4, NULL, CONCAT('Livraison à "', LEFT(MD5(seq), seq % 32), '", étage ', seq % 9)),
        '2026-01-01' + INTERVAL seq SECOND FROM seq_1_to_{};"""
SMALL_TABLE = """
    CREATE TABLE t{0} (id INT PRIMARY KEY, name VARCHAR(40), price DECIMAL(9,2), changed DATETIME, KEY (name));
    INSERT INTO t{0} SELECT seq, MD5(seq + {0}), seq / 3, '2026-01-01' + INTERVAL seq HOUR FROM seq_1_to_50;"""
ACCOUNT = "CREATE USER u{0} IDENTIFIED BY '{1}'; GRANT SELECT ON tenants.* TO u{0};"


def nothing() -> None:
    pass


@dataclasses.dataclass(frozen=True)
class Action:
    """One way to do an operation. Only `run` is timed."""

    name: str
    run: Callable[[], object]
    prepare: Callable[[], object] = nothing


class Operation(typing.NamedTuple):
    name: str
    baseline: Action
    interfaces: list[Action]


class Systems:
    """A cluster and a plain engine with the same data. Clients of the cluster use its leader."""

    def __init__(self, testbed: Testbed, checkout: pathlib.Path = CHECKOUT) -> None:
        self.testbed, self.checkout = testbed, checkout
        self.cluster = Cluster(testbed, checkout=checkout)
        self.plain = Engine(testbed, self.cluster.engine_binary())
        self.node: Node = self.cluster.leader()
        self.ui = WebUi(testbed, self.node, TIMEOUT_SECONDS)

    def load(self, statements: str) -> None:
        for port in self.node.port, self.plain.port:
            sql(port, statements)
        self.cluster.catch_up()

    def program(self, name: str, port: int, *arguments: str, source: str = os.devnull,
                target: str = os.devnull) -> None:
        """Runs one of the engine's client programs."""
        with open(source, "rb") as stdin, open(target, "wb") as stdout:
            subprocess.run([name, "--no-defaults", "--skip-ssl", f"--host={HOST}", f"--port={port}", f"--user={USER}",
                            f"--password={PASSWORD}", *arguments], stdin=stdin, stdout=stdout, check=True)

    def cli(self, *arguments: str) -> None:
        access = {"SHAREDDB_URL": f"http://{HOST}:{self.node.admin_port}",
                  "SHAREDDB_TOKEN": self.node.authorization["Authorization"].removeprefix("Bearer ")}
        subprocess.run([self.checkout / "shareddb", *arguments], env=os.environ | access, stdout=subprocess.DEVNULL,
                       check=True)

    def download(self, path: str, body: object, media_type: str) -> None:
        request = urllib.request.Request(
            f"http://{HOST}:{self.node.admin_port}{path}", json.dumps(body).encode(),
            self.node.authorization | {"Content-Type": "application/json", "Accept": media_type})
        with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS) as response, open(os.devnull, "wb") as sink:
            shutil.copyfileobj(response, sink)

    def operation(self, path: str, body: object) -> dict[str, typing.Any]:
        """Starts a long-running operation through the API, and returns its result."""
        address = f"/v1/operations/{self.node.api(path, body)['operation']['id']}"

        def ended() -> dict[str, typing.Any] | None:
            state = self.node.api(address)
            return state if state["state"] != "running" else None

        outcome = self.testbed.wait_for(path, ended, TIMEOUT_SECONDS, 0.02)
        if outcome["state"] != "done":
            raise RuntimeError(f"{path}: {outcome}")
        return outcome["result"]


def export(systems: Systems) -> Operation:
    def with_client(port: int) -> Callable[[], None]:
        return lambda: systems.program("mariadb", port, "--quick", "--batch", f"--execute={QUERY}")

    def through_ui() -> None:
        systems.ui.open("data/sales/orders")
        systems.ui.click("Export")
        systems.ui.field("CSV").click()
        systems.ui.confirm("Export")
        systems.ui.await_download(".csv")

    return Operation("Export of the rows", Action("`mariadb`", with_client(systems.plain.port)), [
        Action("SQL", with_client(systems.node.port)),
        Action("API", lambda: systems.download("/v1/query", {"sql": QUERY}, "text/csv")),
        Action("CLI", lambda: systems.cli("query", "--output=csv", QUERY)),
        Action("UI", through_ui)])


def undo(systems: Systems) -> Operation:
    mistakes: list[str] = []

    def update() -> None:
        [[seq]] = sql(systems.node.port, "UPDATE sales.orders SET total = total + 1; SELECT @@shareddb_seq")
        mistakes.append(seq)

    def make_mistake() -> None:
        update()
        systems.cluster.catch_up()

    def through_ui() -> None:
        systems.ui.open(f"transactions/{mistakes[-1]}")
        systems.ui.click("Undo …")
        systems.ui.confirm("Preview the undo")
        systems.ui.type_confirmation()
        systems.ui.confirm("Undo")
        systems.ui.await_text("The undo changed")

    return Operation("Undo of an `UPDATE` of all rows", Action("The `UPDATE`", update), [
        Action("API", lambda: systems.node.api(f"/v1/transactions/{mistakes[-1]}/undo", {}), make_mistake),
        Action("CLI", lambda: systems.cli("transaction", "undo", mistakes[-1]), make_mistake),
        Action("UI", through_ui, make_mistake)])


def dump(systems: Systems, database: str) -> Action:
    target = str(systems.testbed.directory / "dump.sql")
    return Action("`mariadb-dump`", lambda: systems.program(
        "mariadb-dump", systems.plain.port, "--single-transaction", database, target=target))


def back_up(systems: Systems, name: str, database: str) -> Operation:
    def through_ui() -> None:
        label = f"backup-{time.time_ns()}"
        systems.ui.open("backups")
        systems.ui.click("Create backup")
        systems.ui.field("Name").send_keys(label)
        systems.ui.confirm("Create backup")
        systems.ui.await_text(f"Restore {label}")

    return Operation(name, dump(systems, database), [
        Action("API", lambda: systems.operation("/v1/backups", {})),
        Action("CLI", lambda: systems.cli("backup", "create", "--wait")),
        Action("UI", through_ui)])


def restore(systems: Systems, name: str, table: str) -> Operation:
    """Restores a table that has lost all rows. The baseline loads a dump of only that table."""
    backup = systems.operation("/v1/backups", {})["id"]
    source = str(systems.testbed.directory / "table.sql")
    database, _, bare_name = table.partition(".")
    systems.program("mariadb-dump", systems.plain.port, database, bare_name, target=source)

    def lose_rows() -> None:
        sql(systems.node.port, f"TRUNCATE TABLE {table}")
        systems.cluster.catch_up()

    def through_ui() -> None:
        systems.ui.open(f"backups/{backup}?only={table}")
        systems.ui.click("Preview again")  # The page shows the outcome of the previous restore.
        systems.ui.click("Restore …")
        systems.ui.type_confirmation()
        systems.ui.confirm("Restore")
        systems.ui.await_text("The data was restored")

    return Operation(
        name, Action("`mariadb`", lambda: systems.program("mariadb", systems.plain.port, database, source=source)), [
            Action("API", lambda: systems.operation(f"/v1/backups/{backup}/restore", {"only": [table]}), lose_rows),
            Action("CLI", lambda: systems.cli("cluster", "restore", f"--at={backup}", f"--table={table}", "--yes",
                                              "--wait"), lose_rows),
            Action("UI", through_ui, lose_rows)])


def self_check(systems: Systems, name: str, tables: list[str], accounts: int) -> Operation:
    queries = f"CHECKSUM TABLE {', '.join(tables)};" + "".join(
        f"SHOW CREATE USER u{number}; SHOW GRANTS FOR u{number};" for number in range(accounts))

    def through_api() -> None:
        if (result := systems.operation("/v1/check", {}))["outcome"] != "equal":
            raise RuntimeError(result)

    return Operation(name, Action("`CHECKSUM TABLE`", lambda: sql(systems.plain.port, queries)), [
        Action("API", through_api), Action("CLI", lambda: systems.cli("cluster", "check", "--wait"))])


def logins(systems: Systems, accounts: int) -> Operation:
    def log_in(port: int) -> None:
        with pymysql.connect(host=HOST, port=port, user=USER, password=PASSWORD, autocommit=True) as administrator:
            for number in range(LOGINS):
                if number % LOGINS_PER_CHANGE == 0:
                    administrator.cursor().execute(f"ALTER USER changing IDENTIFIED BY '{time.time_ns()}'")
                pymysql.connect(host=HOST, port=port, user=f"u{number * 37 % accounts}", password=PASSWORD,
                                ssl_disabled=True).close()

    return Operation(f"{LOGINS:,} logins while another account changes",
                     Action("One server", lambda: log_in(systems.plain.port)),
                     [Action("SQL", lambda: log_in(systems.node.port))])


def branch(systems: Systems, name: str, database: str) -> Operation:
    """Branches after the last backup, so that the node also replays its history. The baseline loads a dump."""
    source = str(systems.testbed.directory / "database.sql")
    systems.program("mariadb-dump", systems.plain.port, database, target=source)

    def delete_branches() -> None:
        for existing in systems.node.api("/v1/branches")["items"]:
            systems.cli("branch", "delete", existing["id"], "--yes", "--wait")

    return Operation(
        name, Action("`mariadb`", lambda: systems.program("mariadb", systems.plain.port, database, source=source)),
        [Action("API", lambda: systems.operation("/v1/branches", {}), delete_branches)])


def on_one_table(systems: Systems, scale: int) -> Iterator[Operation]:
    systems.load(ORDERS.format(ROWS * scale))
    yield export(systems)
    yield self_check(systems, "Self-check of the rows", ["sales.orders"], 0)
    yield back_up(systems, "Backup of the rows", "sales")
    yield restore(systems, "Restore of the rows", "sales.orders")
    yield undo(systems)


def on_many_tables(systems: Systems, scale: int) -> Iterator[Operation]:
    tables, accounts = TABLES * scale, ACCOUNTS * scale
    systems.load("CREATE DATABASE tenants; USE tenants; CREATE USER changing;"
                 + "".join(SMALL_TABLE.format(number) for number in range(tables))
                 + "".join(ACCOUNT.format(number, PASSWORD) for number in range(accounts)))
    yield logins(systems, accounts)
    yield self_check(systems, "Self-check of the tables", [f"tenants.t{number}" for number in range(tables)], accounts)
    yield back_up(systems, "Backup of the tables", "tenants")
    yield restore(systems, "Restore of one of the tables", "tenants.t7")
    yield branch(systems, "Branch of the tables", "tenants")


DATA_SETS = {"rows": on_one_table, "tables": on_many_tables}
