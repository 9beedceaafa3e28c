package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Decides which object an OID in a restored row or expression names in the cluster.
///
/// | In the backup it names | After the restore |
/// |---|---|
/// | A built-in object | The same |
/// | A restored object | The restored copy |
/// | Another object | The cluster's object of that name, which must exist |
/// | Nothing | Nothing; the cluster must not use the number |
///
/// Used by one thread.
final class OidReferences {
  private final CatalogSnapshot saved;
  private final CatalogSnapshot target;
  private final List<Descriptor> objects;
  private final Map<Integer, Integer> existingIds;
  private final Set<Integer> restored = new HashSet<>();
  private final Map<Integer, Database> databases = new HashMap<>();
  private final Map<Use, String> uses = new HashMap<>();
  private final Map<Integer, Integer> resolved = new HashMap<>();
  private boolean dangling;

  private record Use(int database, int id) {}

  private record Database(ObjectIdentities saved, ObjectIdentities target, boolean isNew) {}

  /// @param objects the restored objects, with their ids from the backup
  /// @param existingIds the ids of cluster objects that replace objects of the backup
  /// @throws SqlError if an expression names a relation that the cluster lacks
  OidReferences(
      CatalogSnapshot saved,
      CatalogSnapshot target,
      List<Descriptor> objects,
      Map<Integer, Integer> existingIds) {
    this.saved = saved;
    this.target = target;
    this.objects = objects;
    this.existingIds = existingIds;
    objects.forEach(object -> restored.addAll(TableSelection.ids(object)));
    for (Descriptor object : objects) {
      for (String text : StoredTexts.sqlOf(object)) {
        for (int id : RegclassIds.relationsIn(text)) {
          if (!existingIds.containsKey(id)) {
            var _ = changes(id, databaseOf(object), "an expression of " + name(object));
          }
        }
      }
    }
  }

  private static String name(Descriptor object) {
    return QuotedName.of(object.name());
  }

  /// Returns the id in the backup of a restored object's database.
  int databaseOf(Descriptor object) {
    Descriptor original = saved.find(object.id());
    return saved.databaseOf(original == null ? object : original);
  }

  /// Records the use of an OID, and returns whether the restore changes it.
  ///
  /// @param place where the OID is stored, for messages
  /// @throws SqlError if the OID cannot keep its meaning
  boolean changes(int oid, int database, String place) {
    int id = ObjectIdentities.objectOf(oid);
    if (id < CatalogSnapshot.FIRST_USER_ID) {
      return false;
    }
    if (restored.contains(id)) {
      return true;
    }
    Use use = new Use(database, id);
    if (uses.putIfAbsent(use, place) == null) {
      resolve(use, place);
    }
    return resolved.getOrDefault(id, id) != id;
  }

  /// Returns whether an OID is that of a restored object.
  boolean isRestored(int oid) {
    int id = ObjectIdentities.objectOf(oid);
    return id >= CatalogSnapshot.FIRST_USER_ID && restored.contains(id);
  }

  private void resolve(Use use, String place) {
    Database database = databases.computeIfAbsent(use.database(), this::database);
    String identity = database.saved().identity(use.id());
    if (identity == null) {
      dangling = true;
      String other = database.target().identity(use.id());
      if (other != null && (!database.isNew() || other.startsWith("role "))) {
        throw new SqlError(
            SqlState.DUPLICATE_OBJECT,
            ("%s holds OID %d, which names nothing in the backup but %s in the cluster: restore"
                    + " the whole backup into an empty cluster, and use pg_dump")
                .formatted(place, use.id(), other));
      }
      return;
    }
    Integer existing = existingIds.getOrDefault(use.id(), database.target().id(identity));
    if (existing == null) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "%s names %s, which the cluster does not have: restore or create it first"
              .formatted(place, identity));
    }
    resolved.put(use.id(), existing);
  }

  /// A new database shares only the roles with the others.
  private Database database(int id) {
    Integer existing = existingIds.get(id);
    return new Database(
        new ObjectIdentities(saved.in(id)),
        new ObjectIdentities(existing == null ? target : target.in(existing)),
        existing == null);
  }

  /// Returns whether some OID names nothing, so that no new object may get it.
  boolean hasDangling() {
    return dangling;
  }

  /// Returns the cluster's ids of the named objects that are not restored, by those in the backup.
  ///
  /// @param current the cluster's catalog in the transaction that finishes the restore
  /// @throws SqlError 40001 if they have changed since they were recorded
  Map<Integer, Integer> existingIn(CatalogSnapshot current, Map<Integer, Integer> currentIds) {
    OidReferences now = new OidReferences(saved, current, objects, currentIds);
    uses.forEach(now::resolve);
    if (!now.resolved.equals(resolved)) {
      throw new SqlError(
          SqlState.SERIALIZATION_FAILURE, "objects that the restored rows name have been replaced");
    }
    return Map.copyOf(resolved);
  }
}
