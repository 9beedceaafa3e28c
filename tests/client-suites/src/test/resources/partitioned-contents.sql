set timezone = 'UTC';
select tableoid::regclass, * from account order by id;
select tableoid::regclass, * from event order by id;
select tableoid::regclass, * from word order by w;
select relname, relkind, inhparent::regclass, pg_get_expr(relpartbound, oid), indisvalid
  from pg_class left join pg_inherits on inhrelid = oid left join pg_index on indexrelid = oid
  where relnamespace in ('public'::regnamespace, 'archive'::regnamespace) order by 1;
begin;
update event set at = '2031-01-01' where id = 1 returning tableoid::regclass, *;
delete from account where id > 3;
select count(*) from event;
rollback;
