#!/usr/bin/env bash
# little-cpu.sh - what a CPU quota costs: the start of `halcyon demo` and one large transaction, without a quota and on
# a twentieth of a core. Needs Linux and psql.
#
# The script enforces the quota itself, so it needs neither root nor cgroups: it stops the process whenever its CPU time
# is ahead of its share. CPU times are those of the whole process, so they include its background work. They also
# include the cost of the signals, which wake every thread. In the part "beside", other sessions update another table.
#
# Environment: HALCYON (./halcyon), BENCH_WORK, DIVISORS ("1 20": the quota is one core divided by each; 1 for none),
# PARTS ("start sample transaction beside"), ROWS (5000),
# HALCYON_JAVA_OPTS (-Xmx1g -XX:TieredStopAtLevel=1).
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin little-cpu
export HALCYON_JAVA_OPTS=${HALCYON_JAVA_OPTS--Xmx1g -XX:TieredStopAtLevel=1}
rows=${ROWS:-5000}
tick_micros=$((1000000 / $(getconf CLK_TCK)))
demo=
trap 'stop_demo; stop_all' EXIT

# Sets $cpu to the demo's CPU time in microseconds, without starting a process.
read_cpu() {
  local stat
  read -ra stat <"/proc/$demo/stat"
  cpu=$(((stat[13] + stat[14]) * tick_micros))
}

# Holds the demo to its share until the demo or this job ends. It runs for about 20 ms at a time.
throttle() { # divisor
  local credit=0 before=${EPOCHREALTIME/./} used now never pause
  exec {never}<> <(:)
  read_cpu
  while used=$cpu && read_cpu 2>/dev/null; do
    now=${EPOCHREALTIME/./}
    credit=$((credit + (now - before) / $1 - (cpu - used)))
    credit=$((credit > 20000 ? 20000 : credit))
    before=$now
    pause=10000
    ((credit >= 0)) || { pause=$(((10000 - credit) * $1)) && kill -STOP "$demo"; }
    printf -v pause %d.%06d $((pause / 1000000)) $((pause % 1000000))
    read -rt "$pause" -u "$never" || true
    ((credit >= 0)) || kill -CONT "$demo"
  done
}

start_quota() { (($1 == 1)) || throttle "$1" & } # divisor

launch_demo() { # flags of `halcyon demo`
  rm -rf "$data"
  "$halcyon" demo --no-shell --free-ports --data "$data" "$@" >"$work/demo.log" 2>&1 &
  demo=$!
}

await_demo() {
  until grep -q Serving "$work/demo.log"; do
    kill -0 "$demo" 2>/dev/null || { cat "$work/demo.log" >&2 && return 1; }
    sleep 0.5
  done
  url=postgresql://halcyon@127.0.0.1:$(sed -n 's/.* -p \([0-9]*\) .*/\1/p' "$work/demo.log")/halcyon
}

stop_demo() {
  [ -z "$demo" ] || kill -KILL "$demo" 2>/dev/null || true
  demo=
  stop_jobs 2>/dev/null
}

report() { # part divisor cpu-micros seconds longest-update
  awk -v OFS='\t' -v cpu="$3" -v row="$1\t1/$2" -v rest="$4\t$5" 'BEGIN { print row, sprintf("%.1f", cpu / 1e6), rest }'
}

measure_start() { # divisor
  local since=$SECONDS
  launch_demo --empty
  start_quota "$1"
  await_demo
  read_cpu
  report "Start, empty" "$1" "$cpu" $((SECONDS - since)) ""
}

measure_sample() { # divisor
  local since=$SECONDS
  launch_demo
  start_quota "$1"
  await_demo
  read_cpu
  report "Start, sample data" "$1" "$cpu" $((SECONDS - since)) ""
}

# Prints the milliseconds of each update. The pauses grow with the divisor, so that all runs have about as many updates.
update_beside() { # divisor
  local since
  while :; do
    since=${EPOCHREALTIME/./}
    sql -c 'update small set n = n + 1 where id = 1'
    echo $(((${EPOCHREALTIME/./} - since) / 1000))
    sleep "$(awk -v divisor="$1" 'BEGIN { print divisor / 10 }')"
  done
}

measure_beside() { measure_transaction "$1" ", updates beside it"; } # divisor

measure_transaction() { # divisor [title of the updates]
  local since before
  launch_demo --empty
  await_demo
  sql <<SQL
create table small (id int primary key, n int);
create table parent (id int primary key, k int, pad text, u int unique);
create index on parent (k);
create table child (id int primary key, parent int references parent on delete cascade);
create index on child (parent);
insert into small values (1, 0);
insert into parent values (0, 0, '', 0);
insert into child values (0, 0);
update small set n = n + 1 where id = 1;
SQL
  start_quota "$1"
  : >"$work/updates"
  [ -z "${2:-}" ] || update_beside "$1" >"$work/updates" &
  read_cpu
  since=$SECONDS before=$cpu
  sql <<SQL
begin;
insert into parent select g, g % 10, repeat(md5(g::text), 40), g from generate_series(1, $rows) g;
insert into child select g, g from generate_series(1, $rows) g;
update parent set k = k + 1 where k < 5;
delete from parent where id between $rows / 50 and $rows * 3 / 5;
commit;
SQL
  read_cpu
  report "Transaction${2:-}" "$1" $((cpu - before)) $((SECONDS - since)) "$(sort -n "$work/updates" | tail -1)"
}

for part in ${PARTS:-start sample transaction beside}; do
  for divisor in ${DIVISORS:-1 20}; do
    "measure_$part" "$divisor" >>"$work/rows.$$"
    stop_demo
  done
done
table Work Cores "CPU s" "Elapsed s" "Longest update, ms" <"$work/rows.$$"
rm "$work/rows.$$"
