package io.halcyon.sql.ddl;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SkipNotices;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes `DROP`, `RENAME`, `SET SCHEMA` and `COMMENT` for types and domains.
final class TypeEditor {
  private final DdlExecutor ddl;
  private final EnumDdlExecutor types;

  TypeEditor(DdlExecutor ddl) {
    this.ddl = ddl;
    this.types = new EnumDdlExecutor(ddl);
  }

  static boolean edits(ObjectKind kind) {
    return kind == ObjectKind.TYPE || kind == ObjectKind.DOMAIN;
  }

  private static QualifiedName name(ObjectRef object) {
    return switch (object) {
      case ObjectRef.OfType(_, _, var type) -> type.name();
      case ObjectRef.Named(_, _, QualifiedName name) -> name;
      default -> throw SqlError.unsupported("this kind of type", object.at());
    };
  }

  /// Returns the type that a statement refers to.
  UserDefinedType find(ObjectRef object) {
    QualifiedName name = name(object);
    if (object.kind() == ObjectKind.DOMAIN) {
      return DomainDdlExecutor.find(ddl.view(), name);
    }
    UserDefinedType found = ddl.view().userType(name.parts());
    return found == null ? types.find(name) : found;
  }

  String drop(ObjectStatement.Drop drop) {
    List<UserDefinedType> named = new ArrayList<>();
    for (ObjectRef object : drop.objects()) {
      if (drop.ifExists() && ddl.view().type(name(object).parts()) == null) {
        String missing =
            "type \"%s\" does not exist".formatted(String.join(".", name(object).parts()));
        SkipNotices.skip(new SqlError(SqlState.UNDEFINED_OBJECT, missing), ddl.session());
        continue;
      }
      UserDefinedType type = ddl.view().userType(name(object).parts());
      if (drop.kind() == ObjectKind.DOMAIN
          && !(type instanceof DomainDescriptor)
          && ddl.view().type(name(object).parts()) != null) {
        throw new SqlError(
            SqlState.WRONG_OBJECT_TYPE,
            "\"%s\" is not a domain".formatted(String.join(".", name(object).parts())));
      }
      named.add(type == null ? find(object) : type);
    }
    Set<Integer> droppedTogether = Set.copyOf(Lists.map(named, UserDefinedType::id));
    // Dropping one type may cascade to another, so all privileges are checked first.
    named.forEach(each -> ddl.cascadeEffects().runDrop(each.id(), each.schema(), () -> {}));
    ddl.cascadeEffects()
        .run(_ -> {}, () -> named.forEach(each -> remove(each, drop.cascade(), droppedTogether)));
    return "DROP " + drop.kind().words();
  }

  /// Removes a type, unless a cascade has already removed it.
  ///
  /// @param cascade whether to also drop the columns, views and domains that use it
  /// @param droppedTogether objects that are removed in the same statement
  void remove(UserDefinedType type, boolean cascade, Set<Integer> droppedTogether) {
    if (ddl.snapshot().find(type.id()) == null) {
      return;
    }
    List<String> dependents =
        new FunctionEditor(ddl)
            .removeWith(
                type.id(), each -> each.has(type), "type " + type.name(), cascade, droppedTogether);
    for (Descriptor other : ddl.snapshot().dependents(type.id())) {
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
                  ddl,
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
    ddl.transaction().edit().remove(type.id());
  }

  private static boolean isBuiltOn(UserDefinedType built, UserDefinedType type) {
    return (built instanceof DomainDescriptor domain && type.is(domain.type()))
        || (built instanceof CompositeDescriptor composite && composite.has(type));
  }

  private List<String> dependents(UserDefinedType type) {
    List<String> dependents = new ArrayList<>();
    String on = " depends on type " + type.name();
    for (Descriptor other : ddl.snapshot().dependents(type.id())) {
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
    for (Descriptor other : ddl.snapshot().dependents(type.id())) {
      if (ddl.snapshot().find(other.id()) == null) {
        continue; // already dropped by a cascade
      }
      if (other instanceof Relation relation && reads(relation, type)) {
        new DropExecutor(ddl).cascadeTo(relation, Set.of());
      }
      if (other instanceof DomainDescriptor domain && type.is(domain.type())) {
        ddl.recordCascade("type " + domain.name());
        remove(domain, true, droppedTogether);
      }
      // The whole composite type is dropped; PostgreSQL drops only the attribute.
      if (other instanceof CompositeDescriptor composite && composite.has(type)) {
        ddl.recordCascade("composite type " + composite.name());
        remove(composite, true, droppedTogether);
      }
    }
    for (TableDescriptor table : ddl.snapshot().tablesUsing(type)) {
      for (ColumnDescriptor column : table.columns()) {
        if (type.is(column.declaredType())) {
          ddl.recordCascade("column %s of table %s".formatted(column.name(), table.name()));
          removeColumn(table, column);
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
    CatalogView view = SystemTables.viewForStoredSql(ddl.snapshot());
    return typeNames.stream()
        .filter(name -> !Objects.equals(view.type(name), Catalog.BUILT_IN.type(name)))
        .map(view::userType)
        .anyMatch(meant -> meant != null && meant.id() == type.id());
  }

  void removeColumn(TableDescriptor table, ColumnDescriptor column) {
    if (!(ddl.snapshot().find(table.id()) instanceof TableDescriptor now)
        || !Lists.any(now.columns(), each -> each.id() == column.id())) {
      return; // already dropped with the parent's column
    }
    Position at = new Position(0);
    QualifiedName name =
        new QualifiedName(at, List.of(ddl.snapshot().schemaName(table.schema()), table.name()));
    AlterAction drop = new AlterAction.DropColumn(at, false, column.name(), true);
    var _ =
        new AlterTableExecutor(ddl)
            .alter(
                new TableStatement.AlterTable(
                    at, ObjectKind.TABLE, false, name, true, List.of(drop)));
  }

  String rename(ObjectStatement.Rename rename) {
    UserDefinedType type = find(rename.object());
    if (rename.part() != null) {
      String constraint = rename.part().name();
      types.putChanged(
          new DomainDdlExecutor(ddl)
              .renamed((DomainDescriptor) type, constraint, rename.newName()));
    } else {
      types.requireNameUnused(type.schema(), rename.newName());
      requireUnnamed(type, rename.at());
      types.putChanged(type.named(type.schema(), rename.newName()));
    }
    return "ALTER " + rename.object().kind().words();
  }

  String move(ObjectStatement.SetSchema move, SchemaDescriptor place) {
    UserDefinedType type = find(move.object());
    if (type.schema() != place.id()) {
      types.requireNameUnused(place.id(), type.name());
      requireUnnamed(type, move.at());
      types.putChanged(type.named(place.id(), type.name()));
    }
    return "ALTER " + move.object().kind().words();
  }

  String comment(ObjectRef object, @Nullable String text) {
    ddl.transaction().edit().put(find(object).commented(text));
    return "COMMENT";
  }

  /// Requires that no stored expression names the type, because its text would no longer resolve.
  private void requireUnnamed(UserDefinedType type, Position at) {
    for (Descriptor other : ddl.snapshot().dependents(type.id())) {
      if (Dependencies.names(other, type)) {
        throw SqlError.unsupported(
            "renaming type \"%s\", which an expression of \"%s\" names"
                .formatted(type.name(), other.name()),
            at);
      }
    }
  }
}
