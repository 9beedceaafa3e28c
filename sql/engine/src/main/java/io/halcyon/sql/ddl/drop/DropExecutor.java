package io.halcyon.sql.ddl.drop;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.auth.role.Owners;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.PartitionTrees;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.publication.PublicationDdlExecutor;
import io.halcyon.sql.ddl.publication.PublishedColumns;
import io.halcyon.sql.ddl.routine.PolicyDdlExecutor;
import io.halcyon.sql.ddl.routine.TriggerDdlExecutor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/// Executes `DROP` for schemas, relations and indexes, and `DROP OWNED`.
public final class DropExecutor {
  /// Object kinds that have no built-in objects and cannot be created, so `IF EXISTS` always skips
  /// them.
  private static final Set<ObjectKind> UNSUPPORTED =
      EnumSet.of(
          ObjectKind.EVENT_TRIGGER,
          ObjectKind.FOREIGN_DATA_WRAPPER,
          ObjectKind.FOREIGN_TABLE,
          ObjectKind.RULE,
          ObjectKind.SERVER,
          ObjectKind.STATISTICS);

  private final CatalogEditor editor;

  public DropExecutor(CatalogEditor editor) {
    this.editor = editor;
  }

  public String drop(ObjectStatement.Drop drop) {

    if (drop.ifExists() && UNSUPPORTED.contains(drop.kind())) {
      drop.objects().forEach(this::skipUnsupported);
      return "DROP " + drop.kind().words();
    }
    // Duplicates are removed: a repeated name would resolve to the next match on the search path.
    for (ObjectRef object :
        drop.objects().stream()
            .distinct()
            .sorted(
                Comparator.comparingInt((ObjectRef each) -> -memberCount(each))
                    .thenComparingInt(each -> -depth(each)))
            .toList()) {
      if (!(object instanceof ObjectRef.Named(_, _, QualifiedName name))) {
        throw SqlError.unsupported("DROP " + drop.kind().words(), drop.at());
      }
      switch (drop.kind()) {
        case SCHEMA -> dropSchema(name, drop);
        case INDEX -> dropIndex(name, drop);
        case TABLE, VIEW, MATERIALIZED_VIEW, SEQUENCE -> dropRelation(name, drop);
        default -> throw SqlError.unsupported("DROP " + drop.kind().words(), drop.at());
      }
    }
    return "DROP " + drop.kind().words();
  }

  private void skipUnsupported(ObjectRef object) {
    String name =
        switch (object) {
          case ObjectRef.Named named -> named.name().last();
          case ObjectRef.OnTable rule -> rule.name();
          default -> throw SqlError.unsupported("DROP " + object.kind().words(), object.at());
        };
    String kind = object.kind().words().toLowerCase(Locale.ROOT);
    editor.skipOrThrow(
        true,
        new SqlError(SqlState.UNDEFINED_OBJECT, "%s \"%s\" does not exist".formatted(kind, name)));
  }

  /// Returns the depth in a partition hierarchy. Partitions are dropped before their parents,
  /// because dropping a parent also drops its partitions.
  private int depth(ObjectRef object) {
    return object instanceof ObjectRef.Named(_, _, QualifiedName name)
            && editor.view().find(name.parts()) instanceof TableDescriptor table
        ? editor.snapshot().partitions().ancestors(table).size()
        : 0;
  }

  /// Returns how many row types a relation's row type contains. A relation is dropped before those
  /// whose row types its columns have.
  private int memberCount(ObjectRef object) {
    SqlType rows =
        object instanceof ObjectRef.Named(_, _, QualifiedName name)
                && editor.view().find(name.parts()) instanceof TableDescriptor table
            ? RowTypes.of(table, editor.snapshot())
            : null;
    return rows == null
        ? 0
        : Lists.filter(
                rows.withMembers(),
                each -> each.isComposite() && !each.is(rows) && RowTypes.relation(each.oid()) != 0)
            .size();
  }

  /// Executes `DROP OWNED`: drops relations first, then the types of their columns, then the
  /// schemas of both.
  public String dropOwned(RoleStatement.DropOwned drop) {
    List<Descriptor> owned = Owners.revokeAll(editor.transaction(), editor.session(), drop.roles());
    new PolicyDdlExecutor(editor).removeRoles(drop.roles());
    editor
        .cascadeEffects()
        .run(
            user -> owned.forEach(each -> user.requireOwner(each.id())),
            () -> removeOwned(owned, drop));
    return "DROP OWNED";
  }

  private void removeOwned(List<Descriptor> owned, RoleStatement.DropOwned drop) {
    for (Descriptor object : owned) {
      if (object instanceof PublicationDescriptor publication) {
        new PublicationDdlExecutor(editor).remove(publication);
      }
    }
    removeAll(owned, drop.cascade());
    for (Descriptor object : owned) {
      if (object instanceof SchemaDescriptor place) {
        remove(place, drop.cascade());
      }
    }
  }

  /// Removes the relations, functions, types and collations among `objects`, which may depend on
  /// each other.
  private void removeAll(List<Descriptor> objects, boolean cascade) {
    Set<Integer> droppedTogether = new HashSet<>();
    objects.forEach(object -> droppedTogether.add(object.id()));
    for (Descriptor object : objects) {
      if (editor.snapshot().find(object.id()) instanceof Relation relation) {
        remove(relation, cascade, droppedTogether);
      }
    }
    for (Descriptor object : objects) {
      if (object instanceof CustomObject custom) {
        new CustomObjectRemover(editor).remove(custom, cascade, droppedTogether);
      }
    }
    for (Descriptor object : objects) {
      if (editor.snapshot().find(object.id()) instanceof FunctionDescriptor function) {
        new FunctionRemover(editor).remove(function, cascade, droppedTogether);
      }
    }
    // Descending ids: a domain is always newer than its base type.
    for (Descriptor object :
        objects.stream().sorted(Comparator.comparingInt(each -> -each.id())).toList()) {
      if (editor.snapshot().find(object.id()) instanceof UserDefinedType type) {
        new TypeRemover(editor).remove(type, cascade, droppedTogether);
      }
    }
    for (Descriptor object : objects) {
      if (object instanceof CollationDescriptor collation) {
        new CollationRemover(editor).remove(collation, cascade, droppedTogether);
      }
    }
  }

  private void dropRelation(QualifiedName name, ObjectStatement.Drop drop) {
    String kind = drop.kind().words().toLowerCase(Locale.ROOT);
    Relation found = editor.view().find(name.parts());
    if (found == null) {
      editor.skipOrThrow(
          drop.ifExists(),
          new SqlError(
              SqlState.UNDEFINED_TABLE,
              "%s \"%s\" does not exist".formatted(kind, String.join(".", name.parts()))));
      return;
    }
    if (found.statedAs() != drop.kind()) {
      String other = found.statedAs().words();
      throw new SqlError(
              SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a %s".formatted(name.last(), kind))
          .withHint("Use DROP %s to remove a %s.".formatted(other, other.toLowerCase(Locale.ROOT)));
    }
    Set<Integer> droppedTogether = new HashSet<>();
    for (ObjectRef object : drop.objects()) {
      if (object instanceof ObjectRef.Named(_, _, QualifiedName other)) {
        Relation also = editor.view().find(other.parts());
        if (also != null) {
          droppedTogether.add(also.id());
        }
        if (also instanceof TableDescriptor table) {
          editor
              .snapshot()
              .partitions()
              .descendants(table)
              .forEach(each -> droppedTogether.add(each.id()));
        }
      }
    }
    editor
        .cascadeEffects()
        .runDrop(
            found.id(),
            found.schema(),
            () -> {
              if (found instanceof SequenceDescriptor) {
                editor.transaction().lockSequenceExclusive(found.id());
              }
              remove(found, drop.cascade(), droppedTogether);
            });
  }

  /// Removes a relation with its partitions and owned sequences.
  ///
  /// @param droppedTogether relations that are removed in the same statement
  public void remove(Relation relation, boolean cascade, Set<Integer> droppedTogether) {
    if (!(relation instanceof TableDescriptor table)
        || (!table.partitioned() && table.partition() == null)) {
      removeOne(relation, cascade, droppedTogether);
      return;
    }
    PartitionTrees trees = editor.snapshot().partitions();
    List<TableDescriptor> subtree = trees.subtree(table);
    Set<Integer> all = new HashSet<>(droppedTogether);
    subtree.forEach(each -> all.add(each.id()));
    String what = editor.names().relation(table);
    List<String> dependents = new ArrayList<>();
    for (TableDescriptor ancestor :
        Lists.filter(trees.ancestors(table), each -> !all.contains(each.id()))) {
      for (TableDescriptor child :
          Lists.filter(
              editor.snapshot().referring(ancestor.id()), each -> !all.contains(each.id()))) {
        removeOrListForeignKeys(
            child, key -> key.table() == ancestor.id(), what, cascade, dependents);
      }
    }
    requireNoDependents(dependents, what);
    subtree.reversed().forEach(each -> removeOne(each, cascade, all));
  }

  private void removeOne(Relation relation, boolean cascade, Set<Integer> droppedTogether) {
    // The row type of a view cannot be resolved once the type of one of its columns is gone.
    for (Descriptor other : editor.snapshot().dependents(relation.id())) {
      if (droppedTogether.contains(other.id())
          && editor.snapshot().find(other.id()) instanceof ViewDescriptor view
          && Lists.any(view.types(), type -> RowTypes.relation(type) == relation.id())) {
        remove(view, cascade, droppedTogether);
      }
    }
    String what = editor.names().relation(relation);
    Set<Integer> together = includingView(droppedTogether, relation);
    List<String> dependents = new ArrayList<>();
    for (TableDescriptor child : editor.snapshot().referring(relation.id())) {
      if (child.id() != relation.id() && !droppedTogether.contains(child.id())) {
        removeOrListForeignKeys(
            child, key -> key.table() == relation.id(), what, cascade, dependents);
      }
    }
    dependents.addAll(
        new DependentTexts(editor, cascade, droppedTogether)
            .including(relation.id())
            .remove(relation.id(), what));
    dependents.addAll(
        new FunctionRemover(editor)
            .removeWith(
                relation.id(),
                each -> each.relations().contains(relation.id()),
                what,
                cascade,
                together));
    dependents.addAll(
        new TypeRemover(editor).removeUsers((Descriptor) relation, cascade, together));
    requireNoDependents(dependents, what);
    if (editor.snapshot().find(relation.id()) == null) {
      return; // dropped with a view whose row type it has
    }
    editor.transaction().edit().remove(relation.id());
    for (SequenceDescriptor sequence : editor.snapshot().sequencesOf(relation.id())) {
      remove(sequence, cascade, droppedTogether);
    }
    if (relation instanceof TableDescriptor table) {
      editor.transaction().storages().drop(table);
    }
  }

  /// Adds a view to the set of objects being dropped. This stops cycles: the view may itself
  /// mention a relation that reads it.
  private static Set<Integer> includingView(Set<Integer> droppedTogether, Relation relation) {
    if (relation.query() == null || droppedTogether.contains(relation.id())) {
      return droppedTogether;
    }
    Set<Integer> all = new HashSet<>(droppedTogether);
    all.add(relation.id());
    return all;
  }

  static void requireNoDependents(List<String> dependents, String of) {
    if (!dependents.isEmpty()) {
      throw DdlErrors.hasDependents(of, dependents);
    }
  }

  /// Removes the sequences owned by a dropped column.
  public void removeSequences(int table, int column, boolean cascade) {
    for (SequenceDescriptor sequence : editor.snapshot().sequencesOf(table)) {
      if (sequence.ownerColumn() == column) {
        remove(sequence, cascade, Set.of());
      }
    }
  }

  /// Removes the foreign keys and the stored SQL that depend on an index that is being dropped.
  ///
  /// @param part describes the index or its constraint in messages
  /// @throws SqlError 2BP01 if there are any and `cascade` is false
  public void removeForeignKeysTo(
      TableDescriptor table, IndexDescriptor index, String part, boolean cascade) {
    String needed = editor.names().index(table, index);
    List<String> dependents =
        removeOrListForeignKeysTo(table, key -> key.index() == index.number(), needed, cascade);
    Reference reference = new Reference(Reference.Kind.INDEX, table.id(), index.id());
    var texts = new DependentTexts(editor, cascade, Set.of());
    // Only a function can name the constraint, in ON CONFLICT.
    dependents.addAll(
        texts.removeTexts(
            table.id(), text -> isOfFunction(text) && refersTo(text, reference), part));
    dependents.addAll(
        texts.removeTexts(
            table.id(), text -> !isOfFunction(text) && refersTo(text, reference), needed));
    requireNoDependents(dependents, part);
  }

  private static boolean isOfFunction(StoredText text) {
    return text.owner() instanceof FunctionDescriptor;
  }

  private boolean refersTo(StoredText text, Reference reference) {
    return editor.snapshot().references().of(text).contains(reference);
  }

  /// Removes the views, policies and functions that group a table by its primary key.
  public void removeGroupingsBy(TableDescriptor table) {
    var _ =
        new DependentTexts(editor, true, Set.of())
            .remove(
                table.id(),
                each -> each.kind() == Reference.Kind.PRIMARY_KEY,
                editor.names().relation(table));
  }

  /// Removes the dependents of a column that is being dropped: referencing foreign keys, triggers,
  /// entries in publications, and what reads it in its SQL. Its table's checks and indexes are left
  /// to the caller.
  ///
  /// @throws SqlError 2BP01 if there are any and `cascade` is false
  public void removeDependentsOf(TableDescriptor table, ColumnDescriptor column, boolean cascade) {
    String part = editor.names().column(table, column.name());
    List<String> dependents =
        removeOrListForeignKeysTo(
            table, key -> key.referenced().contains(column.id()), part, cascade);
    dependents.addAll(
        new TriggerDdlExecutor(editor).removeDependentsOf(table, column, part, cascade));
    dependents.addAll(
        new PublishedColumns(editor, table).removeDependentsOf(column, part, cascade));
    List<StoredText> texts =
        Lists.filter(
            editor.snapshot().references().textsReading(table.id(), column.id()),
            text ->
                text.owner().id() != table.id()
                    || text.kind().isPolicy()
                    || text.kind() == StoredText.Kind.COLUMN_DEFAULT);
    dependents.addAll(
        new DependentTexts(editor, cascade, Set.of())
            .removeTexts(table.id(), text -> Lists.any(texts, text::isSameAs), part));
    requireNoDependents(dependents, part);
  }

  /// Removes the matching foreign keys that reference a table if `cascade` is set; otherwise
  /// returns their descriptions.
  private List<String> removeOrListForeignKeysTo(
      TableDescriptor table,
      Predicate<ForeignKeyDescriptor> needing,
      String needed,
      boolean cascade) {
    List<String> dependents = new ArrayList<>();
    for (TableDescriptor child : editor.snapshot().referring(table.id())) {
      removeOrListForeignKeys(
          child,
          key -> key.table() == table.id() && needing.test(key),
          needed,
          cascade,
          dependents);
    }
    return dependents;
  }

  private void removeOrListForeignKeys(
      TableDescriptor table,
      Predicate<ForeignKeyDescriptor> needing,
      String dropped,
      boolean cascade,
      List<String> dependents) {
    List<ForeignKeyDescriptor> kept = new ArrayList<>();
    for (ForeignKeyDescriptor key : table.foreignKeys()) {
      String what = editor.names().part("constraint", key.name(), table);
      if (!needing.test(key)) {
        kept.add(key);
      } else if (cascade) {
        editor.cascadeEffects().recordDrop(what);
      } else {
        dependents.add(what + " depends on " + dropped);
      }
    }
    if (cascade && kept.size() < table.foreignKeys().size()) {
      editor.transaction().edit().put(table.withForeignKeys(kept).next());
    }
  }

  private void dropSchema(QualifiedName name, ObjectStatement.Drop drop) {
    SchemaDescriptor found = editor.snapshot().schema(name.last());
    if (found == null) {
      editor.skipOrThrow(
          drop.ifExists(),
          new SqlError(
              SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(name.last())));
      return;
    }
    editor.cascadeEffects().runAlter(found.id(), () -> remove(found, drop.cascade()));
  }

  private void remove(SchemaDescriptor found, boolean cascade) {
    List<Descriptor> inside = editor.snapshot().inSchema(found.id());
    if (!inside.isEmpty() && !cascade) {
      throw new SqlError(
              SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop schema %s because other objects depend on it".formatted(found.name()))
          .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    for (Descriptor object : inside) {
      if (!(object instanceof SequenceDescriptor sequence && sequence.ownerTable() != 0)) {
        editor.cascadeEffects().recordDrop(editor.names().of(object));
      }
    }
    removeAll(inside, true);
    new PublicationDdlExecutor(editor).removeSchema(found);
    if (found.id() == SchemaDescriptor.PUBLIC.id()) {
      editor.transaction().edit().put(editor.snapshot().database().withoutImpliedPublic());
    }
    editor.transaction().edit().remove(found.id());
  }

  private void dropIndex(QualifiedName name, ObjectStatement.Drop drop) {
    TableDescriptor table = editor.view().tableOfIndex(name.parts());
    if (table == null) {
      editor.skipOrThrow(
          drop.ifExists(),
          new SqlError(
              SqlState.UNDEFINED_OBJECT, "index \"%s\" does not exist".formatted(name.last())));
      return;
    }
    IndexDescriptor index = java.util.Objects.requireNonNull(table.index(name.last()));
    if (index.constraint() || index.primary()) {
      throw new SqlError(
              SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop index %s because constraint %s on table %s requires it"
                  .formatted(index.name(), index.name(), table.name()))
          .withHint(
              "You can drop constraint %s on table %s instead."
                  .formatted(index.name(), table.name()));
    }
    Runnable removal =
        () -> {
          removeForeignKeysTo(table, index, editor.names().index(table, index), drop.cascade());
          remove(editor.snapshot().table(table.id()), index);
        };
    editor.cascadeEffects().runDrop(table.id(), table.schema(), removal);
  }

  /// Removes an index of a table.
  public void remove(TableDescriptor table, IndexDescriptor index) {
    List<IndexDescriptor> kept = new ArrayList<>(table.indexes());
    kept.remove(index);
    editor.transaction().edit().put(table.withIndexes(kept, table.nextIndex()).next());
    editor.transaction().storages().drop(table, index);
  }

  /// Drops a column because an object that it needs is being dropped.

  void removeColumn(TableDescriptor table, ColumnDescriptor column) {
    if (!(editor.snapshot().find(table.id()) instanceof TableDescriptor now)
        || !Lists.any(now.columns(), each -> each.id() == column.id())) {
      return; // already dropped with the parent's column
    }
    Position at = new Position(0);
    QualifiedName name =
        new QualifiedName(at, List.of(editor.snapshot().schemaName(table.schema()), table.name()));
    AlterAction drop = new AlterAction.DropColumn(at, false, column.name(), true);
    editor.runSubcommand(
        new TableStatement.AlterTable(at, ObjectKind.TABLE, false, name, true, List.of(drop)));
  }
}
