-- What DumpIT dumps and restores: things that are easily lost on the way.
create schema app;
create role dump_owner;
create role "dump reader";
grant usage, create on schema app to dump_owner;

create type mood as enum ('sad', 'ok');
create domain a_mood as mood not null default 'ok';
create domain posint as int check (value > 0);
create sequence zz_numbers start 5 increment 2;
create sequence app."un'used" maxvalue 100 cycle;

create table users (
  id serial primary key,
  gone int,
  email text not null unique,
  m mood default 'ok' check (m <> 'sad'::mood or id > 1),
  n posint,
  code char(3) default 'abc',
  low bigint default -5000000000,
  ticket text default 't' || nextval('zz_numbers'),
  tags text[],
  doc jsonb,
  seen timestamptz default '2020-01-01 00:00+00');
alter table users drop column gone;
create table app.orders (
  id bigint generated always as identity (start 10) primary key,
  user_id int references users match full on delete cascade deferrable,
  total numeric(10, 2) check (total >= 0),
  twice numeric generated always as (total * 2) stored,
  note varchar(20),
  unique nulls not distinct (note) include (total));
create table "no key" (a int, "B" a_mood);
alter table "no key" add column c bytea default '\x00ff';
create table pairs (a int, b int, primary key (b, a));
create table refs (a int, b int, foreign key (b, a) references pairs on delete set null (a));
alter table refs alter column a type bigint;

create index by_user on app.orders (user_id desc nulls last) include (total) where total > 0;
create unique index by_email on users (lower(email));
create index by_sum on pairs ((abs(a) + abs(b)));
create index of_sad on users (n) where m = 'sad'::mood;

create view starred as select * from pairs;
alter table pairs add column late int;
create view checked with (security_barrier) as select id from users where id > 0 with local check option;
create view a_named (who, mail) as with users as (select id, email from users) select * from users;
create view a_over as select who from a_named where who > 1;
create view grouped as select u.id, u.email, count(*) n from users u join app.orders o on o.user_id = u.id group by u.id;
create table old_name (x int);
create view of_renamed as select old_name.x from old_name;
alter table old_name rename to new_name;
alter table new_name set schema app;

insert into users (email, n, tags, doc) values ('a@b', 1, '{x,"y z"}', '{"a": 1}'), ('c@d', null, null, null);
insert into app.orders (user_id, total, note) values (1, 3.5, e'a\tb\\'), (2, null, null);
insert into "no key" (a) values (1), (1);
insert into pairs values (1, 2, 3);
insert into refs values (1, 2);
insert into app.new_name values (7);
select setval('app."un''used"', 42, false);

alter table pairs add constraint small check (a < 1) not valid;
alter table app.new_name add foreign key (x) references users not valid;

create materialized view m_counted as select count(*) c from users;
create materialized view a_doubled as select 2 * c d from m_counted;
create materialized view m_empty as select 1 one with no data;

comment on table users is 'people';
comment on column users.email is 'it''s mail';
comment on index by_email is 'folded';
alter table app.orders owner to dump_owner;
grant usage on schema app to "dump reader";
grant select, update on users to "dump reader";
grant select on starred to public;
grant usage on sequence zz_numbers to "dump reader";
alter default privileges for role dump_owner grant select on tables to "dump reader";
alter default privileges in schema app grant usage on sequences to "dump reader";

create function app.doubled(n int, by int default 2) returns int immutable strict return n * by;
create function numbered(out id int, out label text) returns setof record stable language plpgsql set search_path = app, public set timezone = 'UTC'
  as $$ begin return query select 1, 'it''s'::text; end $$;
create function stamp() returns trigger language plpgsql as $$ begin new.b := app.doubled(new.a); return new; end $$;
create table stamped (a int default app.doubled(1), b int);
insert into stamped values (1, 0);
create trigger stamp before insert or update of a on stamped for each row when (new.a > 0) execute function stamp('x');
create trigger asleep after delete on stamped execute function stamp();
alter table stamped disable trigger asleep;
create view called as select app.doubled(id) from numbered();
comment on function app.doubled(int, int) is 'by two';
comment on trigger stamp on stamped is 'keeps b';
alter function numbered() owner to dump_owner;

create procedure app.count_up(step int, inout n int, out twice int) language plpgsql security definer set search_path = app
  as $$ begin n := n + step; twice := 2 * n; end $$;
revoke execute on procedure app.count_up from public;
grant execute on procedure app.count_up to "dump reader";
create table found (doc jsonb, tags text[], name text);
create index on found using gin (doc jsonb_path_ops, tags, lower(name) gin_trgm_ops) where name <> '';

create table shares (tenant int, who citext primary key);
create table guarded (id int primary key, tenant int, body text, words tsvector generated always as (to_tsvector('english', body)) stored, asked tsquery);
insert into shares values (1, 'Dump Reader');
insert into guarded values (1, 1, 'fat cats', default, 'cat:* & !dog');
create index on guarded using gin (words);
alter table guarded enable row level security, force row level security;
create policy shared on guarded for select to "dump reader" using (exists (select from shares where shares.tenant = guarded.tenant and who = current_user::citext));
create policy small on guarded as restrictive using (app.doubled(id) < 10) with check (id > 0);
comment on policy small on guarded is 'not many';
create view own_guarded with (security_invoker, security_barrier) as select id from guarded;

create type app.pair as (n int, word varchar(5));
create table seats (
  place int constraint one_each unique deferrable initially deferred check (app.doubled(place) > 0),
  since timestamp default (now() at time zone 'utc'),
  open boolean default (1 in (1, 2) and not false));
create index on seats (app.doubled(place));
comment on constraint one_each on seats is 'in the end';
create function app.paired(seat seats, others app.pair[]) returns app.pair language sql as 'select seat.place, others[1].word';
create constraint trigger late after insert on stamped initially deferred for each row execute function stamp();
create trigger all_gone after delete on stamped referencing old table as was execute function stamp();
create trigger emptied before truncate on stamped execute function stamp();

create table lefts (id int, was int);
create table rights (was int, more int);
create view both_sides as select id, was, more from lefts join rights using (was);
create view one_side as select id, was from lefts;
alter table lefts rename was to now;
alter view one_side rename id to number;
create trigger in_place instead of insert or delete on both_sides for each row execute function stamp();
comment on view both_sides is 'joined';
create recursive view counted (n) as values (1) union all select n + 1 from counted where n < 3;
create function app.first_of(variadic anyarray) returns anyelement language sql as 'select $1[1]';

create table stays (
  room int primary key, nights daterange default '[2026-01-01,2026-01-03]', prices nummultirange, void boolean,
  constraint vacant exclude using gist (nights with &&, room with =) where (not void) deferrable);
insert into stays values (1, default, '{[1.50,2),[3,)}', false), (2, 'empty', '{}', false);
create index on stays using gist (prices);
