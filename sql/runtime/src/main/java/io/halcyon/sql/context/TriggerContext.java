package io.halcyon.sql.context;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The context in which a trigger calls its function.
///
/// @param columns the visible columns of the table or view
/// @param schema the name of the table's schema
/// @param oldRow the visible columns of the old row; null if there is none
/// @param oldVersion the stored `xmin` of the old row; null if there is none, as in a view
/// @param newRow the visible columns of the new row; null if there is none
/// @param transitions empty unless the trigger reads them
/// @param role the role that the function runs as; null for the statement's role
public record TriggerContext(
    TriggerDescriptor trigger,
    Event event,
    Relation table,
    List<OutputColumn> columns,
    String schema,
    @Nullable Object @Nullable [] oldRow,
    @Nullable Long oldVersion,
    @Nullable Object @Nullable [] newRow,
    Transitions transitions,
    @Nullable String role) {
  /// The transition tables: the visible columns of all rows that a statement has modified by one
  /// event.
  ///
  /// @param oldRows the old rows; empty for `INSERT`
  /// @param newRows the new rows; empty for `DELETE`
  public record Transitions(List<Batch> oldRows, List<Batch> newRows) {
    public static final Transitions NONE = new Transitions(List.of(), List.of());
  }
}
