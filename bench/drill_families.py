"""The statements of drill.py for each engine family. Each family imports only its own driver.

A table has the columns id, k with an index, and a text. A row has about 1 KB, which compresses to about a third.
"""
import contextlib
import glob
import hashlib
import os
import pathlib
import random
import shutil
import time

from harness import HOST, PASSWORD, USER, Engine, is_listening, run

ROWS_PER_MEGABYTE = 1000
BATCH_ROWS = 5000
APP_USER, APP_PASSWORD = "app", "the password of the application"


class SqlFamily:
    def execute(self, connection, *statements):
        with connection.cursor() as cursor:
            for statement in statements:
                cursor.execute(statement)
            return cursor.fetchall() if cursor.description else []

    def create_table(self, connection, table):
        self.execute(connection, f"CREATE TABLE {table} (id BIGINT PRIMARY KEY, k INT NOT NULL, c TEXT NOT NULL)",
                     f"CREATE INDEX {table}_k ON {table} (k)")

    def copy_table(self, connection, source, target):
        self.execute(connection, f"INSERT INTO {target} SELECT * FROM {source}")

    def drop_table(self, connection, table):
        self.execute(connection, f"DROP TABLE {table}")

    def change(self, connection, rows):
        self.execute(connection, f"UPDATE items SET k = k + 1 WHERE id < {rows}",
                     f"DELETE FROM items WHERE id < {rows // 10}")

    def commit(self, connection, number):
        self.execute(connection, f"INSERT INTO pulse VALUES ({number}, 0, '')")

    def commits(self, connection):
        return {row[0] for row in self.execute(connection, "SELECT id FROM pulse")}


class MySql(SqlFamily):
    """MariaDB by default, or MySQL."""

    settings = {"ENGINE_FAMILY": "mysql"}
    binary = None

    def __init__(self):
        import pymysql
        self._driver, self.errors = pymysql, (pymysql.Error, OSError)

    def connect(self, port, user=USER, password=PASSWORD, database="drill"):
        return contextlib.closing(self._driver.connect(
            host=HOST, port=port, user=user, password=password, database=database, autocommit=True))

    def prepare(self, port):
        with self.connect(port, database=None) as connection:
            self.execute(connection, "CREATE DATABASE drill", "CREATE TABLE drill.numbers (n BIGINT PRIMARY KEY)",
                         "INSERT INTO drill.numbers VALUES " + ",".join(f"({n})" for n in range(BATCH_ROWS)))

    def create_account(self, connection):
        self.execute(connection, f"CREATE USER {APP_USER} IDENTIFIED BY '{APP_PASSWORD}'",
                     f"GRANT SELECT ON drill.* TO {APP_USER}")

    def insert_batch(self, connection, table, first):
        self.execute(connection, f"INSERT INTO {table} SELECT n + {first}, RAND() * 1e9,"
                                 " CONCAT(HEX(RANDOM_BYTES(256)), REPEAT(LEFT(SHA2(n, 256), 32), 14)) FROM numbers")

    def checksum(self, connection):
        return self.execute(connection, "CHECKSUM TABLE items")[0][1]

    def start_plain(self, testbed, binary):
        return Engine(testbed, binary).port

    def reload_seconds(self, source_port, plain_port, file):
        """Dumps the table, and returns the time in which the plain engine loads the dump, without a binlog."""
        login = ["--no-defaults", "--skip-ssl", f"--host={HOST}", f"--user={USER}", f"--password={PASSWORD}"]
        run("mariadb-dump", *login, f"--port={source_port}", f"--result-file={file}", "--single-transaction", "drill",
            "items")
        began = time.monotonic()
        with open(file) as dump:
            run("mariadb", *login, f"--port={plain_port}", "--init-command=SET sql_log_bin = 0", "drill", stdin=dump)
        return time.monotonic() - began


class PostgreSql(SqlFamily):
    settings = {"ENGINE_FAMILY": "postgresql", "DB_USER": USER}
    binary = max(glob.glob("/usr/lib/postgresql/*/bin/postgres"), default="postgres")

    def __init__(self):
        import psycopg2
        self._driver, self.errors = psycopg2, psycopg2.Error

    def connect(self, port, user=USER, password=PASSWORD):
        connection = self._driver.connect(host=HOST, port=port, user=user, password=password, dbname="postgres")
        connection.autocommit = True
        return contextlib.closing(connection)

    def prepare(self, port):
        """Does nothing, because the tables are in the default database."""

    def create_account(self, connection):
        self.execute(connection, f"CREATE USER {APP_USER} PASSWORD '{APP_PASSWORD}' IN ROLE pg_read_all_data")

    def insert_batch(self, connection, table, first):
        noise = " || ".join(["sha512(random()::text::bytea)"] * 4)
        self.execute(connection, f"INSERT INTO {table} SELECT n + {first}, random() * 1e9, encode({noise}, 'hex')"
                                 f" || repeat(md5(n::text), 14) FROM generate_series(0, {BATCH_ROWS - 1}) n")

    def checksum(self, connection):
        """Hashes the output of COPY, which is the data section of pg_dump."""
        class Sink:
            digest = hashlib.sha256()
            write = digest.update

        with connection.cursor() as cursor:
            cursor.execute("SET synchronize_seqscans = off")
            cursor.copy_expert("COPY items TO STDOUT", Sink)
        return Sink.digest.hexdigest()

    def start_plain(self, testbed, binary):
        from postgresql_systems import try_sql, unprivileged_directory
        _, options = unprivileged_directory(testbed, "plain")
        programs, port = pathlib.Path(self.binary).resolve().parent, testbed.next_port()
        run(programs / "initdb", "data", "--username", USER, "--auth=trust", "--data-checksums", "--no-locale",
            **options)
        testbed.spawn("plain", [programs / "postgres", "-D", "data", "-p", port, "-h", HOST, "-k", ""], **options)
        testbed.wait_for("the plain engine", lambda: try_sql(port, "SELECT 1"))
        return port


class MongoDb:
    settings = {"ENGINE_FAMILY": "mongodb", "REPLICA_SET_NAME": "off"}
    binary = shutil.which("mongod")

    def __init__(self):
        import pymongo
        self._driver, self.errors = pymongo, pymongo.errors.PyMongoError

    def connect(self, port, user=USER, password=PASSWORD):
        return self._driver.MongoClient(HOST, port, username=user, password=password, directConnection=True,
                                        journal=True, retryWrites=False)

    def prepare(self, port):
        """Does nothing, because the first collection creates the database."""

    def create_account(self, client):
        client.admin.command("createUser", APP_USER, pwd=APP_PASSWORD, roles=["readAnyDatabase"])

    def create_table(self, client, table):
        client.drill[table].create_index("k")

    def insert_batch(self, client, table, first):
        client.drill[table].insert_many(
            {"_id": first + n, "k": random.getrandbits(30), "c": os.urandom(256).hex() + f"{n:032x}" * 14}
            for n in range(BATCH_ROWS))

    def copy_table(self, client, source, target):
        client.drill[source].aggregate([{"$merge": target}])

    def drop_table(self, client, table):
        client.drill[table].drop()

    def change(self, client, rows):
        client.drill.items.update_many({"_id": {"$lt": rows}}, {"$inc": {"k": 1}})
        client.drill.items.delete_many({"_id": {"$lt": rows // 10}})

    def commit(self, client, number):
        client.drill.pulse.insert_one({"_id": number})

    def commits(self, client):
        return {document["_id"] for document in client.drill.pulse.find()}

    def checksum(self, client):
        return client.drill.command("dbHash", collections=["items"])["collections"]["items"]

    def start_plain(self, testbed, binary):
        data, port = testbed.directory / "plain", testbed.next_port()
        data.mkdir()
        testbed.spawn("plain", [binary, f"--dbpath={data}", f"--port={port}", f"--bind_ip={HOST}", "--nounixsocket",
                                "--quiet", "--wiredTigerCacheSizeGB=0.5"])
        testbed.wait_for("the plain engine", lambda: is_listening(port))
        with self._driver.MongoClient(HOST, port) as client:
            client.admin.command("createUser", USER, pwd=PASSWORD, roles=["root"])
        return port


FAMILIES = {"mysql": MySql, "postgresql": PostgreSql, "mongodb": MongoDb}
