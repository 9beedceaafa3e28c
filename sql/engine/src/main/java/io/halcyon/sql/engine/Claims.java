package io.halcyon.sql.engine;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.TableUses;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One transaction's shared metadata locks, which make DDL on its tables wait until it ends. Under
/// a catalog lease the locks are only recorded; without a lease they are acquired.
///
/// Thread-safe: when a lease expires, another thread acquires the locks, whatever the session is
/// doing.
final class Claims implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Claims.class);

  private final Storage storage;

  // Guarded by this.
  private final Gates gates;
  private final Set<Integer> wanted = new HashSet<>();
  private final TableUses shown;
  private List<Integer> newest = List.of();

  Claims(Storage storage) {
    this.storage = storage;
    this.shown = storage.tableUses();
    this.gates = new Gates(storage, LockStrength.SHARE);
  }

  /// Records locks as needed. Returns whether any needed lock is not yet held.
  synchronized boolean want(Collection<Integer> tables) {
    newest = Lists.filter(tables, table -> !wanted.contains(table));
    if (wanted.addAll(newest)) {
      shown.note(this, TableUses.Kind.USES, wanted);
    }
    return !gates.holds(wanted);
  }

  /// Acquires all needed locks.
  ///
  /// @param waiting called periodically during the wait; may throw
  synchronized void lock(Runnable waiting) {
    try {
      var _ =
          gates.take(
              wanted,
              () -> {
                showWaiting();
                waiting.run();
                return true;
              });
    } finally {
      shown.forget(gates);
      shown.note(this, TableUses.Kind.USES, wanted);
    }
  }

  private void showWaiting() {
    shown.note(this, TableUses.Kind.USES, Lists.filter(wanted, table -> !newest.contains(table)));
    shown.note(gates, TableUses.Kind.AWAITS_USE, newest);
  }

  /// Acquires the needed locks that no DDL holds, without waiting for DDL. The transaction can end
  /// meanwhile, however slowly the cluster responds.
  void lockFree() {
    List<Integer> missing = missing();
    try (Gates more = new Gates(storage, LockStrength.SHARE)) {
      var _ = more.takeFree(missing);
      synchronized (this) {
        if (wanted.containsAll(missing)) {
          gates.takeOver(more);
        }
      }
    } catch (HalcyonException e) {
      // The next statement retries. Until then, DDL may cause a serialization failure.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("tables could not be claimed");
    }
  }

  private synchronized List<Integer> missing() {
    return wanted.stream().filter(table -> !gates.holds(List.of(table))).toList();
  }

  @Override
  public synchronized void close() {
    shown.forget(this);
    wanted.clear();
    gates.close();
  }
}
