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
       prorettype,
       -- Rows of catalogs are passed as records.
       case when proname ~ '^_pg_true' then '2249 2249' else array_to_string(proargtypes::oid[], ' ') end,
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
 where (pronamespace = 'pg_catalog'::regnamespace or proname ~ '^_pg_')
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
           when b.typname = 'anyarray' then '_text'
           when b.typname in ('xid', 'pg_ndistinct', 'pg_dependencies', 'pg_mcv_list') then 'text'
           else b.typname end, ',' order by a.attnum),
       c.reltype, (select typarray from pg_type where oid = c.reltype), c.relisshared::int
  from pg_class c
  join pg_namespace n on n.oid = c.relnamespace
  join pg_attribute a on a.attrelid = c.oid and a.attnum > 0
  join pg_type t on t.oid = a.atttypid
  join pg_type b on b.oid = case when t.typtype = 'd' then t.typbasetype else t.oid end
 where c.relkind in ('r', 'v')
   and n.nspname in ('pg_catalog', 'information_schema')
   and c.relname !~ '^pg_stat_(activity|xact_|ssl|gssapi|recovery_prefetch|progress_(analyze|copy|create_index))'
 group by c.oid, n.nspname, c.relname, c.relkind
 order by n.nspname, c.relname;
\o unaccent.tsv
begin;
create extension unaccent;
select to_hex(i), unaccent(chr(i)) from generate_series(128, 131071) i
 where case when i not between 55296 and 57343 then unaccent(chr(i)) <> chr(i) end order by i;
rollback;
\o settings.tsv
-- Without those that describe a server's files, network, logs or replication: PostgreSQL's defaults
-- would be false here. pg_dump sets restrict_nonsystem_relation_kind wherever it finds it.
select name, coalesce(boot_val, ''), unit, category, context, vartype, min_val, max_val,
       array_to_string(enumvals, ',')
  from pg_settings
 where (context in ('user', 'superuser', 'backend', 'superuser-backend')
     or category ~ '^(Autovacuum|Resource Usage|Lock Management|Write-Ahead Log / (Settings|Checkpoints))'
     or name ~ '^(server_|lc_|max_(identifier_length|index_keys|connections)$|block_size|in_hot_standby|integer_datetimes)'
     or name in ('data_directory_mode', 'max_replication_slots', 'max_wal_senders'))
   and name not in ('restrict_nonsystem_relation_kind', 'extension_destdir')
 order by name collate "C";
\o support-functions.tsv
-- Functions that catalogs refer to, and that SQL cannot call here.
select oid, proname, prorettype, array_to_string(proargtypes::oid[], ' '), provolatile
  from pg_proc
 where oid in (
   select unnest(array[typinput, typoutput, typreceive, typsend, typmodin, typmodout, typanalyze, typsubscript])
     from pg_type where typname !~ '^pg_' or typname in ('pg_class', 'pg_lsn', 'pg_node_tree')
   union select conproc from pg_conversion where 6 in (conforencoding, contoencoding)
   union select unnest(array[rngcanonical, rngsubdiff]) from pg_range)
    or proname ~ '^enum_(in|out|recv|send)$'
 order by oid;
-- The remaining files hold rows of the catalog that they are named after, under a line of headings.
\pset tuples_only off
\pset footer off
\o pg_type.tsv
select oid, typbyval, typalign, typstorage, typsubscript::oid, typinput::oid, typoutput::oid,
       typreceive::oid, typsend::oid, typmodin::oid, typmodout::oid, typanalyze::oid
  from pg_type where oid < 10000 and typrelid = 0 order by oid;
\o pg_range.tsv
select rngtypid, rngsubopc, rngcanonical::oid, rngsubdiff::oid from pg_range order by 1;
\o pg_operator.tsv
select oid, oprcanmerge, oprcanhash from pg_operator where oprcanmerge or oprcanhash order by 1;
\o pg_opclass.tsv
select oid, opcmethod, opcname, opcfamily, opcintype, opcdefault, opckeytype
  from pg_opclass where opcmethod in (403, 2742) or opcmethod = 783 and opcname ~ 'range' order by 1;
\o pg_opfamily.tsv
select oid, opfmethod, opfname
  from pg_opfamily where opfmethod in (403, 2742) or opfmethod = 783 and opfname ~ 'range' order by 1;
\o pg_amop.tsv
select a.* from pg_amop a join pg_opfamily f on f.oid = amopfamily
 where opfmethod in (403, 2742) or opfmethod = 783 and opfname ~ 'range' order by 1;
\o pg_conversion.tsv
select oid, conname, conforencoding, contoencoding, conproc::oid, condefault
  from pg_conversion where 6 in (conforencoding, contoencoding) order by 1;
\o pg_timezone_abbrevs.tsv
select abbrev, is_dst from pg_timezone_abbrevs where is_dst order by 1;
