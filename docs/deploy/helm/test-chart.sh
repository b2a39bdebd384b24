#!/usr/bin/env bash
# Installs, scales, restarts and upgrades the chart under writes, and checks that no acknowledged row is lost.
# It also checks that a connection pool reads its own writes through the Services.
#
#   [ENGINE=postgresql|mongodb] docs/deploy/helm/test-chart.sh IMAGE:TAG [IMAGE:NEW_TAG]
#
# The test needs helm, kubectl and mariadb, psql or pymongo. The machine must reach pods and Services.
# The default storage class must allow volume expansion.
# The test works in a new namespace of the current kubectl context, and deletes that namespace after a success.
set -euo pipefail

image=${1:?usage: test-chart.sh IMAGE:TAG [IMAGE:NEW_TAG]}
new_image=${2:-$image}
engine=${ENGINE:-mysql}
cd "$(dirname "$0")/../../.."
chart=docs/deploy/helm/shareddb
namespace=shareddb-test-$$
work=$(mktemp -d)
writer=
initial=(--set auth.database=shop --set-file "initSql.schema\.sql=$work/schema.sql")

k() { kubectl --namespace "$namespace" "$@"; }
step() { echo "[${SECONDS}s] $*"; }
fail() { echo "FAILED: $*" >&2; exit 1; }
expect() { [[ $2 == "$3" ]] || fail "$1 is '$2' (expected: '$3')"; }
pods() { k get pods --selector app.kubernetes.io/part-of=shareddb-nodes "$@"; }
secrets() { k get secret shareddb shareddb-tls -o jsonpath='{.items[*].data}' | sha256sum; }

# The function sql runs a statement on a host. The function stored_ids reads from that host's own engine.
case $engine in
  mysql)
    sql() { timeout 30 mariadb --no-defaults --comments --connect-timeout 3 -h "$1" -P 3307 -u root -NB -e "$2" shop; }
    stored_ids() { sql "$1" "SELECT /* shareddb: consistency=eventual */ id FROM writes"; }
    ;;
  postgresql)
    sql() { PGCONNECT_TIMEOUT=3 timeout 30 psql -XAtq -h "$1" -p 5433 -U postgres -c "$2" shop; }
    stored_ids() { PGOPTIONS="-c shareddb.consistency=eventual" sql "$1" "SELECT id FROM writes"; }
    ;;
  mongodb)
    mongo() {
      /usr/bin/python3 -c "import os, pymongo
def connect(**options):
    return pymongo.MongoClient('$1', 27018, username='root', password=os.environ['MYSQL_PWD'],
                               directConnection=True, serverSelectionTimeoutMS=3000, socketTimeoutMS=30000,
                               **options).shop
db = connect(readPreference='nearest')
$2"
    }
    sql() { mongo "$1" "db.writes.insert_one({'_id': ${2//[!0-9]/}}) if '$2' != 'SELECT 1' else db.command('ping')"; }
    stored_ids() { mongo "$1" "for row in db.writes.find(): print(row['_id'])"; }
    initial=()
    ;;
  *) fail "ENGINE is '$engine' (expected: mysql, postgresql or mongodb)" ;;
esac

finish() {
  local code=$?
  rm -f "$work/kubeconfig"
  [[ -z $writer ]] || kill "$writer"
  if ((code == 0)); then
    kubectl delete namespace "$namespace"
    rm -r "$work"
  else
    echo "The namespace $namespace and the directory $work remain for inspection." >&2
  fi
}
trap finish EXIT

await() {
  local deadline=$((SECONDS + 300))
  until "$@"; do
    ((SECONDS < deadline)) || fail "timeout in: $*"
    sleep 1
  done
}

# Inserts rows after the given number through the Service, and records the number and time of each acknowledgement.
write() {
  local id=$1
  until [[ -e $work/stop ]]; do
    id=$((id + 1))
    if sql "$service" "INSERT INTO writes VALUES ($id)" 2>>"$work/errors"; then
      echo "$id $(date +%s.%N)" >>"$work/acknowledged"
    fi
    sleep 0.3
  done
}

stop_writer() {
  touch "$work/stop"
  wait "$writer"
  writer=
  rm "$work/stop"
}

acknowledged() { wc -l <"$work/acknowledged"; }
acknowledged_more_than() { (($(acknowledged) > $1)); }

# Compares the Raft membership with the expected numbers of voters and replicas.
has_members() {
  local status
  status=$(k exec shareddb-0 -- shareddb status --output json) || return
  [[ $(grep -Ec '"votes" *: *true' <<<"$status") == "$1" && $(grep -Ec '"votes" *: *false' <<<"$status") == "$2" ]]
}

has_pods() { [[ $(pods -o name | wc -l) == "$1" ]]; }

# Waits for the expected voters and replicas, then checks that every pod has every acknowledged row.
verify() {
  k rollout status statefulset/shareddb statefulset/shareddb-replica --timeout 10m >/dev/null
  await has_pods $(($1 + $2))
  await has_members "$1" "$2"
  await acknowledged_more_than "$(acknowledged)"
  verify_rows "$@"
}

verify_rows() {
  cut -d' ' -f1 "$work/acknowledged" | sort >"$work/expected"
  for address in $(pods -o jsonpath='{.items[*].status.podIP}'); do
    await has_rows "$address"
  done
  expect "the list of container restarts" "$(pods -o jsonpath='{..containerStatuses..restartCount}' | tr -d '0 ')" ""
  step "  $1 voters and $2 replicas have all $(wc -l <"$work/expected") acknowledged rows"
}

has_rows() {
  stored_ids "$1" | sort >"$work/found" &&
    [[ -z $(comm -23 "$work/expected" "$work/found") ]]
}

# Writes and reads through the Service, over several open connections.
verify_pool() {
  if [[ $engine == mongodb ]]; then
    mongo "$service" "pool = [connect().pooled for _ in range(6)]
for i in range(600):
    assert pool[(i + 1) % 6].find_one(pool[i % 6].insert_one({}).inserted_id), 'the pool missed its own write'"
  else
    helm test shareddb --namespace "$namespace" >/dev/null || fail "helm test: $(k logs shareddb-test)"
    step "  $(k logs shareddb-test)"
  fi
}

upgrade() { helm upgrade shareddb "$chart" --namespace "$namespace" --reuse-values --timeout 10m "$@" >/dev/null; }

render() { helm template shareddb "$chart" --namespace "$namespace" "$@"; }
sync_secrets() { render --show-only templates/secrets.yaml | k apply -f - "$@"; }

# Runs a command that must fail with the given message.
refused() {
  if "${@:2}" >/dev/null 2>"$work/refusal"; then
    fail "no refusal of: ${*:2}"
  fi
  grep -q "$1" "$work/refusal" || fail "the refusal lacks '$1': $(<"$work/refusal")"
}

# Runs the shell blocks under a heading of the guide, in the test's namespace.
follow() {
  local commands
  commands=$(awk -v heading="## $1" '/^## / { found = $0 == heading } /```$/ { code = 0 } found && code
    /```sh$/ { code = 1 }' docs/how-to/kubernetes.md)
  [[ -n $commands ]] || fail "the guide has no commands under '$1'"
  kubectl config view --minify --flatten >"$work/kubeconfig"
  kubectl --kubeconfig "$work/kubeconfig" config set-context --current --namespace "$namespace" >/dev/null
  KUBECONFIG=$work/kubeconfig timeout 15m bash -eo pipefail -c "$commands"
}

verify_sync_keeps_secrets() {
  local before
  before=$(secrets)
  refused 'field is immutable' sync_secrets
  refused 'field is immutable' sync_secrets --server-side --force-conflicts
  expect "the checksum of the secrets" "$(secrets)" "$before"
}

step "Render the chart twice, as Argo CD does"
kubectl create namespace "$namespace"
sync_secrets --server-side=false
verify_sync_keeps_secrets
k delete secret shareddb shareddb-tls
existing=auth.existingSecret=shareddb,tls.existingSecret=shareddb-tls
cmp <(render --set "$existing") <(render --set "$existing")

step "Render the chart as three subcharts, of which one is disabled"
mkdir -p "$work/parent/charts"
cp -r "$chart" "$work/parent/charts"
cat >"$work/parent/Chart.yaml" <<END
apiVersion: v2
name: parent
version: 1.0.0
dependencies:
  - {name: shareddb, version: "*", alias: first, condition: first.enabled}
  - {name: shareddb, version: "*", alias: second, condition: second.enabled}
  - {name: shareddb, version: "*", alias: third, condition: third.enabled}
END
expect "the list of Services" "$(helm template shop "$work/parent" --set second.nameOverride=logs,third.enabled=false |
  k create --dry-run=server -o name -f - | sed -n 's|^service/||p' | sort | xargs)" \
  "shop-logs shop-logs-nodes shop-shareddb shop-shareddb-nodes"
refused 'podLabels cannot set' render --set 'podLabels.app\.kubernetes\.io/name=other'

step "Install one voter beside a Service named db, under the restricted Pod Security Standard"
kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted
k create service clusterip db --tcp 3306
k create serviceaccount backups
echo "CREATE TABLE writes (id INT PRIMARY KEY);" >"$work/schema.sql"
helm install shareddb "$chart" --namespace "$namespace" --wait --timeout 10m --set "engine=$engine,voters=1" \
  --set "image.repository=${image%:*}" --set-string "image.tag=${image##*:}" \
  --set serviceAccountName=backups,podLabels.team=shop \
  "${initial[@]}" --set networkPolicy.enabled=true --set settings.LEADER_TIMEOUT=3s >/dev/null
expect "the number of service variables" "$(k exec shareddb-0 -- env | grep -Ec '^(SHARED)?DB_PORT=tcp:')" 2
expect "the labelled pod's account" "$(k get pods --selector team=shop -o jsonpath='{..serviceAccountName}')" backups
MYSQL_PWD=$(k get secret shareddb -o jsonpath='{.data.password}' | base64 -d)
export MYSQL_PWD PGPASSWORD=$MYSQL_PWD
service=$(k get service shareddb -o jsonpath='{.spec.clusterIP}')
first_secrets=$(secrets)
verify_sync_keeps_secrets
first_pod=$(k get pod shareddb-0 -o jsonpath='{.metadata.uid}')
touch "$work/acknowledged" "$work/errors"
write 0 &
writer=$!
verify 1 0

step "Scale up to three voters and a replica"
upgrade --set voters=3,replicas=1
verify 3 1
await sql "$(k get service shareddb-replica -o jsonpath='{.spec.clusterIP}')" "SELECT 1" >/dev/null
expect "the ID of the first pod" "$(k get pod shareddb-0 -o jsonpath='{.metadata.uid}')" "$first_pod"

step "Lose the volumes of two voters, and recover"
stop_writer
verify_rows 3 1 # A recovery keeps only the rows that the survivor has.
k delete pvc/data-shareddb-{0,1} pod/shareddb-{0,1} --now
await k exec shareddb-0 -- shareddb-healthcheck /livez &>/dev/null
await k exec shareddb-1 -- shareddb-healthcheck /livez &>/dev/null
follow "Recover from quorum loss"
await has_members 3 0 2>/dev/null
k delete pvc/data-shareddb-replica-0 pod/shareddb-replica-0
resumed=$(($(acknowledged) + 1))
write 1000000 &
writer=$!
verify 3 1
verify_pool
first_pod=$(k get pod shareddb-0 -o jsonpath='{.metadata.uid}')

step "Remove the replica"
upgrade --set replicas=0
verify 3 0

step "Scale up to five voters"
upgrade --set voters=5
verify 5 0
expect "the disruption budget" "$(k get pdb shareddb -o jsonpath='{.spec.minAvailable}')" 3

step "Scale down to three voters while a departing voter leads"
await k exec shareddb-0 -- shareddb cluster switchover shareddb-4
upgrade --set voters=3
verify 3 0

step "Try to scale up on the volumes of the removed nodes"
refused 'kubectl delete pvc .* data-shareddb-3 data-shareddb-4' upgrade --set voters=5

step "Enlarge the volumes"
refused 'Enlarge the volumes' upgrade --set persistence.size=20Gi
follow "Enlarge the volumes" >/dev/null
verify 3 0
expect "the ID of the first pod" "$(k get pod shareddb-0 -o jsonpath='{.metadata.uid}')" "$first_pod"

step "Upgrade the image and a setting"
upgrade --set "image.repository=${new_image%:*}" --set-string "image.tag=${new_image##*:}" \
  --set settings.ENGINE_MEMORY=320MiB
verify 3 0
expect "the checksum of the secrets" "$(secrets)" "$first_secrets"

step "Restart all pods"
k rollout restart statefulset/shareddb
verify 3 0

step "Delete the volume of a removed node, and scale up again"
k delete pvc data-shareddb-3
upgrade --set voters=4
verify 4 0
expect "the size of the claims" "$(k get pvc -o jsonpath='{..requests.storage}' | xargs -n 1 | sort -u)" 20Gi

stop_writer
pause=$(awk -v resumed="$resumed" 'NR > 1 && NR != resumed && $2 - last > max { max = $2 - last } { last = $2 }
  END { printf "%.1f", max }' "$work/acknowledged")
errors=$(grep -Eci "error|fatal" "$work/errors" || true)
step "Passed: $(acknowledged) acknowledged writes, $errors errors, longest pause ${pause}s"
grep -Ei "error|fatal" "$work/errors" | cut -c1-100 | sort | uniq -c || true
