#!/usr/bin/env bash
# schema-changes.sh - what changes of the schema do to transactions beside them: pgbench's simple-update blocks run
# without retries, while the table of accounts is changed. Prints for each change how long it took, and of the
# transactions that ended meanwhile or a second later how many there were, how many failed, and the longest.
#
#   bench/schema-changes.sh
#   KILL=n2 bench/schema-changes.sh      that node is killed while the first index is built
#
# Environment: SCALE (10: a million rows), CLIENTS (8), WARM_UP (30) in seconds, HALCYON (./halcyon), BENCH_WORK.
# Needs psql and pgbench.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
halcyon=${HALCYON:-$here/../../halcyon}
work=${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}/schema-changes
url=postgresql://halcyon@127.0.0.1:7432/halcyon
rm -rf "$work"
mkdir -p "$work"

load=
# The signal by which pgbench learns that its time is over: it writes its log then.
stop_load() {
  [ -z "$load" ] || kill -ALRM "$load"
  load=
  wait
}

stop_all() {
  stop_load
  "$halcyon" cluster stop --data "$work/cluster" >&2
}
trap stop_all EXIT

change() {
  local began outcome=done
  began=$(date +%s.%N)
  timeout 240 psql "$url" -Xq -c "$1" >&2 || outcome=failed
  printf '%s\t%s\t%s\t%s\n' "$began" "$(date +%s.%N)" "$outcome" "$1" | tee -a "$work/changes.txt" >&2
  sleep 4
}

"$halcyon" cluster start --shards 3 --data "$work/cluster" >&2
pgbench "$url" -q -i -s "${SCALE:-10}"
PGOPTIONS='-c default_transaction_isolation=read\ committed' \
  pgbench "$url" -n -N -M prepared -c "${CLIENTS:-8}" -T 1800 --log --log-prefix "$work/log" >&2 &
load=$!
sleep "${WARM_UP:-30}"
change "select pg_sleep(5)"
change "create table other (id int primary key)"
[ -z "${KILL:-}" ] || { sleep 3 && "$halcyon" cluster kill --data "$work/cluster" "$KILL" >&2; } &
change "create index by_balance on pgbench_accounts (abalance)"
change "alter table pgbench_accounts add column note text default 'none'"
change "alter table pgbench_accounts drop column note"
change "alter table pgbench_accounts alter bid type bigint"
stop_load

echo "| change | | seconds | transactions a second | failed | longest, ms |"
echo "|---|---|---|---|---|---|"
while IFS=$'\t' read -r began ended outcome sql; do
  awk -v from="$began" -v to="$ended" -v name="\`$sql\` | $outcome" '
    { at = $5 + $6 / 1e6 }
    at >= from && at <= to + 1 { if ($3 == "failed") failed++; else { done++; if ($3 > longest) longest = $3 } }
    END { printf "| %s | %.1f | %.0f | %d | %.0f |\n", name, to - from, done / (to + 1 - from), failed, longest / 1000 }
  ' "$work"/log.*
done <"$work/changes.txt"

ask() { psql "$url" -XAt -c "$1"; }
echo "sum of balances: $(ask 'select sum(abalance) from pgbench_accounts'); of the history: $(ask 'select sum(delta) from pgbench_history')"
ask "select bt_index_check('by_balance')" >/dev/null
echo "the index equals the table"
