package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.UserDefinedType;
import java.util.List;

/// Finds SQL that one schema change has stored, and that would resolve to an overload or a cast of
/// a concurrent change. Neither change saw the other, so neither has rewritten it. Stateless.
public final class Captures {
  private Captures() {}

  /// @param written the objects that one change has written in `catalog`
  /// @param others those that the other change has written
  /// @param both the catalog with both changes
  public static boolean any(
      List<Descriptor> written,
      CatalogSnapshot catalog,
      List<Descriptor> others,
      CatalogSnapshot both) {
    return Lists.any(others, Captures::mayCapture)
        && Lists.any(
            written,
            object -> Lists.any(StoredTexts.of(object), text -> differs(text, catalog, both)));
  }

  /// The constructors of a range type are functions too.
  private static boolean mayCapture(Descriptor object) {
    return object instanceof FunctionDescriptor
        || object instanceof CustomObject
        || object instanceof UserDefinedType;
  }

  private static boolean differs(StoredText text, CatalogSnapshot catalog, CatalogSnapshot both) {
    BoundText alone = TextBinder.bind(text, catalog);
    BoundText merged = TextBinder.bind(text, both);
    return alone.error() == null
        && (merged.error() != null || !alone.occurrences().equals(merged.occurrences()));
  }
}
