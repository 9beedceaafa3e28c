#!/usr/bin/env bash
# compare-vectors.sh - recall@10 and the rate of vector searches on Halcyon and on PostgreSQL with pgvector, one
# after the other, in one run. Arguments go to `halcyon bench vector`.
#
#   micromamba create -y -p /tmp/pgvector -c conda-forge pgvector postgresql
#   PGBIN=/tmp/pgvector/bin tools/bench/compare-vectors.sh
#
# Environment: PGBIN (a PostgreSQL that has pgvector), CLUSTER_FLAGS (such as "--shards 3"), HALCYON (./halcyon),
# BENCH_WORK, SYSTEMS ("halcyon postgres").
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin vectors

measure() {
  echo "== $system"
  "$halcyon" bench vector --url "jdbc:$url" "$@"
}

measure_halcyon() {
  # shellcheck disable=SC2086 # several flags in one variable
  start_cluster ${CLUSTER_FLAGS:-}
  measure "$@"
}

measure_postgres() {
  start_peer postgres
  measure "$@"
}

for_each_system "halcyon postgres" "$@"
