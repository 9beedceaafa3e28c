-- Tables and functions, one statement in a line, each after those that it uses. A cell gets those that it mentions.
-- The rows of a table differ only in their ids, which no answer shows, so their order rarely matters.
-- Ids 1 to 3 exist, statements insert 11 to 13, and functions insert from 100 on.
create table t (id int primary key, v int)
create table s (id int primary key, v int)
create table c (id int primary key, v int)
create table kid (id int primary key, v int, parent int)
create table log (id int, v int)
insert into s select g, 1 from unnest(array[1, 2, 3]) g
insert into t select g, 10 from unnest(array[1, 2, 3]) g
insert into c values (1, 30)

create function read_sql(i int) returns int language sql as 'select sum(v)::int from t'
create function read_pl(i int) returns int language plpgsql as 'begin return (select sum(v) from t where v > 0); end'
create function stable_sql(i int) returns int stable language sql as 'select sum(v)::int from t where v > 0'
create function stable_pl(i int) returns int stable language plpgsql as 'declare n int; begin select sum(v) into n from t; return n; end'
create function lookup(i int) returns int language sql as 'select v + 20 from t where id = i / 10 * 10 + i % 10 % 3 + 1'
create function stable_lookup(i int) returns int stable language sql as 'select v + 20 from t where id = i'
create function stable_read(i int) returns int stable language plpgsql as 'begin return read_sql(i); end'
create function read_stable(i int) returns int language plpgsql as 'begin return stable_sql(i); end'
create function insert_sql(i int) returns int language sql as 'insert into t (id, v) select 100 + count(*), 1 from t where id >= 100; select sum(v)::int from t'
create function insert_pl(i int) returns int language plpgsql as 'begin insert into t (id, v) values (100 + (select count(*) from t where id >= 100), 1); return stable_pl(i); end'
create function stable_insert(i int) returns int stable language plpgsql as 'declare n int := insert_sql(i); begin return n + (select count(*) from t where id >= 100); end'
create function insert_caught(i int) returns int language plpgsql as 'begin begin perform insert_sql(i); perform insert_sql(i); raise division_by_zero; exception when division_by_zero then null; end; return insert_sql(i); end'
create function update_own(i int) returns int language sql as 'update t set v = v + 1 where id = i returning v + 20'
create function update_others(i int) returns int language plpgsql as 'begin update t set v = v + 1 where id <> i and id < 10; return (select sum(v) from t); end'
create function delete_others(i int) returns int language sql as 'delete from t where id <> i and id < 10; select 30 + count(*)::int from t'
create function count_up(i int) returns int language sql as 'update c set v = v + 1 where id = 1 returning v'
create function set_pl(i int) returns int language plpgsql as $$begin return set_config('matrix.n', (current_setting('matrix.n')::int + 1)::text, false); end$$
create function stable_setting(i int) returns int stable language plpgsql as $$begin return current_setting('matrix.n'); end$$

-- For positions: `put` changes what every reader reads, and `note` shows what a condition has seen.
create function put(i int) returns int language plpgsql as $$begin insert into t (id, v) values (50 + i, 1); perform set_config('matrix.n', (current_setting('matrix.n')::int + 1)::text, false); return 1; end$$
create function note(n int) returns int language sql as 'insert into log values (0, n) returning v'
create function definer(i int) returns int VOLATILITY security definer language plpgsql as 'begin return f(i); end'
create function set_v() returns trigger VOLATILITY language plpgsql as 'begin new.v := f(new.id); return new; end'
create function guard_old() returns trigger VOLATILITY language plpgsql as 'begin if f(old.id) > 15 then return old; end if; return null; end'
create function note_row() returns trigger VOLATILITY language plpgsql as 'begin perform note(f(coalesce(new.id, old.id))); return coalesce(new, old); end'
create function note_statement() returns trigger VOLATILITY language plpgsql as 'begin perform note(f(1)); return null; end'
