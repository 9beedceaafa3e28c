package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Extension;

/// Detects whether an object needs cluster version 17 because of `ltree`, `intarray`, `cube`,
/// `earthdistance` or a {@link DeclaredClass}. The binder checks the calls in SQL. Stateless.
final class SearchExtensionUse {
  private SearchExtensionUse() {}

  static boolean in(Descriptor object) {
    return (object instanceof SchemaDescriptor schema
            && Lists.any(
                schema.extensions(),
                name -> Extension.named(name).filter(each -> each.needsVersion17()).isPresent()))
        || (object instanceof TableDescriptor table
            && Lists.any(table.indexes(), SearchExtensionUse::in))
        || Dependencies.types(object)
            .anyMatch(oid -> Extension.needsVersion17(DomainDescriptor.idOf(oid)));
  }

  private static boolean in(IndexDescriptor index) {
    return Lists.any(
        index.parts(), part -> part.declared() != null || Extension.needsVersion17(part.type()));
  }
}
