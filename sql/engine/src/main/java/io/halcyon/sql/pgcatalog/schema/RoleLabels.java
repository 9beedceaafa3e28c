package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.ast.ObjectStatement.SecurityLabel;
import io.halcyon.sql.auth.privilege.KeyPrivileges;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemRows;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Produces `pg_shseclabel`: a label for each grant that PostgreSQL's catalogs cannot show, so that
/// `pg_dumpall` writes it. The label is the statement.
///
/// `pg_dumpall` creates roles in the order of their names, and sets the labels of each at once. A
/// label is therefore that of the last role that it names.
record RoleLabels(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
  private static final long PG_AUTHID = 1260;

  static void fill(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    catalog.roles().forEach(new RoleLabels(catalog, session, rows)::addGrantsTo);
  }

  private void addGrantsTo(RoleDescriptor role) {
    for (String destination : new TreeSet<>(role.destinations())) {
      add(
          "GRANT USAGE ON DESTINATION %s TO %s".formatted(QuotedName.of(destination), quoted(role)),
          role);
    }
    Map<String, Set<KeyRight>> keys = new TreeMap<>(role.keys());
    if (role.id() == RoleDescriptor.KEY_VALUE.id()) {
      // Every cluster starts with these.
      RoleDescriptor.KEY_VALUE.keys().forEach(keys::remove);
    }
    keys.forEach((prefix, rights) -> {
      String names = rights.stream().sorted().map(Enum::name).collect(Collectors.joining(", "));
      String text = QuotedLiteral.of(KeyPrivileges.formatPrefix(prefix));
      add("GRANT %s ON KEYS %s TO %s".formatted(names, text, quoted(role)), role);
    });
    for (int id : new TreeSet<>(role.memberships().keySet())) {
      if (!role.memberOf().contains(id) && catalog.find(id) instanceof RoleDescriptor group) {
        addAdminOption(role, group);
      }
    }
  }

  private void addAdminOption(RoleDescriptor role, RoleDescriptor group) {
    String grant =
        "GRANT %s TO %s WITH ADMIN OPTION, INHERIT FALSE, SET FALSE"
            .formatted(quoted(group), quoted(role));
    if (catalog.find(role.grantorIn(group.id())) instanceof RoleDescriptor grantor
        && grantor.id() != RoleDescriptor.FIRST.id()) {
      add(grant + " GRANTED BY " + quoted(grantor), role, group, grantor);
    } else {
      add(grant, role, group);
    }
  }

  /// `PUBLIC` and the predefined roles are not dumped, so the first role stands in for them.
  private void add(String grant, RoleDescriptor... named) {
    RoleDescriptor last =
        Stream.of(named)
            .filter(
                each -> each.id() != RoleDescriptor.PUBLIC.id() && !PredefinedRole.has(each.id()))
            .max(
                Comparator.comparing(
                    each -> name(each).getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned))
            .orElse(RoleDescriptor.FIRST);
    var _ =
        rows.next()
            .set("objoid", last.id())
            .set("classoid", PG_AUTHID)
            .set("provider", SecurityLabel.PARAMETERS_PROVIDER)
            .set("label", grant);
  }

  private String name(RoleDescriptor role) {
    return AclColumns.name(role, catalog, session);
  }

  private String quoted(RoleDescriptor role) {
    return QuotedName.of(name(role));
  }
}
