package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails.Label;
import io.halcyon.sql.type.TypeDetails.Labels;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An enum type.
///
/// @param arrayId id of its array type
/// @param labels its values, in sort order
public record EnumDescriptor(
    int id, int schema, String name, int arrayId, List<Label> labels, @Nullable String comment)
    implements UserDefinedType {
  public EnumDescriptor {
    labels = List.copyOf(labels);
  }

  /// Returns the resolved type.
  @JsonIgnore
  public SqlType type() {
    return Types.enumOf(id, name, arrayId, new Labels(labels));
  }

  @Override
  public boolean is(int oid) {
    return oid == id || oid == arrayId;
  }

  /// Returns a copy with other labels.
  public EnumDescriptor with(List<Label> newLabels) {
    return new EnumDescriptor(id, schema, name, arrayId, newLabels, comment);
  }

  @Override
  public EnumDescriptor named(int newSchema, String newName) {
    return new EnumDescriptor(id, newSchema, newName, arrayId, labels, comment);
  }

  @Override
  public EnumDescriptor commented(@Nullable String text) {
    return new EnumDescriptor(id, schema, name, arrayId, labels, text);
  }
}
