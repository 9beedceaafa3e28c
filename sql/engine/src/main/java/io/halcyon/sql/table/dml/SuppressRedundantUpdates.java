package io.halcyon.sql.table.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// `suppress_redundant_updates_trigger` (PostgreSQL's manual, 9.28). Stateless.
final class SuppressRedundantUpdates {
  private SuppressRedundantUpdates() {}

  /// Fires as a `BEFORE` row trigger. Returns null if the row stays identical; equal values, such
  /// as 1.0 and 1.00, are a change.
  static @Nullable Object @Nullable [] apply(
      TriggerDescriptor trigger,
      Event event,
      TableDescriptor table,
      @Nullable Object @Nullable [] old,
      @Nullable Object[] row) {
    if (event != Event.UPDATE || old == null) {
      throw misplaced(trigger, event);
    }
    for (int i = 0; i < table.columns().size(); i++) {
      ColumnDescriptor column = table.columns().get(i);
      // Generated columns are computed later, from the others.
      if (!column.hidden()
          && column.generated() != ColumnDescriptor.Generated.STORED
          && !ValueCodec.identical(column.sqlType(), old[i], row[i])) {
        return row;
      }
    }
    return null;
  }

  /// Returns the error for any other firing than `BEFORE UPDATE`, for each row.
  static SqlError misplaced(TriggerDescriptor trigger, Event event) {
    return new SqlError(
        SqlState.TRIGGER_PROTOCOL_VIOLATED,
        "suppress_redundant_updates_trigger: must be called "
            + (event != Event.UPDATE
                ? "on update"
                : trigger.before() ? "for each row" : "before update"));
  }
}
