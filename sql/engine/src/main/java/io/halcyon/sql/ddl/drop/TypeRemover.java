package io.halcyon.sql.ddl.drop;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.MultirangeDescriptor;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TypeUsers;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SkipNotices;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.type.CompositeTypeDdlExecutor;
import io.halcyon.sql.ddl.type.TypeEditor;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;

/// Drops types and domains, with the objects that use them.
public record TypeRemover(CatalogEditor editor) {

  public String drop(ObjectStatement.Drop drop) {
    List<UserDefinedType> named = new ArrayList<>();
    for (ObjectRef object : drop.objects()) {
      if (drop.ifExists() && editor.view().type(TypeEditor.name(object).parts()) == null) {
        String missing =
            "type \"%s\" does not exist"
                .formatted(String.join(".", TypeEditor.name(object).parts()));
        SkipNotices.skip(new SqlError(SqlState.UNDEFINED_OBJECT, missing), editor.session());
        continue;
      }
      UserDefinedType type = editor.view().userType(TypeEditor.name(object).parts());
      if (drop.kind() == ObjectKind.DOMAIN
          && !(type instanceof DomainDescriptor)
          && editor.view().type(TypeEditor.name(object).parts()) != null) {
        throw new SqlError(
            SqlState.WRONG_OBJECT_TYPE,
            "\"%s\" is not a domain".formatted(String.join(".", TypeEditor.name(object).parts())));
      }
      if (type instanceof MultirangeDescriptor multirange
          && editor.snapshot().find(multirange.rangeId()) instanceof RangeDescriptor range) {
        throw new SqlError(
                SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                "cannot drop type %s because type %s requires it"
                    .formatted(type.name(), range.name()))
            .withHint("You can drop type %s instead.".formatted(range.name()));
      }
      named.add(type == null ? new TypeEditor(editor).find(object) : type);
    }
    Set<Integer> droppedTogether = Set.copyOf(Lists.map(named, UserDefinedType::id));
    // Dropping one type may cascade to another, so all privileges are checked first.
    named.forEach(each -> editor.cascadeEffects().runDrop(each.id(), each.schema(), () -> {}));
    editor
        .cascadeEffects()
        .run(_ -> {}, () -> named.forEach(each -> remove(each, drop.cascade(), droppedTogether)));
    return "DROP " + drop.kind().words();
  }

  /// Removes a type, unless a cascade has already removed it.
  ///
  /// @param cascade whether to also drop the columns, views and domains that use it
  /// @param droppedTogether objects that are removed in the same statement
  void remove(UserDefinedType type, boolean cascade, Set<Integer> droppedTogether) {
    if (editor.snapshot().find(type.id()) == null) {
      return;
    }
    if (type instanceof MultirangeDescriptor multirange) {
      remove(definition(multirange.rangeId()), cascade, droppedTogether);
      return;
    }
    List<Integer> ids =
        type instanceof RangeDescriptor range
            ? List.of(range.id(), range.multirangeId())
            : List.of(type.id());
    ids.forEach(id -> release(definition(id), cascade, droppedTogether));
    editor.transaction().edit().removeAll(ids);
  }

  private UserDefinedType definition(int id) {
    return Objects.requireNonNull(editor.snapshot().definitionOf(id));
  }

  /// Removes the dependents of a type with `cascade`, and otherwise requires that there are none.
  private void release(UserDefinedType type, boolean cascade, Set<Integer> droppedTogether) {
    String what = editor.names().of(type);
    List<String> dependents =
        new FunctionRemover(editor)
            .removeWith(type.id(), each -> each.has(type), what, cascade, droppedTogether);
    for (Descriptor other : editor.snapshot().dependents(type.id())) {
      if (editor.snapshot().find(other.id()) instanceof Relation view && reads(view, type)) {
        dependents.addAll(
            new DependentTexts(editor, cascade, Set.of()).removeWhole((Descriptor) view, what));
      }
    }
    // A table is bound when it loses a column, and its row constructors still have the attributes.
    List<Runnable> attributeDrops = new ArrayList<>();
    dependents.addAll(removeUsers(type, cascade, droppedTogether, attributeDrops::add));
    dependents.addAll(
        new DependentTexts(editor, cascade, droppedTogether)
            .including(type.id())
            .removeTexts(type.id(), text -> !goesWithUser(text, type), what));
    attributeDrops.forEach(Runnable::run);
    DropExecutor.requireNoDependents(dependents, what);
  }

  /// Returns whether a text is dropped with a column or domain of a type: as its default, or as a
  /// check or index over it.
  private boolean goesWithUser(StoredText text, UserDefinedType type) {
    if (!(text.owner() instanceof TableDescriptor table)) {
      return text.owner() instanceof DomainDescriptor domain && type.is(domain.type());
    }
    if (text.kind() == StoredText.Kind.COLUMN_DEFAULT) {
      return type.isUsedBy(table.columnById(text.slot().id()));
    }
    List<Reference> references = editor.snapshot().references().of(text);
    return (text.kind() == StoredText.Kind.CHECK || text.kind().isIndex())
        && Lists.any(
            Lists.filter(table.columns(), type::isUsedBy),
            column -> Lists.any(references, each -> each.isColumn(table.id(), column.id())));
  }

  /// Removes the columns, attributes and types that are built from a type, or from the row type of
  /// a relation. Without `cascade`, returns the descriptions of those that stay.
  List<String> removeUsers(Descriptor type, boolean cascade, Set<Integer> droppedTogether) {
    return removeUsers(type, cascade, droppedTogether, Runnable::run);
  }

  /// @param attributeDrops runs the removal of an attribute
  private List<String> removeUsers(
      Descriptor type, boolean cascade, Set<Integer> droppedTogether, Executor attributeDrops) {
    List<Integer> oids = TypeUsers.oidsOf(type);
    List<String> dependents = new ArrayList<>();
    for (Descriptor found : new TypeUsers(editor.snapshot()).direct(type)) {
      Descriptor user = editor.snapshot().find(found.id());
      boolean together = droppedTogether.contains(found.id());
      Map<String, Runnable> uses = new LinkedHashMap<>();
      switch (user) {
        case MultirangeDescriptor _ -> {}
        case UserDefinedType built when together -> remove(built, cascade, droppedTogether);
        case TableDescriptor table when together ->
            new DropExecutor(editor).remove(table, cascade, droppedTogether);
        case CompositeDescriptor composite -> {
          for (var each :
              Lists.filter(composite.attributes(), field -> oids.contains(field.type()))) {
            uses.put(
                editor.names().attribute(composite, each.name()),
                () -> attributeDrops.execute(() -> removeAttribute(composite.id(), each.name())));
          }
        }
        case UserDefinedType built ->
            uses.put(editor.names().of(built), () -> remove(built, true, droppedTogether));
        case TableDescriptor table -> {
          for (ColumnDescriptor column :
              Lists.filter(table.columns(), each -> oids.contains(each.declaredType()))) {
            if (table.query() == null && !isInPartitionKey(table, column)) {
              uses.put(
                  editor.names().column(table, column.name()),
                  () -> new DropExecutor(editor).removeColumn(table, column));
            } else if (table.query() == null || type instanceof Relation) {
              uses.put(
                  editor.names().relation(table),
                  () -> new DropExecutor(editor).remove(table, true, droppedTogether));
            }
          }
        }
        case null, default -> {}
      }
      uses.forEach((described, removal) -> {
        if (cascade) {
          editor.cascadeEffects().recordDrop(described);
          removal.run();
        } else {
          dependents.add(described + " depends on " + editor.names().type(type));
        }
      });
      if (!cascade
          && !uses.isEmpty()
          && (user instanceof DomainDescriptor || user instanceof RangeDescriptor)) {
        dependents.addAll(removeUsers(user, false, Set.of()));
      }
    }
    return dependents;
  }

  /// As in PostgreSQL, a table is dropped with a column of its partition key.
  private boolean isInPartitionKey(TableDescriptor table, ColumnDescriptor column) {
    PartitionKey key = table.partitionKey();
    return key != null
        && (Lists.any(key.parts(), part -> part.column() == column.id())
            || Lists.any(
                editor.snapshot().references().textsReading(table.id(), column.id()),
                text -> text.kind() == StoredText.Kind.PARTITION_KEY));
  }

  void removeAttribute(int composite, String name) {
    if (editor.snapshot().find(composite) instanceof CompositeDescriptor type) {
      editor.put(new CompositeTypeDdlExecutor(editor).without(type, name));
    }
  }

  private boolean reads(Relation relation, UserDefinedType type) {
    boolean returns =
        (relation instanceof ViewDescriptor view && view.types().stream().anyMatch(type::is))
            || (relation instanceof TableDescriptor table
                && table.columns().stream().anyMatch(type::isUsedBy));
    StoredText.Slot query = StoredText.Slot.of(StoredText.Kind.QUERY, 0);
    return relation.query() != null
        && (returns
            || Lists.any(
                editor.snapshot().references().of(relation.id(), query),
                each -> each.id() == type.id()));
  }
}
