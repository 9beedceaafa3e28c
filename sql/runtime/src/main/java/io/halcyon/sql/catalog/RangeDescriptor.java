package io.halcyon.sql.catalog;

import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.RangeConstructors;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A user-defined range type. It takes {@link #IDS} ids: its own, its array type's, those of its
/// {@linkplain MultirangeDescriptor multirange type} and that type's array type, those of their
/// {@linkplain RangeConstructors constructors}, and that of the cast to the multirange type.
///
/// @param subtype OID, as declared
/// @param collation orders the bounds; null for code point order
/// @param operatorClass the name of the subtype's B-tree operator class; null for the default
/// @param difference the OID of the `subtype_diff` function, or 0. Only PostgreSQL's GiST calls it,
///   so it is kept for dumps
public record RangeDescriptor(
    int id,
    int schema,
    String name,
    int subtype,
    @Nullable Collation collation,
    @Nullable String operatorClass,
    int difference,
    @Nullable String comment)
    implements UserDefinedType {
  public static final int IDS = RangeConstructors.FIRST_OFFSET + RangeConstructors.COUNT + 1;

  public int multirangeId() {
    return id + RangeType.MULTIRANGE_OFFSET;
  }

  public int castId() {
    return id + IDS - 1;
  }

  /// Returns the constructor with an OID; null if no range or multirange type has it.
  public static @Nullable Function constructor(int oid, CatalogSnapshot catalog) {
    for (int i = 0; i < RangeConstructors.COUNT; i++) {
      if (catalog.find(oid - RangeConstructors.FIRST_OFFSET - i) instanceof RangeDescriptor range) {
        return range.constructors(catalog).get(i);
      }
    }
    return null;
  }

  /// Returns its constructors and those of its multirange type, by OID.
  public List<Function> constructors(CatalogSnapshot catalog) {
    return Stream.of(id, multirangeId())
        .flatMap(type -> RangeConstructors.of(catalog.type(type)).stream())
        .toList();
  }

  /// Returns the resolved type. The pattern classes order by code point, whatever the collation.
  ///
  /// @param over the resolved subtype
  SqlType type(SqlType over, String multirangeName) {
    boolean codePoints = operatorClass != null && operatorClass.endsWith("_pattern_ops");
    SqlType bound = over.collated(codePoints ? null : collation);
    return RangeType.of(new TypeDetails.Bounds(bound, id, name, multirangeName)).range();
  }

  @Override
  public boolean is(int oid) {
    return oids().contains(oid);
  }

  @Override
  public RangeDescriptor named(int newSchema, String newName) {
    return new RangeDescriptor(
        id, newSchema, newName, subtype, collation, operatorClass, difference, comment);
  }

  @Override
  public RangeDescriptor commented(@Nullable String text) {
    return new RangeDescriptor(
        id, schema, name, subtype, collation, operatorClass, difference, text);
  }
}
