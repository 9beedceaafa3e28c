package io.halcyon.sql.schema;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Difference;
import io.halcyon.sql.privilege.Authority;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// What follows for other objects when one is dropped or changed. That needs rights on the one
/// alone: else anybody could keep an owner from it by making something that depends on it.
///
/// Differences are noted, not objects, so that whatever else the statement does to the same objects
/// is still judged. Serves one statement.
final class Consequences {
  private final Schema schema;
  private final Map<Integer, Difference> allowed = new HashMap<>();
  private boolean following;

  Consequences(Schema schema) {
    this.schema = schema;
  }

  /// Drops an object, or an index of it, as its owner may and the owner of its schema.
  void ofDropping(int object, int place, Runnable drop) {
    of(user -> user.requireOwner(user.owns(place) ? place : object), drop);
  }

  /// Changes an object as its owner may. What becomes of that one itself is still judged.
  void ofChanging(int object, Runnable change) {
    of(user -> user.requireOwner(object), change);
    if (!following) {
      allowed.remove(object);
    }
  }

  /// @param check throws if the user may not; not asked of what itself follows from another change
  void of(Consumer<Authority> check, Runnable change) {
    if (following) {
      change.run();
      return;
    }
    check.accept(schema.authority());
    CatalogSnapshot before = schema.snapshot();
    following = true;
    try {
      change.run();
    } finally {
      following = false;
    }
    for (Difference each : Difference.between(before, schema.snapshot())) {
      allowed.merge(each.latest().id(), each, Consequences::joined);
    }
  }

  private static Difference joined(Difference first, Difference next) {
    return Objects.equals(first.now(), next.old()) ? new Difference(first.old(), next.now()) : next;
  }

  /// Returns whether they are all that the statement has done to an object that was there before.
  boolean explain(Difference difference) {
    return difference.old() != null && difference.equals(allowed.get(difference.latest().id()));
  }
}
