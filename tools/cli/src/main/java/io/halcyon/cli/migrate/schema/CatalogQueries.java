package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Sql;
import java.util.List;

/// The queries of {@link Catalog}, which Halcyon and every supported PostgreSQL answer alike. They
/// leave out the members of extensions, the migration's own objects, comments, and what affects
/// only storage.
public final class CatalogQueries {
  static final String RELATIONS =
      """
      with schemas as (select oid, nspname::text, nspowner, nspacl from pg_namespace n where %s),
      members as (select objid, classid from pg_depend where deptype = 'e'),
      relations as (
        select c.oid, relkind::text, relpersistence, relreplident, relrowsecurity, relowner,
               relforcerowsecurity, relacl, relpartbound, reloptions, nspname,
               nspname || '.' || relname as label, 'relation ' || nspname || '.' || relname as name
        from pg_class c join schemas n on n.oid = c.relnamespace
        where relkind in ('r', 'p', 'v', 'm', 'S', 'f', 'c')
          and c.oid not in (select objid from members where classid = 'pg_class'::regclass)),
      columns as (
        select c.name, c.label, attrelid, attnum, attname::text, atttypid, atttypmod, attnotnull,
               attidentity, attgenerated, attcollation, attacl
        from relations c join pg_attribute on attrelid = c.oid
        where attnum > 0 and not attisdropped and relkind <> 'S'),
      types as (
        select t.oid, nspname, nspname || '.' || typname as label, typtype, typbasetype, typtypmod,
               typnotnull, typdefault, typcollation, typowner, typacl
        from pg_type t join schemas n on n.oid = typnamespace
        where (typtype in ('e', 'd', 'r') or (typtype = 'b' and typelem = 0)
               or typrelid in (select oid from relations where relkind = 'c'))
          and t.oid not in (select objid from members where classid = 'pg_type'::regclass)),
      functions as (
        select p.oid, nspname, prokind, proowner, proacl, nspname || '.' || proname || '('
               || regexp_replace(oidvectortypes(proargtypes), '\\w+\\.', '', 'g') || ')' as label
        from pg_proc p join schemas n on n.oid = pronamespace
        where (prolang <> 12 or prokind = 'a')
          and p.oid not in (select objid from members where classid = 'pg_proc'::regclass))
      """
          .formatted(Sql.USER_SCHEMA);

  /// Kind, label, parent, text; and the type, owner and items of the privileges.
  static final String OWNED =
      RELATIONS
          + """
          select 'schema', nspname, '',
            case when nspname = 'public' and (nspowner = 10
                or nspowner = (select datdba from pg_database where datname = current_database())
                or pg_get_userbyid(nspowner) = 'pg_database_owner') then ''
              else 'owner ' || pg_get_userbyid(nspowner) end,
            'n', pg_get_userbyid(nspowner)::text, coalesce(array_to_string(nspacl, ' '), 'default')
          from schemas
          where oid not in (select objid from members where classid = 'pg_namespace'::regclass)
          union all
          select 'relation', label,
            coalesce((select min(t.name) from pg_depend d join relations t on t.oid = refobjid
                      where c.relkind = 'S' and objid = c.oid and deptype in ('a', 'i')
                        and classid = 'pg_class'::regclass and refclassid = classid),
                     'schema ' || nspname),
            concat_ws(', ', 'kind ' || relkind, 'owner ' || pg_get_userbyid(relowner),
              case when relpersistence = 'u' then 'unlogged' end,
              case when relkind in ('r', 'p') then 'replica identity ' || relreplident::text end,
              case when relrowsecurity then 'row security' end,
              case when relforcerowsecurity then 'forced row security' end,
              case when relkind = 'p' then 'partitioned by ' || pg_get_partkeydef(oid) end,
              (select 'part of ' || string_agg(inhparent::regclass::text, ' ' order by inhseqno)
               from pg_inherits where inhrelid = c.oid),
              pg_get_expr(relpartbound, oid),
              case when relkind = 'v' then
                (select string_agg(regexp_replace(o, '=(true|on|yes|1)$', ''), ', ' order by o)
                 from unnest(reloptions) o where o !~ '=(false|off|no|0)$') end),
            case relkind when 'S' then 's' else 'r' end, pg_get_userbyid(relowner)::text,
            coalesce(array_to_string(relacl, ' '), 'default')
          from relations c
          union all
          select 'column', label || '.' || attname, name,
            concat_ws(' ', format_type(atttypid, atttypmod),
              (select 'collate ' || collname from pg_collation
               where oid = attcollation and collname <> 'default'),
              case when attnotnull then 'not null' end,
              'identity ' || nullif(attidentity::text, ''),
              'generated ' || nullif(attgenerated::text, ''),
              'default ' || pg_get_expr(adbin, adrelid)),
            '', '', array_to_string(attacl, ' ')
          from columns left join pg_attrdef on adrelid = attrelid and adnum = attnum
          union all
          select 'type', label, 'schema ' || nspname,
            concat_ws(' ', 'kind ' || typtype::text, 'owner ' || pg_get_userbyid(typowner),
              case when typtype = 'd' then format_type(typbasetype, typtypmod) end,
              (select 'collate ' || collname from pg_collation
               where oid = typcollation and collname <> 'default'),
              case when typnotnull then 'not null' end, 'default ' || typdefault,
              (select string_agg(quote_literal(enumlabel), ', ' order by enumsortorder)
               from pg_enum where enumtypid = t.oid),
              (select rngsubtype::regtype::text from pg_range where rngtypid = t.oid)),
            'T', pg_get_userbyid(typowner)::text, coalesce(array_to_string(typacl, ' '), 'default')
          from types t
          union all
          select 'function', label, 'schema ' || nspname,
            concat_ws(' ', 'owner ' || pg_get_userbyid(proowner),
              case when prokind <> 'a' then pg_get_functiondef(oid) end,
              (select concat_ws(' ', aggtransfn::regprocedure, aggtranstype::regtype,
                 nullif(aggfinalfn::oid, 0)::regprocedure, agginitval)
               from pg_aggregate where aggfnoid::oid = f.oid)),
            'f', pg_get_userbyid(proowner)::text, coalesce(array_to_string(proacl, ' '), 'default')
          from functions f
          union all
          select 'default privileges', concat_ws(' ', 'of', pg_get_userbyid(defaclrole), 'for',
              case defaclobjtype when 'r' then 'tables' when 'S' then 'sequences'
                when 'f' then 'functions' when 'T' then 'types' when 'n' then 'schemas'
                else 'large objects' end, 'in ' || nspname),
            coalesce('schema ' || nspname, ''), '', '', '', array_to_string(defaclacl, ' ')
          from pg_default_acl left join schemas n on n.oid = defaclnamespace
          union all
          select 'the', 'database', '', concat_ws(', ', 'owner ' || pg_get_userbyid(datdba),
              'connection limit ' || nullif(datconnlimit, -1)),
            'd', pg_get_userbyid(datdba)::text, coalesce(array_to_string(datacl, ' '), 'default')
          from pg_database where datname = current_database()
          """;

  /// Kind, label, parent and text of the parts of relations and types.
  static final String PARTS =
      RELATIONS
          + """
          select 'column order of', label, name, string_agg(quote_ident(attname), ', ' order by attnum)
          from columns group by label, name
          union all
          select 'constraint', label || ' ' || conname, name, pg_get_constraintdef(k.oid)
          from pg_constraint k join relations c on c.oid = conrelid
          where contype not in ('n', 't') and (contype <> 'f' or conparentid = 0)
          union all
          select 'constraint', label || ' ' || conname, 'type ' || label, pg_get_constraintdef(k.oid)
          from pg_constraint k join types t on t.oid = contypid where contype <> 'n'
          union all
          select 'index', nspname || '.' || i.relname, name, pg_get_indexdef(indexrelid)
          from pg_index join relations c on c.oid = indrelid join pg_class i on i.oid = indexrelid
          where (indisvalid or indisunique) and indexrelid not in (
            select conindid from pg_constraint where contype in ('p', 'u', 'x'))
          union all
          select 'replica identity of', label, name, i.relname::text
          from pg_index join relations c on c.oid = indrelid join pg_class i on i.oid = indexrelid
          where indisreplident
          union all
          select 'query of', label, name, pg_get_viewdef(oid) from relations where relkind in ('v', 'm')
          union all
          select 'rule', label || ' ' || rulename, name, ev_type::text || ev_enabled::text
          from pg_rewrite join relations c on c.oid = ev_class where rulename <> '_RETURN'
          union all
          select 'trigger', label || ' ' || tgname, name,
            pg_get_triggerdef(t.oid) || ', enabled ' || tgenabled::text
          from pg_trigger t join relations c on c.oid = tgrelid
          where not tgisinternal and tgparentid = 0 and tgname <> 'halcyon_migration_fence'
          union all
          select 'state of trigger', label || ' ' || t.tgname, name, t.tgenabled::text
          from pg_trigger t join pg_trigger p on p.oid = t.tgparentid join relations c on c.oid = t.tgrelid
          where t.tgenabled <> p.tgenabled and t.tgname <> 'halcyon_migration_fence'
            and t.tgconstraint not in (select oid from pg_constraint where contype <> 't')
          union all
          select 'disabled constraint triggers of', label, name,
            string_agg(conname, ', ' order by conname collate "C")
          from (select distinct tgrelid, conname::text
                from pg_trigger join pg_constraint k on k.oid = tgconstraint
                where tgisinternal and contype <> 't' and tgenabled <> 'O') t
            join relations c on c.oid = tgrelid
          group by label, name
          union all
          select 'policy', label || ' ' || polname, name,
            concat_ws(' ', case when not polpermissive then 'restrictive' end, 'for ' || polcmd::text,
              (select 'to ' || string_agg(rolname::text, ', ' order by rolname::text collate "C")
               from pg_roles where oid = any (polroles)),
              'using ' || pg_get_expr(polqual, polrelid), 'check ' || pg_get_expr(polwithcheck, polrelid))
          from pg_policy join relations c on c.oid = polrelid
          union all
          select 'sequence', label, name, concat_ws(' ', seqtypid::regtype, 'start', seqstart,
            'increment', seqincrement, 'from', seqmin, 'to', seqmax, case when seqcycle then 'cycle' end,
            (select 'owned by ' || min(a.label || '.' || attname) from pg_depend
             join columns a on attrelid = refobjid and attnum = refobjsubid
             where objid = c.oid and deptype in ('a', 'i')
               and classid = 'pg_class'::regclass and refclassid = classid))
          from pg_sequence join relations c on c.oid = seqrelid
          """;

  /// Kind, label, parent and text of the other objects of a database.
  static final String OTHERS =
      RELATIONS
          + """
          select 'extension', extname::text, '', '' from pg_extension
          union all
          select 'collation', nspname || '.' || collname, 'schema ' || nspname,
            concat_ws(' ', collprovider, case when not collisdeterministic then 'nondeterministic' end,
              coalesce(to_jsonb(c) ->> 'colliculocale', to_jsonb(c) ->> 'colllocale', collcollate::text))
          from pg_collation c join schemas n on n.oid = collnamespace
          union all
          select 'operator', nspname || '.' || oprname, 'schema ' || nspname, oprcode::regprocedure::text
          from pg_operator o join schemas n on n.oid = oprnamespace
          where o.oid not in (select objid from members where classid = 'pg_operator'::regclass)
          union all
          select 'operator class', nspname || '.' || opcname, 'schema ' || nspname, opcintype::regtype::text
          from pg_opclass o join schemas n on n.oid = opcnamespace
          where o.oid not in (select objid from members where classid = 'pg_opclass'::regclass)
          union all
          select 'cast', castsource::regtype || ' to ' || casttarget::regtype, '',
            concat_ws(' ', nullif(castfunc, 0)::regprocedure, castcontext, castmethod)
          from pg_cast
          where (castfunc in (select oid from functions) or (castmethod <> 'f'
            and (castsource in (select oid from types) or casttarget in (select oid from types))))
          union all
          select 'text search dictionary', nspname || '.' || dictname, 'schema ' || nspname, dictinitoption
          from pg_ts_dict d join schemas n on n.oid = dictnamespace
          where d.oid not in (select objid from members where classid = 'pg_ts_dict'::regclass)
          union all
          select 'text search configuration', nspname || '.' || cfgname, 'schema ' || nspname,
            (select string_agg(maptokentype || ' ' || mapdict::regdictionary, ', '
               order by maptokentype, mapseqno) from pg_ts_config_map where mapcfg = c.oid)
          from pg_ts_config c join schemas n on n.oid = cfgnamespace
          union all
          select 'conversion', nspname || '.' || conname, 'schema ' || nspname, ''
          from pg_conversion join schemas n on n.oid = connamespace
          union all
          select 'event trigger', evtname::text, '', evtevent || ' ' || evtenabled::text
          from pg_event_trigger where evtname !~ '^halcyon_migration_'
          union all
          select 'grant to ' || rolname || ' on', 'built-in function ' || proname, '', ''
          from (select oid, proname, proowner, proacl from pg_proc where proacl is not null) p,
            aclexplode(proacl) a join pg_roles r on r.oid = a.grantee
          where rolname !~ '^pg_' and a.grantee <> proowner and p.oid not in (select oid from functions)
          union all
          select 'server', srvname::text, '', '' from pg_foreign_server
          union all
          select 'storage of', 'large objects', '', '' where exists (select from pg_largeobject_metadata)
          """;

  /// Kind, label, parent and text of the roles and their memberships. A superuser has the other
  /// attributes anyway.
  static final String ROLES =
      """
      select 'role', rolname::text, '', concat_ws(' ',
        case when rolcanlogin then 'LOGIN' else 'NOLOGIN' end,
        case when not rolinherit then 'NOINHERIT' end,
        case when rolsuper then 'SUPERUSER' else nullif(concat_ws(' ',
          case when rolcreaterole then 'CREATEROLE' end, case when rolcreatedb then 'CREATEDB' end,
          case when rolreplication then 'REPLICATION' end,
          case when rolbypassrls then 'BYPASSRLS' end), '') end,
        'CONNECTION LIMIT ' || nullif(rolconnlimit, -1),
        'VALID UNTIL ' || nullif(rolvaliduntil::text, 'infinity'))
      from pg_roles where rolname !~ '^(pg|halcyon_migration)_'
      union all
      select 'membership of', m.rolname || ' in ' || g.rolname, 'role ' || m.rolname,
        concat_ws(' ', 'member', case when bool_or(admin_option) then 'with admin option' end,
          case when m.rolinherit <> bool_or((to_jsonb(a) ->> 'inherit_option')::bool)
            then 'with its own inherit option' end,
          case when not bool_or((to_jsonb(a) ->> 'set_option')::bool) then 'without set option' end)
      from pg_auth_members a join pg_roles g on g.oid = a.roleid join pg_roles m on m.oid = a.member
      where m.rolname !~ '^pg_'
      group by m.rolname, m.rolinherit, g.rolname
      having bool_or(coalesce((to_jsonb(a) ->> 'inherit_option')::bool, true)
                     or (to_jsonb(a) ->> 'set_option')::bool)
      """;

  /// The role, if any, and the assignment. Later rows override earlier ones.
  static final String SETTINGS =
      """
      select r.rolname, unnest(s.setconfig)
      from pg_db_role_setting s left join pg_roles r on r.oid = s.setrole
      where s.setdatabase in (0, (select oid from pg_database where datname = current_database()))
      order by s.setdatabase <> 0
      """;

  /// The settings of PostgreSQL's server that change what an application sees. The driver overrides
  /// the time zone and the date style, so those come from `%s`, the configuration files.
  static final String SERVER_DEFAULTS =
      """
      select 'server default', lower(s.name), '',
        case when s.name not in ('TimeZone', 'DateStyle') then s.reset_val else (
          select setting from %s f where lower(f.name) = lower(s.name) and applied
          order by seqno desc limit 1) end
      from pg_settings s
      where s.name in ('TimeZone', 'DateStyle', 'IntervalStyle', 'default_transaction_isolation',
        'search_path', 'default_text_search_config', 'bytea_output', 'statement_timeout',
        'lock_timeout', 'idle_in_transaction_session_timeout', 'timezone_abbreviations', 'lc_monetary',
        'lc_numeric', 'lc_time', 'array_nulls', 'transform_null_equals', 'standard_conforming_strings')
      """;

  /// How the privileges on the objects of PostgreSQL and its extensions differ from their initial
  /// ones. Halcyon has no such changes. `pg_init_privs` lacks the information schema, all of which
  /// `PUBLIC` may read except for a few relations. {@link #OTHERS} has the grants of functions to
  /// ordinary roles.
  static final String BUILT_IN_PRIVILEGES =
      """
      with members as (
        select classid, objid, 'extension ' || extname as extension
        from pg_depend join pg_extension e on e.oid = refobjid where deptype = 'e'),
      objects (class, id, part, schema, label, owner, acl, usual) as (
        select tableoid, oid, 0, oid, 'built-in schema ' || nspname, nspowner, nspacl,
          case when nspname = 'information_schema' then 'USAGE' end
        from pg_namespace where nspacl is not null
        union all
        select tableoid, oid, 0, relnamespace, 'catalog ' || oid::regclass, relowner, relacl,
          case when relnamespace = to_regnamespace('information_schema')
            and relname !~ '^(_pg_.*|sql_parts|transforms)$' then 'SELECT' end
        from pg_class where relacl is not null
        union all
        select c.tableoid, c.oid, attnum, relnamespace, 'catalog ' || c.oid::regclass || '.' || attname,
          relowner, attacl, null
        from pg_attribute join pg_class c on c.oid = attrelid
        where attacl is not null or (attrelid, attnum) in (select objoid, objsubid from pg_init_privs)
        union all
        select tableoid, oid, 0, pronamespace, 'built-in function ' || oid::regprocedure, proowner,
          proacl, 'EXECUTE'
        from pg_proc where proacl is not null
        union all
        select tableoid, oid, 0, typnamespace, 'built-in type ' || typname, typowner, typacl, 'USAGE'
        from pg_type where typacl is not null
        union all
        select tableoid, oid, 0, 'pg_catalog'::regnamespace::oid, 'language ' || lanname, lanowner,
          lanacl, 'USAGE'
        from pg_language where lanpltrusted and lanacl is not null),
      built_in as (
        select o.*, initprivs, coalesce(extension, '') as parent
        from objects o join pg_namespace n on n.oid = schema
          left join members on classid = class and objid = id
          left join pg_init_privs on classoid = class and objoid = id and objsubid = part
        where nspname in ('pg_catalog', 'information_schema', 'pg_toast') or extension is not null)
      select distinct change || coalesce(rolname::text, 'PUBLIC') || ' on', label, parent, ''
      from built_in, lateral (
          with initial as (
            select grantee, privilege_type from aclexplode(initprivs)
            union select 0, usual where initprivs is null and usual is not null),
          present as (select grantee, privilege_type from aclexplode(acl))
          select 'revocation from ', grantee from (table initial except table present) lost
          union all
          select 'grant to ', grantee from (table present except table initial) gained
        ) changes (change, grantee)
        left join pg_roles r on r.oid = grantee
      where grantee = 0 or (grantee <> owner and not rolsuper and rolname !~ '^halcyon_migration_'
        and (change <> 'grant to ' or class <> 'pg_proc'::regclass or rolname ~ '^pg_'))
      """;

  /// Stands for `pg_file_settings` where the session may not read that.
  static final String NO_FILES = "(select '' as name, '' as setting, false as applied, 0 as seqno)";

  /// An MD5 hash is never read, because even its digest would help to guess the password.
  static final String PASSWORDS =
      """
      select 'password of', rolname::text, 'role ' || rolname,
        case when rolpassword like 'SCRAM-SHA-256$%' then rolpassword
             when rolpassword is not null then 'md5' end
      from pg_authid where rolname !~ '^(pg|halcyon_migration)_'
      """;

  /// The queries that Halcyon answers.
  public static final List<String> OF_TARGET =
      List.of(OWNED, PARTS, OTHERS, ROLES, SETTINGS, PASSWORDS);

  private CatalogQueries() {}
}
