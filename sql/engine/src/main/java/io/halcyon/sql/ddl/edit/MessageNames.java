package io.halcyon.sql.ddl.edit;

import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.deparse.FunctionDeparser;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Names objects in the messages about dependencies: `table sales.orders`. A name has its schema
/// unless the search path finds the object, so that namesakes can be told apart.
public record MessageNames(CatalogView view) {
  /// Describes a relation, function, type, collation, operator, cast or text search object.
  public String of(Descriptor object) {
    return switch (object) {
      case Relation relation -> relation(relation);
      case FunctionDescriptor function ->
          "function " + new FunctionDeparser(function, view).signature();
      case UserDefinedType type -> "type " + name(type);
      case CollationDescriptor collation -> "collation " + view.collationText(collation.id());
      case CustomObject custom -> custom(custom);
      default -> throw new IllegalArgumentException("in no schema: " + object.name());
    };
  }

  public String relation(Relation relation) {
    return relation.statedAs().words().toLowerCase(Locale.ROOT) + " " + name(relation);
  }

  /// Describes the row type of a relation, or a user-defined type.
  public String type(Descriptor type) {
    return type instanceof Relation relation ? "type " + name(relation) : of(type);
  }

  public String column(TableDescriptor table, String column) {
    return "column %s of %s".formatted(column, relation(table));
  }

  public String attribute(UserDefinedType composite, String attribute) {
    return "column %s of composite type %s".formatted(attribute, name(composite));
  }

  public String index(TableDescriptor table, IndexDescriptor index) {
    TableDescriptor found = view.tableOfIndex(List.of(index.name()));
    return "index " + name(isSame(found, table), table.schema(), index.name());
  }

  /// Describes a constraint, trigger or policy.
  public String part(String kind, String name, Relation relation) {
    return "%s %s on %s".formatted(kind, name, relation(relation));
  }

  private String custom(CustomObject object) {
    if (object instanceof CastDescriptor || isOnPath(object.namespace())) {
      return object.described(view.snapshot());
    }
    // An operator's symbol is never quoted.
    String schema = QuotedName.of(view.snapshot().schemaName(object.namespace()));
    return object
        .named(object.namespace(), schema + "." + object.name())
        .described(view.snapshot());
  }

  private String name(Relation relation) {
    Relation found = view.find(List.of(relation.name()));
    return name(found != null && found.id() == relation.id(), relation.schema(), relation.name());
  }

  private String name(UserDefinedType type) {
    return name(isSame(view.userType(List.of(type.name())), type), type.schema(), type.name());
  }

  private String name(boolean visible, int schema, String name) {
    return visible
        ? QuotedName.of(name)
        : QuotedName.joined(List.of(view.snapshot().schemaName(schema), name));
  }

  private boolean isOnPath(int schema) {
    return view.searchPath().contains(view.snapshot().schemaName(schema));
  }

  private static boolean isSame(@Nullable Descriptor found, Descriptor object) {
    return found != null && found.id() == object.id();
  }
}
