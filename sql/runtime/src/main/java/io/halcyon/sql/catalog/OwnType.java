package io.halcyon.sql.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A type that users have made.
public sealed interface OwnType extends Descriptor
    permits EnumDescriptor, DomainDescriptor, CompositeDescriptor {
  /// Returns the id of its schema.
  int schema();

  /// Returns whether an OID means this type, or arrays of it.
  boolean is(int oid);

  /// Returns it under another name.
  OwnType named(int newSchema, String newName);

  /// Returns it with a comment.
  OwnType commented(@Nullable String text);

  /// Returns whether a column is of this type, or of what is made of it.
  default boolean isOf(ColumnDescriptor column) {
    return is(column.type()) || is(column.domain());
  }

  /// Returns its OID and that of its arrays.
  default List<Integer> oids() {
    return List.of(
        id(),
        switch (this) {
          case EnumDescriptor listed -> listed.arrayId();
          case CompositeDescriptor composite -> composite.arrayId();
          case DomainDescriptor _ -> DomainDescriptor.arrayOf(id());
        });
  }
}
