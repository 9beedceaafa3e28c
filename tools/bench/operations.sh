#!/usr/bin/env bash
# operations.sh [PART...] - what a cluster's clients notice of its operation, and how fast data moves.
#
#   overload   puts at five times the rate that the cluster can do, beside that rate
#   grow       YCSB-B at a fixed rate while a fourth node takes its share, beside a quiet time; twice
#   roll       the same load while each node and router is restarted
#   move       tokens move to a new shard, and away from another, at full speed
#   majority   two nodes are killed, and one is started again while a put waits (Linux)
#   replace    a node loses its disk, comes back empty, and the old one is named as gone
#   backup     a backup, and its restore into a new cluster
#
# Without arguments all of them. Three nodes and two routers are started by `halcyon cluster start`.
# Environment: KEYS (100000), VALUE_BYTES (1000), RATE of YCSB-B (500), DURATION in seconds (30), HALCYON, BENCH_WORK.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin operations
duration=${DURATION:-30}

fresh() {
  start_cluster --routers 2 --shards 3
  export HALCYON_ROUTER=$routers
}

load() { # label flags...; each second's line goes to LABEL.log, the result to LABEL.json, too
  rm -f "$work/$1.json"
  "$halcyon" bench kv --router "$HALCYON_ROUTER" --keys "${KEYS:-100000}" --value-bytes "${VALUE_BYTES:-1000}" \
    --out "$work/$1.json" --label "$@" 2>"$work/$1.log"
}

# At this rate the generator needs no second compiler, and the pauses of a large heap would count as the cluster's.
steady() {
  HALCYON_JAVA_OPTS='-XX:TieredStopAtLevel=1 -Xmn8m' \
    load "$1" --no-load --workload ycsb-b --rate "${RATE:-500}" --clients 5000 --duration "$2"
}

under_load() { # label seconds command...
  : >"$work/$1.log"
  steady "$1" "$2" &
  until grep -v warm-up "$work/$1.log" | grep -q ' ops '; do kill -0 $!; sleep 0.2; done
  time "${@:3}"
  kill -0 $! 2>/dev/null || echo "the load ended too early: raise DURATION" >&2
  wait $!
}

rate_of() { grep -o '"ops_per_s":[0-9]*' "$work/$1.json" | sed -n '1s/.*://p'; }

peak() { load peak --no-load --steps put:4096 --warm-up "$1" --duration "$duration"; }

# What the cluster can do drifts, with its compactions and the machine: each overload lies between two peaks.
overload() {
  peak $((2 * duration))
  local before
  # Each connection is a client that knows nothing of the others; four in five must fail.
  for connections in 2 16 2 16; do
    before=$(rate_of peak)
    load "overload-$connections" --no-load --workload put --rate $((5 * before)) --connections $connections \
      --clients 110000 --warm-up 30 --duration "$duration" || echo "the generator ended with $?" >&2
    peak 10
    echo "goodput with $connections clients: $((200 * $(rate_of "overload-$connections") / (before + $(rate_of peak)))) % of the peaks around it"
  done
  cluster status
}

take_share() { # node
  "$halcyon" admin rebalance resume
  # The console's events cost less to ask for than a command's JVM.
  until [ "$(curl -sf "http://$http/cluster.json" | grep -oE "is on n[1-3], n[1-3], $1" | wc -l)" -ge 3 ]; do sleep 1; done
}

# The new JVM's start is measured apart: here it takes the others' cores, which it would not on a machine of its own.
add_node() { # node
  "$halcyon" admin rebalance pause
  under_load "join-$1" "$duration" cluster add-node
  steady "quiet-$1" "$duration"
  under_load "grow-$1" "$duration" take_share "$1"
}

# The first time the old nodes recompile much of their code, for paths that it has never taken; the second is as in
# a cluster that has run for a while.
grow() {
  steady warm-up $((2 * duration)) >/dev/null
  add_node n4
  "$halcyon" admin node decommission n4
  cluster kill n4
  add_node n5
  "$halcyon" admin cluster
}

restart_each() { for member in n1 n2 n3 r1 r2; do cluster restart $member; done; }

roll() { under_load roll $((5 * duration)) restart_each; }

moved() { cat "$data"/n*.log | sed -n 's/.*tokens moved.* bytes="\([0-9]*\)".*/\1/p' | awk '{ sum += $1 } END { print int(sum / 1e6) }'; }

# MB that the servers have had written to the disk (Linux).
written() { process_usage "$(cluster_pids)" | awk '{ print int($2) }'; }

disk() {
  echo "the disk alone: $(dd if=/dev/zero of="$work/zeros" bs=1M count=1024 oflag=dsync 2>&1 | tail -n 1)"
  rm "$work/zeros"
}

move() {
  local before wrote
  disk
  for change in "add --throttle 1GiB" "remove s1"; do
    before=$(moved)
    wrote=$(written)
    # shellcheck disable=SC2086 # a verb and its argument
    time "$halcyon" admin shard $change
    echo "$(($(moved) - before)) MB moved, $(($(written) - wrote)) MB written"
  done
}

majority() {
  cluster kill n1
  cluster kill n2
  { "$halcyon" kv put waiting value --timeout 2m >&2 && cat /proc/uptime >"$work/written"; } &
  sleep 6 # the length of the outage: leases and leadership end
  local pid
  pid=$(cluster restart n1 | awk '$3 == "pid" { print $4 }')
  wait $!
  awk -v hz="$(getconf CLK_TCK)" 'NR == 1 { written = $1 } NR == 2 { print "written " written - $22 / hz " s after the process began" }' \
    "$work/written" "/proc/$pid/stat"
  cluster restart n2
}

replace() {
  cluster kill n3
  rm -rf "$data/n3"
  cluster restart n3
  time "$halcyon" admin node decommission n3
  echo "it has $(du -sm "$data/n3/stores" | cut -f1) MiB in its stores"
}

backup() {
  rm -rf "$work/backup"
  "$halcyon" backup create --to "$work/backup"
  fresh
  "$halcyon" restore --from "$work/backup"
  echo "$(written) MB written"
}

TIMEFORMAT='took %R s'
[ $# -gt 0 ] || set -- move majority replace backup roll grow overload
fresh
load loaded --steps ycsb-b:32 --duration 1 >&2
for part in "$@"; do
  echo "## $part"
  case $part in
    overload | grow | roll | move | majority | replace | backup) "$part" ;;
    *) usage_error "no such part: $part" ;;
  esac
done
