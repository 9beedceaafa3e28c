package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The statements that copy the source's roles. A role that Halcyon has already stays as it is,
/// because other databases may rely on it. Stateless.
public final class Roles {
  public static final String KIND = "ROLE";

  private static final String ROLES =
      """
      select rolname, concat_ws(' ',
        case when rolsuper then 'SUPERUSER' end, case when not rolinherit then 'NOINHERIT' end,
        case when rolcreaterole then 'CREATEROLE' end, case when rolcreatedb then 'CREATEDB' end,
        case when rolcanlogin then 'LOGIN' end, case when rolreplication then 'REPLICATION' end,
        case when rolbypassrls then 'BYPASSRLS' end,
        case when rolconnlimit >= 0 then 'CONNECTION LIMIT ' || rolconnlimit end,
        'VALID UNTIL ' || quote_literal(rolvaliduntil))
      from pg_roles where rolname !~ '^pg_' order by oid
      """;

  /// The group, the member and the options. Before version 16 a member could always set the role,
  /// and its own attribute decided on inheritance. A membership with neither has at most the admin
  /// option.
  private static final String MEMBERSHIPS =
      """
      select grp, member, concat_ws(', ', case when admin then 'ADMIN OPTION' end,
        case when inherits <> usual or not sets then 'INHERIT ' || inherits end,
        case when not sets then 'SET FALSE' end)
      from (
        select g.rolname, m.rolname, m.rolinherit, bool_or(admin_option),
          bool_or(coalesce((to_jsonb(a) ->> 'inherit_option')::bool, m.rolinherit)),
          bool_or(coalesce((to_jsonb(a) ->> 'set_option')::bool, true))
        from pg_auth_members a join pg_roles g on g.oid = a.roleid join pg_roles m on m.oid = a.member
        where m.rolname !~ '^pg_' group by 1, 2, 3) memberships (grp, member, usual, admin, inherits, sets)
      where admin or inherits or sets order by 1, 2
      """;

  private Roles() {}

  /// Returns the names of a server's roles.
  public static Set<String> names(Database database) {
    return new HashSet<>(database.texts("select rolname from pg_roles"));
  }

  /// Returns the roles and memberships, without passwords.
  ///
  /// @param existing the roles that are not to be created
  static List<SchemaObject> read(Database source, Set<String> existing) {
    List<SchemaObject> objects = new ArrayList<>();
    for (Fields role : source.query(ROLES)) {
      if (!existing.contains(role.text(0))) {
        String create = "CREATE ROLE %s %s".formatted(Sql.name(role.text(0)), role.text(1));
        objects.add(new SchemaObject(KIND, role.text(0), create));
      }
    }
    for (Fields membership : source.query(MEMBERSHIPS)) {
      String group = membership.text(0);
      String member = membership.text(1);
      String options = membership.text(2).isEmpty() ? "" : " WITH " + membership.text(2);
      boolean predefined = group.startsWith("pg_");
      if (!existing.contains(member) || (!predefined && !existing.contains(group))) {
        objects.add(
            new SchemaObject(
                predefined && !existing.contains(group)
                    ? SchemaObject.PREDEFINED_MEMBERSHIP
                    : "ROLE MEMBERSHIP",
                member + " in " + group,
                "GRANT %s TO %s%s".formatted(Sql.name(group), Sql.name(member), options)));
      }
    }
    return objects;
  }

  public static boolean mayReadPasswords(Database source) {
    return source.row("select has_table_privilege('pg_authid', 'select')").flag(0);
  }

  /// Gives these roles the SCRAM verifiers that they now have in the source, if it shows them.
  public static void copyPasswords(Database source, Database target, List<String> roles) {
    if (!mayReadPasswords(source)) {
      return;
    }
    String verifiers =
        "select rolname, rolpassword from pg_authid where rolname = any (%s)"
            .formatted(Sql.array(roles));
    Set<Fields> current = new HashSet<>(target.query(verifiers));
    Set<String> present = names(target);
    for (Fields role : source.query(verifiers + " and rolpassword like 'SCRAM-SHA-256$%'")) {
      if (!current.contains(role) && present.contains(role.text(0))) {
        target.execute(
            "ALTER ROLE %s PASSWORD %s"
                .formatted(Sql.name(role.text(0)), Sql.literal(role.text(1))));
      }
    }
  }
}
