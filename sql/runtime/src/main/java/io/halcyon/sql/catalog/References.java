package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the stored SQL of one catalog version refers to
/// (docs/internals/catalog-and-ddl.md#dependencies). Reading binds nothing.
///
/// Writing a descriptor makes it {@link #unbound}, as does loading one without its references. It
/// then has its earlier references, if any, until it is {@linkplain #record recorded}. References
/// follow from the descriptors, so they are added to a version in place. Thread-safe.
public final class References {
  private final CatalogSnapshot catalog;
  private final CatalogObjects objects;

  References(CatalogSnapshot catalog, CatalogObjects objects) {
    this.catalog = catalog;
    this.objects = objects;
  }

  /// Returns the references of one text.
  public List<Reference> of(StoredText text) {
    return of(text.owner().id(), text.slot());
  }

  public List<Reference> of(int object, StoredText.Slot slot) {
    RecordedReferences recorded = objects.references().byObject().find(object);
    return recorded == null ? List.of() : recorded.in(slot);
  }

  /// Returns the references of all texts of an object.
  public List<Reference> of(Descriptor object) {
    return objects.references().byObject().containsKey(object.id())
        ? StoredTexts.of(object).stream().flatMap(text -> of(text).stream()).distinct().toList()
        : List.of();
  }

  /// Returns the texts that refer to an object or to one of its parts, including its own texts.
  /// They are sorted by the ids of their owners.
  public List<StoredText> textsUsing(int target) {
    Set<Integer> owners = new TreeSet<>(objects.references().referringTo(target));
    owners.add(target);
    return owners.stream()
        .flatMap(id -> Stream.ofNullable(catalog.find(id)))
        .flatMap(owner -> StoredTexts.of(owner).stream())
        .filter(text -> uses(text, target))
        .toList();
  }

  /// Returns the texts that refer to a column of a relation, also as a field of its rows.
  ///
  /// @throws SqlError 55000 if a view may read it but did not bind
  public List<StoredText> textsReading(int relation, int column) {
    List<StoredText> reading = new ArrayList<>();
    for (StoredText text : textsUsing(relation)) {
      if (Lists.any(of(text), each -> each.isColumn(relation, column))) {
        reading.add(text);
      } else if (text.kind() == StoredText.Kind.QUERY && isPartial(text)) {
        throw new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "cannot tell which columns %s reads"
                    .formatted(((Relation) text.owner()).described()))
            .withHint("Drop the view, or replace it with a query that works with any search_path.");
      }
    }
    return reading;
  }

  private boolean isPartial(StoredText text) {
    RecordedReferences recorded = objects.references().byObject().find(text.owner().id());
    return recorded != null
        && Lists.any(recorded.texts(), each -> each.partial() && each.slot().equals(text.slot()));
  }

  /// Returns whether any text names a type, or the row type of a relation.
  public boolean namesType(int definer) {
    return textsUsing(definer).stream()
        .flatMap(text -> of(text).stream())
        .anyMatch(each -> each.kind() == Reference.Kind.TYPE && each.id() == definer);
  }

  /// Returns whether a text refers to an object or to one of its parts.
  public boolean uses(StoredText text, int target) {
    return Lists.any(of(text), each -> each.id() == target);
  }

  /// Returns the other objects whose SQL may refer to an object, by id.
  List<Descriptor> referringTo(int target) {
    List<Integer> ids = objects.references().referringTo(target);
    objects.visit(ids.size());
    return ids.stream().flatMap(id -> Stream.ofNullable(catalog.find(id))).toList();
  }

  /// Returns the ids of the objects, in any database, whose SQL must be bound.
  public Set<Integer> unbound() {
    return objects.references().unbound();
  }

  /// Returns the ids of the objects, in any database, whose references are only in memory.
  public Set<Integer> unstored() {
    return objects.references().unstored();
  }

  /// Returns an object's references; null if it has no SQL or is {@link #unbound}.
  public @Nullable RecordedReferences current(int object) {
    ReferenceIndex index = objects.references();
    return index.unbound().contains(object) ? null : index.byObject().find(object);
  }

  /// Adds the references that an object's SQL has in this version.
  ///
  /// @param stored whether they were read from storage
  public void record(RecordedReferences references, boolean stored) {
    objects.record(references, stored);
  }
}
