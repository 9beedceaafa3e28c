package io.halcyon.router.activity;

import java.util.Locale;

/// The phases that a statement's time is attributed to. A statement is in exactly one at a time.
public enum Phase {
  /// Planning, evaluating, backing off before a retry, and waiting for the client.
  ROUTER,
  /// Waiting for shards to read rows, or to grant uncontended locks.
  READ,
  /// Waiting for other transactions and sessions: see {@link LockKind}.
  LOCK,
  /// Waiting for a commit or a load: logs, disks and the floor.
  WRITE,
  /// Waiting for its tenant's turn at the router's cores: see {@link CpuQueue}.
  QUEUE;

  /// Returns the name used in logs and in the console.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
