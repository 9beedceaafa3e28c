package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Looks up what the {@link IdName}s of stored SQL denote. Immutable.
public record IdNames(CatalogSnapshot catalog) {
  /// Returns the object that a name denotes; null if it is no id, or the object has been dropped.
  public @Nullable Descriptor object(List<String> name) {
    IdName id = IdName.of(name.getLast());
    return id == null
        ? null
        : id.kind() == IdName.Kind.TYPE ? catalog.definerOf(id.id()) : catalog.find(id.id());
  }

  /// Returns the name of a column, a field or an index; null if it has been dropped.
  public @Nullable String partName(IdName part) {
    if (part.kind() != IdName.Kind.PART) {
      TableDescriptor table = tableOfIndex(part.id());
      return table == null
          ? null
          : Lists.filter(table.indexes(), each -> each.id() == part.id()).getFirst().name();
    }
    return switch (catalog.find(part.id())) {
      case TableDescriptor table -> {
        for (ColumnDescriptor column : table.columns()) {
          if (column.id() == part.part()) {
            yield column.name();
          }
        }
        yield null;
      }
      case ViewDescriptor view ->
          part.part() <= view.columns().size() ? view.columns().get(part.part() - 1) : null;
      case CompositeDescriptor type -> {
        int place = type.numbers().indexOf(part.part());
        yield place < 0 ? null : type.attributes().get(place).name();
      }
      case null, default -> null;
    };
  }

  /// Returns null if no index has this id.
  public @Nullable TableDescriptor tableOfIndex(int index) {
    for (Descriptor owner : catalog.withPart(index)) {
      if (owner instanceof TableDescriptor table
          && Lists.any(table.indexes(), each -> each.id() == index)) {
        return table;
      }
    }
    return null;
  }

  /// Returns the identifier of a column; null unless its relation is a table or a view.
  ///
  /// @param place its index among all columns, the hidden ones included
  public @Nullable IdName column(RelationDescriptor relation, int place) {
    int id = (int) relation.id();
    return switch (relation.kind().computed() ? null : catalog.find(id)) {
      case TableDescriptor table ->
          new IdName(IdName.Kind.PART, id, table.columns().get(place).id());
      case ViewDescriptor _ -> new IdName(IdName.Kind.PART, id, place + 1);
      case null, default -> null;
    };
  }

  /// Returns the identifier of a field; null unless its type is a user's.
  public @Nullable IdName field(SqlType row, String name) {
    Descriptor definer = row.isComposite() ? catalog.definerOf(row.oid()) : null;
    if (definer != null) {
      // The type of a whole-row reference may lack the numbers.
      for (TypeDetails.Field field : catalog.type(row.oid()).fields()) {
        if (field.name().equals(name)) {
          return new IdName(IdName.Kind.PART, definer.id(), field.number());
        }
      }
    }
    return null;
  }

  /// Returns a stored text with bare names for the ids of objects and types, for code that only
  /// looks at its words. The name of a text search object is a string.
  public String words(String stored) {
    return IdName.replaceIn(
        stored,
        id -> {
          Descriptor object =
              switch (id.kind()) {
                case OBJECT, UNALIASED -> catalog.find(id.id());
                case TYPE, VALUE, CONSTRUCTOR -> catalog.definerOf(id.id());
                case PART, WHOLE_ROW, OWNER, BUILT_IN, LATER_CAST -> null;
              };
          return switch (object) {
            case null -> " ";
            case SearchConfigurationDescriptor _, SearchDictionaryDescriptor _ ->
                QuotedLiteral.of(object.name());
            default -> QuotedName.always(object.name());
          };
        });
  }

  /// Returns the schema and name of an object that is in a schema.
  public List<String> qualifiedName(Descriptor object) {
    int schema =
        switch (object) {
          case Relation relation -> relation.schema();
          case UserDefinedType type -> type.schema();
          case CollationDescriptor collation -> collation.schema();
          case FunctionDescriptor function -> function.schema();
          case CustomObject custom -> custom.namespace();
          default -> throw new IllegalArgumentException(object.name() + " is in no schema");
        };
    return List.of(catalog.schemaName(schema), object.name());
  }

  /// Returns the name of a type for stored SQL, without a modifier.
  public TypeName typeName(SqlType type, Position at) {
    boolean array = type.isArray() && (type.domain() == null || type.domain().element() != null);
    SqlType named =
        !array
            ? type
            : type.domain() == null
                ? Types.elementOf(type)
                : Types.elementOf(type).declaredAs(type.domain().element());
    String own = named.domain() == null ? named.name() : named.domain().name();
    List<String> parts =
        catalog.definerOf(named.declaredOid()) != null
            ? List.of(new IdName(IdName.Kind.TYPE, named.declaredOid()).name())
            : List.of(Extension.has(named) ? IdName.BUILT_IN : "pg_catalog", own);
    return new TypeName(
        at,
        false,
        new QualifiedName(at, parts),
        false,
        List.of(),
        null,
        array ? List.of(-1) : List.of());
  }
}
