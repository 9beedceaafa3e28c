package io.halcyon.integration.everything;

import java.util.List;

/// A part of the catalog, as queries that PostgreSQL answers too. They show names, not OIDs or
/// column numbers, which may differ in a copy. A line about a relation begins with its name.
///
/// In the queries, `USER(x)` tests whether the schema with OID `x` belongs to users.
public enum Aspect {
  /// Like {@link #TABLESPACES} and {@link #DATABASES}, the same in all databases of a cluster.
  ROLES(
      """
      SELECT rolname, rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin, rolreplication,
        rolbypassrls, rolconnlimit, rolpassword, rolvaliduntil, shobj_description(oid, 'pg_authid')
      FROM pg_authid WHERE rolname LIKE 'sample%'\
      """,
      "SELECT roleid::regrole, member::regrole, admin_option FROM pg_auth_members",
      "SELECT rolname, rolconfig FROM pg_roles WHERE rolname LIKE 'sample%'"),
  TABLESPACES("SELECT spcname, spcowner::regrole, spcacl, spcoptions FROM pg_tablespace"),
  DATABASES(
      """
      SELECT datname, datdba::regrole, datconnlimit, datacl,
        (SELECT setconfig FROM pg_db_role_setting WHERE setdatabase = d.oid AND setrole = 0)
      FROM pg_database d WHERE datname LIKE 'sample%'\
      """),
  SCHEMAS(
      "SELECT nspname FROM pg_namespace WHERE USER(oid)",
      "SELECT extname, extversion, extnamespace::regnamespace FROM pg_extension"),
  TABLES(
      """
      SELECT c.oid::regclass, relkind, relpersistence, relreplident, relrowsecurity, relforcerowsecurity,
        relispopulated, reloptions, (SELECT spcname FROM pg_tablespace WHERE oid = reltablespace),
        pg_get_partkeydef(c.oid), pg_get_expr(relpartbound, c.oid)
      FROM pg_class c WHERE USER(relnamespace) AND relkind NOT IN ('i', 'I')\
      """,
      "SELECT objoid::regclass, label FROM pg_seclabel",
      "SELECT inhrelid::regclass, inhparent::regclass FROM pg_inherits",
      """
      SELECT attrelid::regclass, row_number() OVER (PARTITION BY attrelid ORDER BY attnum), attname,
        format_type(atttypid, atttypmod), (SELECT collname FROM pg_collation WHERE oid = attcollation), attnotnull, attidentity, attgenerated,
        pg_get_expr(adbin, adrelid)
      FROM pg_attribute JOIN pg_class c ON c.oid = attrelid LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
      WHERE USER(relnamespace) AND relkind NOT IN ('i', 'I') AND attnum > 0 AND NOT attisdropped\
      """,
      """
      SELECT conrelid::regclass, conname, convalidated, pg_get_constraintdef(oid)
      FROM pg_constraint WHERE USER(connamespace) AND conrelid <> 0\
      """,
      """
      SELECT indrelid::regclass, indisvalid, indisreplident, pg_get_indexdef(indexrelid)
      FROM pg_index JOIN pg_class c ON c.oid = indrelid WHERE USER(relnamespace)\
      """,
      "SELECT tgrelid::regclass, tgenabled, pg_get_triggerdef(oid) FROM pg_trigger WHERE NOT tgisinternal",
      """
      SELECT schemaname || '.' || tablename, policyname, permissive, roles, cmd, qual, with_check
      FROM pg_policies\
      """),
  VIEWS(
      """
      SELECT oid::regclass, pg_get_viewdef(oid) FROM pg_class
      WHERE USER(relnamespace) AND relkind IN ('v', 'm')\
      """),
  SEQUENCES(
      """
      SELECT schemaname || '.' || sequencename, data_type, start_value, min_value, max_value, increment_by,
        cycle, cache_size, last_value
      FROM pg_sequences\
      """,
      """
      SELECT objid::regclass, refobjid::regclass, deptype
      FROM pg_depend JOIN pg_class c ON c.oid = objid AND classid = 'pg_class'::regclass
      WHERE relkind = 'S' AND refclassid = 'pg_class'::regclass\
      """),
  TYPES(
      """
      SELECT oid::regtype, typtype, format_type(typbasetype, typtypmod), typnotnull, typdefault,
        (SELECT collname FROM pg_collation WHERE oid = typcollation)
      FROM pg_type WHERE USER(typnamespace) AND typtype IN ('d', 'e', 'r', 'm')\
      """,
      "SELECT enumtypid::regtype, array_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum GROUP BY 1",
      "SELECT contypid::regtype, conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE contypid <> 0",
      "SELECT rngtypid::regtype, rngsubtype::regtype, rngmultitypid::regtype, (SELECT collname FROM pg_collation WHERE oid = rngcollation) FROM pg_range",
      """
      SELECT collname, collprovider, collisdeterministic, colliculocale
      FROM pg_collation WHERE USER(collnamespace)\
      """),
  ROUTINES(
      """
      SELECT oid::regprocedure, CASE WHEN prokind <> 'a' THEN pg_get_functiondef(oid) END
      FROM pg_proc WHERE pronamespace::regnamespace::text = 'objects' AND prolang <> 12\
      """,
      """
      SELECT aggfnoid::regprocedure, aggtransfn::regprocedure, aggtranstype::regtype, agginitval
      FROM pg_aggregate JOIN pg_proc p ON p.oid = aggfnoid WHERE USER(pronamespace)\
      """,
      "SELECT oid::regoperator, oprcode::regprocedure FROM pg_operator WHERE USER(oprnamespace)",
      """
      SELECT castsource::regtype, casttarget::regtype, castfunc::regprocedure, castcontext, castmethod
      FROM pg_cast JOIN pg_type t ON t.oid IN (castsource, casttarget) WHERE USER(typnamespace)\
      """),
  TEXT_SEARCH(
      "SELECT oid::regdictionary, dictinitoption FROM pg_ts_dict WHERE USER(dictnamespace)",
      """
      SELECT mapcfg::regconfig, maptokentype, mapseqno, mapdict::regdictionary
      FROM pg_ts_config_map JOIN pg_ts_config c ON c.oid = mapcfg WHERE USER(cfgnamespace)\
      """),
  PUBLICATIONS(
      """
      SELECT pubname, pubowner::regrole, puballtables, pubinsert, pubupdate, pubdelete, pubtruncate, pubviaroot
      FROM pg_publication\
      """,
      "SELECT pubname, schemaname, tablename, attnames, rowfilter FROM pg_publication_tables"),
  SUBSCRIPTIONS(
      """
      SELECT subname, subowner::regrole, subenabled, subconninfo, subslotname, subpublications
      FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database()\
      """),
  PRIVILEGES(
      "SELECT nspname, nspowner::regrole, nspacl FROM pg_namespace WHERE USER(oid)",
      "SELECT oid::regclass, relowner::regrole, relacl FROM pg_class WHERE USER(relnamespace)",
      "SELECT attrelid::regclass, attname, attacl FROM pg_attribute WHERE attacl IS NOT NULL",
      "SELECT oid::regtype, typowner::regrole, typacl FROM pg_type WHERE USER(typnamespace)",
      "SELECT oid::regprocedure, proowner::regrole, proacl FROM pg_proc WHERE USER(pronamespace) OR proacl IS NOT NULL",
      "SELECT defaclrole::regrole, defaclnamespace::regnamespace, defaclobjtype, defaclacl FROM pg_default_acl"),
  /// The comment of a sample names its object.
  COMMENTS(
      "SELECT classoid::regclass, description FROM pg_description WHERE description LIKE 'about %'");

  @SuppressWarnings("ImmutableEnumChecker") // List.of
  private final List<String> queries;

  Aspect(String... queries) {
    this.queries = List.of(queries);
  }

  /// Returns the sorted lines of all queries.
  public List<String> read(Sql sql) {
    return queries.stream()
        .map(query ->
            query.replaceAll(
                "USER\\((\\w+)\\)",
                "$1 IN (SELECT oid FROM pg_namespace WHERE nspname IN ('typed', 'objects'))"))
        .flatMap(query -> sql.run(query).stream())
        .sorted()
        .toList();
  }
}
