#!/usr/bin/env bash
# compare.sh - Halcyon and etcd by the same load generator, one after the other, in one run.
#
# It starts three nodes and a router by `halcyon cluster start`, measures, stops them, does the same with
# etcd, and prints a table with the ratios. Results are appended to $BENCH_WORK/results.jsonl.
#
#   tools/bench/compare.sh                                  # the default steps
#   STEPS=put:128,get:128 ROUNDS=3 tools/bench/compare.sh   # rounds alternate, the median is reported
#
# Environment: STEPS, ROUNDS (1), WARM_UP (10) and DURATION (20) in seconds, KEYS (100000), VALUE_BYTES
# (100), NODES (3), ROUTERS (1; "inside" for one in the first node's process), CLUSTER_FLAGS (more flags of
# `halcyon cluster start`), COMPILE (120: seconds of load for the JVMs' compilers before the first step),
# SHARDS (3), HALCYON (./halcyon), BENCH_WORK, SYSTEMS ("halcyon etcd"; either alone is possible).
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin kv
"$bench/run" build
flags=${CLUSTER_FLAGS:-}
[[ $flags == *--shards* ]] || flags+=" --shards ${SHARDS:-3}"
steps=${STEPS:-put:1,put:32,put:128,get:1,get:32,get:128,ycsb-a:32,ycsb-a:128,ycsb-b:32,ycsb-b:128}
run=$work/run.jsonl

measure() { # system endpoints pids
  "$halcyon" bench kv --target "$1" --endpoints "$2" --server-pids "$3" --label "$1" --steps "$steps" \
    --keys "${KEYS:-100000}" --value-bytes "${VALUE_BYTES:-100}" --warm-up "${WARM_UP:-10}" \
    --duration "${DURATION:-20}" --out "$run"
}

measure_compiled() { # endpoints pids
  local seconds=${COMPILE:-120}
  [ "$seconds" -eq 0 ] ||
    "$halcyon" bench kv --router "$1" --steps ycsb-a:32,put:128,ycsb-b:32 --keys "${KEYS:-100000}" \
      --value-bytes "${VALUE_BYTES:-100}" --warm-up 0 --duration $((seconds / 3)) >&2
  measure halcyon "$@"
}

# `cluster start` has routers of their own only; these nodes get the heap and the inlining that it gives its members.
measure_inside() {
  local n contacts=127.0.0.1:7410,127.0.0.1:7412,127.0.0.1:7414 router=(--with-router) pids=
  rm -rf "$work/inside"
  mkdir "$work/inside"
  for n in 0 1 2; do
    HALCYON_JAVA_OPTS="-Xmx256m -XX:MaxInlineLevel=9 -XX:InlineSmallCode=1200 -XX:FreqInlineSize=150 ${HALCYON_JAVA_OPTS:-}" \
      "$halcyon" node "${router[@]}" --node.data="$work/inside/$n" --node.rpc-listen=127.0.0.1:$((7410 + 2 * n)) \
      --node.peer-listen=127.0.0.1:$((7411 + 2 * n)) --node.http-listen=127.0.0.1:$((7481 + n)) \
      --node.membership.join=$contacts --node.membership.bootstrap-nodes=3 --node.membership.shards="${SHARDS:-3}" \
      >"$work/inside/$n.log" 2>&1 &
    pids+=${pids:+,}$!
    router=()
  done
  until curl -sf -o /dev/null http://127.0.0.1:7480/readyz; do kill -0 "${pids%%,*}"; sleep 1; done
  measure_compiled 127.0.0.1:7400 "$pids"
}

measure_halcyon() {
  if [ "${ROUTERS:-}" = inside ]; then
    measure_inside
  else
    # shellcheck disable=SC2086 # several flags in one variable
    start_cluster --nodes "${NODES:-3}" --routers "${ROUTERS:-1}" $flags
    measure_compiled "$routers" "$(cluster_pids)"
  fi
}

measure_etcd() {
  start_peer etcd
  measure etcd "$(peer etcd endpoints)" "$(peer etcd pids)"
}

: >"$run"
for _ in $(seq "${ROUNDS:-1}"); do for_each_system "halcyon etcd"; done
cat "$run" >>"$BENCH_WORK/results.jsonl"
"$bench/run" summarize ratios "$run" --base etcd
