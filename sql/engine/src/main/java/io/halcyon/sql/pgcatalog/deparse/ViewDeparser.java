package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.reference.TextResolver;
import java.util.Objects;

/// Deparses a view's query into text that would recreate the same view now, under the reader's
/// search path. Stateless.
public final class ViewDeparser {
  private ViewDeparser() {}

  /// Returns the query as `pg_get_viewdef` does.
  public static String of(Relation view, CatalogSnapshot catalog, SessionContext session) {
    CatalogView reader = new CatalogView(catalog, session.searchPath(), SystemTables.byName());
    StoredText stored =
        new StoredText(
            (Descriptor) view,
            StoredText.Slot.of(StoredText.Kind.QUERY, 0),
            Objects.requireNonNull(view.query()));
    String text = new TextPrinter(reader).query(TextResolver.explicit(stored, catalog), view);
    return " "
        + BodyDeparser.withNames(ExtensionNameQualifier.ofQuery(text, reader, session), catalog)
        + ";";
  }
}
