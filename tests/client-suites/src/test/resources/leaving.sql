-- What has to leave for PostgreSQL: every extension, asked for or only used, wherever SQL is kept.
create schema ext;
create schema app;
create extension citext;
create extension "uuid-ossp" with schema ext;
create extension amcheck;

create type mood as enum ('good', 'bad');
create domain address as citext default 'Nobody@example.org' check (value ~ '^[a-z]+@' and value <> 'ROOT@example.org');
create domain positive as int check (value > 0);
create type contact as (name citext, mail address, moods mood[]);
create type card as (holder contact, numbers positive[]);

create table people (
  id uuid primary key default ext.uuid_generate_v4(),
  token uuid not null default public.gen_random_uuid(),
  salt bytea default gen_random_bytes(4),
  number int not null,
  name citext not null default 'Anon' unique,
  role citext check (role in ('ADMIN', 'USER')),
  mail address,
  aliases citext[] default '{Al}',
  scores positive[],
  bio text,
  doc jsonb,
  code text generated always as ('P-' || number) stored,
  is_admin boolean generated always as (role = 'admin') stored,
  hash bytea generated always as (digest(bio, 'sha256')) stored,
  constraint not_reserved check (name not like 'SYS%' and name not between 'X' and 'Y' and name is distinct from 'NULL')
);
create unique index one_admin on people (number) where role = 'ADMIN';
create index by_trigrams on people using gin (bio gin_trgm_ops);
create index by_trigrams_too on people using gist ((name::text) gist_trgm_ops);
create index by_scalar on people using gin (number, doc);
create index by_part on people (replace(name, 'A', '-'), (bio::citext));
create index by_code on people ((bio || '-' || number));
insert into people (number, name, role, mail, scores, bio) values
  (1, 'Ann', 'admin', 'ANN@example.org', '{1,2}', 'gardener'),
  (2, 'bob', 'User', default, null, 'gardening'),
  (3, 'Cy', null, null, '{}', 'pilot');

create table app.bookings (
  room int, guest citext, during tstzrange,
  exclude using gist (room with =, during with &&),
  exclude using gist (guest with =, during with &&)
);
create table app.badges (label citext, exclude (label with =));
create table app.copies (like people including all);
insert into app.bookings values (1, 'Ann', '[2026-01-01,2026-01-02)');
insert into app.badges values ('Gold');

create view compared as
  select number, name = 'ANN' as equal, name < 'C' as less, name in ('BOB', 'cy') as listed,
    name not in ('BOB') as unlisted, name like 'a%' as alike, name like 'A!%' escape '!' as escaped,
    name similar to 'B%' as similar_to, name ~ '^c' as matches, name = any (array['ANN']::citext[]) as among,
    name in (select 'CY'::citext) as queried, name between symmetric 'C' and 'a' as inside,
    name is not distinct from 'ANN' as same, nullif(name, 'ANN') as other,
    case name when 'BOB' then 1 else 0 end as chosen, (name, role) = ('ANN', 'ADMIN') as both_equal,
    strpos(name, 'N') as place, replace(name, 'N', '-') as replaced, regexp_match(name, 'B.') as found,
    citext(bio) = 'PILOT' as called, number % 2 as odd
  from people;
create view summed as
  select max(name) as last, min(name) as first, count(distinct role) as roles, name = 'ANN' as is_ann
  from people group by name = 'ANN';
create view app.alike as
  select a.number, b.number as other, round(similarity(a.bio, b.bio)::numeric, 2) as score,
    round((a.bio <-> b.bio)::numeric, 2) as distance, uuid_generate_v5(uuid_ns_dns(), a.bio) as derived
  from people a join people b on a.bio % b.bio join compared c on c.number = a.number and c.other = 'BOB';
create materialized view app.admins as select name, encode(hmac(bio, 'k', 'sha1'), 'hex') as mark from people where role = 'ADMIN';
create view app.whole as select b, array(select o from app.badges o) as every from app.badges b;

create function named(wanted citext default 'ann', out found citext, out hashed bytea) language sql stable
  as $$ select name, digest(bio, 'md5') from people where name = wanted $$;
create function app.all_badges() returns app.badges[] language sql as $$ select array_agg(b) from app.badges b $$;
create function app.cards() returns table (c card, b app.badges) language sql
  as $$ select (('Ann', 'ann@example.org', '{good}'), '{1}')::card, b from app.badges b $$;
create function app.pairs() returns setof record language sql as $$ select 1, 2 $$;
create function app.refuse() returns trigger language plpgsql as $$ begin raise 'renamed'; end $$;
create trigger no_renaming before update on people for each row
  when (old.name <> new.name) execute function app.refuse();
alter table app.badges enable row level security;
create policy golden on app.badges using (label = 'GOLD' and exists (select from people where name = 'ANN'));
