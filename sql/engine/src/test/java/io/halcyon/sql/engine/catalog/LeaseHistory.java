package io.halcyon.sql.engine.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The committed catalog changes of a simulation, and what its sessions have relied on. No session
/// may rely on a catalog at a timestamp at which a later change that it can notice has committed.
/// The workload declares what a database can notice, so the check knows nothing of classes.
final class LeaseHistory {
  /// @param databases those whose sessions can notice it
  record Change(long version, long timestamp, Set<Integer> databases) {}

  record Use(String kind, int database, long version, long timestamp) {}

  final List<Change> changes = new ArrayList<>();
  final List<Use> uses = new ArrayList<>();

  void onChange(Change change) {
    changes.add(change);
    uses.forEach(use -> check(use, change));
  }

  void onUse(Use use) {
    uses.add(use);
    changes.forEach(change -> check(use, change));
  }

  private static void check(Use use, Change change) {
    if (change.version() > use.version()
        && change.timestamp() <= use.timestamp()
        && change.databases().contains(use.database())) {
      throw new AssertionError("a change was missed: %s by %s".formatted(change, use));
    }
  }
}
