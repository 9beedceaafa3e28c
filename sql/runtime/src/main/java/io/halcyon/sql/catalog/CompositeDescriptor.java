package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A composite type. It takes {@link #IDS} ids: its own, its array type's, and that of the relation
/// that PostgreSQL would have for it.
///
/// @param dropped the numbers of dropped attributes, which stored values may still contain. The
///   attributes have the other numbers, from 1 on
public record CompositeDescriptor(
    int id,
    int schema,
    String name,
    List<Attribute> attributes,
    @Nullable String comment,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Integer> dropped)
    implements UserDefinedType {
  public static final int IDS = 3;

  /// The distance from its id to that of its relation.
  public static final int RELATION_OFFSET = 2;

  /// @param type OID
  /// @param nested whether the type is a domain or a composite type, or an array of one
  /// @param collation null for that of its type, or else of the database
  public record Attribute(
      String name,
      int type,
      int modifier,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean nested,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Collation collation,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String comment) {
    public Attribute named(String newName) {
      return new Attribute(newName, type, modifier, nested, collation, comment);
    }

    public Attribute commented(@Nullable String text) {
      return new Attribute(name, type, modifier, nested, collation, text);
    }
  }

  public CompositeDescriptor {
    attributes = List.copyOf(attributes);
    dropped = List.copyOf(Objects.requireNonNullElse(dropped, List.of()));
  }

  /// Returns the numbers of the attributes: PostgreSQL's `attnum`.
  public List<Integer> numbers() {
    Set<Integer> unused = Set.copyOf(dropped);
    return IntStream.rangeClosed(1, attributes.size() + dropped.size())
        .boxed()
        .filter(number -> !unused.contains(number))
        .toList();
  }

  public CompositeDescriptor with(List<Attribute> newAttributes, List<Integer> newDropped) {
    return new CompositeDescriptor(id, schema, name, newAttributes, comment, newDropped);
  }

  /// Returns the comment of the attribute with a number; null if there is none.
  public @Nullable String commentOf(int number) {
    int place = numbers().indexOf(number);
    return place < 0 ? null : attributes.get(place).comment();
  }

  public int arrayId() {
    return id + 1;
  }

  public int relationId() {
    return id + RELATION_OFFSET;
  }

  /// Returns the composite type with a given relation id; null if there is none.
  public static @Nullable CompositeDescriptor ofRelation(int relation, CatalogSnapshot catalog) {
    return catalog.find(relation - 2) instanceof CompositeDescriptor type ? type : null;
  }

  /// Returns the resolved type.
  ///
  /// @param types resolves the OIDs of field types
  SqlType type(IntFunction<SqlType> types) {
    List<TypeDetails.Field> fields = new ArrayList<>();
    for (int number : numbers()) {
      Attribute each = attributes.get(fields.size());
      SqlType declared = types.apply(each.type());
      SqlType field = each.collation() == null ? declared : declared.collated(each.collation());
      fields.add(new TypeDetails.Field(each.name(), field, each.modifier(), number));
    }
    return Types.compositeOf(id, name, arrayId(), fields);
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
    return new CompositeDescriptor(id, newSchema, newName, attributes, comment, dropped);
  }

  @Override
  public CompositeDescriptor commented(@Nullable String text) {
    return new CompositeDescriptor(id, schema, name, attributes, text, dropped);
  }
}
