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

/// The tables for whose sake changes of the schema are to wait until one transaction has ended.
/// Under a lease they are only noted; without one their gates are locked, shared.
///
/// Thread-safe: a lease that runs out has them locked, whatever the session is doing.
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

  /// Takes note of gates; returns whether there are any that are not locked.
  synchronized boolean want(Collection<Integer> tables) {
    newest = Lists.filter(tables, table -> !wanted.contains(table));
    if (wanted.addAll(newest)) {
      shown.note(this, TableUses.Kind.USES, wanted);
    }
    return !gates.holds(wanted);
  }

  /// Locks them all.
  ///
  /// @param waiting called now and then meanwhile; may throw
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

  /// Locks those that no change has yet. The transaction can end meanwhile, however long the
  /// cluster takes.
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
      // The next statement tries again; until then the transaction may lose to a change.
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
