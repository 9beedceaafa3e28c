-- A multi-tenant help desk: tenants, agents, customers, tickets, comments, tags, time entries and an audit trail.
create extension if not exists pg_trgm;

create type ticket_status as enum ('new', 'open', 'pending', 'solved', 'closed');

-- A repeatable number from 0 to bound - 1, for the seed data.
create function pick(seed bigint, salt text, bound int) returns int language sql immutable
as $$ select ('x' || substr(md5(salt || seed::text), 1, 7))::bit(28)::int % bound $$;

create table tenants (
  id int primary key,
  slug varchar(40) not null unique,
  name text not null,
  plan text not null check (plan in ('free', 'team', 'enterprise')),
  settings jsonb not null default '{}'
);
create table sla_policies (
  tenant_id int not null references tenants,
  priority smallint not null,
  reply_minutes int not null,
  solve_minutes int not null,
  primary key (tenant_id, priority)
);
create table agents (
  id bigint primary key,
  tenant_id int not null references tenants,
  manager_id bigint references agents,
  email varchar(254) not null,
  name varchar(100) not null,
  skills text[] not null,
  hourly_rate numeric(7,2) not null,
  active boolean not null
);
create table customers (
  id bigint primary key,
  tenant_id int not null references tenants,
  public_id uuid not null unique,
  email varchar(254) not null,
  name varchar(100) not null,
  company text,
  profile jsonb not null,
  created_at timestamp not null,
  deleted_at timestamp
);
create table tickets (
  id bigint primary key,
  tenant_id int not null references tenants,
  customer_id bigint not null references customers,
  assignee_id bigint references agents,
  subject varchar(200) not null,
  status ticket_status not null,
  priority smallint not null,
  channel varchar(10) not null,
  custom_fields jsonb not null default '{}',
  watcher_ids bigint[] not null default '{}',
  rating smallint check (rating between 1 and 5),
  lock_version int not null default 0,
  created_at timestamp not null,
  solved_at timestamp
);
create table comments (
  id bigint primary key,
  ticket_id bigint not null,
  agent_id bigint,
  body text not null,
  internal boolean not null default false,
  created_at timestamp not null
);
create table tags (
  id int primary key,
  tenant_id int not null references tenants,
  name varchar(40) not null,
  unique (tenant_id, name)
);
create table ticket_tags (
  ticket_id bigint not null,
  tag_id int not null,
  primary key (ticket_id, tag_id)
);
create table time_entries (
  id bigint primary key,
  ticket_id bigint not null,
  agent_id bigint not null,
  worked_on date not null,
  minutes int not null check (minutes > 0),
  billable boolean not null,
  invoice_ref varchar(20)
);
create table ticket_events (
  ticket_id bigint not null references tickets on delete cascade,
  seq int not null,
  kind text not null,
  payload jsonb not null,
  primary key (ticket_id, seq)
);

insert into tenants
select g, 'tenant-' || g, 'Tenant ' || g, (array['free', 'enterprise', 'team'])[1 + g % 3],
       jsonb_build_object('locale', (array['en', 'de', 'fr', 'es'])[1 + g % 4], 'features', jsonb_build_object('sso', g % 3 = 1, 'chat', g % 2 = 1))
from generate_series(1, 20) g;

insert into sla_policies
select t, p, 480 / p + t * 5, 7200 / p from generate_series(1, 20) t, generate_series(1, 4) p;

-- Agents and customers fall into 25 teams by id; tenant 1 has six of the teams.
insert into agents
select g, case when (g - 1) % 25 >= 20 then 1 else (g - 1) % 25 + 1 end,
       case when g > 25 then ((g - 1) / 25 - 1) / 3 * 25 + (g - 1) % 25 + 1 end,
       'Agent' || g || '@desk.example',
       (array['Ada', 'Ben', 'Cleo', 'Dev', 'Eli', 'Fay', 'Gus'])[1 + g % 7] || ' ' || (array['Ito', 'Jones', 'Khan', 'Lund', 'Mora', 'Novak'])[1 + g % 6],
       array[(array['billing', 'network', 'mobile', 'api'])[1 + g % 4], (array['english', 'german', 'french'])[1 + g % 3]],
       30 + g % 37 * 1.25, g % 11 <> 0
from generate_series(1, 25 * (2 + {n} / 1000)) g;

insert into customers
select g, case when (g - 1) % 25 >= 20 then 1 else (g - 1) % 25 + 1 end, md5('customer' || g)::uuid,
       'User' || g || '@mail' || g % 13 || '.example',
       (array['Anna', 'Boris', 'Chen', 'Dara', 'Emil', 'Farah', 'Gita', 'Hugo'])[1 + pick(g, 'f', 8)] || ' ' ||
       (array['Martin', 'Okafor', 'Petrov', 'Quinn', 'Rossi', 'Schneider', 'Tanaka', 'Ulrich', 'Vega', 'Walsh'])[1 + pick(g, 'l', 10)],
       case when g % 7 <> 0 then 'Company ' || pick(g, 'co', {n} / 20) end,
       jsonb_build_object('tier', case when g % 9 = 0 then 'gold' else 'standard' end, 'seats', 1 + pick(g, 's', 200),
                          'address', jsonb_build_object('country', (array['US', 'US', 'DE', 'FR', 'JP', 'BR'])[1 + pick(g, 'c', 6)])),
       timestamp '2022-01-01' + pick(g, 'cr', 1000000) * interval '1 minute',
       case when g % 47 = 0 then timestamp '2025-12-31' end
from generate_series(1, {n}) g;

insert into tickets
select s.g, c.tenant_id, c.id,
       case when s.status <> 'new' then (c.id - 1) % 25 + 1 + 25 * pick(s.g, 'a', 2 + {n} / 1000) end,
       (array['Cannot open', 'Question about', 'Error in', 'Refund for', 'Slow', 'Missing', 'Please change'])[1 + pick(s.g, 'v', 7)] || ' ' ||
       (array['invoice', 'password reset', 'dashboard', 'export', 'subscription', 'webhook', 'mobile app', 'order', 'calendar'])[1 + pick(s.g, 'o', 9)] || ' ' || s.g,
       s.status::ticket_status, (array[1, 1, 2, 2, 2, 2, 3, 3, 4])[1 + pick(s.g, 'p', 9)],
       (array['email', 'email', 'email', 'web', 'web', 'chat', 'phone'])[1 + pick(s.g, 'ch', 7)],
       jsonb_build_object('product', (array['core', 'pay', 'insight', 'connect', 'go'])[1 + pick(s.g, 'pr', 5)], 'version', 1 + s.g % 8) ||
       case when s.g % 19 = 0 then '{"escalated": true}'::jsonb else '{}' end,
       case when s.g % 3 = 0 then array[(c.id - 1) % 25 + 1, (c.id - 1) % 25 + 26] else '{}' end,
       case when s.status in ('solved', 'closed') and s.g % 5 < 2 then (array[1, 2, 3, 4, 4, 5, 5, 5])[1 + pick(s.g, 'r', 8)] end,
       0, s.created_at,
       case when s.status in ('solved', 'closed') then s.created_at + (600 + pick(s.g, 'd', 7000)) * interval '1 minute' end
from (select g, timestamp '2024-01-01' + (g::bigint * 1051200 / (3 * {n})) * interval '1 minute' as created_at,
             case when g % 3 = 0 then 1 + (g / 3 - 1) % ({n} * 9 / 10) else 1 + pick(g, 'u', 1 + pick(g, 'w', {n})) end as customer_id,
             case when pick(g, 'st', 100) < case when g > {n} * 5 / 2 then 65 else 8 end
                  then (array['new', 'open', 'open', 'pending'])[1 + pick(g, 'so', 4)]
                  when g % 4 = 0 then 'solved' else 'closed' end as status
      from generate_series(1, 3 * {n}) g) s
join customers c on c.id = s.customer_id
order by s.g;

insert into comments
select s.g, t.id, case when s.g % 2 = 0 then t.assignee_id end,
       (array['Thanks for the quick reply.', 'The problem came back this morning.', 'Could you send a screenshot?', 'We have issued a refund.',
              'I restarted and cleared the cache.', 'This went to our engineers.', 'The payment failed with a timeout.'])[1 + s.g % 7] || ' ' ||
       (array['Please keep me posted.', 'See the attached log.', 'It affects the whole team.', 'Kind regards.', 'A fix is on its way.'])[1 + s.g % 5] || ' Ref ' || s.g % 997,
       s.g % 12 = 0 and t.assignee_id is not null, t.created_at + (1 + s.g % 599) * interval '1 minute'
from (select g, 1 + (g * 3 / 10 + pick(g, 'ct', 12)) % (3 * {n}) as ticket_id from generate_series(1, 10 * {n}) g) s
join tickets t on t.id = s.ticket_id
order by s.g;

insert into tags
select (t - 1) * 12 + k, t, (array['bug', 'billing', 'how-to', 'outage', 'vip', 'feature', 'login', 'refund', 'docs', 'mobile', 'spam', 'legacy'])[k]
from generate_series(1, 20) t, generate_series(1, 12) k;

insert into ticket_tags
select distinct t.id, (t.tenant_id - 1) * 12 + 1 + pick(t.id * 5 + k, 'tg', 11)
from tickets t, generate_series(1, 4) k
where k <= t.id % 5
order by 1, 2;

insert into time_entries
select s.g, t.id, coalesce(t.assignee_id, (t.customer_id - 1) % 25 + 1), t.created_at::date + s.g % 3,
       5 * (1 + pick(s.g, 'm', 24)), s.g % 4 <> 0,
       case when s.g % 4 <> 0 and t.created_at < '2025-10-01' then 'INV-' || t.tenant_id || '-' || to_char(t.created_at, 'YYYYMM') end
from (select g, 1 + (g * 3 / 4 + pick(g, 'tt', 6)) % (3 * {n}) as ticket_id from generate_series(1, 4 * {n}) g) s
join tickets t on t.id = s.ticket_id
order by s.g;

insert into ticket_events
select t.id, k, case k when 1 then 'created' else 'status' end,
       case k when 1 then jsonb_build_object('via', t.channel) else jsonb_build_object('from', 'new', 'to', t.status) end
from tickets t, generate_series(1, 2) k
where t.id % 6 = 0
order by 1, 2;

alter table comments add foreign key (ticket_id) references tickets on delete cascade, add foreign key (agent_id) references agents;
alter table ticket_tags add foreign key (ticket_id) references tickets on delete cascade, add foreign key (tag_id) references tags;
alter table time_entries add foreign key (ticket_id) references tickets, add foreign key (agent_id) references agents;

create unique index agents_email_key on agents (tenant_id, lower(email));
create index agents_manager_idx on agents (manager_id);
create unique index customers_email_key on customers (tenant_id, lower(email)) where deleted_at is null;
create index customers_name_trgm on customers using gin (name gin_trgm_ops);
create index tickets_tenant_created_idx on tickets (tenant_id, created_at desc, id desc);
create index tickets_customer_idx on tickets (customer_id);
create index tickets_assignee_idx on tickets (assignee_id, status);
create index tickets_queue_idx on tickets (tenant_id, priority desc, created_at) where status in ('new', 'open');
create index tickets_fields_gin on tickets using gin (custom_fields);
create index tickets_watchers_gin on tickets using gin (watcher_ids);
create index tickets_subject_trgm on tickets using gin (subject gin_trgm_ops);
create index tickets_subject_fts on tickets using gin (to_tsvector('english', subject));
create index comments_ticket_idx on comments (ticket_id, created_at);
create index comments_agent_idx on comments (agent_id) where agent_id is not null;
create index ticket_tags_tag_idx on ticket_tags (tag_id);
create index time_entries_ticket_idx on time_entries (ticket_id);
create index time_entries_agent_day_idx on time_entries (agent_id, worked_on);

create view ticket_overview as
select t.id, t.tenant_id, t.subject, t.status, t.priority, t.created_at, c.name as customer, c.company, a.name as assignee,
       t.created_at + s.solve_minutes * interval '1 minute' as due_at
from tickets t
join customers c on c.id = t.customer_id
join sla_policies s on s.tenant_id = t.tenant_id and s.priority = t.priority
left join agents a on a.id = t.assignee_id;

create function minutes_spent(p_ticket bigint) returns bigint language sql stable
as $$ select coalesce(sum(minutes), 0) from time_entries where ticket_id = p_ticket $$;

create function age_band(p_from timestamp, p_to timestamp) returns text language plpgsql immutable as $$
begin
  if p_to - p_from < interval '7 days' then return 'week';
  elsif p_to - p_from < interval '30 days' then return 'month';
  elsif p_to - p_from < interval '90 days' then return 'quarter';
  end if;
  return 'older';
end $$;

create function log_priority_change() returns trigger language plpgsql as $$
begin
  insert into ticket_events
  select new.id, coalesce(max(seq), 0) + 1, 'priority', jsonb_build_object('from', old.priority, 'to', new.priority)
  from ticket_events where ticket_id = new.id;
  return new;
end $$;

create trigger tickets_priority_audit after update of priority on tickets
for each row when (old.priority is distinct from new.priority) execute function log_priority_change();

analyze;
