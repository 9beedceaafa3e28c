package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.Collation;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A user-defined collation. Objects that use it contain a copy of its definition.
public record CollationDescriptor(
    int id, int schema, String name, Collation definition, @Nullable String comment)
    implements Descriptor {
  public CollationDescriptor {
    definition = definition.withOid(id);
  }

  /// Returns the collations that an object contains.
  public static List<Collation> in(Descriptor object) {
    return switch (object) {
      case TableDescriptor table ->
          Stream.concat(
                  table.columns().stream().flatMap(column -> Stream.ofNullable(column.collation())),
                  table.indexes().stream()
                      .flatMap(index -> index.parts().stream())
                      .flatMap(part -> Stream.ofNullable(part.collation())))
              .toList();
      case ViewDescriptor view -> List.copyOf(view.collations().values());
      case DomainDescriptor domain -> Stream.ofNullable(domain.collation()).toList();
      case CompositeDescriptor type ->
          type.attributes().stream().flatMap(each -> Stream.ofNullable(each.collation())).toList();
      case RangeDescriptor range -> Stream.ofNullable(range.collation()).toList();
      case DatabaseDescriptor database -> Stream.ofNullable(database.collation()).toList();
      default -> List.of();
    };
  }

  public boolean matches(@Nullable Collation collation) {
    return collation != null && collation.oid() == id;
  }

  /// Returns whether an object has this collation for a column, a field, an index part or its
  /// values.
  public boolean isDeclaredBy(Descriptor object) {
    return Lists.any(in(object), this::matches);
  }
}
