#!/usr/bin/env bash
# everyday.sh SUITE [OPTION...] - `run everyday` on three nodes with three shards, beside PostgreSQL 15 with
# a synchronous standby. SUITE is a folder of tools/bench/sql, or a path; the options go to the command.
#
#   tools/bench/everyday.sh helpdesk
#   tools/bench/everyday.sh fleet --sizes 500 --placements colocated --interfaces postgres
#
# Environment: SHARDS (3), HALCYON (./halcyon), BENCH_WORK.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
[ $# -gt 0 ] || usage_error "usage: everyday.sh SUITE [OPTION...]"
suite=$1
[ -d "$suite" ] || suite=$bench/sql/$1
[ -d "$suite" ] || usage_error "there is no suite $1"
begin everyday
"$bench/run" build

start_cluster --nodes 3 --shards "${SHARDS:-3}"
halcyon_url=$url
start_peer postgres
"$bench/run" everyday "$suite" --url "jdbc:$halcyon_url" --router "$routers" --postgres "jdbc:$url" "${@:2}"
