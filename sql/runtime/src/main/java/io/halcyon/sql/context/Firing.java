package io.halcyon.sql.context;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Why a trigger calls its function.
///
/// @param columns those of the table or view that can be named
/// @param schema the name of the table's
/// @param old the row as it was, with the columns that can be named; null if there is none
/// @param now the row as it is to be, likewise
/// @param transitions none unless the trigger reads them
/// @param role whose rights the function has; null for the statement's
public record Firing(
    TriggerDescriptor trigger,
    Event event,
    Relation table,
    List<OutputColumn> columns,
    String schema,
    @Nullable Object @Nullable [] old,
    @Nullable Object @Nullable [] now,
    Transitions transitions,
    @Nullable String role) {
  /// All rows that a statement has changed by one event, with the columns that can be named.
  ///
  /// @param old as they were; none of an insertion
  /// @param now as they are; none of a deletion
  public record Transitions(List<Batch> old, List<Batch> now) {
    public static final Transitions NONE = new Transitions(List.of(), List.of());
  }
}
