package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;

/// Recognizes the objects that need stored composite values or user-defined ranges. Stateless.
final class ContainerTypeUse {
  private ContainerTypeUse() {}

  static boolean in(Descriptor object) {
    return switch (object) {
      case RangeDescriptor _, MultirangeDescriptor _ -> true;
      case CompositeDescriptor type ->
          !type.dropped().isEmpty()
              || type.attributes().isEmpty()
              || Lists.any(type.attributes(), ContainerTypeUse::in);
      case DomainDescriptor domain -> RowTypes.relation(domain.type()) != 0;
      case TableDescriptor table ->
          Lists.any(table.columns(), each -> each.ownType() != null && each.ownType().isContainer())
              || Lists.any(
                  table.indexes(),
                  index -> Lists.any(index.parts(), part -> hasUnknownType(table, part)));
      default -> false;
    };
  }

  private static boolean in(CompositeDescriptor.Attribute attribute) {
    return RowTypes.relation(attribute.type()) != 0
        || attribute.collation() != null
        || attribute.comment() != null;
  }

  /// Earlier releases take the user-defined type of an index expression from a column.
  private static boolean hasUnknownType(TableDescriptor table, IndexDescriptor.Part part) {
    return part.type() >= CatalogSnapshot.FIRST_USER_ID
        && !Lists.any(table.columns(), column -> column.type() == part.type());
  }
}
