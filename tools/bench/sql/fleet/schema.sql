-- A vehicle rental service: branches, models, vehicles, renters, rentals, charges, payments, workshop jobs and telemetry.
create extension if not exists pg_trgm;

create type rental_state as enum ('reserved', 'active', 'returned', 'cancelled');

-- A repeatable number from 0 to sides - 1, for the seed data.
create function roll(salt text, seed bigint, sides int) returns int language sql immutable
as $$ select ('x' || substr(md5(seed::text || salt), 1, 7))::bit(28)::int % sides $$;

create table branches (
  code varchar(6) primary key,
  parent_code varchar(6) references branches,
  name text not null,
  country char(2) not null,
  time_zone text not null,
  airport boolean not null
);
create table models (
  id int primary key,
  make text not null,
  name text not null,
  category text not null,
  seats smallint not null,
  specs jsonb not null,
  unique (make, name)
);
create table tariffs (
  branch_code varchar(6) not null references branches,
  category text not null,
  valid_from date not null,
  valid_to date not null,
  daily_rate numeric(8,2) not null,
  primary key (branch_code, category, valid_from),
  check (valid_to > valid_from)
);
create table vehicles (
  id int primary key,
  model_id int not null references models,
  branch_code varchar(6) not null references branches,
  plate varchar(12) not null,
  features text[] not null,
  odometer_km int not null,
  bought_on date not null,
  price numeric(10,2) not null,
  retired_on date
);
create table renters (
  id uuid primary key,
  member_no int not null unique,
  first_name varchar(60) not null,
  last_name varchar(60) not null,
  email text not null,
  phone varchar(20),
  born_on date not null,
  points int not null default 0,
  preferences jsonb not null default '{}'
);
create table rentals (
  id bigint primary key,
  reference varchar(12) not null unique,
  renter_id uuid not null,
  vehicle_id int not null,
  pickup_code varchar(6) not null,
  return_code varchar(6) not null,
  state rental_state not null,
  starts_at timestamptz not null,
  ends_at timestamptz not null,
  returned_at timestamptz,
  daily_rate numeric(8,2) not null,
  booking jsonb not null default '{}',
  version int not null default 0,
  check (ends_at > starts_at)
);
create table charges (
  rental_id bigint not null,
  line_no smallint not null,
  kind varchar(16) not null,
  quantity int not null,
  unit_price numeric(8,2) not null,
  primary key (rental_id, line_no)
);
create table payments (
  id bigint primary key,
  rental_id bigint not null,
  method varchar(12) not null,
  amount numeric(10,2) not null,
  paid_on date not null,
  settled boolean not null,
  provider_ref varchar(32)
);
create table workshop_jobs (
  id bigint primary key,
  vehicle_id int not null references vehicles,
  kind text not null,
  opened_on date not null,
  closed_on date,
  labour numeric(8,2) not null,
  parts jsonb not null default '[]',
  notes text
);
create table readings (
  vehicle_id int not null,
  taken_at timestamptz not null,
  odometer_km int not null,
  fuel_pct smallint not null,
  speed_kmh smallint not null,
  fault_codes text[],
  primary key (vehicle_id, taken_at)
);

insert into branches
select 'B' || lpad(g::text, 2, '0'), case when g > 4 then 'B' || lpad(((g - 5) / 12 * 4 + (g - 1) % 4 + 1)::text, 2, '0') end,
       (array['Berlin', 'Paris', 'Lisbon', 'London'])[1 + (g - 1) % 4] || ' ' || (g + 3) / 4,
       (array['DE', 'FR', 'PT', 'GB'])[1 + (g - 1) % 4],
       (array['Europe/Berlin', 'Europe/Paris', 'Europe/Lisbon', 'Europe/London'])[1 + (g - 1) % 4], g <= 6
from generate_series(1, 40) g;

insert into models
select g, (array['Arden', 'Brisa', 'Corvo', 'Dalen', 'Elmo', 'Fjord', 'Garda'])[1 + g % 7], 'Series ' || g,
       (array['mini', 'compact', 'estate', 'suv', 'van'])[1 + g % 5], (array[4, 5, 5, 7, 9])[1 + g % 5],
       jsonb_build_object('fuel', (array['petrol', 'diesel', 'electric'])[1 + g % 3], 'automatic', g % 2 = 0, 'kw', 55 + g * 3)
from generate_series(1, 35) g;

insert into tariffs
select b.code, c.name, (date '2024-01-01' + q * interval '3 months')::date, (date '2024-01-01' + (q + 1) * interval '3 months')::date,
       20 + c.k * 12 + q % 4 * 3.5 + case when b.airport then 9 else 0 end
from branches b, unnest(array['mini', 'compact', 'estate', 'suv', 'van']) with ordinality c (name, k), generate_series(0, 8) q
order by 1, 2, 3;

insert into vehicles
select g, 1 + roll('m', g, 35), 'B' || lpad((case when g % 2 = 1 then 1 + g / 2 % 4 else 1 + roll('b', g, 40) end)::text, 2, '0'),
       chr(65 + g % 26) || chr(65 + g / 26 % 26) || '-' || lpad(g::text, 5, '0'),
       array_remove(array['aircon', case when g % 3 <> 0 then 'gps' end, case when g % 7 = 0 then 'towbar' end, case when g % 5 < 2 then 'winter-tyres' end], null),
       60000 + g % 50 * 500, date '2021-01-01' + roll('d', g, 1000), 15000 + roll('p', g, 300) * 100,
       case when g % 23 = 0 then date '2025-12-20' end
from generate_series(1, {n} / 10) g;

insert into renters
select md5('renter' || g)::uuid, g,
       (array['Alba', 'Bruno', 'Carla', 'Dieter', 'Elise', 'Femi', 'Greta', 'Henri', 'Ines'])[1 + roll('f', g, 9)],
       (array['Ander', 'Berg', 'Carl', 'Dahl', 'Fern', 'Gold', 'Hart', 'Lind', 'Nord', 'Rosen'])[1 + roll('l', g, 10)] || (array['son', 'mann', 'ez', 'berg', 'ini', 'ley'])[1 + roll('s', g, 6)],
       'Driver' || g || '@post' || g % 9 || '.example', case when g % 6 <> 0 then '+49 30 ' || 1000000 + g % ({n} * 19 / 20) end,
       date '1950-01-01' + roll('b', g, 19000), roll('p', g, 5000),
       jsonb_build_object('language', (array['de', 'fr', 'pt', 'en'])[1 + g % 4], 'newsletter', g % 3 = 0) ||
       case when g % 10 = 0 then jsonb_build_object('employer', 'Firm ' || g / 10 % 30) else '{}' end
from generate_series(1, {n}) g;

-- Thirty rentals for each vehicle, one in every 25 days; the data is as of the end of 2025.
insert into rentals
select s.g, 'R' || lpad(s.g::text, 8, '0'), md5('renter' || 1 + roll('u', s.g, case when s.g % 4 = 0 then {n} / 25 else {n} end))::uuid, v.id, v.branch_code,
       case when roll('w', s.g, 8) = 0 then 'B' || lpad((1 + roll('r', s.g, 40))::text, 2, '0') else v.branch_code end,
       x.state::rental_state, s.starts_at, s.starts_at + s.days * interval '24 hours',
       case when x.state = 'returned' then s.starts_at + (s.days * 24 + roll('t', s.g, 9) - 6) * interval '1 hour' end,
       32 + v.model_id % 5 * 12 + roll('p', s.g, 40) * 0.5,
       jsonb_build_object('source', (array['web', 'web', 'app', 'desk', 'broker'])[1 + roll('o', s.g, 5)]) ||
       case when s.g % 17 = 0 then jsonb_build_object('promo', (array['SPRING', 'WEEKEND', 'LOYAL'])[1 + s.g % 3]) else '{}' end, 0
from (select g, 1 + (g - 1) % ({n} / 10) as vehicle_id, 1 + roll('n', g, 10) as days,
             timestamptz '2024-01-24 00:00+00' + ((g - 1) / ({n} / 10) * 600 + roll('h', g, 340)) * interval '1 hour' as starts_at
      from generate_series(1, 3 * {n}) g) s
join vehicles v on v.id = s.vehicle_id
cross join lateral (select case when roll('c', s.g, 14) = 0 then 'cancelled' when s.starts_at >= '2026-01-01 00:00+00' then 'reserved'
                                when s.starts_at + s.days * interval '24 hours' >= '2026-01-01 00:00+00' then 'active' else 'returned' end as state) x
order by s.g;

insert into charges
select r.id, k, case k when 1 then 'rent' when 2 then (array['insurance', 'extra-driver', 'child-seat'])[1 + roll('k', r.id, 3)] else (array['fuel', 'toll', 'cleaning', 'damage'])[1 + roll('j', r.id, 4)] end,
       case when k < 3 then extract(day from r.ends_at - r.starts_at) else 1 end,
       case k when 1 then r.daily_rate when 2 then 6.5 + r.id % 7 else 10 + r.id % 131 end
from rentals r, generate_series(1, 3) k
where r.state <> 'cancelled' and k <= 1 + r.id % 3
order by 1, 2;

insert into payments
select r.id * 2 + k, r.id, (array['card', 'card', 'card', 'wallet', 'transfer', 'cash'])[1 + roll('y', r.id, 6)],
       case when k = 1 then -20 when r.id % 29 = 0 then c.total - 25 else c.total end,
       (r.returned_at at time zone 'UTC')::date + k * 5, r.id % 31 <> 0, md5('pay' || r.id * 2 + k)
from rentals r
join (select rental_id, sum(quantity * unit_price) as total from charges group by rental_id) c on c.rental_id = r.id
cross join generate_series(0, 1) k
where r.state = 'returned' and r.id % 37 <> 0 and (k = 0 or r.id % 11 = 0)
order by 1;

insert into workshop_jobs
select g, 1 + roll('v', g, {n} / 10), (array['service', 'service', 'tyres', 'repair', 'bodywork', 'inspection'])[1 + roll('k', g, 6)],
       date '2024-01-01' + g * 730 / {n}, case when g < {n} * 9 / 10 or g % 5 <> 0 then date '2024-01-01' + g * 730 / {n} + g % 6 end,
       40 + roll('l', g, 60) * 7.5,
       case when g % 4 = 0 then '[]' else jsonb_build_array(jsonb_build_object('sku', 'P' || g % 53, 'qty', 1 + g % 3, 'price', 8 + g % 53 * 2.25), jsonb_build_object('sku', 'OIL', 'qty', 1, 'price', 24.9)) end,
       case when g % 7 <> 0 then (array['Worn brake pads', 'Cracked windscreen', 'Weak battery', 'Scratched door', 'Noisy clutch'])[1 + g % 5] || ', ' || (array['replaced', 'repaired', 'checked only'])[1 + g % 3] end
from generate_series(1, {n}) g;

insert into readings
select v, timestamptz '2025-11-12 00:00+00' + (k * 720 + v % 700) * interval '1 minute', 40000 + v % 50 * 500 + k * (60 + v % 120) + (k * v) % 50,
       100 - (k * 13 + v * 7) % 96, roll('s', v * 100 + k, 150),
       case when (v * 31 + k * 17) % 61 = 0 then array['P0' || 100 + (v + k) % 12, 'U' || 1000 + k % 3] end
from generate_series(0, 99) k, generate_series(1, {n} / 10) v
order by k, v;

alter table rentals add foreign key (renter_id) references renters, add foreign key (vehicle_id) references vehicles,
  add foreign key (pickup_code) references branches, add foreign key (return_code) references branches;
alter table charges add foreign key (rental_id) references rentals on delete cascade;
alter table payments add constraint payments_rental_fk foreign key (rental_id) references rentals;
alter table readings add foreign key (vehicle_id) references vehicles;

create unique index vehicles_plate_key on vehicles (upper(replace(plate, '-', '')));
create index vehicles_branch_idx on vehicles (branch_code, model_id) where retired_on is null;
create index vehicles_features_gin on vehicles using gin (features);
create unique index renters_email_key on renters (lower(email));
create index renters_name_trgm on renters using gin ((first_name || ' ' || last_name) gin_trgm_ops);
create index renters_preferences_gin on renters using gin (preferences jsonb_path_ops);
create index rentals_reference_like on rentals (reference varchar_pattern_ops);
create index rentals_renter_idx on rentals (renter_id);
create index rentals_vehicle_idx on rentals (vehicle_id, starts_at);
create index rentals_pickup_idx on rentals (pickup_code, starts_at);
create index rentals_live_idx on rentals (ends_at) where state in ('reserved', 'active');
create index rentals_booking_gin on rentals using gin (booking);
create index payments_rental_idx on payments (rental_id);
create index payments_day_idx on payments (paid_on);
create index payments_unsettled_idx on payments (id) where not settled;
create index workshop_jobs_vehicle_idx on workshop_jobs (vehicle_id, opened_on desc);
create index readings_faults_gin on readings using gin (fault_codes) where fault_codes is not null;

create view rental_balances as
select r.id, r.reference, r.renter_id, r.pickup_code, r.state, coalesce(c.total, 0) as charged, coalesce(p.total, 0) as paid
from rentals r
left join (select rental_id, sum(quantity * unit_price) as total from charges group by rental_id) c on c.rental_id = r.id
left join (select rental_id, sum(amount) as total from payments where settled group by rental_id) p on p.rental_id = r.id;

create function rental_days(p_from timestamptz, p_to timestamptz) returns int language sql immutable
as $$ select greatest(1, ceil(extract(epoch from p_to - p_from) / 86400))::int $$;

create function free_vehicles(p_branch text, p_from timestamptz, p_to timestamptz) returns setof vehicles language sql stable as $$
  select v.* from vehicles v
  where v.branch_code = p_branch and v.retired_on is null
    and not exists (select 1 from rentals r where r.vehicle_id = v.id and r.state <> 'cancelled' and r.starts_at < p_to and r.ends_at > p_from)
$$;

create function quote_price(p_branch text, p_category text, p_day date, p_days int) returns numeric language plpgsql stable as $$
declare
  rate numeric;
begin
  select daily_rate into rate from tariffs
  where branch_code = p_branch and category = p_category and valid_from <= p_day and valid_to > p_day;
  if not found then
    raise exception 'no tariff for % at %', p_category, p_branch;
  end if;
  return round(rate * p_days * case when p_days >= 7 then 0.85 else 1 end, 2);
end $$;

create function track_odometer() returns trigger language plpgsql as $$
begin
  update vehicles set odometer_km = new.odometer_km where id = new.vehicle_id and odometer_km < new.odometer_km;
  return null;
end $$;

create trigger readings_odometer after insert on readings for each row execute function track_odometer();

analyze;
