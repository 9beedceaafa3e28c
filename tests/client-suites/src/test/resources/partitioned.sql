-- As in Halcyon, which has no pg_database_owner.
alter schema public owner to halcyon;
create schema archive;
create table account (id bigint primary key, name text not null check (name <> '')) partition by hash (id);
create table account_0 partition of account for values with (modulus 2, remainder 0);
create table account_1 partition of account for values with (modulus 2, remainder 1);

create table event (
  id serial, at timestamptz, region text, account bigint references account on delete cascade,
  note text default 'none', twice int generated always as (id * 2) stored,
  primary key (id, at, region)) partition by range (at);
create index on event (account) where note <> 'none';
create table archive.event_old (
  region text not null, note text, account bigint, at timestamptz not null, id int not null,
  twice int generated always as (id * 2) stored);
alter table event attach partition archive.event_old for values from (minvalue) to ('2030-01-01 00:00+00');
create table event_new partition of event for values from ('2030-01-01 00:00+00') to (maxvalue) partition by list (region);
create table event_eu partition of event_new for values in ('eu', 'l''autre');
create table event_rest partition of event_new default;
create unique index on event_eu (id);

create table word (w text) partition by hash (lower(w));
create table word_0 partition of word for values with (modulus 2, remainder 0);
create table word_1 partition of word for values with (modulus 2, remainder 1);

create function shout() returns trigger language plpgsql as $$ begin new.note := upper(new.note); return new; end $$;
create trigger shout before update on event for each row execute function shout();

insert into account select i, 'a' || i from generate_series(1, 20) i;
insert into event (at, region, account)
  select timestamptz '2029-12-20 00:00+00' + i * interval '24 h', (array['eu', 'us', 'l''autre'])[i % 3 + 1], i % 20 + 1
  from generate_series(1, 40) i;
insert into word select md5(i::text) from generate_series(1, 20) i;
