package io.halcyon.sql.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user-defined type: an enum, a domain, a composite type, a range or a multirange.
public sealed interface UserDefinedType extends Descriptor
    permits EnumDescriptor,
        DomainDescriptor,
        CompositeDescriptor,
        RangeDescriptor,
        MultirangeDescriptor {
  /// Returns the id of its schema.
  int schema();

  /// Returns whether an OID is that of this type or of its array type.
  boolean is(int oid);

  /// Returns a renamed copy.
  UserDefinedType named(int newSchema, String newName);

  /// Returns a copy with another comment.
  UserDefinedType commented(@Nullable String text);

  /// Returns whether a column has this type or a type derived from it.
  default boolean isUsedBy(ColumnDescriptor column) {
    return is(column.type()) || is(column.domain());
  }

  /// Returns the OIDs of the type and of its array type.
  default List<Integer> oids() {
    return List.of(
        id(),
        switch (this) {
          case EnumDescriptor listed -> listed.arrayId();
          case CompositeDescriptor composite -> composite.arrayId();
          case RangeDescriptor _, MultirangeDescriptor _ -> id() + 1;
          case DomainDescriptor _ -> DomainDescriptor.arrayOf(id());
        });
  }
}
