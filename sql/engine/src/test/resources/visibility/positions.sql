-- The matrix's rows. A paragraph has a name, what to set up, and the statements under test: after
-- `?` if they return rows, and otherwise after `>`. Rows are compared in any order.
-- `f` is the column's function, and VOLATILITY its volatility.

select-list
? select f(id), v from t

select-list-twice
? select f(id), f(id) from s

select-list-after-writer
? select put(id), f(id) from s

select-list-before-writer
? select f(id), put(id) from s

select-list-beside-subquery
? select f(id), (select sum(v) from t where t.id <> -s.id) from s

select-list-case
? select case when f(id) < 32 then put(id) else 0 end from s

select-no-table
? select f(1), put(1), f(1)

select-where
? select v from t where f(id) < 32

select-where-then-writer
? select put(id) from s where f(id) < 32

select-where-writer-then-list
? select f(id) from s where put(id) = 1

select-where-and-list
? select f(id) from s where f(id) < 34

select-from
? select n, put(1) from (select f(1) offset 0) q(n)

select-from-rows
create function rows_of(i int) returns setof int VOLATILITY language plpgsql as 'begin return next f(i); return query select f(i); end'
? select n, put(id * 3 + o::int) from s, rows_of(id) with ordinality r(n, o)

select-lateral-function
? select n, put(id) from s, f(id) n

select-lateral-rejected
? select n from s, f(s.id) n where s.id in (select id + 1 from c)

select-lateral-subquery
? select n, put(id) from s, lateral (select f(s.id) n offset 0) q

select-lateral-scan
? select f(s.id), n from s, lateral (select sum(v) n from t where t.id <> -s.id) q

select-join-condition
? select t.v, put(s.id) from s join t on t.id = s.id and f(s.id + 0 * t.id) < 32

select-left-join-condition
? select t.v from s left join t on t.id = s.id and f(s.id + 0 * t.id) < 32

select-join-list
? select f(s.id), t.v from s join t on t.id = s.id

select-scalar-subquery
? select (select f(s.id)), put(id) from s

select-uncorrelated-subquery
? select put(id), (select f(1)) from s

select-exists
? select put(id) from s where exists (select from c where f(s.id + 0 * c.id) < 32 offset 0)

select-derived-table
? select n, put(id) from (select id, f(id) n from s offset 0) q

select-materialized-with
? with q as materialized (select id, f(id) n from s) select n, put(id) from q

select-recursive
? with recursive q(i, n) as (select 1, 0 union all select i + 1, f(i) + put(i) from q where i < 4) select * from q

select-union-all
? select f(id) from s union all select v from t

select-aggregate-argument
? select sum(f(id)), sum(v) from t

select-aggregate-of-writer
? select sum(put(id)) from s where f(id) < 32

select-aggregate-filter
? select count(*) filter (where f(id) < 32) from t

select-over-aggregate
? select f(sum(put(id))::int - 2) from s

select-group-by
? select f(id), count(*) from t group by 1

select-having
? select put(id) from s group by id having f(id + 0 * count(*)::int) < 32

select-window
? select sum(f(id)) over () from t

select-distinct
? select distinct f(id) from t

select-order-by
? select v from t order by f(id) limit 1

select-list-sorted-limit
? select f(id) from t order by -id limit 2

select-list-limit
? select f(id) from t limit 1

select-list-offset
? select f(id) from t offset 2

select-where-limit
? select v from t where f(id) < 40 limit 2

select-limit-argument
? select v from t limit f(1) - 28

select-set-returning
? select f(id), generate_series(1, 2) from s

select-for-update
? select f(id), v from t for update

values
? values (f(1), put(1)), (f(2), put(2)), (f(3), put(3))

select-view
create view w as select id, f(id) n from s
? select n, put(id) from w

select-barrier-view
create view w with (security_barrier) as select id from s where f(id) < 32
? select put(id) from w

select-prepared
prepare p(int) as select f(id), put(id + $1) from s
? execute p(0)
? execute p(3)

insert-values
> insert into t values (11, f(11)), (12, f(12)), (13, f(13))

insert-one-row
? insert into t values (11, f(11)) returning v, f(id)

insert-select
> insert into t select id + 10, f(id + 10) from s

insert-select-self
> insert into t select id + 10, f(id) + v from t

insert-select-where
> insert into t select id + 10, 1 from s where f(id) < 32

insert-select-sorted
> insert into t select id + 10, f(id) from (select id from s order by id desc) q

insert-other-table
> insert into log select id, f(id) + v from t

insert-from-function
> insert into t select id + 10, n from s, (select f(1) n) once

insert-late-subquery
> insert into t select g + 10, case when g > 1 then (select f(1)) else 1 end from generate_series(1, 3) g

insert-returning
? insert into t select id + 10, 1 from s returning f(id)

insert-default
alter table t alter v set default f(1)
> insert into t (id) select id + 10 from s

insert-default-values
alter table t alter v set default f(1)
> insert into t values (11, default), (12, default), (13, default)

insert-check
alter table t add check (case when id between 11 and 13 then f(id) < 32 else true end)
> insert into t select id + 10, 1 from s

insert-check-noted
alter table t add check (case when id between 11 and 13 then note(f(id)) > 0 else true end)
> insert into t select id + 10, 1 from s

insert-domain-check
create domain small as int check (f(value) < 32)
> insert into t select id + 10, v::small from s

insert-view
create view w as select * from t
> insert into w select id + 10, f(id) from s

insert-view-check-option
create view w as select * from t where f(id) < 33 with check option
> insert into w select id + 10, 1 from s

insert-instead-of
create view w as select distinct * from t
create function store() returns trigger language plpgsql as 'begin insert into t values (new.id, new.v); return new; end'
create trigger store instead of insert on w for each row execute function store()
? insert into w select id + 10, f(id) from s returning f(id)

conflict-nothing
? insert into t select id, f(id) from s on conflict do nothing returning v

conflict-nothing-with-function-row
? insert into t select 99 + id, f(id) from (select id from s order by id) q on conflict do nothing returning v

conflict-values
> insert into t select id, f(id) from s on conflict (id) do update set v = excluded.v

conflict-set
> insert into t select * from s on conflict (id) do update set v = f(t.id) + t.v

conflict-where
> insert into t select * from s on conflict (id) do update set v = t.v + 1 where f(t.id) < 32

conflict-returning
? insert into t values (1, 1), (11, 1), (2, 1) on conflict (id) do update set v = t.v + 1 returning f(id)

update-set
> update t set v = f(id)

update-one-row
? update t set v = f(id) where id = 1 returning v, f(id)

update-set-subquery
> update t set v = (select f(t.id) + sum(v) from t o where o.id <> t.id)

update-where
> update t set v = v + 1 where f(id) < 32

update-where-subquery
> update s set v = v + 1 where v < (select f(1))

update-key
> update t set id = id + 10, v = f(id)

update-from
> update t set v = f(s.id) from s where s.id = t.id

update-join-condition
> update t set v = t.v + 1 from s where s.id = t.id and f(s.id + 0 * t.id) < 32

update-other-table
> update s set v = f(id) + (select sum(v) from t where t.id <> -s.id)

update-returning
? update t set v = v + 1 returning f(id)

update-default
alter table t alter v set default f(1)
> update t set v = default where id = 2

update-check
alter table t add check (case when v = 77 then note(f(id)) > 0 else true end)
> update t set v = 77

update-view
create view w as select * from t where f(id) < 32
> update w set v = v + 1

update-instead-of
create view w as select * from t
create function store() returns trigger language plpgsql as 'begin update t set v = new.v where id = old.id; return new; end'
create trigger store instead of update on w for each row execute function store()
> update w set v = f(id) + v

delete-where
> delete from t where f(id) > 15

delete-using
> delete from t using s where s.id = t.id and f(s.id + 0 * t.id) > 15

delete-returning
? delete from t returning v, f(id)

merge-source
> merge into t using (select id, f(id) n from s offset 0) q on t.id = q.id + 10 when not matched then insert values (q.id + 10, n)

merge-on
> merge into t using s on t.id = s.id and f(s.id + 0 * t.id) < 32 when matched then update set v = t.v + 1

merge-matched-condition
> merge into t using s on t.id = s.id when matched and f(t.id) < 32 then update set v = t.v + 1 when matched then delete

merge-unmatched-condition
> merge into t using s on t.id = s.id + 10 when not matched and f(s.id) < 32 then insert values (s.id + 10, 1)

merge-update
> merge into t using s on t.id = s.id when matched then update set v = f(t.id)

merge-insert
> merge into t using s on t.id = s.id + 10 when not matched then insert values (s.id + 10, f(s.id + 10))

merge-delete
> merge into t using s on t.id = s.id when matched and f(t.id) > 15 then delete

with-insert-source
? with w as (insert into t select id + 10, f(id) from s returning v) select v from w

with-insert-main
? with w as (insert into t select id + 10, 1 from s returning id) select f(id) from w

with-update-set
? with w as (update t set v = f(id) returning v) select v, (select sum(v) from t) from w

with-update-main
? with w as (update t set v = v + 1 returning id) select f(id) from w

with-delete-main
? with w as (delete from t returning id) select f(id) from w

with-finished-main
? with w as (update t set v = v + 1 returning id) select f(count(*)::int) from w

with-chain
? with a as (insert into t select id + 10, 1 from s returning id), b as (insert into log select id, f(id) from a returning v) select v from b

with-main-insert
> with w as (delete from t returning id) insert into t select id + 10, f(id) from w

with-main-update
> with w as (insert into t values (11, 1) returning id) update t set v = f(t.id) from w

with-unread
? with w as (insert into t select id + 10, f(id) from s) select f(9)

with-trigger
create trigger a before insert on kid for each row execute function set_v()
> with w as (insert into t select id + 10, 1 from s returning id) insert into kid select id, 0, id from w

with-after-trigger
create trigger a after insert on kid for each row execute function note_row()
? with w as (insert into kid select id, 0, id from s returning id) select put(id) from w

trigger-before-insert
create trigger a before insert on t for each row when (pg_trigger_depth() = 0) execute function set_v()
> insert into t select id + 10, 1 from s

trigger-before-insert-beside-log
create function audit() returns trigger language plpgsql as 'begin insert into log values (new.id, new.v); return new; end'
create trigger a before insert on t for each row when (pg_trigger_depth() = 0) execute function set_v()
create trigger b before insert on t for each row execute function audit()
> insert into t values (11, 1), (12, 1), (13, 1)

trigger-before-update
create trigger a before update on t for each row when (pg_trigger_depth() = 0) execute function set_v()
> update t set v = 0

trigger-before-delete
create trigger a before delete on t for each row when (pg_trigger_depth() = 0) execute function guard_old()
> delete from t

trigger-before-conflict
create trigger a before insert or update on t for each row when (pg_trigger_depth() = 0) execute function note_row()
> insert into t select * from s on conflict (id) do update set v = t.v + 1

trigger-before-merge
create trigger a before update on t for each row when (pg_trigger_depth() = 0) execute function set_v()
> merge into t using s on t.id = s.id when matched then update set v = 0

trigger-after-insert
create trigger a after insert on t for each row when (pg_trigger_depth() = 0) execute function note_row()
> insert into t select id + 10, 1 from s

trigger-after-update
create trigger a after update on t for each row when (pg_trigger_depth() = 0) execute function note_row()
> update t set v = v + 1

trigger-after-delete
create trigger a after delete on t for each row when (pg_trigger_depth() = 0) execute function note_row()
> delete from t

trigger-after-merge
create trigger a after update on t for each row when (pg_trigger_depth() = 0) execute function note_row()
> merge into t using s on t.id = s.id when matched then update set v = t.v + 1

trigger-when
create function audit() returns trigger language plpgsql as 'begin insert into log values (new.id, new.v); return new; end'
create trigger a after insert on t for each row when (case when new.id < 100 then f(new.id) < 33 end) execute function audit()
> insert into t select id + 10, 1 from s

trigger-deferred
create constraint trigger a after insert on s initially deferred for each row execute function note_row()
> begin
> insert into s values (11, 1), (12, 1)
> update t set v = v + 1
> commit

trigger-writes-what-source-reads
create function audit() returns trigger language plpgsql as 'begin perform put(new.id); return new; end'
create trigger a before insert on log for each row execute function audit()
> insert into log select id, f(id) from s

statement-trigger-before-insert
create trigger a before insert on t when (pg_trigger_depth() = 0) execute function note_statement()
> insert into t select id + 10, v from t

statement-trigger-before-update
create trigger a before update on t when (pg_trigger_depth() = 0) execute function note_statement()
> update t set v = v * 2 where id <> 2 and id <> 3

statement-trigger-before-delete
create trigger a before delete on t when (pg_trigger_depth() = 0) execute function note_statement()
? delete from t returning v

statement-trigger-after
create trigger a after update on t when (pg_trigger_depth() = 0) execute function note_statement()
> update t set v = v + 1

statement-trigger-transition-table
create function note_all() returns trigger VOLATILITY language plpgsql as 'begin perform note(f(id) + v) from added; return null; end'
create trigger a after insert on t referencing new table as added when (pg_trigger_depth() = 0) execute function note_all()
> insert into t select id + 10, 1 from s

foreign-key-child
alter table kid add foreign key (parent) references t
> insert into kid select id, f(id), id from s

foreign-key-to-function-row
alter table kid add foreign key (parent) references t
> insert into kid select id, f(id), 100 from s

foreign-key-to-with-row
alter table kid add foreign key (parent) references t
create function adopt(i int) returns int language sql as 'insert into kid values (i, f(i), i) returning v'
? with w as (insert into t select id + 10, 1 from s returning id) select adopt(id) from w

foreign-key-to-returned-row
alter table kid add foreign key (parent) references t
create function adopt(i int) returns int language sql as 'insert into kid values (i, f(i), i) returning v'
? insert into t select id + 10, 1 from s returning adopt(id)

foreign-key-to-deleted-row
alter table kid add foreign key (parent) references t
create function adopt(i int) returns int language sql as 'insert into kid values (i, f(i), i) returning v'
? with w as (delete from t returning id) select adopt(id) from w

cascade-delete
alter table kid add foreign key (parent) references t on delete cascade
insert into kid select id, 1, id from s
create trigger a before delete on kid for each row when (pg_trigger_depth() < 2) execute function note_row()
> delete from t

cascade-update
alter table kid add foreign key (parent) references t on update cascade
insert into kid select id, 1, id from s
create trigger a before update on kid for each row execute function set_v()
> update t set id = id + 10, v = v + 1

cascade-between-triggers
alter table t add foreign key (id) references s on delete cascade
create trigger "A" after delete on s for each row execute function note_row()
create trigger z after delete on s for each row execute function note_row()
> delete from s

cascade-returning
alter table t add foreign key (id) references s on delete cascade
? delete from s returning f(id)

policy-select
alter table s enable row level security
create policy p on s using (f(id) < 32)
> set role matrix_user
? select put(id) from s

policy-insert
alter table t enable row level security
create policy p on t using (true) with check (definer(id) < 32)
> set role matrix_user
> insert into t select id + 10, 1 from s

policy-update
alter table t enable row level security
create policy p on t using (definer(id) < 32) with check (true)
> set role matrix_user
> update t set v = v + 1

policy-delete
alter table t enable row level security
create policy p on t using (definer(id) > 15)
> set role matrix_user
> delete from t

policy-subquery-beside-trigger
alter table kid enable row level security
create policy p on kid using (exists (select from t where t.id = parent and t.v = 10))
create trigger a before insert on kid for each row execute function set_v()
> set role matrix_user
> insert into kid select id, 0, id from s

create-table-as
> create table made as select f(id) n, v from t
? select * from made

create-table-as-writer
> create table made as select put(id) from s where f(id) < 32
? select * from made

refresh-materialized-view
create materialized view made as select f(g) n from generate_series(1, 3) g with no data
> refresh materialized view made
? select * from made

copy-default
alter table t alter v set default f(1)
> copy t (id) from stdin

copy-before-trigger
create trigger a before insert on t for each row when (pg_trigger_depth() = 0) execute function set_v()
> copy t (id) from stdin

copy-after-trigger
alter table t alter v set default 1
create trigger a after insert on t for each row when (pg_trigger_depth() = 0) execute function note_row()
> copy t (id) from stdin

copy-statement-trigger
alter table t alter v set default 1
create trigger a before insert on t when (pg_trigger_depth() = 0) execute function note_statement()
create trigger b after insert on t when (pg_trigger_depth() = 0) execute function note_statement()
> copy t (id) from stdin

call-argument
create procedure keep(n int) language plpgsql as 'begin insert into t values (11, n); insert into log values (0, f(1)); end'
> call keep(f(1))

cursor-writes-between-fetches
> begin
> declare k cursor for select f(id), v from t order by id
? fetch 1 from k
> update t set v = v + 5
? fetch 1 from k
> delete from t where id = 3
? fetch all from k
> commit

cursor-writes-before-first-fetch
> begin
> update t set v = v + 1
> declare k cursor for select f(id), v from t
> update t set v = v + 5
> insert into t values (11, 1)
? fetch all from k
> commit

cursor-closed-early
> begin
> declare k cursor for select f(id) from t
? fetch 1 from k
> close k
> commit

cursor-move
> begin
> declare k cursor for select f(id) from t
> move 1 in k
? select put(1)
? fetch 1 from k
> commit

cursor-two
> begin
> declare k cursor for select f(id), v from t order by id
> update t set v = v + 5
> declare l cursor for select f(id), v from t order by id
? fetch 1 from k
? fetch 1 from l
> update t set v = v + 5
? fetch all from l
? fetch all from k
> commit

cursor-rollback-to-savepoint
> begin
> update t set v = v + 1
> declare k cursor for select f(id), v from t order by id
> savepoint a
> update t set v = v + 5
? fetch 1 from k
> rollback to a
? fetch all from k
> commit

cursor-released-savepoint
> begin
> savepoint a
> update t set v = v + 1
> declare k cursor for select f(id), v from t
> release a
> update t set v = v + 5
? fetch all from k
> commit

cursor-with-hold
> begin
> declare k no scroll cursor with hold for select f(id), v from t order by id
? fetch 1 from k
> update t set v = v + 5
> commit
> delete from t where id = 3
? fetch all from k

cursor-from-function
create function opened() returns refcursor language plpgsql as $$declare k refcursor := 'k'; begin update t set v = v + 1; open k for select f(id), v from t; update t set v = v + 5; return k; end$$
> begin
? select opened()
? fetch 1 from k
? select put(1)
? fetch all from k
> commit

cursor-fetched-by-function
create function fetched(k refcursor) returns int language plpgsql as 'declare n int; begin fetch k into n; return n; end'
> begin
> declare k cursor for select f(id) + v from t
> insert into t select id + 10, fetched('k') from s
> commit

cursor-ddl-on-other-table
> begin
> declare k cursor for select f(id), v from t
? fetch 1 from k
> alter table s add extra int
> update t set v = v + 5
? fetch all from k
> commit

cursor-truncate-of-function-table
> begin
> declare k cursor for select f(id) from s
? fetch 1 from k
> truncate t
? fetch all from k
> commit

cursor-truncate-of-own-table
> begin
> declare k cursor for select f(id) from t
? fetch 1 from k
> truncate t
> commit

loop-inserts
> do $do$ declare r record; begin for r in select id, v from t loop insert into t values (r.id + 10, f(r.id) + r.v); end loop; end $do$

loop-updates
> do $do$ declare r record; begin for r in select id, v from t loop update t set v = v + r.v; insert into log values (0, f(r.id)); end loop; end $do$

loop-over-cursor
> do $do$ declare k cursor for select f(id) + v n from t; begin for r in k loop update t set v = v + 1; insert into log values (0, r.n); end loop; end $do$

loop-with-exception-block
> do $do$ declare k cursor for select id, v from t; n int := 0; begin for r in k loop begin n := n + 1; update t set v = v + 1; insert into log values (0, f(r.id) + r.v); if n = 2 then raise division_by_zero; end if; exception when division_by_zero then null; end; end loop; end $do$

exception-block-undoes-statement
> do $do$ begin begin insert into t select id + 10, f(id) from s; raise division_by_zero; exception when division_by_zero then null; end; insert into t select id + 10, f(id) from s; end $do$

stable-body
create function outer_stable() returns setof int stable language plpgsql as 'begin return next f(1); perform put(1); return next f(1); return query select v from t; end'
? select outer_stable()

sql-body
create function outer_sql() returns setof int language sql as 'update t set v = v + 1; insert into t select id + 10, f(id) from s; select f(id) from s'
? select outer_sql()
