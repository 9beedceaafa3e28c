package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.InvalidIndexes;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.drop.DropExecutor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.DefaultObjectNames;
import io.halcyon.sql.ddl.index.CreateIndexExecutor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.settings.FixedSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Maintains partitioned indexes. The parent's index has no entries, and is valid while every
/// partition has a valid index attached to it.
public record PartitionIndexes(CatalogEditor editor) {
  /// Returns a table's primary key as it would be declared.
  static Constraint primaryKey(TableDescriptor table) {
    return new Constraint(
        new Position(0),
        null,
        new Constraint.Key(
            true,
            false,
            names(table, table.primary().writtenColumns()),
            null,
            new Constraint.IndexParameters(
                names(table, table.primary().include()), List.of(), null)),
        Constraint.Attributes.NONE);
  }

  /// Returns the columns of `DISTRIBUTE BY` of a table with a primary key.
  static List<String> distribution(TableDescriptor table) {
    return names(table, table.primary().columns().subList(0, table.primary().partCount()));
  }

  private static List<String> names(TableDescriptor table, List<Integer> columns) {
    return Lists.map(columns, id -> table.columnById(id).name());
  }

  /// Attaches a partition's equivalent index to the parent's index, creating one if there is none.
  void inherit(PartitionInheritance pair, IndexDescriptor index) {
    TableDescriptor child = editor.snapshot().table(pair.id());
    IndexDescriptor own =
        child.indexes().stream()
            .filter(each ->
                each.isPublic()
                    && child.inheritedFrom(each.id()) == 0
                    && matches(pair, index, each))
            .findFirst()
            .orElseGet(() -> create(pair, index, child));
    editor.put(editor.snapshot().table(child.id()).inheriting(own.id(), index.id()));
  }

  private IndexDescriptor create(
      PartitionInheritance pair, IndexDescriptor index, TableDescriptor child) {
    if (index.primary()) {
      new KeyChanger(editor).add(child, primaryKey(pair.parent()), distribution(pair.parent()));
      return editor.snapshot().table(child.id()).primary();
    }
    IndexDescriptor copy = index.copy(editor.newId(), child.nextIndex(), pair::column);
    List<String> words =
        new ArrayList<>(
            Lists.map(
                copy.parts(),
                part ->
                    part.expression() == null
                        ? child.columnById(part.column()).name()
                        : TextPrinter.columnName(part.expression(), child, editor.snapshot())));
    words.addAll(names(child, copy.include()));
    IndexDescriptor own =
        CreateIndexExecutor.withShardKey(
            child,
            copy.named(
                DefaultObjectNames.relation(
                    editor.snapshot(),
                    child.schema(),
                    List.of(),
                    child.name(),
                    words,
                    index.constraint() ? "key" : "idx")));
    editor.put(
        child.withIndexes(
            PartitionInheritance.appended(child.indexes(), own), child.nextIndex() + 1));
    return own;
  }

  private static boolean matches(
      PartitionInheritance pair, IndexDescriptor index, IndexDescriptor own) {
    return (own.primary() || !index.primary())
        && (own.constraint() || !index.constraint())
        && definition(pair, index.copy(own.id(), own.number(), pair::column))
            .equals(definition(pair, own));
  }

  private static List<Object> definition(PartitionInheritance pair, IndexDescriptor index) {
    return List.of(
        index.unique(),
        index.nullsNotDistinct(),
        index.deferrable(),
        index.local(),
        index.include(),
        new FixedSettings(index.settings()).unusual(),
        index.respelled(_ -> "").parts(),
        Lists.map(index.texts(), pair::meaning));
  }

  /// Drops a partition's index because the parent's index was dropped.
  void drop(int table, int number) {
    TableDescriptor child = editor.snapshot().table(table);
    IndexDescriptor index = Objects.requireNonNull(child.indexNumbered(number));
    new DropExecutor(editor)
        .removeForeignKeysTo(child, index, editor.names().index(child, index), false);
    if (index.primary()) {
      new KeyChanger(editor).drop(child);
    } else {
      new DropExecutor(editor).remove(child, index);
    }
  }

  /// Marks as invalid the indexes that a statement added to a table but not to its partitions.
  void invalidateNew(TableDescriptor was) {
    TableDescriptor table = editor.snapshot().table(was.id());
    editor.put(
        table.withIndexes(
            Lists.map(
                table.indexes(),
                index ->
                    Lists.any(was.indexes(), old -> old.id() == index.id())
                            || (index.primary() && !table.hasPrimaryKey())
                        ? index
                        : index.inState(IndexDescriptor.State.WRITE_ONLY)),
            table.nextIndex()));
  }

  /// Executes `ALTER INDEX … ATTACH PARTITION`.
  public void attach(QualifiedName parentName, QualifiedName name) {
    TableDescriptor parent = tableOf(parentName);
    TableDescriptor child = tableOf(name);
    IndexDescriptor index = Objects.requireNonNull(parent.index(parentName.last()));
    IndexDescriptor own = Objects.requireNonNull(child.index(name.last()));
    if (!parent.partitioned()) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a partitioned index".formatted(index.name()));
    }
    if (child.inheritedFrom(own.id()) == index.id()) {
      return;
    }
    String refusal =
        "cannot attach index \"%s\" as a partition of index \"%s\""
            .formatted(own.name(), index.name());
    if (child.parent() != parent.id()) {
      throw new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, refusal)
          .withDetail(
              "\"%s\" is not a partition of \"%s\".".formatted(child.name(), parent.name()));
    }
    if (child.inheritedFrom(own.id()) != 0
        || editor.snapshot().partitions().indexIn(child, parent, index) != null) {
      throw new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, refusal)
          .withDetail("One of them is already attached to another index.");
    }
    if (!matches(new PartitionInheritance(editor, parent, child.id()), index, own)) {
      throw new SqlError(SqlState.INVALID_OBJECT_DEFINITION, refusal)
          .withDetail("The index definitions do not match.");
    }
    editor.put(child.inheriting(own.id(), index.id()));
    validate(parent, index);
  }

  private TableDescriptor tableOf(QualifiedName index) {
    TableDescriptor table = editor.view().tableOfIndex(index.parts());
    if (table == null) {
      throw DdlErrors.undefinedRelation(index);
    }
    editor.privilegeChecker().requireOwner(table.id());
    return table;
  }

  /// Marks a partitioned index as valid once all partitions have theirs. The table descriptor is
  /// always written, so that two concurrent attachments cannot miss each other.
  private void validate(TableDescriptor table, IndexDescriptor index) {
    boolean complete = InvalidIndexes.arePartitionsValid(table, index, editor.snapshot());
    editor.put(
        complete
            ? table.changingIndex(
                index.number(), each -> each.inState(IndexDescriptor.State.PUBLIC))
            : table);
    if (complete && table.partition() != null) {
      TableDescriptor parent = editor.snapshot().table(table.parent());
      Lists.filter(parent.indexes(), each -> each.id() == table.inheritedFrom(index.id()))
          .forEach(each -> validate(parent, each));
    }
  }
}
