#!/usr/bin/env bash
# isolation.sh - how far one slow node, disk or statement delays the rest: every figure beside its target.
#
# It starts PostgreSQL 15 with two synchronous standbys as the reference for large statements, and runs
# `halcyon bench isolation`, which starts its own clusters. Arguments go to that command; see --help.
#
#   bench/isolation.sh
#   bench/isolation.sh --parts follower,leader
#   bench/isolation.sh --parts large --rows 100000,300000 --statements delete
#   HALCYON=/opt/halcyon/bin/halcyon bench/isolation.sh    # measures another build
#
# Environment: HALCYON (./halcyon), BENCH_WORK, SYSTEMS ("halcyon postgres"), TIMESTAMP_LEASE (200ms: the
# node.liveness.timestamp-lease of a second run of the part leader; empty for none, as an older build needs).
# Cutting a node off needs root, iproute2 and iptables. The default sizes need about 24 GB of memory.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
export BENCH_WORK=${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}
options=(--launcher "${HALCYON:-$here/../../halcyon}" --work "$BENCH_WORK")

lease=${TIMESTAMP_LEASE-200ms}
[[ -z $lease || $* == *--leader-set* ]] || options+=(--leader-set "node.liveness.timestamp-lease=$lease")

needs_postgres() {
  [[ ${SYSTEMS:-postgres} == *postgres* && $* != *--help* && $* != *--postgres* ]] &&
    [[ $* != *--parts* || $* =~ --parts[\ =][a-z,]*(large|huge) ]]
}

if needs_postgres "$@"; then
  trap '"$here/peers/postgres.sh" stop' EXIT
  "$here/peers/postgres.sh" start
  options+=(--postgres "$("$here/peers/postgres.sh" url)")
fi
# The client shares the machine with the servers, so it gets a small heap and the cheap compiler.
HALCYON_JAVA_OPTS="-Xmx512m -XX:TieredStopAtLevel=1" "$here/../../halcyon" bench isolation "${options[@]}" "$@" &
client=$!
# The client stops its servers when it is told to end.
trap 'kill "$client" 2>/dev/null; wait "$client"' INT TERM
wait "$client"
