package io.halcyon.sql.encoding;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.StableText;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;

/// Rewrites the values that columns have in rows older than themselves. They are stored as text,
/// which has the labels of enums and the positions of fields. Stateless.
public final class MissingValueTexts {
  private MissingValueTexts() {}

  /// Returns a table with the values written for the later versions of their types.
  ///
  /// @param before the catalog whose types they are written for
  public static TableDescriptor follow(
      TableDescriptor table, CatalogSnapshot before, CatalogSnapshot after) {
    TableDescriptor changed = table;
    if (before.find(table.id()) instanceof TableDescriptor old) {
      for (ColumnDescriptor column : old.columns()) {
        String missing = column.missing();
        SqlType was = column.sqlType();
        SqlType now = missing != null && was.isAlterable() ? after.findType(was.oid()) : null;
        if (missing != null
            && now != null
            && Lists.any(
                table.columns(),
                each -> each.id() == column.id() && missing.equals(each.missing()))) {
          Object value = TextFormats.read(was, -1, missing, SessionContext.FOR_TEXTS);
          String text =
              TextFormats.write(
                  now,
                  StableText.read(now, StableText.write(was, value)),
                  SessionContext.FOR_TEXTS);
          changed = changed.changing(column.id(), each -> each.withMissing(text));
        }
      }
    }
    return changed;
  }
}
