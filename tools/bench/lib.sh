# lib.sh - what the benchmark scripts share: a local cluster, peers, pgbench and tables. Source it.
#
# Environment: HALCYON (the launcher of the build to measure; this tree's), BENCH_WORK (for data, logs and results),
# PLACEMENT (the default_table_placement of a cluster's database, such as spread).
# shellcheck shell=bash disable=SC2034 # the variables are for the scripts
set -euo pipefail
bench=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$bench/../.." && pwd)
halcyon=${HALCYON:-$root/halcyon}
export BENCH_WORK=${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}
# The pgbench scripts that `run compare` also has built in.
basic_sql=$bench/dev/src/main/resources/io/halcyon/bench/sql

usage_error() {
  echo "$*" >&2
  exit 2
}

# --- Lifecycle -------------------------------------------------------------------------------------

running_peers=()
cluster_running=

# Sets $work to the benchmark's own directory, and stops everything that the script starts when it exits.
begin() { # name
  work=$BENCH_WORK/$1
  data=$work/cluster
  mkdir -p "$work"
  trap stop_all EXIT
}

stop_all() {
  stop_jobs
  stop_peers
  stop_cluster
}

stop_jobs() {
  local pid
  for pid in $(jobs -pr); do kill "$pid" 2>/dev/null || true; done
  wait
}

cluster() { "$halcyon" cluster "$@" --data "$data"; }

# Starts a new cluster. Sets $routers (gRPC addresses, joined by commas), and of the first router $http and $url.
start_cluster() { # flags of `halcyon cluster start`
  local status
  # A script that was killed may have left its cluster running.
  [ ! -d "$data" ] || cluster stop >&2 || return
  rm -rf "$data"
  cluster_running=1
  cluster start "$@" >&2 && status=$(cluster status -o json) || return
  routers=$(status_field address r <<<"$status" | paste -sd,)
  http=$(status_field http r1 <<<"$status")
  url="postgresql://$(status_field postgres r1 <<<"$status")/halcyon?user=halcyon"
  [ -z "${PLACEMENT:-}" ] || sql -c "ALTER DATABASE halcyon SET default_table_placement = $PLACEMENT"
}

# The data and the logs stay until the next start.
stop_cluster() {
  [ -z "$cluster_running" ] || cluster stop >&2 || true
  cluster_running=
}

status_field() { # field name-prefix; reads `halcyon cluster status -o json`
  sed -n "/\"name\": *\"$2/s/.*\"$1\": *\"\{0,1\}\([0-9][0-9.:]*\).*/\1/p"
}

# Prints the ids of the cluster's running processes, joined by commas.
cluster_pids() { { cluster status -o json || true; } | status_field pid '' | paste -sd,; }

peer() { "$bench/peers/$1.sh" "${@:2}"; }

# Starts a peer with empty data. For PostgreSQL, sets $url.
start_peer() { # etcd|postgres [options]
  running_peers+=("$1")
  peer "$1" start "${@:2}" >&2
  if [ "$1" = postgres ]; then
    url=$(peer postgres url)
    url=${url#jdbc:}
  fi
}

stop_peers() {
  local name
  for name in ${running_peers[@]+"${running_peers[@]}"}; do peer "$name" stop || true; done
  running_peers=()
}

# Calls the function measure_SYSTEM for each of $SYSTEMS, and stops its servers before the next one starts.
for_each_system() { # default-systems [arguments of the functions]
  for system in ${SYSTEMS:-$1}; do
    [[ " $1 " == *" $system "* ]] || usage_error "SYSTEMS is any of \"$1\", not $system"
  done
  for system in ${SYSTEMS:-$1}; do
    "measure_$system" "${@:2}"
    stop_all
  done
}

# --- Load and measurement --------------------------------------------------------------------------

sql() { psql "$url" -XqAt -v ON_ERROR_STOP=1 "$@"; }

# Prints the rows of the table `fact (id, grp, dim_id, x)` in COPY's text format.
fact_rows() { # count
  awk -v n="$1" 'BEGIN { for (i = 1; i <= n; i++) print i "\t" i % 100 "\t" (i * 7919) % 10000 "\t" i % 1000 }'
}

# Runs pgbench on $url. Prints transactions a second, failed transactions and the mean latency in milliseconds.
run_pgbench() { # seconds pgbench-arguments
  limited pgbench "$url" -n -T "$@" |
    awk '/^number of failed/ { failed = $5 } /^latency average/ { ms = $4 } /^tps/ { print $3, failed + 0, ms }'
}

# Ends a command after $step_limit seconds, if the script sets that.
limited() { timeout --foreground "${step_limit:-0}" "$@"; }

# Prints the processes' CPU seconds, the MB that they have written to disk, and their resident GiB. Needs Linux.
process_usage() { # pids, joined by commas
  local pid
  for pid in ${1//,/ }; do cat "/proc/$pid/"{stat,io,status}; done |
    awk -v hz="$(getconf CLK_TCK)" '
      /^[0-9]+ \(/ { ticks += $14 + $15 } $1 == "write_bytes:" { bytes += $2 } $1 == "VmRSS:" { kib += $2 }
      END { print ticks / hz, bytes / 1e6, kib / 2 ^ 20 }'
}

# --- Reports ---------------------------------------------------------------------------------------

# Prints the median of the numbers on standard input; of two in the middle, the greater.
median() { sort -g | awk '{ value[NR] = $1 } END { print value[int(NR / 2) + 1] }'; }

# Prints the tab-separated rows on standard input as a Markdown table.
table() { # column titles
  { (IFS=$'\t' && echo "$*") && cat; } | awk -F'\t' '
    NR == 1 { columns = NF }
    { for (i = 1; i <= columns; i++) printf "| %s ", $i; print "|" }
    NR == 1 { for (i = 1; i <= columns; i++) printf (i == 1 ? "|---" : "|--:"); print "|" }'
}
