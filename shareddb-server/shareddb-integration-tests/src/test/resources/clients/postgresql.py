"""Uses the features of psycopg 3 on the database whose URL is the argument."""
import sys

import psycopg

with psycopg.connect(sys.argv[1], autocommit=True) as connection:
    connection.prepared_max = 2  # The driver evicts prepared statements with DEALLOCATE.
    connection.execute("CREATE TABLE t (n int PRIMARY KEY, data bytea)")
    for n in range(20):
        connection.execute("INSERT INTO t VALUES (%s, %b)", (n, bytes([n])))
        query = f"SELECT data, {n % 5} FROM t WHERE n = %s"
        assert connection.execute(query, (n,), prepare=True, binary=True).fetchone() == (bytes([n]), n % 5)
    with connection.pipeline():
        connection.cursor().executemany("INSERT INTO t VALUES (%s)", [(n,) for n in range(20, 5000)])
        assert connection.execute("SELECT count(*) FROM t").fetchone() == (5000,)
    try:
        connection.cursor().executemany("INSERT INTO t VALUES (%s)", [(-1,), (0,), (-2,)])
        raise AssertionError("the duplicate was accepted")
    except psycopg.errors.UniqueViolation:
        pass
    with connection.cursor().copy("COPY t (n) FROM STDIN") as copy:
        copy.write_row((5000,))
    with connection.transaction(), connection.cursor("named") as cursor:
        assert [n for n, in cursor.execute("SELECT n FROM t ORDER BY n")] == list(range(5001))
print("ok")
