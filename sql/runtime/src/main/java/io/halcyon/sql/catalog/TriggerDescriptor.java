package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.runtime.Lists;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A trigger of a table or view.
///
/// @param function id of the one that it calls
/// @param before whether it is called before the change, not after it; false for a view's
/// @param eachRow whether for each row, not once for a statement
/// @param columns ids of those of which an `UPDATE` must name one; empty for any
/// @param condition `WHEN`, over `old` and `new`; null for always
/// @param constraint whether it counts among the table's constraints; only such a one can wait
/// @param oldTable by what name its function reads all rows of the statement as they were; null for
///   none
/// @param newTable likewise, as they are now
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
    @Nullable String comment,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean constraint,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean deferrable,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean initiallyDeferred,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String oldTable,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String newTable)
    implements Deferrable {
  /// What is done to rows, in the order in which PostgreSQL lists it.
  public enum Event {
    INSERT,
    DELETE,
    UPDATE,
    TRUNCATE
  }

  public TriggerDescriptor {
    events = Set.copyOf(events);
    columns = List.copyOf(columns);
    arguments = List.copyOf(arguments);
  }

  public TriggerDescriptor with(String newName, boolean isEnabled, @Nullable String newComment) {
    return with(id, newName, function, condition, isEnabled, newComment);
  }

  private TriggerDescriptor with(
      int newId,
      String newName,
      int newFunction,
      @Nullable String newCondition,
      boolean isEnabled,
      @Nullable String newComment) {
    return new TriggerDescriptor(
        newId,
        newName,
        newFunction,
        before,
        eachRow,
        events,
        columns,
        newCondition,
        arguments,
        isEnabled,
        newComment,
        constraint,
        deferrable,
        initiallyDeferred,
        oldTable,
        newTable);
  }

  /// Returns it with other ids for itself and its function.
  public TriggerDescriptor renumbered(IntUnaryOperator ids) {
    return with(ids.applyAsInt(id), name, ids.applyAsInt(function), condition, enabled, comment);
  }

  TriggerDescriptor respelled(UnaryOperator<String> respelled) {
    return with(
        id,
        name,
        function,
        condition == null ? null : respelled.apply(condition),
        enabled,
        comment);
  }

  /// Returns whether its function may read all rows that a statement has changed.
  public boolean readsTransitions() {
    return oldTable != null || newTable != null;
  }

  /// Returns when it is called, as statements say it.
  public String timing(Relation of) {
    return of instanceof ViewDescriptor ? "INSTEAD OF" : before ? "BEFORE" : "AFTER";
  }

  /// Returns a trigger like it for another table.
  ///
  /// @param ids maps column ids to that table's
  public TriggerDescriptor copy(int newId, IntUnaryOperator ids) {
    return new TriggerDescriptor(
        newId,
        name,
        function,
        before,
        eachRow,
        events,
        Lists.map(columns, ids::applyAsInt),
        condition,
        arguments,
        enabled,
        null,
        constraint,
        deferrable,
        initiallyDeferred,
        oldTable,
        newTable);
  }
}
