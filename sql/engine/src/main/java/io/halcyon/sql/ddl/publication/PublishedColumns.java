package io.halcyon.sql.ddl.publication;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableReplication.Membership;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import java.util.List;

/// Protects the columns that publications name in column lists and row filters.
public record PublishedColumns(CatalogEditor editor, TableDescriptor table) {
  /// Removes the table from the publications that name a column that is being dropped. Without
  /// `cascade`, only returns the descriptions of these entries.
  ///
  /// @param part describes the column in messages
  public List<String> removeDependentsOf(ColumnDescriptor column, String part, boolean cascade) {
    if (!cascade) {
      return Lists.map(using(column), each -> described(each) + " depends on " + part);
    }
    for (Membership each : using(column)) {
      editor.cascadeEffects().recordDrop(described(each));
      TableDescriptor now = editor.snapshot().table(table.id());
      editor.put(now.withReplication(now.replication().with(each.publication(), null)));
    }
    return List.of();
  }

  /// @throws SqlError 0A000 if a publication names the column
  public void requireRetypable(ColumnDescriptor column) {
    List<Membership> entries = using(column);
    if (!entries.isEmpty()) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "cannot alter type of a column used by a publication WHERE clause")
          .withDetail(
              "%s depends on column \"%s\""
                  .formatted(described(entries.getFirst()), column.name()));
    }
  }

  private List<Membership> using(ColumnDescriptor column) {
    return Lists.filter(table.replication().memberships(), each -> each.uses(column.id()));
  }

  /// Returns a description of an entry for messages.
  public String described(Membership entry) {
    return "publication of %s in %s"
        .formatted(
            editor.names().relation(table),
            editor.privilegeChecker().describe(entry.publication()));
  }
}
