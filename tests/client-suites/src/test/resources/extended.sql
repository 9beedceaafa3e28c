-- Types, extensions and objects beyond the core of SQL, with rows.
create extension ltree;
create extension intarray;
create extension btree_gist;
create extension btree_gin;
create schema geo;
create extension earthdistance schema geo cascade;
set search_path = public, geo;
create extension unaccent;
create schema app;

create type app.grade as enum ('low', 'high');
create domain positive as int check (value > 0);
create type spot as (obsolete int, x int, y numeric(4, 1));
alter type spot drop attribute obsolete;
create type app.address as (street varchar(20) collate "en-x-icu", at spot, tags text[], g app.grade, n positive, since timestamptz);
comment on column app.address.at is 'of the door';
create domain ordered as spot check ((value).x <= (value).y);
create table item (id int primary key, name text);
create table customer (
  id int primary key,
  home app.address,
  past app.address[],
  p spot unique default row(0, 0),
  o ordered,
  favourite item default '(0,none)'
);
create index on customer (((home).g));
insert into item values (1, 'lamp');
insert into customer values
  (1, ('a "b", \c', (1, 2.5), '{x,"y z"}', 'high', 3, '2024-02-29 10:00+02'), '{"(,,,low,,)",NULL}', (1, null), (1, 2), (1, 'lamp'));
insert into customer (id, home.at.x) values (2, 7);
create view streets as select id, (home).street from customer;

create function app.seconds(time, time) returns float8 language sql immutable
  as 'select extract(epoch from $1 - $2)::float8';
create type app.hours as range (subtype = time, subtype_diff = app.seconds, multirange_type_name = timetable);
create type floatrange as range (subtype = float8, subtype_diff = float8mi);
create type token_span as range (subtype = uuid);
create type words as range (subtype = text, collation = "C", subtype_opclass = text_pattern_ops);
create type grades as range (subtype = app.grade);
create type counts as range (subtype = positive);
create table shift (
  desk int,
  opens time,
  closes time,
  free timetable,
  f floatrange[],
  tokens token_span,
  w words primary key,
  g grades default '[low,high]',
  c counts,
  exclude using gist (desk with =, app.hours(opens, closes) with &&)
);
insert into shift values
  (1, '09:00', '12:00', '{[01:00,02:00),[03:00,)}', '{"[0.5,1.5)",empty}',
   '[70000000-0000-0000-0000-000000000000,f0000000-0000-0000-0000-000000000000)', '["a]",b)', default, '(1,5]'),
  (1, '12:00', '13:00', '{}', null, null, 'empty', null, null);

create table device (
  flags bit(4) primary key default B'1111',
  at point default point(1, 2),
  price money default '1,000' check (price > 0::money),
  mac macaddr unique,
  config xml default xmlparse(document '<none/>') check (config is document)
);
create index on device using gist (at);
create view settings as select flags, xmlserialize(content config as varchar), at[0] as x from device;
insert into device values (B'1010', '(3,4)', 12.34, '08:00:2b:01:02:03', '<a b="1">c</a>'), (B'0001', null, null, null, null);

create table reply (id int primary key, trail ltree, readers int[], score int, extent cube, lat float8, lon float8);
create index on reply using gist (trail);
create index on reply using gin (readers gin__int_ops);
create index on reply using gist (score, id);
create index on reply using gin (score);
create index on reply using gist (extent);
create index on reply (nlevel(trail)) where readers && '{1}' and trail <@ 'a';
alter table reply add check (trail ~ 'a.*'), add home earth default ll_to_earth(0, 0), add topics ltree[] default '{x.y}';
-- PostgreSQL 15 cannot restore its own dump of an index on ll_to_earth(lat, lon).
create index on reply using gist (home);
create view thread as
  select r.id, subpath(r.trail, -1) as leaf, r.readers | 9 as everyone, # r.readers as n, r.score <-> 6 as apart,
    cube_enlarge(r.extent, 1, 0) as around, round(point(r.lon, r.lat) <@> point(0, 0)) as miles
  from reply r join reply p on r.trail <@ p.trail and p.trail in ('a.b', 'a.c') where r.readers @@ '!2';
insert into reply values (1, 'a.b', '{3,1,3}', 5, '(1,2),(3,4)', 48.1, 11.6), (2, 'a.b.c', '{}', 7, '(0)', 52.5, 13.4);

create function matches(pattern text, word text) returns boolean language sql immutable as 'select word ~ pattern';
create operator ~~~ (function = matches, leftarg = text, rightarg = text);
create function app.rank(app.grade) returns int language sql immutable
  as $$select case $1 when 'low' then 1 else 2 end$$;
create cast (app.grade as int) with function app.rank(app.grade) as assignment;
create text search configuration plain_words (copy = simple);
alter text search configuration plain_words alter mapping for word with unaccent, simple;
create table note (id int primary key, body text);
create index on note using gin (to_tsvector('plain_words', body));
create view lamps as select id from item where '^l' ~~~ name;
insert into note values (1, 'Crème brûlée');
