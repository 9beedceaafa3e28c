-- Writes PostgreSQL 15's built-in types, operators, casts and functions as the tables that
-- io.halcyon.sql.catalog reads. Run by hand, in the directory of those resources:
--   psql -X -At -F "$(printf '\t')" -f catalog.sql
\o types.tsv
select oid, typname, format_type(oid, null), typlen, typtype, typcategory, typispreferred::int,
       typelem, typarray, (typcollation <> 0)::int, typdelim
  from pg_type
 where typnamespace = 'pg_catalog'::regnamespace
   and (typrelid = 0 and typname not like 'pg\_%' and typname not like '\_pg\_%' or typname in ('record', '_record', 'pg_lsn', '_pg_lsn', 'pg_node_tree'))
   and not exists (select from pg_type e where e.oid = pg_type.typelem and e.typrelid <> 0)
 order by oid;
\o operators.tsv
select oid, oprname, oprleft, oprright, oprresult, oprcode::oid, oprcom, oprnegate
  from pg_operator order by oid;
\o casts.tsv
select castsource, casttarget, castfunc, castcontext, castmethod
  from pg_cast order by castsource, casttarget;
\o functions.tsv
select p.oid, proname, prokind, provariadic, proisstrict::int, proretset::int, provolatile,
       prorettype, array_to_string(proargtypes::oid[], ' '),
       case when lanname = 'sql' then '' else prosrc end,
       case when proargmodes::text like '%o%' or proargmodes::text like '%t%'
            then array_to_string(proallargtypes, ' ') else '' end,
       coalesce(array_to_string(proargmodes::text[], ''), ''),
       coalesce(array_to_string(proargnames, ' ', ''), ''),
       coalesce(pg_get_expr(proargdefaults, 0), ''), pronargdefaults,
       coalesce(aggkind::text, ''), coalesce(aggnumdirectargs, 0)
  from pg_proc p
  join pg_language l on l.oid = prolang
  left join pg_aggregate on aggfnoid = p.oid
 where (pronamespace = 'pg_catalog'::regnamespace or proname = '_pg_expandarray')
   and not exists (
     select from unnest(proargtypes::oid[] || prorettype) as t(oid)
      where format_type(t.oid, null) in ('internal', 'cstring', 'trigger', 'event_trigger',
        'language_handler', 'index_am_handler', 'table_am_handler', 'fdw_handler', 'tsm_handler'))
 order by p.oid;
\o relations.tsv
-- Columns of pg_catalog and information_schema: of domains their base types, of types that nothing
-- else here has the next best.
select c.oid, n.nspname, c.relname, c.relkind,
       string_agg(a.attname || ' ' || case
           when b.typname in ('anyarray', '_aclitem') then '_text'
           when b.typname in ('xid', 'pg_lsn', 'pg_ndistinct', 'pg_dependencies', 'pg_mcv_list') then 'text'
           else b.typname end, ',' order by a.attnum)
  from pg_class c
  join pg_namespace n on n.oid = c.relnamespace
  join pg_attribute a on a.attrelid = c.oid and a.attnum > 0
  join pg_type t on t.oid = a.atttypid
  join pg_type b on b.oid = case when t.typtype = 'd' then t.typbasetype else t.oid end
 where c.relkind in ('r', 'v')
   and (n.nspname = 'pg_catalog' and c.relname !~ '^pg_(stat_|statio_(all_[^t]|sys|user)|stats|statistic$|statistic_ext_data|largeobject$|ts_config_map|config|hba|ident|file|backend|shmem|authid|shadow|timezone|replication|parameter|shdep)'
     or c.relname in ('pg_replication_slots', 'pg_stat_all_tables', 'pg_stat_replication', 'pg_stat_user_tables', 'pg_stats', 'pg_timezone_names')
     or n.nspname = 'information_schema' and c.relname !~ '^_pg|^sql_|_options$|usage_priv|udt_priv|foreign_|user_mapping|role_(col|rout|udt|usa)|routine_|transforms|character|collation')
 group by c.oid, n.nspname, c.relname, c.relkind
 order by n.nspname, c.relname;
