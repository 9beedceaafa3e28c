package io.halcyon.sql.catalog;

import io.halcyon.sql.type.RangeType;
import org.jspecify.annotations.Nullable;

/// The multirange type of a {@link RangeDescriptor}. It has its own name and schema, but is created
/// and dropped with the range type, and has the same owner.
public record MultirangeDescriptor(int id, int schema, String name, @Nullable String comment)
    implements UserDefinedType {
  public int rangeId() {
    return id - RangeType.MULTIRANGE_OFFSET;
  }

  @Override
  public boolean is(int oid) {
    return oids().contains(oid);
  }

  @Override
  public MultirangeDescriptor named(int newSchema, String newName) {
    return new MultirangeDescriptor(id, newSchema, newName, comment);
  }

  @Override
  public MultirangeDescriptor commented(@Nullable String text) {
    return new MultirangeDescriptor(id, schema, name, text);
  }
}
