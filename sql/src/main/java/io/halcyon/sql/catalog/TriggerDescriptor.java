package io.halcyon.sql.catalog;

import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A trigger of a table.
///
/// @param function id of the one that it calls
/// @param before whether it is called before the change, not after it
/// @param eachRow whether for each row, not once for a statement
/// @param columns ids of those of which an `UPDATE` must name one; empty for any
/// @param condition `WHEN`, over `old` and `new`; null for always
public record TriggerDescriptor(
    int id,
    String name,
    int function,
    boolean before,
    boolean eachRow,
    Set<Event> events,
    List<Integer> columns,
    @Nullable String condition,
    List<String> arguments,
    boolean enabled,
    @Nullable String comment) {
  /// What is done to rows, in the order in which PostgreSQL lists it.
  public enum Event {
    INSERT,
    DELETE,
    UPDATE
  }

  public TriggerDescriptor {
    events = Set.copyOf(events);
    columns = List.copyOf(columns);
    arguments = List.copyOf(arguments);
  }

  public TriggerDescriptor with(String newName, boolean isEnabled, @Nullable String newComment) {
    return new TriggerDescriptor(
        id,
        newName,
        function,
        before,
        eachRow,
        events,
        columns,
        condition,
        arguments,
        isEnabled,
        newComment);
  }

  /// Returns it with other ids for itself and its function.
  public TriggerDescriptor renumbered(IntUnaryOperator ids) {
    return new TriggerDescriptor(
        ids.applyAsInt(id),
        name,
        ids.applyAsInt(function),
        before,
        eachRow,
        events,
        columns,
        condition,
        arguments,
        enabled,
        comment);
  }

  TriggerDescriptor respelled(UnaryOperator<String> respelled) {
    String text = condition == null ? null : respelled.apply(condition);
    return new TriggerDescriptor(
        id, name, function, before, eachRow, events, columns, text, arguments, enabled, comment);
  }
}
