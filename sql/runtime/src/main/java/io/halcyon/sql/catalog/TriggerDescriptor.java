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
/// @param function id of the trigger function
/// @param before whether it is a `BEFORE` trigger; false for a view's
/// @param eachRow whether it fires for each row instead of once per statement
/// @param columns ids of the `UPDATE OF` columns; empty for any
/// @param condition `WHEN`, over `old` and `new`; null for always
/// @param constraint whether it is a constraint trigger; only those can be deferred
/// @param oldTable the name of the transition table of old rows; null for none
/// @param newTable the name of the transition table of new rows; null for none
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
  /// The triggering events, in the order in which PostgreSQL lists them.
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

  /// Returns a copy with other ids for the trigger and its function.
  public TriggerDescriptor renumbered(IntUnaryOperator ids) {
    return with(ids.applyAsInt(id), name, ids.applyAsInt(function), condition, enabled, comment)
        .respelled(text -> RegclassIds.withRelations(text, ids));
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

  /// Returns whether the trigger has transition tables.
  public boolean readsTransitions() {
    return oldTable != null || newTable != null;
  }

  /// Returns the timing as SQL keywords.
  public String timing(Relation of) {
    return of instanceof ViewDescriptor ? "INSTEAD OF" : before ? "BEFORE" : "AFTER";
  }

  /// Returns a copy for another table.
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
