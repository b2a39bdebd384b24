# Removes the nodes that a scale-down is about to stop from the Raft membership, one at a time.
# The script runs before Helm changes anything, so a failure leaves all pods running.
set -euo pipefail

# Prints the ID of the member that runs in the given pod, or nothing if there is none.
member_in() {
  local members
  members=$(shareddb node list --output csv --ca /etc/shareddb/tls/ca.crt) || return
  if ! grep -qF "$NAME-0.$DOMAIN" <<<"$members"; then
    echo "The list of nodes does not contain $NAME-0: $members" >&2
    return 1
  fi
  { grep -F -m 1 "$1.$DOMAIN" <<<"$members" || true; } | cut -d, -f1
}

remove() {
  local pod=$1 deadline=$((SECONDS + 120)) member
  while ((SECONDS < deadline)); do
    if member=$(member_in "$pod"); then
      [[ -n $member ]] || return 0
      shareddb node remove "$member" --yes --ca /etc/shareddb/tls/ca.crt && continue
    fi
    sleep 2
  done
  echo "The cluster did not remove $pod. Correct the error above, then repeat the upgrade." >&2
  return 1
}

# A first installation has no current sizes.
if ((${CURRENT_REPLICAS:-0} <= REPLICAS && ${CURRENT_VOTERS:-0} <= VOTERS)); then
  exit 0
fi

SHAREDDB_PASSWORD=$(</etc/shareddb/auth/password)
export SHAREDDB_PASSWORD SHAREDDB_URL=https://$NAME-0.$DOMAIN:8008
for ((i = CURRENT_REPLICAS - 1; i >= REPLICAS; i--)); do
  remove "$NAME-replica-$i"
done
for ((i = CURRENT_VOTERS - 1; i >= VOTERS; i--)); do
  remove "$NAME-$i"
done
