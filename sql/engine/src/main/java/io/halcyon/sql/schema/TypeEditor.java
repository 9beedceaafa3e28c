package io.halcyon.sql.schema;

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
import io.halcyon.sql.catalog.OwnType;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.Skips;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.system.SystemTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes `DROP`, `RENAME`, `SET SCHEMA` and `COMMENT` for types and domains.
final class TypeEditor {
  private final Schema schema;
  private final EnumMaker types;

  TypeEditor(Schema schema) {
    this.schema = schema;
    this.types = new EnumMaker(schema);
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
  OwnType find(ObjectRef object) {
    QualifiedName name = name(object);
    if (object.kind() == ObjectKind.DOMAIN) {
      return DomainMaker.find(schema.view(), name);
    }
    OwnType found = schema.view().ownType(name.parts());
    return found == null ? types.find(name) : found;
  }

  String drop(ObjectStatement.Drop drop) {
    List<OwnType> named = new ArrayList<>();
    for (ObjectRef object : drop.objects()) {
      if (drop.ifExists() && schema.view().type(name(object).parts()) == null) {
        String missing =
            "type \"%s\" does not exist".formatted(String.join(".", name(object).parts()));
        Skips.skip(new SqlError(SqlState.UNDEFINED_OBJECT, missing), schema.session());
        continue;
      }
      OwnType type = schema.view().ownType(name(object).parts());
      if (drop.kind() == ObjectKind.DOMAIN
          && !(type instanceof DomainDescriptor)
          && schema.view().type(name(object).parts()) != null) {
        throw new SqlError(
            SqlState.WRONG_OBJECT_TYPE,
            "\"%s\" is not a domain".formatted(String.join(".", name(object).parts())));
      }
      named.add(type == null ? find(object) : type);
    }
    Set<Integer> together = Set.copyOf(Lists.map(named, OwnType::id));
    // Dropping one type may cascade to another, so all privileges are checked first.
    named.forEach(each -> schema.consequences().ofDropping(each.id(), each.schema(), () -> {}));
    schema
        .consequences()
        .of(_ -> {}, () -> named.forEach(each -> remove(each, drop.cascade(), together)));
    return "DROP " + drop.kind().words();
  }

  /// Removes a type, unless a cascade has already removed it.
  ///
  /// @param cascade whether to also drop the columns, views and domains that use it
  /// @param together objects that are removed in the same statement
  void remove(OwnType type, boolean cascade, Set<Integer> together) {
    if (schema.snapshot().find(type.id()) == null) {
      return;
    }
    List<String> dependents =
        new FunctionEditor(schema)
            .removeWith(
                type.id(), each -> each.has(type), "type " + type.name(), cascade, together);
    for (Descriptor other : schema.snapshot().dependents(type.id())) {
      if (other instanceof OwnType built
          && together.contains(built.id())
          && isBuiltOn(built, type)) {
        remove(built, cascade, together);
      }
    }
    if (cascade) {
      removeDependents(type, together);
    }
    dependents.addAll(dependents(type));
    // The default of a column of this type is dropped with the column.
    if (dependents.isEmpty()) {
      dependents.addAll(
          new ExpressionUses(
                  schema,
                  text ->
                      Dependencies.names(text, type)
                          && means(Texts.typeNames(Texts.parse(text)), type),
                  cascade)
              .removeAll(type.id(), "type " + type.name(), together));
    }
    if (!dependents.isEmpty()) {
      throw new SqlError(
              SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop type %s because other objects depend on it".formatted(type.name()))
          .withDetail(String.join("\n", dependents))
          .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    schema.transaction().edit().remove(type.id());
  }

  private static boolean isBuiltOn(OwnType built, OwnType type) {
    return (built instanceof DomainDescriptor domain && type.is(domain.type()))
        || (built instanceof CompositeDescriptor composite && composite.has(type));
  }

  private List<String> dependents(OwnType type) {
    List<String> dependents = new ArrayList<>();
    String on = " depends on type " + type.name();
    for (Descriptor other : schema.snapshot().dependents(type.id())) {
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

  private void removeDependents(OwnType type, Set<Integer> together) {
    for (Descriptor other : schema.snapshot().dependents(type.id())) {
      if (schema.snapshot().find(other.id()) == null) {
        continue; // already dropped by a cascade
      }
      if (other instanceof Relation relation && reads(relation, type)) {
        new Dropper(schema).cascadeTo(relation, Set.of());
      }
      if (other instanceof DomainDescriptor domain && type.is(domain.type())) {
        schema.cascadesTo("type " + domain.name());
        remove(domain, true, together);
      }
      // The whole composite type is dropped; PostgreSQL drops only the attribute.
      if (other instanceof CompositeDescriptor composite && composite.has(type)) {
        schema.cascadesTo("composite type " + composite.name());
        remove(composite, true, together);
      }
    }
    for (TableDescriptor table : schema.snapshot().having(type)) {
      for (ColumnDescriptor column : table.columns()) {
        if (type.is(column.declaredType())) {
          schema.cascadesTo("column %s of table %s".formatted(column.name(), table.name()));
          removeColumn(table, column);
        }
      }
    }
  }

  private boolean reads(Relation relation, OwnType type) {
    String query = relation.query();
    boolean returns =
        (relation instanceof ViewDescriptor view && view.types().stream().anyMatch(type::is))
            || (relation instanceof TableDescriptor table
                && table.columns().stream().anyMatch(type::isOf));
    return query != null
        && (returns
            || (Dependencies.names(query, type)
                && means(Texts.typeNames((Query) Parser.parse(query).getFirst()), type)));
  }

  /// Returns whether one of the names resolves to the type. A textual match is not enough: any user
  /// could then drop others' views through a type named like one of their columns.
  private boolean means(List<List<String>> typeNames, OwnType type) {
    CatalogView view = SystemTables.ofTexts(schema.snapshot());
    return typeNames.stream()
        .filter(name -> !Objects.equals(view.type(name), Catalog.BUILT_IN.type(name)))
        .map(view::ownType)
        .anyMatch(meant -> meant != null && meant.id() == type.id());
  }

  void removeColumn(TableDescriptor table, ColumnDescriptor column) {
    if (!(schema.snapshot().find(table.id()) instanceof TableDescriptor now)
        || !Lists.any(now.columns(), each -> each.id() == column.id())) {
      return; // already dropped with the parent's column
    }
    Position at = new Position(0);
    QualifiedName name =
        new QualifiedName(at, List.of(schema.snapshot().schemaName(table.schema()), table.name()));
    AlterAction drop = new AlterAction.DropColumn(at, false, column.name(), true);
    var _ =
        new TableAlterer(schema)
            .alter(
                new TableStatement.AlterTable(
                    at, ObjectKind.TABLE, false, name, true, List.of(drop)));
  }

  String rename(ObjectStatement.Rename rename) {
    OwnType type = find(rename.object());
    if (rename.part() != null) {
      String constraint = rename.part().name();
      types.changed(
          new DomainMaker(schema).renamed((DomainDescriptor) type, constraint, rename.newName()));
    } else {
      types.requireFree(type.schema(), rename.newName());
      requireUnnamed(type, rename.at());
      types.changed(type.named(type.schema(), rename.newName()));
    }
    return "ALTER " + rename.object().kind().words();
  }

  String move(ObjectStatement.SetSchema move, SchemaDescriptor place) {
    OwnType type = find(move.object());
    if (type.schema() != place.id()) {
      types.requireFree(place.id(), type.name());
      requireUnnamed(type, move.at());
      types.changed(type.named(place.id(), type.name()));
    }
    return "ALTER " + move.object().kind().words();
  }

  String comment(ObjectRef object, @Nullable String text) {
    schema.transaction().edit().put(find(object).commented(text));
    return "COMMENT";
  }

  /// Requires that no stored expression names the type, because its text would no longer resolve.
  private void requireUnnamed(OwnType type, Position at) {
    for (Descriptor other : schema.snapshot().dependents(type.id())) {
      if (Dependencies.names(other, type)) {
        throw SqlError.unsupported(
            "renaming type \"%s\", which an expression of \"%s\" names"
                .formatted(type.name(), other.name()),
            at);
      }
    }
  }
}
