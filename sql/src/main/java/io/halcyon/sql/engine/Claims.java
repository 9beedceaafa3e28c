package io.halcyon.sql.engine;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction.LockStrength;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The tables for whose sake changes of the schema are to wait until one transaction has ended.
/// Under a lease they are only noted; without one their gates are locked, shared.
///
/// Thread-safe: a lease that runs out has them locked, whatever the session is doing.
final class Claims implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Claims.class);

  // Guarded by this.
  private final Gates gates;
  private final Set<Integer> wanted = new HashSet<>();

  Claims(Storage storage) {
    this.gates = new Gates(storage, LockStrength.SHARE);
  }

  /// Takes note of tables; returns whether there are any that are not locked.
  synchronized boolean want(Collection<Integer> tables) {
    wanted.addAll(tables);
    return !gates.holds(wanted);
  }

  /// Locks them all.
  ///
  /// @param waiting called now and then meanwhile; may throw
  synchronized void lock(Runnable waiting) {
    var _ =
        gates.take(
            wanted,
            () -> {
              waiting.run();
              return true;
            });
  }

  /// Locks those that no change has yet.
  synchronized void lockFree() {
    try {
      var _ = gates.takeFree(wanted);
    } catch (HalcyonException e) {
      // The next statement tries again; until then the transaction may lose to a change.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("tables could not be claimed");
    }
  }

  @Override
  public synchronized void close() {
    wanted.clear();
    gates.close();
  }
}
