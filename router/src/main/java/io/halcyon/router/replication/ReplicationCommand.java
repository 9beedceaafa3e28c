package io.halcyon.router.replication;

import io.halcyon.sql.pgoutput.PgOutputOptions;
import io.halcyon.sql.value.Lsn;

/// A command of PostgreSQL's streaming replication protocol.
public sealed interface ReplicationCommand {
  /// `IDENTIFY_SYSTEM`.
  record IdentifySystem() implements ReplicationCommand {}

  /// What `CREATE_REPLICATION_SLOT` does with the snapshot at the slot's position.
  enum SnapshotAction {
    EXPORT,
    USE,
    NOTHING
  }

  /// `CREATE_REPLICATION_SLOT`.
  record CreateSlot(
      String name, boolean temporary, String plugin, SnapshotAction snapshot, boolean twoPhase)
      implements ReplicationCommand {}

  /// `DROP_REPLICATION_SLOT`.
  ///
  /// @param waits whether it waits for the slot's reader to end
  record DropSlot(String name, boolean waits) implements ReplicationCommand {}

  /// `START_REPLICATION`.
  record Start(String slot, Lsn position, PgOutputOptions options) implements ReplicationCommand {}
}
