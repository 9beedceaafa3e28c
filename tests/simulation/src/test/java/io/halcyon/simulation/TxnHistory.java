package io.halcyon.simulation;

import static io.halcyon.simulation.TxnOracle.check;

import io.halcyon.simulation.TxnDriver.Seen;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Records every committed transaction with its reads and writes, and checks them at the end.
///
/// For serializable transactions, the order of commit timestamps is the serial order: each must
/// have read the state that its predecessors left. With T1 (a write is strictly above other
/// transactions' reads) and T5 (timestamp order agrees with real time), no cycle of ww, wr, rw and
/// real-time edges is possible. The timestamp never decreases along an edge, and increases along an
/// rw edge.
final class TxnHistory {
  /// @param absent the keys that it inserted, which must be absent until its commit
  private record Committed(
      TxnProgram program,
      Owner owner,
      Isolation isolation,
      long notBefore,
      long notAfter,
      @Nullable Check reliedOn,
      long at,
      List<Seen> seen,
      Set<Key> wrote,
      List<Key> absent,
      TxnCommand.@Nullable Patch patch) {}

  private final TxnReferenceModel model;
  private final List<Committed> committed = new ArrayList<>();

  TxnHistory(TxnReferenceModel model) {
    this.model = model;
  }

  void committed(TxnDriver driver, long at) {
    committed.add(
        new Committed(
            driver.program(),
            driver.coordinator().id().owner(),
            driver.isolation(),
            driver.notBefore(),
            driver.notAfter(),
            driver.reliedOn(),
            at,
            List.copyOf(driver.seen()),
            driver.touched(),
            Stream.concat(driver.presumed().stream(), driver.inserted().stream()).toList(),
            driver.patch()));
  }

  /// Checks that all rows that a serializable transaction has seen belong to its last snapshot, so
  /// that an error cannot contradict them.
  void checkedReads(TxnDriver driver) {
    if (driver.isolation() != Isolation.SERIALIZABLE) {
      return;
    }
    Owner own = driver.coordinator().id().owner();
    long snapshot = driver.seen().stream().mapToLong(Seen::readAt).max().orElse(0);
    for (Seen seen : driver.seen()) {
      for (Row row : seen.rows()) {
        check(
            Objects.equals(row.version().value(), model.at(row.key(), snapshot, own).value())
                && model.readAtBy(row.key(), own) >= snapshot,
            "an error may rest on a snapshot at which " + row + " was not checked",
            driver);
      }
    }
  }

  /// Returns the number of commits, without probes.
  int count() {
    return (int) committed.stream().filter(each -> !each.program.isProbe()).count();
  }

  void verify() {
    for (Committed each : committed) {
      check(
          each.wrote.isEmpty() || each.at <= each.notAfter,
          "committed at " + each.at + ", although bound to " + each.notAfter,
          each);
      check(
          each.wrote.isEmpty() || each.at >= each.notBefore,
          "committed at " + each.at + ", which is before " + each.notBefore,
          each);
      unchangedAsReliedOn(each);
      locksHeld(each);
      patchedWhatWasThere(each);
      if (TxnLockFirst.made(each.program)) {
        oneSnapshotForEachStatement(each);
      }
      each.absent.forEach(key -> expect(each, key, Version.ABSENT, each.owner));
      switch (each.isolation) {
        case SERIALIZABLE -> asOfItsCommit(each);
        case SNAPSHOT ->
            each.seen.forEach(seen -> {
              asOfItsSnapshot(each, seen);
              firstCommitterWins(each, seen);
            });
        case READ_COMMITTED ->
            each.seen.stream()
                .filter(seen -> seen.command() instanceof TxnCommand.Lock)
                .forEach(seen -> firstCommitterWins(each, seen));
      }
    }
  }

  /// Checks each read of all rows, and the read of one row before it, against one snapshot.
  private void oneSnapshotForEachStatement(Committed txn) {
    for (int i = 1; i < txn.seen.size(); i++) {
      Seen all = txn.seen.get(i);
      if (all.command() instanceof TxnCommand.Get get && get.keys().size() > 1) {
        Seen one = txn.seen.get(i - 1);
        asOfItsSnapshot(txn, all);
        asOfItsSnapshot(txn, new Seen(one.command(), all.readAt(), one.rows()));
      }
    }
  }

  private void patchedWhatWasThere(Committed txn) {
    if (txn.patch instanceof TxnCommand.Patch(Key key, Value patch) && patch != null) {
      Value before = model.at(key, txn.at, txn.owner).value();
      check(
          before != null
              && TxnProgram.patched(before, patch).equals(model.at(key, txn.at, null).value()),
          "a patch that missed " + before,
          txn);
    }
  }

  private void unchangedAsReliedOn(Committed txn) {
    Check relied = txn.reliedOn;
    if (relied != null && !txn.wrote.isEmpty() && txn.at > relied.from()) {
      long other = model.changed(relied.span().start(), relied.from(), txn.at, txn.owner);
      check(other == 0, "what it relied on has changed at " + other, txn);
    }
  }

  /// Checks that the rows that a transaction locked are unchanged at its commit, at any isolation
  /// level.
  private void locksHeld(Committed txn) {
    for (Seen seen : txn.seen) {
      if (seen.command() instanceof TxnCommand.Lock && !txn.wrote.isEmpty()) {
        seen.rows().forEach(row -> expect(txn, row.key(), row.version(), txn.owner));
      }
    }
  }

  private void asOfItsCommit(Committed txn) {
    Owner own = txn.owner;
    for (Seen seen : txn.seen) {
      Map<Key, Version> found = new HashMap<>();
      for (Row row : seen.rows()) {
        found.put(row.key(), row.version());
        expect(txn, row.key(), row.version(), own);
        check(
            !txn.wrote.isEmpty() || model.readAtBy(row.key(), own) >= txn.at,
            "no shard keeps writers of " + row.key() + " above the snapshot",
            txn);
      }
      for (Key key : TxnSimulationContext.KEYS) {
        if (covers(seen.command(), key) && !found.containsKey(key) && !txn.wrote.contains(key)) {
          expect(txn, key, Version.ABSENT, own);
        }
      }
    }
  }

  /// Checks the rows against the snapshot, including rows that were not read from a shard.
  private void asOfItsSnapshot(Committed txn, Seen seen) {
    for (Row row : seen.rows()) {
      Version expected = model.at(row.key(), seen.readAt(), txn.owner);
      check(
          Objects.equals(row.version().value(), expected.value()),
          "a snapshot missed " + expected,
          txn);
    }
  }

  /// Returns whether a command reads a range with the key to its end.
  private static boolean covers(TxnCommand command, Key key) {
    return (command instanceof TxnCommand.Scan scan
            && scan.limit() >= 100
            && scan.span().contains(key))
        || (command instanceof TxnCommand.Ranges ranges && ranges.limitEach() >= 100);
  }

  private void expect(Committed txn, Key key, Version seen, Owner own) {
    Version expected = model.at(key, txn.at, own);
    check(
        Objects.equals(seen.value(), expected.value()),
        "not serializable: at its commit at " + txn.at + " " + key + " was " + expected,
        txn);
  }

  /// Checks that no other transaction committed a version of a key between this transaction's read
  /// and its write.
  private void firstCommitterWins(Committed txn, Seen seen) {
    for (Row row : seen.rows()) {
      if (txn.wrote.contains(row.key())) {
        long read = Math.max(row.version().timestamp(), 0);
        long other = model.changed(row.key(), read, txn.at - 1, txn.owner);
        check(other == 0, "lost update: version at " + other + " is overwritten unseen", txn);
      }
    }
  }

  /// Checks at the end that a replica stores every committed version.
  void matches(TxnState state, Set<Key> keys) {
    for (Key key : keys) {
      NavigableMap<Long, TxnReferenceModel.Written> all = model.versions().get(key);
      if (all != null) {
        all.forEach((at, written) ->
            check(
                state.at(key, at).timestamp() == at
                    && Objects.equals(state.at(key, at).value(), written.value().orElse(null)),
                "a decided version is missing: " + key + " at " + at,
                written));
      }
    }
  }
}
