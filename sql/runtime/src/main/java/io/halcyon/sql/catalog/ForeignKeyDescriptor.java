package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint.ActionKind;
import java.util.List;
import java.util.function.IntUnaryOperator;

/// A foreign key, held by the table that refers.
///
/// @param id its OID
/// @param columns ids of the columns that refer
/// @param table the table that is referred to
/// @param referenced ids of its columns, in the order of `columns`
/// @param index number of its unique index on them
/// @param matchFull whether `MATCH FULL`
/// @param setColumns ids of the columns of `ON DELETE SET NULL (…)`; empty for all
/// @param childDisabled whether rows that refer are written unchecked, after `DISABLE TRIGGER ALL`
/// @param parentDisabled whether rows that are referred to change and go without consequences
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

  /// Returns it as it finds the same columns by another index.
  public ForeignKeyDescriptor onIndex(int number) {
    return with(name, number, validated);
  }

  /// Returns it as it may wait for the commit, and does so unless it is told not to.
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

  /// Returns it as it is not enforced on one side, on both, or on neither.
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

  /// Returns a key like it for another referring table.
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
}
