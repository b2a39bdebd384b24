#!/usr/bin/env bash
# Imitates a connection pool: each row that one connection has inserted must be visible to the next connection.
# The connections stay open, because a follower would catch up during a login.
#
# The variables are ENGINE, ACCOUNT, PASSWORD, PORT, WRITE_HOST, and READ_HOSTS with one or more names.
set -euo pipefail

export MYSQL_PWD=$PASSWORD PGPASSWORD=$PASSWORD
schema=helm_test_$RANDOM$RANDOM
rows=600
pipes=$(mktemp -d)
inputs=()
outputs=()

# The arguments of a client are the host, and "on" for a read-only session, which PostgreSQL serves on any pod.
if [[ $ENGINE == postgresql ]]; then
  client() {
    PGOPTIONS="-c default_transaction_read_only=$2" \
      psql -XAtq -v ON_ERROR_STOP=1 -h "$1" -p "$PORT" -U "$ACCOUNT" postgres
  }
else
  client() { mariadb --no-defaults --ssl --unbuffered -NB -h "$1" -P "$PORT" -u "$ACCOUNT"; }
fi

connect() {
  local pipe=$pipes/${#inputs[@]} input output
  mkfifo "$pipe.in" "$pipe.out"
  client "$@" <"$pipe.in" >"$pipe.out" &
  exec {input}>"$pipe.in" {output}<"$pipe.out"
  inputs+=("$input")
  outputs+=("$output")
}

# Sends SQL over the connection with the given index, and stores one line of the result in REPLY.
query() {
  echo "$2;" >&"${inputs[$1]}"
  read -r -t 60 -u "${outputs[$1]}" || { echo "No result for: $2" >&2; exit 1; }
}

client "$WRITE_HOST" off <<<"CREATE SCHEMA $schema; CREATE TABLE $schema.writes (id INT PRIMARY KEY);"
trap 'client "$WRITE_HOST" off <<<"DROP TABLE $schema.writes; DROP SCHEMA $schema;"' EXIT

writers=5
for _ in $(seq $writers); do connect "$WRITE_HOST" off; done
for host in $READ_HOSTS; do
  for _ in {1..6}; do connect "$host" on; done
done
readers=$((${#inputs[@]} - writers))

missed=0
for id in $(seq $rows); do
  query $((id % writers)) "INSERT INTO $schema.writes VALUES ($id); SELECT 1"
  query $((writers + id % readers)) "SELECT COUNT(*) FROM $schema.writes WHERE id = $id"
  [[ $REPLY == 1 ]] || missed=$((missed + 1))
done
echo "A pool of ${#inputs[@]} connections to $READ_HOSTS missed $missed of its $rows rows."
((missed == 0))
