package io.halcyon.sql.table.write;

import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import java.util.Collection;
import java.util.Objects;

/// Recognizes updates of only booleans, integers, floating-point numbers and times. They cannot
/// grow a row by more than a few bytes a column, so storage limits allow them. Stateless.
public final class FixedWidth {
  private FixedWidth() {}

  /// Returns whether all these columns have a fixed width.
  public static boolean areAll(TableDescriptor table, Collection<Integer> ordinals) {
    return ordinals.stream().allMatch(ordinal -> has(table, ordinal));
  }

  /// Returns whether the other columns of a row are unchanged.
  static boolean isAllThatDiffers(TableDescriptor table, Batch before, Batch after, int row) {
    for (int i = 0; i < table.columns().size(); i++) {
      if (!has(table, i)
          && !Objects.equals(before.columns().get(i).get(row), after.columns().get(i).get(row))) {
        return false;
      }
    }
    return true;
  }

  private static boolean has(TableDescriptor table, int ordinal) {
    return table.columns().get(ordinal).sqlType().physicalType() != PhysicalType.OBJECT;
  }
}
