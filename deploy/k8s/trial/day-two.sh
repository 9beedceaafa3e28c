#!/usr/bin/env bash
# day-two.sh [STEP...] - does what docs/operate/kubernetes.md says, on the Kubernetes of kubernetes.sh, while a client reads and writes.
# Prints a line for each step; ends with an error if a step does, a call of the client fails, or a row is lost. About half an hour:
#
#   deploy/docker/prepare-debian.sh && deploy/k8s/trial/kubernetes.sh up && deploy/k8s/trial/day-two.sh; deploy/k8s/trial/kubernetes.sh down
#
# Needs helm, psql, curl and SeaweedFS's weed (as the object store), too. Steps: see the last lines.
# To begin with an upgrade, set TRIAL_PREVIOUS to a checkout of the previous release, after running this in it:
#
#   IMAGE=halcyon:previous deploy/docker/prepare-debian.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
kubernetes=deploy/k8s/trial/kubernetes.sh
work=${TRIAL_WORK:-${TMPDIR:-/tmp}/halcyon-kubernetes}
service=shop-halcyon.data.svc.cluster.local
previous=${TRIAL_PREVIOUS:-}

k() { $kubernetes run kubectl -n data "$@"; }
upgrade() { $kubernetes run helm -n data upgrade shop deploy/k8s/halcyon --reuse-values --timeout 10m "$@"; }
halcyon() { k exec deploy/shop-halcyon-router -- halcyon "$@"; }
sql() { PGPASSWORD=secret $kubernetes run psql -XqAt "host=$service port=7432 user=halcyon sslmode=verify-full sslrootcert=$work/ca.crt" -c "$1"; }
machine_of() { k get pod "shop-halcyon-node-$1" -o jsonpath='{.spec.nodeName}'; }
uids() { k get pod "${@/#/shop-halcyon-node-}" -o jsonpath='{..metadata.uid}'; }
waits_to_stop() { k logs "shop-halcyon-node-$1" | grep 'would have no quorum'; }
rolled_out() { k rollout status --timeout 10m statefulset/shop-halcyon-node deploy/shop-halcyon-router; }
metric() { $kubernetes run curl -sf "http://$service:7480/metrics" | sed -n "s/^$1 //p"; }
whole() { [ "$(metric halcyon_router_shards_underreplicated)" = 0.0 ]; }
lacking() { [ "$(metric halcyon_router_shards_underreplicated)" != 0.0 ]; }
two_routers() { [ "$(k get pod -l app.kubernetes.io/component=router -o name | wc -l)" = 2 ]; }
settled() { whole && halcyon admin cluster -o json | grep -qE '"node":"'"$1"'"[^}]*"replicas":[4-9]'; }

await() {
  local end=$((SECONDS + 300))
  until "$@"; do
    [ $SECONDS -lt $end ] || { echo "gave up waiting for: $*" && return 1; }
    sleep 1
  done
}

# With the process id of the command itself, which is ended with this script.
background() { # log command...
  $kubernetes run "${@:2}" >"$work/$1" 2>&1 &
}

job() {
  k create job "$1-$SECONDS" --from="cronjob/shop-halcyon-$1" -o name >"$work/job"
  k wait --for=condition=complete --timeout 5m "$(cat "$work/job")" || { k logs "$(cat "$work/job")" && return 1; }
  k logs "$(cat "$work/job")"
}

helm_install() { # checkout options...
  $kubernetes run helm -n data install shop "$1/deploy/k8s/halcyon" --timeout 10m --set cluster.shards=6 "${@:2}"
  rolled_out
  local file
  for file in ca.crt tls.crt tls.key; do
    k get secret shop-halcyon-router-tls -o jsonpath="{.data.${file/./\\.}}" | base64 -d >"$work/$file"
  done
}

install() {
  local tag=latest
  $kubernetes load halcyon:latest
  [ -z "$previous" ] || { tag=previous && $kubernetes load halcyon:previous; }
  k create namespace data
  k label namespace data pod-security.kubernetes.io/enforce=restricted
  k create secret generic shop-users --from-literal=halcyon=secret
  helm_install "${previous:-.}" --set image.tag=$tag,users.secret=shop-users,node.labels.region=west
  $kubernetes run helm -n data test shop
  sql "CREATE TABLE orders AS SELECT i AS id, md5(i::text) AS item FROM generate_series(1, 20000) i"
  sql "CREATE TABLE entries (id bigserial PRIMARY KEY, amount int); CREATE INDEX ON entries (amount)"
}

# Runs a command beside cross-shard SQL transactions, none of which may fail or get lost.
with_transactions() {
  local rows command
  rows=$(sql "SELECT count(*) FROM entries")
  "$@" &
  command=$!
  while kill -0 $command 2>/dev/null; do
    sql "BEGIN; INSERT INTO entries (amount) VALUES (1), (2); INSERT INTO entries (amount) VALUES (-3); COMMIT"
    rows=$((rows + 3))
    sleep 1
  done
  wait $command
  [ "$(sql "SELECT count(*), sum(amount) FROM entries")" = "$rows|0" ]
}

new_release() {
  with_transactions upgrade --set image.tag=latest
  with_transactions rolled_out
}

finalize() {
  await two_routers
  with_transactions halcyon admin upgrade finalize
  with_transactions sleep 15
  halcyon admin upgrade status
}

backup() {
  mkdir -p "$work/objects"
  AWS_ACCESS_KEY_ID=trial AWS_SECRET_ACCESS_KEY=secret background objects.log \
    weed server -s3 -ip=10.77.0.1 -dir="$work/objects" -volume.max=100 -master.volumeSizeLimitMB=64 -master.telemetry=false
  await $kubernetes run curl -sf -X PUT --aws-sigv4 aws:amz:here:s3 -u trial:secret -H x-amz-content-sha256:UNSIGNED-PAYLOAD http://10.77.0.1:8333/backups
  k create secret generic backup-store --from-literal=AWS_ACCESS_KEY_ID=trial --from-literal=AWS_SECRET_ACCESS_KEY=secret \
    --from-literal=AWS_REGION=here --from-literal=AWS_ENDPOINT_URL=http://10.77.0.1:8333
  k create secret generic backup-key --from-literal=key="$(openssl rand -hex 32)"
  upgrade --set backup.enabled=true,backup.place=s3://backups/shop,backup.secret=backup-store,backup.keySecret=backup-key
  rolled_out
  job backup
  upgrade --set backup.continuous=true,backup.place=s3://backups/continuous
  await k exec deploy/shop-halcyon-backup -- halcyon backup verify s3://backups/continuous --encrypt-key-file=/key/key
  job backup-verify
}

job_is() { [ "$(sql "SELECT count(*) FROM halcyon_jobs WHERE kind = '$1' AND status = 'running' AND error IS NULL AND high_water > '$2'")" = 1 ]; }

# Replaces the backup pods by a job of the routers, which must outlast them all. Needs the store and the key of `backup`.
backup_jobs() {
  k create secret generic store-credentials --from-literal=credentials=$'aws_access_key_id=trial\naws_secret_access_key=secret\n'
  upgrade --wait --set destinations.store.location=s3://backups/jobs,destinations.store.secret=store-credentials \
    --set destinations.store.keySecret=backup-key,destinations.store.region=here,destinations.store.endpoint=http://10.77.0.1:8333 \
    --set backup.enabled=false,backup.place=,backup.secret=,backup.keySecret=,backup.continuous=false \
    --set backup.destination=store,backup.path=shop,backup.every=1m
  rolled_out
  await job_is 'recurring backup' -infinity
  upgrade
  [ "$(sql "SELECT count(*) FROM halcyon_jobs WHERE kind = 'recurring backup'")" = 1 ]
  [ -z "$(k get cronjob,deploy -l app.kubernetes.io/component=backup -o name)" ]
  if k get statefulset shop-halcyon-node -o yaml | grep -E 'store-credentials|backup-key'; then return 1; fi
  restart_routers
  await job_is 'recurring backup' "$(sql "SELECT now()")"
  [ "$(metric halcyon_router_backup_missing) $(metric halcyon_router_backup_jobs_failing)" = "0.0 0.0" ]
}

restart_nodes() { k rollout restart statefulset/shop-halcyon-node && rolled_out; }

# Pod 0 cannot be scheduled. Kubernetes deletes pod 2 regardless, which must keep serving until pod 0 is back.
restart_degraded() {
  local machine before
  machine=$(machine_of 0)
  before=$(uids 1 2)
  k cordon "$machine"
  k delete pod shop-halcyon-node-0
  k rollout restart statefulset/shop-halcyon-node
  await waits_to_stop 2
  # Longer than a node takes to stop, and than DNS answers are cached.
  with_transactions sleep 50
  [ "$before" = "$(uids 1 2)" ]
  $kubernetes run getent hosts shop-halcyon-node-2.shop-halcyon-nodes.data.svc.cluster.local
  k uncordon "$machine"
  with_transactions rolled_out
}

# Runs the commands that the refused upgrade prints. The local volumes are large enough already, so no file system grows.
enlarge_volumes() {
  local before
  before=$(uids 0 1 2)
  if upgrade --set node.storage.size=30Gi 2>"$work/refusal"; then return 1; fi
  $kubernetes run bash -ec "$(grep '^  kubectl ' "$work/refusal")"
  upgrade --set node.storage.size=30Gi
  rolled_out
  [ "$before" = "$(uids 0 1 2)" ]
  [ "$(k get pvc data-shop-halcyon-node-{0,1,2} -o jsonpath='{..spec.resources.requests.storage}')" = "30Gi 30Gi 30Gi" ]
}

restart_routers() { k rollout restart deploy/shop-halcyon-router && rolled_out; }

scale_out() {
  local before
  before=$(k get pod shop-halcyon-node-0 -o jsonpath='{.metadata.uid}')
  upgrade --set node.count=4
  rolled_out
  await settled n4
  [ "$before" = "$(k get pod shop-halcyon-node-0 -o jsonpath='{.metadata.uid}')" ]
}

drain_machine() {
  local machine
  machine=$(machine_of 0)
  k drain "$machine" --delete-emptydir-data --timeout 2m
  # The budget keeps a second node from going.
  if k drain "$(machine_of 1)" --delete-emptydir-data --dry-run=server --pod-selector app.kubernetes.io/component=node --timeout 3s; then return 1; fi
  k uncordon "$machine"
  rolled_out
}

lose_machine() {
  local machine
  machine=$(machine_of 1)
  # Services are reached by way of m1.
  [ "$machine" != m1 ] || machine=$(machine_of 2)
  $kubernetes kill "${machine#m}"
  await lacking
  k wait --for=condition=Ready=unknown "node/$machine" --timeout 2m
  $kubernetes boot "${machine#m}"
  await whole
  rolled_out
}

lose_volume() {
  k delete pvc data-shop-halcyon-node-2 --wait=false
  k delete pod shop-halcyon-node-2
  rolled_out
  halcyon admin node decommission n3
  await settled n5
}

# A second release joins. It must survive the first one's scale-in.
join_release() {
  $kubernetes run helm -n data install east deploy/k8s/halcyon --wait --timeout 10m --set image.tag=latest,tls.caSecret=shop-halcyon-ca \
    --set "cluster.join={shop-halcyon-node-0.shop-halcyon-nodes.data.svc.cluster.local:7410}" \
    --set node.count=1,node.labels.region=east,node.cpu.request=100m,router.replicas=1,router.cpu.request=100m,router.spillClassName=local
  sql "CREATE TABLESPACE west WITH (labels = 'region=west')"
  sql "ALTER TABLE orders SET TABLESPACE west"
  [ "$(service=east-halcyon.data.svc.cluster.local sql "SELECT count(*) FROM orders")" = 20000 ]
}

remove_release() {
  await settled n6
  halcyon admin node decommission n6
  $kubernetes run helm -n data uninstall east --wait
  whole
}

scale_in() {
  upgrade --set node.count=3
  k wait --for=delete pod/shop-halcyon-node-3 --timeout 2m
  k delete pvc data-shop-halcyon-node-3
  whole
}

# No pod knows where any other is. Clients wait, or give up.
restart_all() {
  # Pods of the removed release may still be ending.
  local pod own=app.kubernetes.io/instance=shop
  for pod in $(k get pod -l $own,app.kubernetes.io/component=node -o name); do k exec "$pod" -- touch /tmp/stop-now; done
  k delete pod -l "$own,app.kubernetes.io/component in (node, router)"
  rolled_out
}

reinstall() { # options...
  $kubernetes run helm -n data get values shop -o yaml >"$work/values.yaml"
  $kubernetes run helm -n data uninstall shop --wait
  k delete pvc --all
  helm_install . -f "$work/values.yaml" "$@"
}

restore() {
  reinstall
  job restore
}

restore_job() {
  reinstall --set backup.destination=
  halcyon restore --destination store --from shop --newest
  upgrade --set backup.destination=store,backup.path=restored
  await job_is 'recurring backup' -infinity
}

client() {
  HALCYON_JAVA_OPTS=-XX:TieredStopAtLevel=1 background client.log "${previous:-.}/halcyon" bench kv --router $service:7400 \
    --tls-ca "$work/ca.crt" --tls-cert "$work/tls.crt" --tls-key "$work/tls.key" --keys 2000 --rate 50 --clients 3000 --duration 7200
  await grep -q ' ops p50' "$work/client.log"
}

step() {
  local begun=$SECONDS seen=0
  case $1 in
    install | backup | restart_all | restore | backup_jobs | restore_job) [ -z "${load:-}" ] || kill "$load" && load= ;;
    *)
      [ -n "${load:-}" ] || { client && load=$!; }
      seen=$(wc -l <"$work/client.log")
      ;;
  esac
  printf '%-16s' "$1"
  echo "## $1" >&3
  "$1" >&3 2>&3
  [ "$(sql "SELECT count(*) FROM orders WHERE item = md5(id::text)")" = 20000 ]
  printf '%4d s' $((SECONDS - begun))
  [ -z "${load:-}" ] || tail -n "+$((seen + 1))" "$work/client.log" | tr -d , | awk '
    { for (i = 1; i <= NF; i++) { if ($i == "ops") calls += $(i - 1); if ($i == "failed") failed += $(i + 1); if ($i == "max" && $(i + 1) > most) most = $(i + 1) } }
    END { printf "  %6d calls, %d failed, slowest %.1f s", calls, failed, most / 1000; exit failed > 0 || calls == 0 }'
  echo
}

exec 3>>"$work/day-two.log"
trap '[ $? = 0 ] || echo "  FAILED: see $work/day-two.log"; jobs -pr | xargs -r kill 2>/dev/null || true' EXIT
[ $# -gt 0 ] || set -- install ${previous:+new_release finalize} backup enlarge_volumes restart_nodes restart_degraded restart_routers scale_out \
  drain_machine lose_machine lose_volume join_release scale_in remove_release restart_all restore backup_jobs restore_job
for each in "$@"; do step "$each"; done
