package io.halcyon.sql.ddl.edit;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Enforces PostgreSQL's limits on the number of columns in relations and indexes (its manual,
/// appendix K), so that a dump can be restored there. An object that already exceeds a limit stays,
/// but cannot grow. Stateless.
public final class ColumnCountLimits {
  public static final int COLUMNS_MAX = 1_600;
  private static final int INDEX_COLUMNS_MAX = 32;

  private ColumnCountLimits() {}

  /// @throws SqlError 54011 if the statement has given an object too many columns
  public static void validate(List<DescriptorDiff> differences) {
    for (DescriptorDiff each : differences) {
      if (columns(each.newDescriptor()) > columns(each.oldDescriptor())) {
        requireColumns(columns(each.newDescriptor()));
      }
      if (each.newDescriptor() instanceof TableDescriptor table
          && table.nextColumn() > RowVersions.FIELD) {
        throw new SqlError(
            SqlState.TOO_MANY_COLUMNS,
            "table \"%s\" has used up its column numbers".formatted(table.name()));
      }
      if (each.newDescriptor() instanceof TableDescriptor table
          && table.group() != 0
          && table.nextIndex() > StorageIdAllocator.AUXILIARY_INDEX) {
        throw new SqlError(
            SqlState.PROGRAM_LIMIT_EXCEEDED,
            "table \"%s\" has used up its index numbers".formatted(table.name()));
      }
      if (widestIndex(each.newDescriptor())
          > Math.max(INDEX_COLUMNS_MAX, widestIndex(each.oldDescriptor()))) {
        throw new SqlError(
            SqlState.TOO_MANY_COLUMNS,
            "cannot use more than %d columns in an index".formatted(INDEX_COLUMNS_MAX));
      }
    }
  }

  /// @throws SqlError 54011 if `count` exceeds the column limit of tables and views
  public static void requireColumns(int count) {
    if (count > COLUMNS_MAX) {
      throw new SqlError(
          SqlState.TOO_MANY_COLUMNS, "tables can have at most %d columns".formatted(COLUMNS_MAX));
    }
  }

  private static int columns(@Nullable Descriptor object) {
    return switch (object) {
      case TableDescriptor table -> Lists.filter(table.columns(), each -> !each.hidden()).size();
      case ViewDescriptor view -> view.columns().size();
      case null, default -> 0;
    };
  }

  private static int widestIndex(@Nullable Descriptor object) {
    return object instanceof TableDescriptor table
        ? table.indexes().stream()
            .mapToInt(index -> index.parts().size() + index.include().size())
            .max()
            .orElse(0)
        : 0;
  }
}
