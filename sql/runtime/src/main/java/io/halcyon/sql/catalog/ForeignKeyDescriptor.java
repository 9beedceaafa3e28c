package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint.ActionKind;
import java.util.List;
import java.util.function.IntUnaryOperator;

/// A foreign key, stored with the referencing table.
///
/// @param id its OID
/// @param columns ids of the referencing columns
/// @param table the referenced table
/// @param referenced ids of the referenced columns, in the order of `columns`
/// @param index number of the unique index on the referenced columns
/// @param matchFull whether `MATCH FULL`
/// @param setColumns ids of the columns of `ON DELETE SET NULL (…)`; empty for all
/// @param childDisabled whether referencing rows are written unchecked, after `DISABLE TRIGGER ALL`
/// @param parentDisabled whether referenced rows are updated and deleted without checks or
///   referential actions
public record ForeignKeyDescriptor(
    int id,
    String name,
    List<Integer> columns,
    int table,
    List<Integer> referenced,
    int index,
    boolean matchFull,
    ActionKind onUpdate,
    ActionKind onDelete,
    List<Integer> setColumns,
    boolean deferrable,
    boolean initiallyDeferred,
    boolean validated,
    boolean childDisabled,
    boolean parentDisabled)
    implements Deferrable {
  public ForeignKeyDescriptor {
    columns = List.copyOf(columns);
    referenced = List.copyOf(referenced);
    setColumns = List.copyOf(setColumns);
  }

  public ForeignKeyDescriptor named(String newName) {
    return with(newName, index, validated);
  }

  public ForeignKeyDescriptor valid() {
    return with(name, index, true);
  }

  /// Returns a copy that uses another index on the same columns.
  public ForeignKeyDescriptor onIndex(int number) {
    return with(name, number, validated);
  }

  /// Returns a copy with other `DEFERRABLE` and `INITIALLY DEFERRED` flags.
  public ForeignKeyDescriptor deferring(boolean mayWait, boolean waits) {
    return new ForeignKeyDescriptor(
        id,
        name,
        columns,
        table,
        referenced,
        index,
        matchFull,
        onUpdate,
        onDelete,
        setColumns,
        mayWait,
        waits,
        validated,
        childDisabled,
        parentDisabled);
  }

  /// Returns a copy with enforcement disabled or enabled on each side.
  public ForeignKeyDescriptor disabled(boolean ofChild, boolean ofParent) {
    return with(name, index, validated, ofChild, ofParent);
  }

  private ForeignKeyDescriptor with(String newName, int newIndex, boolean isValidated) {
    return with(newName, newIndex, isValidated, childDisabled, parentDisabled);
  }

  private ForeignKeyDescriptor with(
      String newName, int newIndex, boolean isValidated, boolean ofChild, boolean ofParent) {
    return new ForeignKeyDescriptor(
        id,
        newName,
        columns,
        table,
        referenced,
        newIndex,
        matchFull,
        onUpdate,
        onDelete,
        setColumns,
        deferrable,
        initiallyDeferred,
        isValidated,
        ofChild,
        ofParent);
  }

  /// Returns a copy for another referencing table.
  ///
  /// @param ids maps column ids to that table's
  public ForeignKeyDescriptor copy(int newId, IntUnaryOperator ids) {
    return new ForeignKeyDescriptor(
        newId,
        name,
        Lists.map(columns, ids::applyAsInt),
        table,
        referenced,
        index,
        matchFull,
        onUpdate,
        onDelete,
        Lists.map(setColumns, ids::applyAsInt),
        deferrable,
        initiallyDeferred,
        validated,
        childDisabled,
        parentDisabled);
  }

  /// Returns whether this key's actions may give another key of its table values that need a check.
  boolean mayRewrite(ForeignKeyDescriptor other) {
    return id != other.id
        && (onUpdate == ActionKind.CASCADE
            || onUpdate == ActionKind.SET_DEFAULT
            || onDelete == ActionKind.SET_DEFAULT)
        && other.columns.stream().anyMatch(columns::contains);
  }
}
