package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.AclItem;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A row of a system table, with access by column name.
public record SystemRow(Map<String, Integer> ordinals, @Nullable Object[] values) {
  /// Returns the rows of a system table, from which another one is derived.
  ///
  /// @param table a name in `pg_catalog` if it begins with `pg_`, otherwise in `information_schema`
  public static List<SystemRow> of(String table, CatalogSnapshot catalog, SessionContext session) {
    SystemTable source = SystemTables.named(table);
    SystemRows rows = new SystemRows(source.relation(), null);
    source.source().fill(catalog, session, rows);
    return rows.named();
  }

  public @Nullable Object get(String column) {
    return values[Objects.requireNonNull(ordinals.get(column), column)];
  }

  public String text(String column) {
    return (String) Objects.requireNonNull(get(column), column);
  }

  public long number(String column) {
    return ((Number) Objects.requireNonNull(get(column), column)).longValue();
  }

  public boolean is(String column) {
    return Boolean.TRUE.equals(get(column));
  }

  /// Returns the items of an ACL column; none if it is NULL.
  public List<AclItem> acl(String column) {
    return get(column) instanceof SqlArray items ? AclItem.all(items) : List.of();
  }
}
