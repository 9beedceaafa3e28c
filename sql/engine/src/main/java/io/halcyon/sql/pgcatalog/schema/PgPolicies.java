package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.Policies;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.ExpressionDeparser;
import io.halcyon.sql.reference.TextResolver;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `pg_policy` and `pg_policies`. Stateless.
final class PgPolicies {
  /// The OID of `pg_policy`.
  static final long CATALOG = 3256;

  private PgPolicies() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_policy", PgPolicies::stored),
        SystemTable.of("pg_catalog.pg_policies", PgPolicies::shown));
  }

  private static void stored(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (TableDescriptor table : catalog.secured()) {
      for (Policy policy : table.security().policies()) {
        List<Long> roles =
            Lists.map(policy.roles(), id -> id == RoleDescriptor.PUBLIC.id() ? 0L : (long) id);
        var _ =
            rows.next()
                .set("oid", policy.id())
                .set("polname", policy.name())
                .set("polrelid", table.id())
                .set("polcmd", letter(policy.command()))
                .set("polpermissive", policy.permissive())
                .set("polroles", SqlArray.of(Types.OID, roles))
                .set(
                    "polqual",
                    text(
                        policy.using(),
                        StoredText.Slot.of(StoredText.Kind.POLICY_USING, policy.id()),
                        table,
                        catalog,
                        session))
                .set(
                    "polwithcheck",
                    text(
                        policy.check(),
                        StoredText.Slot.of(StoredText.Kind.POLICY_CHECK, policy.id()),
                        table,
                        catalog,
                        session));
      }
    }
  }

  private static String letter(Policies.Command command) {
    return switch (command) {
      case ALL -> "*";
      case SELECT -> "r";
      case INSERT -> "a";
      case UPDATE -> "w";
      case DELETE -> "d";
    };
  }

  private static void shown(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (TableDescriptor table : catalog.secured()) {
      for (Policy policy : table.security().policies()) {
        List<String> roles =
            policy.roles().stream()
                .map(id -> Objects.requireNonNull(catalog.find(id)).name())
                .sorted()
                .toList();
        var _ =
            rows.next()
                .set("schemaname", catalog.schemaName(table.schema()))
                .set("tablename", table.name())
                .set("policyname", policy.name())
                .set("permissive", policy.permissive() ? "PERMISSIVE" : "RESTRICTIVE")
                .set("roles", SqlArray.of(Types.NAME, roles))
                .set("cmd", policy.command().name())
                .set(
                    "qual",
                    text(
                        policy.using(),
                        StoredText.Slot.of(StoredText.Kind.POLICY_USING, policy.id()),
                        table,
                        catalog,
                        session))
                .set(
                    "with_check",
                    text(
                        policy.check(),
                        StoredText.Slot.of(StoredText.Kind.POLICY_CHECK, policy.id()),
                        table,
                        catalog,
                        session));
      }
    }
  }

  private static @Nullable String text(
      Policy.@Nullable Condition condition,
      StoredText.Slot slot,
      TableDescriptor table,
      CatalogSnapshot catalog,
      SessionContext session) {
    if (condition == null) {
      return null;
    }
    String now = TextResolver.resolved(new StoredText(table, slot, condition.text()), catalog);
    return "("
        + ExpressionDeparser.deparse(
            now, ExpressionDeparser.NameScope.table(table), session.searchPath(), catalog)
        + ")";
  }
}
