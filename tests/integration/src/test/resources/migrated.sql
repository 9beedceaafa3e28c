create schema "Odd one";
create type mood as enum ('sad', 'glad');
create table customers (
  id bigint generated always as identity primary key,
  email text not null unique,
  mood mood,
  notes text,
  shout text generated always as (upper(email)) stored,
  seen timestamptz default now(),
  extra jsonb);
alter table customers alter notes set storage external;
create table orders (
  region int, id serial, customer bigint references customers, total numeric, primary key (region, id));
create index on orders (customer);
alter table orders cluster on orders_customer_idx;
create role shopkeeper;
alter table orders owner to shopkeeper, enable row level security, force row level security;
grant all on customers to shopkeeper;
revoke truncate on customers from shopkeeper;
create table "Odd one"."a ""log""" (line text, score float8);
alter table "Odd one"."a ""log""" replica identity full;
create table readings (sensor int, day date, primary key (sensor, day)) partition by range (day);
create table readings_all partition of readings default;
create function log_order() returns trigger language plpgsql as $$
begin
-- Name: decoy; Type: TABLE; Schema: public; Owner: none
  insert into "Odd one"."a ""log""" values ('order', new.total);
  return new;
end $$;
create trigger logged after insert on orders for each row execute function log_order();
comment on table orders is 'one; two';
insert into customers (email, mood, notes, extra)
select 'c' || i, 'glad', case when i = 1 then repeat(E'long\t\\', 2000) end, '{"b": 1, "a": [2]}'
from generate_series(1, 50) i;
insert into orders (region, customer, total) select i % 2, 1 + i % 50, i / 7.0 from generate_series(1, 1200) i;
insert into readings values (1, '2030-01-01');
create materialized view totals as select region, sum(total) from orders group by region;
