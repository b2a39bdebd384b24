#!/bin/sh
# Compares the throughput of Shared DB with a plain engine and with semi-synchronous replication. See --help.
exec python3 "$(dirname "$0")/compare.py" "$@"
