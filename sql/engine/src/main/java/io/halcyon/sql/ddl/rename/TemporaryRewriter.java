package io.halcyon.sql.ddl.rename;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.StoredText;
import java.util.List;

/// Rewrites the SQL of a session's temporary objects for the DDL of other sessions, which cannot
/// see them. An instance serves one pair of catalog versions.
public final class TemporaryRewriter {
  private CatalogSnapshot catalog;

  private TemporaryRewriter(CatalogSnapshot catalog) {
    this.catalog = catalog;
  }

  /// Returns `after` with texts that mean what they did in `before`. A view for which there is no
  /// such text is left out. Any other text stays as it is, and fails if it no longer binds.
  ///
  /// @param after has those of the temporary objects of `before` that still exist, unchanged
  public static CatalogSnapshot follow(CatalogSnapshot before, CatalogSnapshot after) {
    TemporaryRewriter rewriter = new TemporaryRewriter(after);
    List<StoredText> unmatched =
        new TextRewriter(before, () -> rewriter.catalog, rewriter::put)
            .rewriteVerified(List.copyOf(before.temporary()), Meaning::hasObjectsOf);
    List<Integer> views =
        unmatched.stream()
            .filter(text -> text.kind() == StoredText.Kind.QUERY)
            .map(text -> text.owner().id())
            .toList();
    return views.isEmpty() ? rewriter.catalog : rewriter.catalog.with(List.of(), views);
  }

  private void put(Descriptor object) {
    catalog = catalog.with(List.of(object), List.of());
  }
}
