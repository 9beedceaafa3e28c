package io.halcyon.sql.reference;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RecordedReferences;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Records the references of the objects that lack them. These are the objects that a statement has
/// just written, and those that were stored without references. Stateless.
public final class ReferenceRecorder {
  private ReferenceRecorder() {}

  /// Binds the SQL of the unbound objects of all databases.
  ///
  /// @param catalog a committed version, or one between two statements
  /// @return the same catalog
  public static CatalogSnapshot complete(CatalogSnapshot catalog) {
    for (int id : catalog.references().unbound()) {
      record(Objects.requireNonNull(catalog.whole().find(id)), catalog);
    }
    return catalog;
  }

  /// Binds the SQL of one object. A text that does not bind keeps the references found before its
  /// error, so that its object can still be stored, changed and dropped.
  public static void record(Descriptor object, CatalogSnapshot catalog) {
    List<RecordedReferences.OfText> texts = new ArrayList<>();
    for (StoredText text : StoredTexts.of(object)) {
      BoundText bound = TextBinder.bind(text, catalog);
      List<Reference> references = bound.references();
      if (!references.isEmpty()) {
        texts.add(new RecordedReferences.OfText(text.slot(), references, bound.error() != null));
      }
    }
    RecordedReferences recorded = new RecordedReferences(object.id(), texts);
    if (!recorded.equals(catalog.references().current(object.id()))) {
      catalog.references().record(recorded, false);
    }
  }
}
