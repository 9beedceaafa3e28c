-- One of every kind of object. A statement ends with a semicolon at the end of a line.
create extension citext;
create extension pg_trgm;
create extension btree_gist;
create extension ltree;
create role app_staff;
create role app_clerk login connection limit 5 valid until '2100-01-01 00:00+00' in role app_staff;
alter role app_clerk set work_mem = '8MB';
create schema app;
set search_path = app, public;

create collation german (provider = icu, locale = 'de');
create type mood as enum ('calm', 'very glad');
create type place as (street varchar(20), floors int[], feel mood);
create domain price as numeric(8, 2) not null default 0 check (value is not null);
create domain tags as text[];
create sequence ticket as integer start 10 increment 5 maxvalue 1000 cycle;

create function twice(n int) returns int language sql immutable strict as 'select n * 2';
create function split(whole text, sep text default ',', out head text, out rest text[])
  language plpgsql stable security definer set search_path = app as 'begin head := whole; end';
create function total(variadic parts int[]) returns table (sum int, feel mood)
  language sql as 'select 1, null::app.mood';
create function plus(a int, b int) returns int language sql immutable as 'select a + b';
create aggregate tally(int) (sfunc = plus, stype = int, initcond = '0');
create function audit() returns trigger language plpgsql as 'begin return new; end';
create procedure issue(inout n bigint default nextval('ticket')) language sql as 'select n';

create table customer (
  id int generated always as identity primary key,
  gone int,
  name varchar(40) not null default 'nobody',
  email citext unique,
  feel mood default 'calm',
  moods mood[] default '{"calm", "very glad"}',
  marks text[] default '{"red"}',
  labels tags,
  token uuid default 'A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11',
  seen timestamptz(3) default now(),
  pause interval day to second(2),
  flags bit(3),
  profile jsonb,
  score float8,
  town text collate german
);
alter table customer drop column gone;
create table purchase (
  id bigserial primary key,
  customer bigint references customer on delete cascade deferrable initially deferred,
  amount price,
  items int check (twice(items) > 0),
  doubled int generated always as (items * 2) stored,
  note text,
  during tstzrange,
  unique nulls not distinct (customer, items) include (note),
  exclude using gist (customer with =, during with &&)
);
alter table purchase add column paid bool default false;
create index purchase_partial on purchase (lower(note), (items + 1), amount desc) where items > 1;
create index purchase_trigrams on purchase using gin (note gin_trgm_ops);
create index purchase_pattern on purchase (note text_pattern_ops);
create index customer_terms on customer using gin (profile jsonb_path_ops, marks);
create index customer_town on customer (town, name collate german);
create index customer_name on customer (name nulls first, feel);
create function newest(c customer) returns setof purchase
  language sql as 'select * from app.purchase';

create table visit (day date primary key, length int check (length > 0)) partition by range (day);
create table visit_early partition of visit for values from (minvalue) to ('2020-01-01');
create table visit_other partition of visit default;
create index visit_length on visit (length);

create type hours as range (subtype = time, multirange_type_name = timetable);
create type label as (gone int, words text collate german, size int);
alter type label drop attribute gone;
create table shop (
  mask bit(4) primary key,
  site place,
  signs label[],
  open hours,
  week timetable,
  spot point,
  rent money default '1.50',
  till macaddr,
  menu xml,
  trail ltree
);
create index shop_trail on shop using gist (trail, rent);
create index shop_spot on shop using gist (spot);

create view regular with (security_barrier = true) as
  select id, name, marks from customer where twice(id) > 2 with local check option;
create view spending as select r.name, p.amount from regular r join purchase p on p.customer = r.id;
create materialized view turnover as select tally(items) as items from purchase;

create trigger audited before insert or update of note on purchase
  for each row when (new.items > 0) execute function audit('a', 'b');
create trigger audited_again before insert on purchase for each row execute function audit();
create trigger summed after update on customer referencing new table as changed
  for each statement execute function audit();
create constraint trigger checked after delete on customer deferrable
  for each row execute function audit();
create trigger redirected instead of insert on spending for each row execute function audit();
alter table purchase enable row level security;
create policy own on purchase for update to app_staff using (items > 0) with check (items < 9);

grant usage on schema app to app_staff;
grant select, insert on purchase to app_staff;
grant update (name) on customer to app_clerk with grant option;
grant select on regular to public;
grant usage on sequence ticket to app_clerk;
revoke execute on function split from public;
grant execute on function split to app_staff;
alter type mood owner to app_staff;
alter default privileges in schema app grant select on tables to app_clerk;

comment on database halcyon is 'app database';
comment on schema app is 'app schema';
comment on table customer is 'app table';
comment on column customer.name is 'app column';
comment on index customer_name is 'app index';
comment on view regular is 'app view';
comment on type mood is 'app type';
comment on column label.size is 'app attribute';
comment on domain price is 'app domain';
comment on function twice is 'app function';
comment on constraint purchase_pkey on purchase is 'app constraint';
comment on trigger audited on purchase is 'app trigger';
comment on policy own on purchase is 'app policy';

insert into customer (name) values ('ann'), ('ann'), ('bob'), ('eve');
analyze customer;
select nextval('ticket');
prepare lookup(int) as select $1;
declare held no scroll cursor with hold for select 1;
