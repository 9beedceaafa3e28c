package io.halcyon.sql.catalog;

import java.util.ArrayList;
import java.util.List;

/// The {@link RecordedReferences} of one catalog version, by object and by target. Versions share
/// their unchanged structure. Immutable.
///
/// @param byTarget keys: target id (32 bits) | object id (32 bits); values: the object id
/// @param unbound the objects with SQL that has not been bound since they were last written
/// @param unstored the objects whose references have been bound but not read from storage
record ReferenceIndex(
    IdMap<RecordedReferences> byObject, LongTrie<Integer> byTarget, IdSet unbound, IdSet unstored) {
  static final ReferenceIndex EMPTY =
      new ReferenceIndex(IdMap.empty(), LongTrie.empty(), IdSet.EMPTY, IdSet.EMPTY);

  /// Returns the ids of the objects that refer to a target, in order.
  List<Integer> referringTo(int target) {
    List<Integer> ids = new ArrayList<>();
    byTarget.subtree(key(target, 0), Integer.SIZE).forEach((_, id) -> ids.add(id));
    return ids;
  }

  ReferenceIndex with(RecordedReferences references, boolean stored) {
    List<Integer> id = List.of(references.object());
    ReferenceIndex rest = without(references.object());
    LongTrie<Integer> targets = rest.byTarget;
    for (int target : references.targets()) {
      targets = targets.with(key(target, references.object()), references.object());
    }
    return new ReferenceIndex(
        byObject.with(references.object(), references),
        targets,
        rest.unbound,
        unstored.with(id, !stored));
  }

  ReferenceIndex without(int object) {
    RecordedReferences old = byObject.find(object);
    if (old == null && !unbound.contains(object)) {
      return this;
    }
    LongTrie<Integer> targets = byTarget;
    for (int target : old == null ? List.<Integer>of() : old.targets()) {
      targets = targets.with(key(target, object), null);
    }
    List<Integer> id = List.of(object);
    return new ReferenceIndex(
        byObject.with(object, null), targets, unbound.with(id, false), unstored.with(id, false));
  }

  /// Marks an object as unbound. It keeps its references until it is bound, so that a cascade can
  /// change a table several times.
  ReferenceIndex invalidated(int object) {
    List<Integer> id = List.of(object);
    return new ReferenceIndex(byObject, byTarget, unbound.with(id, true), unstored.with(id, false));
  }

  private static long key(int target, int object) {
    return ((long) target << Integer.SIZE) | Integer.toUnsignedLong(object);
  }
}
