package io.halcyon.simulation;

import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks the shards' responses against the decisions so far, and records them for checking later
/// decisions.
final class TxnResponseChecker {
  private final TxnReferenceModel model;
  private final Map<TxnId, TxnOutcome> decided;
  private final Set<TxnId> aborted;
  private final Map<TxnId, Long> pushed;
  private final Predicate<TxnId> unresolved;

  TxnResponseChecker(
      TxnReferenceModel model,
      Map<TxnId, TxnOutcome> decided,
      Set<TxnId> aborted,
      Map<TxnId, Long> pushed,
      Predicate<TxnId> unresolved) {
    this.unresolved = unresolved;
    this.model = model;
    this.decided = decided;
    this.aborted = aborted;
    this.pushed = pushed;
  }

  void check(Set<Key> owned, Request request, Response response) {
    if (response instanceof Response.Rows rows && request instanceof Request.Read read) {
      rows(owned, read, rows);
    } else if (response instanceof Response.Locked locked && request instanceof Request.Lock lock) {
      Owner owner = lock.txn().id().owner();
      // A key-share lock's result does not count as a read: see TxnLocks.
      if (lock.mode() != LockMode.KEY_SHARED) {
        locked.rows().forEach(row -> row(row, locked.at(), owner));
      }
    } else if (response instanceof Response.Done && request instanceof Request.Refresh refresh) {
      refreshed(owned, refresh);
    } else if (response instanceof Response.Pending pending
        && request instanceof Request.Push push) {
      pushed(push.target().id(), pending.pushedTo());
    } else if (response instanceof Response.Ended ended) {
      ended(ended);
    }
  }

  /// Checks a row against the reference model, in which transactions are atomic at every timestamp
  /// (T2).
  void row(Row row, long at, @Nullable Owner reader) {
    // A late duplicate of a request may see what its own transaction has committed meanwhile.
    Version expected = model.at(row.key(), at, reader);
    TxnOracle.check(
        Objects.equals(row.version().value(), expected.value())
            || Objects.equals(row.version().value(), model.at(row.key(), at, null).value()),
        "a read at " + at + " that missed " + expected,
        row);
    model.read(row.key(), at, reader);
  }

  private void rows(Set<Key> owned, Request.Read read, Response.Rows rows) {
    Owner reader = read.reader() == null ? null : read.reader().owner();
    rows.joined().forEach(row -> row(row, rows.readAt(), reader));
    if (read.spans().getFirst().isPoint()) {
      rows.rows().forEach(row -> row(row, rows.readAt(), reader));
      return;
    }
    Map<Key, Row> found = new HashMap<>();
    rows.rows().forEach(row -> found.put(row.key(), row));
    for (Span span : read.spans()) {
      Span covered = covered(span, read, rows);
      for (Key key : TxnSimulationContext.KEYS) {
        if (owned.contains(key) && covered.contains(key)) {
          row(found.getOrDefault(key, new Row(key, Version.ABSENT)), rows.readAt(), reader);
        }
      }
    }
  }

  /// Returns the part of a range that the response covers.
  private static Span covered(Span span, Request.Read read, Response.Rows rows) {
    for (Span rest : rows.rest()) {
      if (span.contains(rest.start())) {
        return span.without(rest);
      }
    }
    List<Key> keys = rows.rows().stream().map(Row::key).filter(span::contains).toList();
    if (read.limitEach() == 0 || keys.size() < read.limitEach()) {
      return span;
    }
    return read.reverse()
        ? new Span(keys.getLast(), span.end())
        : new Span(span.start(), keys.getLast().next());
  }

  private void refreshed(Set<Key> owned, Request.Refresh refresh) {
    Owner reader = refresh.txn().owner();
    for (Request.Check check : refresh.checks()) {
      for (Key key : TxnSimulationContext.KEYS) {
        if (check.from() <= refresh.upTo() && owned.contains(key) && check.span().contains(key)) {
          long changed = model.changed(key, check.from(), refresh.upTo(), reader);
          TxnOracle.check(changed == 0, "a refresh that missed a change at " + changed, refresh);
          model.read(key, refresh.upTo(), reader);
        }
      }
    }
  }

  private void pushed(TxnId target, long above) {
    boolean below = decided.get(target) instanceof TxnOutcome.Committed(long at) && at <= above;
    TxnOracle.check(!below, "a push above " + above + " that missed the decision", target);
    pushed.merge(target, above, Math::max);
  }

  private void ended(Response.Ended ended) {
    TxnId txn = ended.txn().id();
    TxnOutcome known = decided.get(txn);
    if (ended.outcome() instanceof TxnOutcome.Committed) {
      TxnOracle.check(ended.outcome().equals(known), "told of an outcome that is not", ended);
    } else if (known instanceof TxnOutcome.Committed) {
      // A commit may be reported as aborted only if it was forgotten, and none of its intents
      // remains.
      boolean forgotten =
          ended.outcome() instanceof TxnOutcome.Aborted(TxnOutcome.Cause cause)
              && cause == TxnOutcome.Cause.FORGOTTEN;
      TxnOracle.check(forgotten && !unresolved.test(txn), "told of an abort that is not", ended);
    } else {
      aborted.add(txn);
    }
  }
}
