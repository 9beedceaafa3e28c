package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.core.runtime.Randomness;
import java.util.HashSet;
import java.util.Set;

/// Tells the migration's two databases from their copies, also while no stream connects them.
///
/// Both store a random value, which every switchover replaces. A copy from before that has another
/// one. Invariant: the target's value is among the source's.
record Pairing(StoredState source, StoredState target) {
  /// The value before the first switchover.
  private static final String NONE = "none";

  /// Refuses a database that was copied from the source on the same server. It shares the server's
  /// slots and subscriptions, which tell the original.
  static void requireOriginal(Database source, String name) {
    for (String original :
        source.texts(
            """
            select database from pg_replication_slots
            where slot_name = %1$s and database <> current_database()
            union
            select datname from pg_subscription s join pg_database d on d.oid = s.subdbid
            where subname = %1$s and datname <> current_database()
            """
                .formatted(Sql.literal(name)))) {
      throw new MigrationException(
          "%s is a copy; the source of this migration is the database %s"
              .formatted(source.address(), original));
    }
  }

  private static Set<String> values(StoredState side) {
    Set<String> values = side.list(StoredState.PAIRING).keySet();
    return values.isEmpty() ? Set.of(NONE) : values;
  }

  boolean holds() {
    while (true) {
      Set<String> accepted = values(source);
      if (accepted.containsAll(values(target))) {
        return true;
      }
      // Otherwise another command has renewed it between the reads.
      if (accepted.equals(values(source))) {
        return false;
      }
    }
  }

  void renew() {
    Set<String> next = Set.of(Long.toHexString(Randomness.identity()));
    Set<String> both = new HashSet<>(values(source));
    both.addAll(next);
    store(source, both);
    store(target, next);
    store(source, next);
  }

  private static void store(StoredState side, Set<String> values) {
    side.database().inTransaction(() -> side.replace(StoredState.PAIRING, values));
  }
}
