package io.halcyon.sql.catalog;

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
}
