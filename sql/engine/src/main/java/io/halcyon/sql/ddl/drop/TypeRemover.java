package io.halcyon.sql.ddl.drop;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SkipNotices;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.type.TypeEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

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
    List<String> dependents =
        new FunctionRemover(editor)
            .removeWith(
                type.id(), each -> each.has(type), "type " + type.name(), cascade, droppedTogether);
    for (Descriptor other : editor.snapshot().dependents(type.id())) {
      if (other instanceof UserDefinedType built
          && droppedTogether.contains(built.id())
          && isBuiltOn(built, type)) {
        remove(built, cascade, droppedTogether);
      }
    }
    if (cascade) {
      removeDependents(type, droppedTogether);
    }
    dependents.addAll(dependents(type));
    // The default of a column of this type is dropped with the column.
    if (dependents.isEmpty()) {
      dependents.addAll(
          new DependentExpressions(
                  editor,
                  text ->
                      Dependencies.names(text, type)
                          && means(StoredSql.typeNames(StoredSql.parse(text)), type),
                  cascade)
              .removeAll(type.id(), "type " + type.name(), droppedTogether));
    }
    if (!dependents.isEmpty()) {
      throw new SqlError(
              SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop type %s because other objects depend on it".formatted(type.name()))
          .withDetail(String.join("\n", dependents))
          .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    editor.transaction().edit().remove(type.id());
  }

  private static boolean isBuiltOn(UserDefinedType built, UserDefinedType type) {
    return (built instanceof DomainDescriptor domain && type.is(domain.type()))
        || (built instanceof CompositeDescriptor composite && composite.has(type));
  }

  private List<String> dependents(UserDefinedType type) {
    List<String> dependents = new ArrayList<>();
    String on = " depends on type " + type.name();
    for (Descriptor other : editor.snapshot().dependents(type.id())) {
      if (other instanceof Relation relation && reads(relation, type)) {
        dependents.add(relation.described() + on);
      }
      if (other instanceof DomainDescriptor domain && type.is(domain.type())) {
        dependents.add("type " + domain.name() + on);
        dependents.addAll(dependents(domain));
      }
      if (other instanceof CompositeDescriptor composite && composite.has(type)) {
        dependents.add("composite type " + composite.name() + on);
      }
      if (other instanceof TableDescriptor table) {
        for (ColumnDescriptor column : table.columns()) {
          if (type.is(column.declaredType())) {
            dependents.add("column %s of table %s".formatted(column.name(), table.name()) + on);
          }
        }
      }
    }
    return dependents;
  }

  private void removeDependents(UserDefinedType type, Set<Integer> droppedTogether) {
    for (Descriptor other : editor.snapshot().dependents(type.id())) {
      if (editor.snapshot().find(other.id()) == null) {
        continue; // already dropped by a cascade
      }
      if (other instanceof Relation relation && reads(relation, type)) {
        new DropExecutor(editor).cascadeTo(relation, Set.of());
      }
      if (other instanceof DomainDescriptor domain && type.is(domain.type())) {
        editor.cascadeEffects().recordDrop("type " + domain.name());
        remove(domain, true, droppedTogether);
      }
      // The whole composite type is dropped; PostgreSQL drops only the attribute.
      if (other instanceof CompositeDescriptor composite && composite.has(type)) {
        editor.cascadeEffects().recordDrop("composite type " + composite.name());
        remove(composite, true, droppedTogether);
      }
    }
    for (TableDescriptor table : editor.snapshot().tablesUsing(type)) {
      for (ColumnDescriptor column : table.columns()) {
        if (type.is(column.declaredType())) {
          editor
              .cascadeEffects()
              .recordDrop("column %s of table %s".formatted(column.name(), table.name()));
          new DropExecutor(editor).removeColumn(table, column);
        }
      }
    }
  }

  private boolean reads(Relation relation, UserDefinedType type) {
    String query = relation.query();
    boolean returns =
        (relation instanceof ViewDescriptor view && view.types().stream().anyMatch(type::is))
            || (relation instanceof TableDescriptor table
                && table.columns().stream().anyMatch(type::isUsedBy));
    return query != null
        && (returns
            || (Dependencies.names(query, type)
                && means(StoredSql.typeNames((Query) Parser.parse(query).getFirst()), type)));
  }

  /// Returns whether one of the names resolves to the type. A textual match is not enough: any user
  /// could then drop others' views through a type named like one of their columns.
  private boolean means(List<List<String>> typeNames, UserDefinedType type) {
    CatalogView view = SystemTables.viewForStoredSql(editor.snapshot());
    return typeNames.stream()
        .filter(name -> !Objects.equals(view.type(name), Catalog.BUILT_IN.type(name)))
        .map(view::userType)
        .anyMatch(meant -> meant != null && meant.id() == type.id());
  }
}
