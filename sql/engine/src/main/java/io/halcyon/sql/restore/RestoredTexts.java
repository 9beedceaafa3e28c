package io.halcyon.sql.restore;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.reference.TextResolver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Converts the stored SQL of a database for a restore of single tables. Names are all that a
/// backup and a cluster have in common, so each text is bound in its own catalog, printed, and
/// bound again in the cluster. Stateless.
final class RestoredTexts {
  private RestoredTexts() {}

  static CatalogSnapshot withIds(CatalogSnapshot database) {
    return changed(database, each -> TextResolver.resolved(each, database));
  }

  static CatalogSnapshot withNames(CatalogSnapshot database) {
    return changed(database, each -> TextPrinter.withNames(each, database));
  }

  private static CatalogSnapshot changed(
      CatalogSnapshot database, UnaryOperator<Descriptor> change) {
    List<Descriptor> written = new ArrayList<>();
    for (Descriptor object : database.all()) {
      Descriptor now = change.apply(object);
      if (!now.equals(object)) {
        written.add(now);
      }
    }
    return database.with(written, List.of());
  }
}
