#!/usr/bin/env bash
# compare-vectors.sh - recall@10 and the rate of vector searches on Halcyon and on PostgreSQL with pgvector, one
# after the other, in one run. Arguments go to `halcyon bench vector`.
#
#   micromamba create -y -p /tmp/pgvector -c conda-forge pgvector postgresql
#   PGBIN=/tmp/pgvector/bin bench/compare-vectors.sh
#
# Environment: PGBIN (a PostgreSQL that has pgvector), CLUSTER_FLAGS (such as "--shards 3"), HALCYON (./halcyon),
# BENCH_WORK, SYSTEMS ("halcyon postgres").
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
halcyon=${HALCYON:-$here/../../halcyon}
export BENCH_WORK=${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}
data=$BENCH_WORK/vector-cluster
mkdir -p "$BENCH_WORK"

measure_halcyon() (
  rm -rf "$data"
  trap '"$halcyon" cluster stop --data "$data" >&2' EXIT
  "$halcyon" cluster start --nodes 3 --routers 1 --data "$data" ${CLUSTER_FLAGS:-} >&2
  address=$("$halcyon" cluster status --data "$data" -o json | python3 -c '
import json, sys
print(next(p["postgres"] for p in map(json.loads, filter(str.strip, sys.stdin)) if p.get("postgres")))')
  "$halcyon" bench vector --url "jdbc:postgresql://$address/halcyon?user=halcyon" "$@"
)

measure_postgres() (
  trap '"$here/peers/postgres.sh" stop' EXIT
  "$here/peers/postgres.sh" start
  "$halcyon" bench vector --url "$("$here/peers/postgres.sh" url)" "$@"
)

for system in ${SYSTEMS:-halcyon postgres}; do
  echo "== $system"
  "measure_$system" "$@"
done
