#!/usr/bin/env bash
# isolation.sh - how far one slow node or statement delays the rest: every figure beside its target.
#
# It starts PostgreSQL 15 with two synchronous standbys as the reference for large statements, and runs
# `run isolation`, which starts its own clusters. Arguments go to that command; see --help.
#
#   tools/bench/isolation.sh
#   tools/bench/isolation.sh --parts leader
#   tools/bench/isolation.sh --parts large --rows 100000,300000 --statements delete
#   HALCYON=/opt/halcyon/bin/halcyon tools/bench/isolation.sh    # measures another build
#
# Environment: HALCYON (./halcyon), BENCH_WORK, SYSTEMS ("halcyon postgres"), TIMESTAMP_LEASE (200ms: the
# node.liveness.timestamp-lease of a second run of the part leader; empty for none, as an older build needs).
# Cutting a node off needs root, iproute2 and iptables. The default sizes need about 24 GB of memory.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin isolation
"$bench/run" build
options=(--launcher "$halcyon" --work "$work")

lease=${TIMESTAMP_LEASE-200ms}
[[ -z $lease || $* == *--leader-set* ]] || options+=(--leader-set "node.liveness.timestamp-lease=$lease")

needs_postgres() {
  [[ ${SYSTEMS:-postgres} == *postgres* && $* != *--help* && $* != *--postgres* ]] &&
    [[ $* != *--parts* || $* =~ --parts[\ =][a-z,]*large ]]
}

if needs_postgres "$@"; then
  start_peer postgres
  options+=(--postgres "jdbc:$url")
fi
# The client shares the machine with the servers, so it gets a small heap and the cheap compiler. It runs as a job, so
# that it is told to stop its servers when this script is.
HALCYON_JAVA_OPTS="-Xmx512m -XX:TieredStopAtLevel=1" "$bench/run" isolation "${options[@]}" "$@" &
wait $!
