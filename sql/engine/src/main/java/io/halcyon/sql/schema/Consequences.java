package io.halcyon.sql.schema;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Difference;
import io.halcyon.sql.privilege.Authority;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// Records the cascading effects on other objects when a statement drops or alters an object. These
/// effects need privileges only on the original object. Otherwise any user could block an owner's
/// DDL by creating a dependent object.
///
/// Descriptor diffs are recorded, not objects, so the statement's other changes to the same objects
/// still undergo privilege checks. An instance serves one statement.
final class Consequences {
  private final Schema schema;
  private final Map<Integer, Difference> allowed = new HashMap<>();
  private boolean following;

  Consequences(Schema schema) {
    this.schema = schema;
  }

  /// Drops an object or one of its indexes. The user must own the object or its schema.
  void ofDropping(int object, int place, Runnable drop) {
    of(user -> user.requireOwner(user.owns(place) ? place : object), drop);
  }

  /// Alters an object that the user must own. The change to that object itself is not exempt from
  /// privilege checks.
  void ofChanging(int object, Runnable change) {
    of(user -> user.requireOwner(object), change);
    if (!following) {
      allowed.remove(object);
    }
  }

  /// Runs a change and records its catalog diffs as exempt from privilege checks.
  ///
  /// @param check throws if the user lacks privileges; skipped if this change is itself a cascading
  ///   effect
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

  /// Returns whether the recorded effects are the statement's only change to a pre-existing object.
  boolean explain(Difference difference) {
    return difference.old() != null && difference.equals(allowed.get(difference.latest().id()));
  }
}
