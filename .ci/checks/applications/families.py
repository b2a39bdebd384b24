"""The differences between the engine families. Each family imports only its own driver.

`settings` configures the nodes. `dump` reads a database directly from a node's engine, and returns lines. It fails if
the database has no rows.
"""
import contextlib
import pathlib
import re

from applications import application
from applications.application import expect
from harness import HOST, PASSWORD, USER, run, sql


def engine_port(node):
    return node.status()["engine"]["port"]


class MySql:
    """MariaDB or MySQL."""

    name, settings = "mysql", {}
    backup_lists_tables = True

    def version(self, port):
        return sql(port, "SELECT VERSION()")[0][0]

    def create_database(self, port, name, collation):
        sql(port, f"""
            CREATE DATABASE {name} CHARACTER SET utf8mb4 COLLATE {collation};
            CREATE USER {name} IDENTIFIED BY '{application.PASSWORD}';
            GRANT ALL ON {name}.* TO {name};""")

    def dump(self, cluster, node, database):
        """Omits the AUTO_INCREMENT counters, because an insert that stores no row advances only the leader's."""
        engine = pathlib.Path(cluster.engine_binary())
        if "MariaDB" in run(engine, "--version"):
            tool = ["mariadb-dump", "--no-defaults"]
        else:
            tool = [engine.parent.parent / "bin/mysqldump", "--no-defaults", "--set-gtid-purged=OFF"]
        dump = run(*tool, f"--host={HOST}", f"--port={engine_port(node)}", f"--user={USER}", f"--password={PASSWORD}",
                   "--skip-lock-tables", "--skip-comments", "--skip-extended-insert", "--order-by-primary",
                   "--hex-blob", "--routines", "--no-tablespaces", database)
        expect(f"the dump of {database} has rows", "\nINSERT" in dump, True)
        return re.sub(r"(?m)^(\) ENGINE=\w+) AUTO_INCREMENT=\d+", r"\1", dump).splitlines()


class PostgreSql:
    name, settings = "postgresql", {"ENGINE_FAMILY": "postgresql", "DB_USER": USER}
    backup_lists_tables = False

    def version(self, port):
        with self._session(host=HOST, port=port, user=USER, password=PASSWORD, dbname="postgres") as session:
            session.execute("SHOW server_version")
            return f"PostgreSQL {session.fetchone()[0]}"

    def create_database(self, port, name, collation):
        with self._session(host=HOST, port=port, user=USER, password=PASSWORD, dbname="postgres") as session:
            session.execute(f"CREATE USER {name} PASSWORD '{application.PASSWORD}' ROLE {USER}")
            session.execute(f"CREATE DATABASE {name} OWNER {name}")

    def dump(self, cluster, node, database):
        """Omits the sequences, because a standby's are ahead of the primary's."""
        port, socket_directory = (node.directory / "data/postmaster.pid").read_text().splitlines()[3:5]
        lines = []
        with self._session(host=socket_directory, port=port, user="shareddb_operator", dbname=database) as session:
            session.execute("SELECT relid::regclass::text FROM pg_stat_user_tables ORDER BY 1")
            for [table] in session.fetchall():
                session.execute(f"SELECT whole::text FROM {table} whole ORDER BY 1")
                lines += [f"{table} {row}" for [row] in session]
        expect(f"the dump of {database} has rows", bool(lines), True)
        return lines

    @staticmethod
    @contextlib.contextmanager
    def _session(**login):
        import psycopg2
        with contextlib.closing(psycopg2.connect(**login)) as connection:
            connection.autocommit = True
            yield connection.cursor()


class MongoDb:
    name, settings = "mongodb", {"ENGINE_FAMILY": "mongodb"}
    backup_lists_tables = True

    def version(self, port):
        with self._connect(port) as client:
            return f"MongoDB {client.server_info()['version']}"

    def create_database(self, port, name, collation):
        with self._connect(port) as client:
            client[name].command("createUser", name, pwd=application.PASSWORD, roles=["dbOwner"])

    def dump(self, cluster, node, database):
        with self._connect(engine_port(node)) as client:
            lines = [f"{collection} {document}" for collection in sorted(client[database].list_collection_names())
                     for document in client[database][collection].find().sort("_id")]
        expect(f"the dump of {database} has documents", bool(lines), True)
        return lines

    @staticmethod
    def _connect(port):
        import pymongo
        return pymongo.MongoClient(HOST, port, username=USER, password=PASSWORD, directConnection=True)
