package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A composite type. It is for parameters, results and variables, and cannot be stored
/// (docs/internals/catalog-and-ddl.md#types). It takes {@link #IDS} ids: its own, its array type's,
/// and that of the relation that PostgreSQL would have for it.
public record CompositeDescriptor(
    int id, int schema, String name, List<Attribute> attributes, @Nullable String comment)
    implements UserDefinedType {
  public static final int IDS = 3;

  /// @param type OID
  /// @param nested whether the type is a domain or a composite type, or an array of one
  public record Attribute(
      String name,
      int type,
      int modifier,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean nested) {}

  public CompositeDescriptor {
    attributes = List.copyOf(attributes);
  }

  public int arrayId() {
    return id + 1;
  }

  public int relationId() {
    return id + 2;
  }

  /// Returns the composite type with a given relation id; null if there is none.
  public static @Nullable CompositeDescriptor ofRelation(int relation, CatalogSnapshot catalog) {
    return catalog.find(relation - 2) instanceof CompositeDescriptor type ? type : null;
  }

  /// Returns the resolved type.
  ///
  /// @param types resolves the OIDs of field types
  SqlType type(IntFunction<SqlType> types) {
    return Types.compositeOf(
        id,
        name,
        arrayId(),
        Lists.map(
            attributes,
            each -> new TypeDetails.Field(each.name(), types.apply(each.type()), each.modifier())));
  }

  /// Returns whether a field has a given type or its array type.
  public boolean has(UserDefinedType type) {
    return Lists.any(attributes, each -> type.is(each.type()));
  }

  @Override
  public boolean is(int oid) {
    return oid == id || oid == arrayId();
  }

  @Override
  public CompositeDescriptor named(int newSchema, String newName) {
    return new CompositeDescriptor(id, newSchema, newName, attributes, comment);
  }

  @Override
  public CompositeDescriptor commented(@Nullable String text) {
    return new CompositeDescriptor(id, schema, name, attributes, text);
  }
}
