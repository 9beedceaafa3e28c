package io.halcyon.simulation;

import static io.halcyon.simulation.TxnOracle.check;

import io.halcyon.core.id.NodeId;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.TxnId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Checks the locks of committed transactions, as their sessions saw them.
///
/// - L1: no two committed transactions held a key in conflicting modes at the same time. A
///   transaction whose lock was lost and granted to another therefore cannot commit.
/// - L2: under a `KEY_SHARED` lock, no key column of the row changed up to the commit timestamp.
final class TxnLocks {
  /// An independent copy of PostgreSQL's conflict table: for each mode, the modes that conflict
  /// with it.
  private static final Map<LockMode, Set<LockMode>> CONFLICTS =
      Map.of(
          LockMode.KEY_SHARED, Set.of(LockMode.EXCLUSIVE),
          LockMode.SHARED, Set.of(LockMode.NO_KEY_EXCLUSIVE, LockMode.EXCLUSIVE),
          LockMode.NO_KEY_EXCLUSIVE,
              Set.of(LockMode.SHARED, LockMode.NO_KEY_EXCLUSIVE, LockMode.EXCLUSIVE),
          LockMode.EXCLUSIVE, Set.of(LockMode.values()));

  /// A lock that was reported to a session as granted.
  ///
  /// @param row the row that the lock request returned
  record Granted(Row row, LockMode mode, long sinceNanos) {}

  /// @param untilNanos when the session requested the commit
  /// @param at the commit timestamp; 0 if the transaction wrote nothing
  private record Held(TxnId txn, Granted lock, long untilNanos, long at) {
    OnKey id() {
      return new OnKey(txn, lock.row.key());
    }
  }

  private record OnKey(TxnId txn, Key key) {}

  private final TxnReferenceModel model;
  private final Map<Key, List<Held>> byKey = new TreeMap<>();
  private final Map<OnKey, Set<NodeId>> grantors = new HashMap<>();
  private final Set<OnKey> verifiedByRead = new HashSet<>();

  TxnLocks(TxnReferenceModel model) {
    this.model = model;
  }

  void answered(NodeId by, Request request, Response response) {
    if (request instanceof Request.Lock lock && response instanceof Response.Locked locked) {
      for (Row row : locked.rows()) {
        grantors
            .computeIfAbsent(new OnKey(lock.txn().id(), row.key()), _ -> new HashSet<>())
            .add(by);
      }
    } else if (request instanceof Request.Refresh refresh && response instanceof Response.Done) {
      refresh.checks().stream()
          .filter(each -> each.grant() != 0)
          .forEach(each -> verifiedByRead.add(new OnKey(refresh.txn(), each.span().start())));
    }
  }

  void committed(TxnDriver driver, long at) {
    for (Granted lock : driver.locks()) {
      byKey
          .computeIfAbsent(lock.row.key(), _ -> new ArrayList<>())
          .add(
              new Held(
                  driver.coordinator().id(),
                  lock,
                  driver.commitNanos(),
                  driver.touched().isEmpty() ? 0 : at));
    }
  }

  void verify() {
    for (List<Held> all : byKey.values()) {
      for (Held first : all) {
        all.forEach(second -> notBothAtOnce(first, second));
        keysUnchanged(first);
      }
    }
  }

  private void notBothAtOnce(Held first, Held second) {
    boolean overlap =
        first.lock.sinceNanos <= second.lock.sinceNanos
            && second.lock.sinceNanos < first.untilNanos;
    if (overlap
        && !first.txn.equals(second.txn)
        && CONFLICTS.getOrDefault(first.lock.mode, Set.of()).contains(second.lock.mode)) {
      check(
          underTwoLeaders(first, second),
          "both committed with conflicting locks",
          first + " " + second);
    }
  }

  /// A deposed leader serves reads until its bound has passed, and can therefore verify locks.
  /// Their holders then commit below all writes of its successor.
  private boolean underTwoLeaders(Held one, Held other) {
    return (verifiedByRead.contains(one.id()) || verifiedByRead.contains(other.id()))
        && !grantors.getOrDefault(one.id(), Set.of()).equals(grantors.get(other.id()));
  }

  private void keysUnchanged(Held held) {
    Row row = held.lock.row;
    if (held.at <= row.version().timestamp()) {
      return;
    }
    model
        .versions()
        .getOrDefault(row.key(), Collections.emptyNavigableMap())
        .subMap(row.version().timestamp(), false, held.at, true)
        .forEach((at, written) ->
            check(
                written.writer().equals(held.txn)
                    || written.value().filter(TxnProgram::keptKey).isPresent(),
                "a key has changed at " + at + " under a lock",
                held));
  }
}
