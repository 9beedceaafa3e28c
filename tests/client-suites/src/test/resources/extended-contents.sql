-- The rows of extended.sql, and results that depend on its definitions.
set timezone = 'UTC';
set search_path = public, geo;
select * from item order by id;
select * from customer order by id;
select * from streets order by id;
select id, to_jsonb(home) from customer where (home).g = 'high';
select * from shift order by w;
select desk from shift where tokens @> '80000000-0000-0000-0000-000000000000'::uuid;
select *, at <-> point(0, 0) from device order by flags;
select id, trail, uniq(sort(readers)), score, extent from reply where trail <@ 'a.b' order by id;
select * from settings order by flags;
select * from thread order by id;
select home, topics from reply order by id;
select round(earth_distance(ll_to_earth(a.lat, a.lon), ll_to_earth(b.lat, b.lon)))
  from reply a join reply b on a.id < b.id;
select *, 'high'::app.grade::int from lamps;
select id from note where to_tsvector('plain_words', body) @@ to_tsquery('plain_words', 'creme');
begin;
insert into shift (desk, opens, closes, w) values (1, '11:00', '11:30', '[x,y)'), (2, '11:00', '11:30', '[y,z)')
  on conflict do nothing returning desk, g;
insert into customer (id, p) values (3, (9, 9)) returning favourite;
insert into device default values returning *;
rollback;
select attname, collname, col_description(attrelid, attnum) from pg_attribute
  left join pg_collation c on c.oid = attcollation where attrelid = 'app.address'::regclass order by attnum;
select indexname, substring(indexdef from 'USING \w+') from pg_indexes where schemaname = 'public' order by 1;
select extname, extnamespace::regnamespace from pg_extension order by 1;
select rngtypid::regtype::text, rngsubtype::regtype, rngmultitypid::regtype, rngcollation, rngsubopc, rngsubdiff
  from pg_range order by 1;
