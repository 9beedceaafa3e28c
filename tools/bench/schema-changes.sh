#!/usr/bin/env bash
# schema-changes.sh - what schema changes do to transactions beside them: pgbench's simple-update blocks run
# without retries, while the table of accounts is changed. Prints for each change how long it took, and of the
# transactions that ended meanwhile or a second later how many there were, how many failed, and the longest.
#
#   tools/bench/schema-changes.sh
#   KILL=n2 tools/bench/schema-changes.sh      that node is killed while the first index is built
#
# Environment: SCALE (10: a million rows), CLIENTS (8), WARM_UP (30) in seconds, HALCYON (./halcyon), BENCH_WORK.
# Needs psql and pgbench.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin schema-changes
rm -f "$work"/log.* "$work/changes.txt"

change() {
  local began outcome=done
  began=$(date +%s.%N)
  timeout 240 psql "$url" -Xq -c "$1" >&2 || outcome=failed
  printf '%s\t%s\t%s\t%s\n' "$began" "$(date +%s.%N)" "$outcome" "$1" | tee -a "$work/changes.txt" >&2
  sleep 4
}

start_cluster --shards 3
pgbench "$url" -q -i -s "${SCALE:-10}"
PGOPTIONS='-c default_transaction_isolation=read\ committed' \
  pgbench "$url" -n -N -M prepared -c "${CLIENTS:-8}" -T 1800 --log --log-prefix "$work/log" >&2 &
load=$!
sleep "${WARM_UP:-30}"
change "select pg_sleep(5)"
change "create table other (id int primary key)"
[ -z "${KILL:-}" ] || { sleep 3 && cluster kill "$KILL" >&2; } &
change "create index by_balance on pgbench_accounts (abalance)"
change "alter table pgbench_accounts add column note text default 'none'"
change "alter table pgbench_accounts drop column note"
change "alter table pgbench_accounts alter bid type bigint"
# pgbench takes this signal as the end of its time, and writes its log.
kill -ALRM "$load"
wait

while IFS=$'\t' read -r began ended outcome statement; do
  awk -v from="$began" -v to="$ended" -v name="\`$statement\`" -v outcome="$outcome" '
    { at = $5 + $6 / 1e6 }
    at >= from && at <= to + 1 { if ($3 == "failed") failed++; else { done++; if ($3 > longest) longest = $3 } }
    END { printf "%s\t%s\t%.1f\t%.0f\t%d\t%.0f\n", name, outcome, to - from, done / (to + 1 - from), failed, longest / 1000 }
  ' "$work"/log.*
done <"$work/changes.txt" | table change outcome seconds 'transactions a second' failed 'longest, ms'

echo "sum of balances: $(sql -c 'select sum(abalance) from pgbench_accounts'); of the history: $(sql -c 'select sum(delta) from pgbench_history')"
sql -c "select bt_index_check('by_balance')" >/dev/null
echo "the index equals the table"
