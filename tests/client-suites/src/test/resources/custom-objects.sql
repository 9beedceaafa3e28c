create extension unaccent;
create schema search;
create function near(int, int) returns boolean language sql immutable as 'select abs($1 - $2) < 2';
create function far(int, int) returns boolean language sql immutable as 'select abs($1 - $2) >= 2';
create operator =~= (function = near, leftarg = int, rightarg = int, commutator = =~=, negator = !~=, restrict = eqsel);
create operator !~= (function = far, leftarg = int, rightarg = int, negator = =~=);
create operator search.## (function = int4abs, rightarg = int);
comment on operator =~= (int, int) is 'at most one apart';

create type mood as enum ('low', 'high');
create function score(public.mood) returns int language sql immutable as 'select length($1::text)';
create cast (mood as int) with function score(mood) as assignment;
create cast (varchar as mood) with inout as implicit;
comment on cast (mood as int) is 'a score';

create text search dictionary search.stems (template = snowball, language = english);
create text search configuration search.plain (copy = simple);
alter text search configuration search.plain alter mapping for word, asciiword with unaccent, search.stems;

create table entry (
  id int primary key check (id !~= -5),
  m mood,
  body text,
  words tsvector generated always as (to_tsvector('search.plain', body)) stored);
create index on entry ((m::int)) where id =~= 1;
create index on entry using gin (to_tsvector('search.plain', body));
create view ranked as
  select id, m::int as score, operator(search.##) -id as distance from entry where id =~= any (array[1, 9]);
insert into entry (id, m, body) values (1, 'low', 'the crêpes'), (2, 'high', 'running'), (5, 'low', null);
