package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.Roles;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// What the migration's role lacks in the source. It must own the tables and may replicate; a
/// superuser is needed only for what the warnings name.
///
/// @param inaccessible the labels of the relations that the other checks must skip
/// @param mayReplicate whether the server admits the role's replication connections
record SourcePrivileges(List<Finding> findings, Set<String> inaccessible, boolean mayReplicate) {
  /// Each table and sequence, whether the role has its owner's privileges, and whether policies
  /// hide rows from the role. The sequence of an identity column goes with its table.
  private static final String RELATIONS =
      """
      select n.nspname || '.' || c.relname, n.nspname,
        pg_has_role(c.relowner, 'usage') and has_schema_privilege(n.oid, 'usage'),
        row_security_active(c.oid)
      from pg_class c join pg_namespace n on n.oid = c.relnamespace
      where c.relkind in ('r', 'p', 'S') and %s and c.oid not in (
        select objid from pg_depend where classid = 'pg_class'::regclass
          and (deptype = 'e' or (deptype = 'i' and refobjsubid > 0)))
      order by 1
      """
          .formatted(Sql.USER_SCHEMA);

  static SourcePrivileges check(Database source, Set<String> excluded) {
    String role = "role " + source.address().user();
    String name = Sql.name(source.address().user());
    List<Finding> findings = new ArrayList<>();
    boolean mayReplicate = mayReplicate(source);
    if (!mayReplicate) {
      findings.add(
          Finding.error(
              role,
              "it may not replicate",
              "Run ALTER ROLE %s REPLICATION, or grant it your service's role for replication."
                  .formatted(name)));
    }
    if (!source.row("select has_database_privilege(current_database(), 'create')").flag(0)) {
      findings.add(
          Finding.error(
              role,
              "it may not create the migration's schema and publication",
              "Run GRANT CREATE ON DATABASE %s TO %s."
                  .formatted(Sql.name(source.address().database()), name)));
    }
    Set<String> omitted = new HashSet<>(excluded);
    omitted.addAll(Table.excludedLabels(source, excluded));
    List<String> foreign = new ArrayList<>();
    List<String> filtered = new ArrayList<>();
    for (Fields row : source.query(RELATIONS)) {
      if (!omitted.contains(row.text(0)) && !omitted.contains(row.text(1))) {
        if (!row.flag(2)) {
          foreign.add(row.text(0));
        } else if (row.flag(3)) {
          filtered.add(row.text(0));
        }
      }
    }
    if (!foreign.isEmpty()) {
      findings.add(
          Finding.error(
              role,
              "it does not own, or may not use the schema of, " + Finding.list(foreign),
              "Make it a member of the owners' roles, or leave these out with --exclude."));
    }
    if (!filtered.isEmpty()) {
      findings.add(
          Finding.error(
              role,
              "row-level security hides rows from it in " + Finding.list(filtered),
              "Run ALTER ROLE %s BYPASSRLS.".formatted(name)));
    }
    findings.addAll(passwords(source));
    if (!source.isSuperuser()) {
      findings.add(withoutSuperuser(source, role));
    }
    foreign.addAll(filtered);
    return new SourcePrivileges(findings, Set.copyOf(foreign), mayReplicate);
  }

  /// Services grant this in ways of their own, so only an attempt tells.
  private static boolean mayReplicate(Database source) {
    try {
      Database.openForReplication(source.address()).close();
      return true;
    } catch (MigrationException e) {
      // The other checks name the other causes, such as wal_level or a lack of senders.
      return !e.is(SqlState.INSUFFICIENT_PRIVILEGE);
    }
  }

  private static List<Finding> passwords(Database source) {
    if (!Roles.mayReadPasswords(source)) {
      return List.of(
          Finding.warning(
              "passwords",
              "the migration's role may not read them, so the roles are copied without",
              "Before the cutover, set them in Halcyon with ALTER ROLE … PASSWORD."));
    }
    return Lists.map(
        source.texts("select rolname from pg_authid where rolpassword like 'md5%'"),
        role ->
            Finding.warning(
                "role " + role,
                "its password is an MD5 hash, which is not copied",
                "Before the cutover, set it again in PostgreSQL with password_encryption = 'scram-sha-256'."));
  }

  private static Finding withoutSuperuser(Database source, String role) {
    String ddl = "PostgreSQL will refuse writes after the cutover, but not DDL";
    return source.hasRows(
            "select 1 from pg_roles where rolname = 'pg_create_subscription'"
                + " and pg_has_role(oid, 'usage')")
        ? Finding.warning(role, "it is not a superuser, so " + ddl, "Stop your schema migrations.")
        : Finding.warning(
            role,
            "it is not a superuser, so %s; and a rollback needs a subscription there"
                .formatted(ddl),
            "Let it create one (pg_create_subscription, from PostgreSQL 16), or use halcyon migrate"
                + " cutover --without-rollback.");
  }
}
