package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.drop.DropExecutor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.index.CreateIndexExecutor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Adds or drops a table's primary key, or turns an existing index into a key constraint.
///
/// Rows are stored under their primary key, or under a hidden key. Every primary key change
/// therefore rewrites the table and all its indexes. The old data is purged in the background.
public final class KeyChanger {
  private final CatalogEditor editor;

  public KeyChanger(CatalogEditor editor) {
    this.editor = editor;
  }

  /// Executes `ADD PRIMARY KEY`.
  ///
  /// @param distributeBy empty for the table's own choice
  public void add(TableDescriptor table, Constraint constraint, List<String> distributeBy) {
    Constraint.Key key = (Constraint.Key) constraint.body();
    requireNoKey(table, constraint);
    key.columns().forEach(name -> ObjectLookup.requireColumn(table, name));
    List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
    columns.remove(table.ordinal(table.primary().columns().getFirst()));
    List<String> shardKey =
        distributeBy.isEmpty()
            ? Lists.map(table.nextShardKey(), id -> table.columnById(id).name())
            : distributeBy;
    TableDescriptor bare = table.withColumns(columns, table.nextColumn());
    editor.put(keyed(bare.withNextShardKey(List.of()), List.of(constraint), shardKey));
    editor.rewritePlanFor(table).markForRewrite();
  }

  private static void requireNoKey(TableDescriptor table, Constraint constraint) {
    if (table.hasPrimaryKey()) {
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION,
          "multiple primary keys for table \"%s\" are not allowed".formatted(table.name()),
          constraint.at());
    }
  }

  /// Drops a primary key that nothing references. Its columns stay `NOT NULL`.
  public void drop(TableDescriptor table) {
    var _ = editor.rewritePlanFor(table);
    TableDescriptor made = keyed(table, List.of(), List.of());
    editor.put(made);
    int hidden = made.primary().columns().getFirst();
    BoundExpression value =
        editor.transaction().layout(table.id()).defaults().get(made.ordinal(hidden));
    editor.rewritePlanFor(table).setValue(hidden, Objects.requireNonNull(value), false);
    editor.rewritePlanFor(table).markForRewrite();
  }

  /// Returns the table with a new primary index.
  ///
  /// @param key the primary key constraint; empty for a hidden key
  private TableDescriptor keyed(
      TableDescriptor table, List<Constraint> key, List<String> distributeBy) {
    List<IndexDescriptor> others = table.indexes().subList(1, table.indexes().size());
    ConstraintBuilder builder =
        new ConstraintBuilder(editor, table.withIndexes(others, table.nextIndex()));
    builder.addPrimaryKey(key, distributeBy);
    TableDescriptor made = builder.table();
    List<IndexDescriptor> placed = new ArrayList<>(List.of(made.primary()));
    others.forEach(index -> placed.add(CreateIndexExecutor.withShardKey(made, index)));
    return made.withIndexes(placed, made.nextIndex());
  }

  /// Executes `ADD UNIQUE USING INDEX`, which writes no rows, and `ADD PRIMARY KEY USING INDEX`.
  public void adopt(TableDescriptor table, Constraint constraint, Constraint.Key key) {
    ConstraintBuilder.requireImmediateIfPrimary(constraint, key);
    IndexDescriptor index = fitForKey(table, String.valueOf(key.index()), constraint.at());
    String name = constraint.name() == null ? index.name() : constraint.name();
    if (!key.primary()) {
      Constraint.Attributes attributes = constraint.attributes();
      if (attributes.mayWait() && isReferredTo(table, index)) {
        throw ConstraintBuilder.deferrableKeyReferenced(table);
      }
      editor.put(
          table.changingIndex(
              index.number(),
              known -> known.named(name).asConstraint(attributes.mayWait(), attributes.waits())));
      return;
    }
    requireNoKey(table, constraint);
    new DropExecutor(editor).remove(table, index);
    for (TableDescriptor child : editor.snapshot().referring(table.id())) {
      editor.put(
          child.withForeignKeys(
              child.foreignKeys().stream()
                  .map(each ->
                      each.table() == table.id() && each.index() == index.number()
                          ? each.onIndex(IndexDescriptor.PRIMARY)
                          : each)
                  .toList()));
    }
    editor.transaction().catalogChanged();
    List<String> columns = index.columns().stream().map(id -> table.columnById(id).name()).toList();
    var parameters =
        new Constraint.IndexParameters(
            Lists.map(index.include(), id -> table.columnById(id).name()),
            key.parameters().options(),
            key.parameters().tablespace());
    Constraint.Key spelled = new Constraint.Key(true, false, columns, null, parameters);
    add(
        editor.snapshot().table(table.id()),
        new Constraint(constraint.at(), name, spelled, constraint.attributes()),
        List.of());
    // Stored SQL and the replica identity refer to the index by its id.
    editor.put(
        editor
            .snapshot()
            .table(table.id())
            .changingIndex(
                IndexDescriptor.PRIMARY,
                made -> made.copy(index.id(), made.number(), id -> id).commented(index.comment())));
  }

  private boolean isReferredTo(TableDescriptor table, IndexDescriptor index) {
    return editor.snapshot().referring(table.id()).stream()
        .flatMap(child -> child.foreignKeys().stream())
        .anyMatch(key -> key.table() == table.id() && key.index() == index.number());
  }

  private IndexDescriptor fitForKey(TableDescriptor table, String name, Position at) {
    IndexDescriptor index = table.index(name);
    if (index == null) {
      String place = editor.snapshot().schemaName(table.schema());
      throw editor.view().tableOfIndex(List.of(place, name)) == null
          ? new SqlError(
              SqlState.UNDEFINED_OBJECT, "index \"%s\" does not exist".formatted(name), at)
          : new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "index \"%s\" does not belong to table \"%s\"".formatted(name, table.name()),
              at);
    }
    if (index.constraint()) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "index \"%s\" is already associated with a constraint".formatted(name),
          at);
    }
    String flaw = flaw(table, index);
    if (flaw != null) {
      throw new SqlError(SqlState.WRONG_OBJECT_TYPE, flaw, at)
          .withDetail("Cannot create a primary key or unique constraint using such an index.");
    }
    return index;
  }

  /// Returns the reason why an index cannot back a constraint, or null if it can.
  private static @Nullable String flaw(TableDescriptor table, IndexDescriptor index) {
    String name = "\"" + index.name() + "\"";
    if (!index.unique()) {
      return name + " is not a unique index";
    }
    if (index.columns().contains(0)) {
      return "index " + name + " contains expressions";
    }
    if (index.predicate() != null) {
      return name + " is a partial index";
    }
    for (int i = 0; i < index.parts().size(); i++) {
      IndexDescriptor.Part part = index.parts().get(i);
      if (part.order() != KeyOrder.ASC_NULLS_LAST
          || !part.typeIn(table).collatesLike(table.columnById(part.column()).sqlType())) {
        return "index %s column number %d does not have default sorting behavior"
            .formatted(name, i + 1);
      }
    }
    return null;
  }
}
