"""Runs one transaction with psycopg's pool for each id on the standard input. DriverClient describes the protocol."""
import sys

import psycopg
import psycopg_pool

with psycopg_pool.ConnectionPool(sys.argv[1], min_size=2) as pool:
    for line in sys.stdin:
        try:
            with pool.connection() as connection:
                connection.execute("SELECT MAX(id) FROM visits").fetchall()
                connection.execute("INSERT INTO visits VALUES (%s)", [int(line)])
            print("ok", flush=True)
        except psycopg.Error as error:
            print(repr(error), flush=True)
