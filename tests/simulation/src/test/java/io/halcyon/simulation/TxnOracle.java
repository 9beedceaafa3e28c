package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Observes every transactional change and response, and checks T1 to T5 immediately.
///
/// A transaction takes effect at its decision. Every later response must agree with the decision,
/// and the decision must not contradict any earlier response.
final class TxnOracle {
  private record OnKey(TxnId txn, Key key) {}

  /// The oracle's view of a shard's log.
  private static final class ShardLog {
    private long applied;
    private long bound;
    private final Map<Long, Long> lowWater = new HashMap<>();
  }

  private final SimulatedCluster cluster;
  private final TxnSimulationContext context;
  private final TxnClaims claims = new TxnClaims();
  private final TxnReferenceModel model = new TxnReferenceModel();
  private final TxnHistory history = new TxnHistory(model);
  private final TxnLocks locks = new TxnLocks(model);
  private final Map<ShardId, ShardLog> logs = new HashMap<>();
  private final Map<Key, Intent> intents = new TreeMap<>();
  private final Map<TxnId, TxnOutcome> decided = new HashMap<>();
  private final Map<RequestId, RequestOutcome> requests = new HashMap<>();
  private final Set<OnKey> resolved = new HashSet<>();
  // The keys that a shard owned when it stored an attempt's marker.
  private final Set<OnKey> marked = new HashSet<>();
  private final Set<TxnId> aborted = new HashSet<>();
  private final Map<TxnId, Long> pushed = new HashMap<>();
  private final Set<RequestId> acknowledged = new HashSet<>();
  private final Set<TxnId> sequenceRequests = new HashSet<>();
  private final TxnResponseChecker responseChecker;

  TxnOracle(SimulatedCluster cluster, TxnSimulationContext context) {
    this.cluster = cluster;
    this.context = context;
    this.responseChecker =
        new TxnResponseChecker(model, decided, aborted, pushed, this::unresolved);
  }

  TxnClaims claims() {
    return claims;
  }

  TxnLocks locks() {
    return locks;
  }

  TxnHistory history() {
    return history;
  }

  /// Called when a replica applies an entry. Checks the entry when the first replica applies it.
  ///
  /// @param state the replica's state before the entry
  void applied(ShardId shard, long index, LogEntry entry, boolean effective, TxnState state) {
    cluster.oracle().applied(shard, index, entry, effective);
    ShardLog log = logs.computeIfAbsent(shard, _ -> new ShardLog());
    if (index < log.applied) {
      return;
    }
    log.applied = index + 1;
    if (!effective) {
      return;
    }
    log.bound = Math.max(log.bound, entry.payload().bound());
    long lowWater = log.lowWater.computeIfAbsent(entry.term(), _ -> log.bound);
    if (entry.payload().effect() instanceof LogEntry.Effect.Checkpoint checkpoint) {
      for (Key key : checkpoint.ring().keysOf(shard)) {
        check(log.bound >= model.readAt(key), "C1: the child's bound is under a read served", key);
      }
    }
    if (entry.payload().effect() instanceof LogEntry.Effect.Changes changes) {
      if (cluster.tracing()) {
        cluster.trace(new NodeId(1), shard + " applies " + entry.term() + " " + changes.changes());
      }
      byRequest(changes.changes()).forEach(part -> applied(part, lowWater, state));
    }
    if (entry.payload().effect() instanceof LogEntry.Effect.Ruled ruled) {
      takesOver(ruled, state);
    }
  }

  /// Splits a group of single operations, each of which ends with its outcome.
  private List<List<Change>> byRequest(List<Change> changes) {
    List<List<Change>> parts = new ArrayList<>();
    int from = 0;
    for (int i = 0; i < changes.size(); i++) {
      if (changes.get(i) instanceof Change.RememberRequest) {
        parts.add(changes.subList(from, i + 1));
        from = i + 1;
      }
    }
    if (parts.size() < 2) {
      return List.of(changes);
    }
    check(from == changes.size(), "a write in a group without an outcome", changes);
    context.count(TxnCoveragePoint.OPERATIONS_GROUPED);
    return parts;
  }

  /// Checks that a shard that gains a key refuses the late prepares that its former owners refused.
  private void takesOver(LogEntry.Effect.Ruled ruled, TxnState state) {
    for (OnKey on : marked) {
      if (ruled.owned().contains(on.key) && !state.owned().contains(on.key)) {
        check(
            state.stopsPreparesOf(on.txn)
                || on.txn.request().createdMillis() < ruled.forgetBefore(),
            "a key has moved without the marker that stops late prepares",
            on);
      }
    }
  }

  private void applied(List<Change> changes, long lowWater, TxnState state) {
    int batched = changes.stream().mapToInt(TxnOracle::batchedKeys).sum();
    check(batched <= context.entryKeysMax(), "an entry with too many keys", changes);
    boolean record = changes.stream().anyMatch(Change.PutRecord.class::isInstance);
    // Versions in the same entry as the request's outcome need no intent.
    RequestOutcome ended = null;
    for (Change change : changes) {
      if (change instanceof Change.RememberRequest remember) {
        ended = remember.outcome();
        requestEnds(remember.request(), ended);
        if (!record) {
          boolean writes = changes.stream().anyMatch(Change.PutVersion.class::isInstance);
          check(
              !writes || ended.at() > lowWater, "commit at or below the low-water mark", remember);
          decides(ended.winner(), new TxnOutcome.Committed(ended.at()));
        }
      }
    }
    for (Change change : changes) {
      switch (change) {
        case Change.PutVersion put -> {
          if (ended != null) {
            commits(put.key(), put.at(), written(ended.winner(), put));
          } else if (TxnSequence.isWriteBack(changes)) {
            check(put.at() > lowWater, "write-back at or below the low-water mark", put);
            commits(put.key(), put.at(), written(TxnSequence.LEADER, put));
          } else {
            resolves(put);
          }
        }
        case Change.PutIntent put -> lays(put.intent(), lowWater);
        case Change.RemoveIntent remove -> intents.remove(remove.key());
        case Change.PutRecord put -> records(put, lowWater);
        case Change.RemoveRecord remove ->
            check(
                !unresolved(remove.txn().id()),
                "record dropped before its intents are resolved",
                remove);
        case Change.RememberRequest _, Change.ForgetBefore _, Change.Load _ -> {}
        case Change.RememberResolved remember -> {
          resolved.add(new OnKey(remember.txn(), remember.key()));
          endsAs(remember.txn(), remember.outcome(), remember);
        }
        case Change.PutBatch put -> {
          context.count(TxnCoveragePoint.BATCH_PREPARED);
          put.batch().intents().forEach(intent -> lays(intent, lowWater));
        }
        case Change.ResolveBatch resolve -> resolves(resolve, state);
        case Change.RememberEnded remember -> {
          state.owned().forEach(key -> marked.add(new OnKey(remember.txn(), key)));
          endsAs(remember.txn(), remember.outcome(), remember);
        }
      }
    }
  }

  private static int batchedKeys(Change change) {
    return switch (change) {
      case Change.PutBatch put -> put.batch().writes().size();
      case Change.ResolveBatch resolve -> resolve.batch().count();
      default -> 0;
    };
  }

  /// Each intent of a batch is resolved once, or a feed would emit its write twice.
  private void resolves(Change.ResolveBatch resolve, TxnState state) {
    endsAs(resolve.batch().txn().id(), resolve.outcome(), resolve);
    List<Intent> own = state.resolvedBy(resolve);
    if (!own.isEmpty() && own.size() < resolve.batch().count()) {
      context.count(TxnCoveragePoint.BATCH_RESOLVED_BY_HALF);
    }
    for (Intent intent : own) {
      check(intents.remove(intent.key(), intent), "an intent is resolved twice", intent);
      if (resolve.outcome() instanceof TxnOutcome.Committed(long at)) {
        resolves(new Change.PutVersion(intent.key(), at, intent.value()));
      }
    }
  }

  private static TxnReferenceModel.Written written(TxnId writer, Change.PutVersion put) {
    return new TxnReferenceModel.Written(writer, Optional.ofNullable(put.value()));
  }

  /// T3: at most one attempt of a request commits.
  private void requestEnds(RequestId request, RequestOutcome outcome) {
    RequestOutcome before = requests.put(request, outcome);
    check(before == null || before.equals(outcome), "two effects of one request", outcome);
  }

  private void decides(TxnId txn, TxnOutcome outcome) {
    TxnOutcome before = decided.put(txn, outcome);
    check(before == null || before.equals(outcome), "two outcomes of " + txn, outcome);
    if (outcome instanceof TxnOutcome.Committed) {
      check(!aborted.contains(txn), "commits after it was taken for aborted", txn);
    } else {
      aborted.add(txn);
    }
  }

  private void records(Change.PutRecord put, long lowWater) {
    TxnId txn = put.txn().id();
    decides(txn, put.outcome());
    if (put.outcome() instanceof TxnOutcome.Committed committed) {
      long at = committed.at();
      check(at > lowWater, "decision at or below the low-water mark", put);
      check(at > pushed.getOrDefault(txn, 0L), "decision at or below a push", put);
      for (Intent intent : intents.values()) {
        if (intent.txn().id().equals(txn)) {
          check(intent.preparedAt() <= at, "decision below a prepare", intent);
          Optional<Value> value = Optional.ofNullable(intent.value());
          commits(intent.key(), at, new TxnReferenceModel.Written(txn, value));
        }
      }
    }
  }

  /// Checks T1: a version is strictly above all other transactions' reads of its key, and above the
  /// key's other versions.
  private void commits(Key key, long at, TxnReferenceModel.Written written) {
    long read = model.readAt(key, written.writer().owner());
    check(at > read, "version of " + key + " under a read served at " + read, written);
    check(at > model.last(key), "version of " + key + " under a later one", written);
    model.write(key, at, written);
  }

  private void resolves(Change.PutVersion put) {
    TxnReferenceModel.Written decided = model.writtenAt(put.key(), put.at());
    check(
        decided != null && decided.value().equals(Optional.ofNullable(put.value())),
        "a version that nobody has decided",
        put);
  }

  private void lays(Intent intent, long lowWater) {
    Key key = intent.key();
    TxnId txn = intent.txn().id();
    check(intent.preparedAt() > lowWater, "prepared at or below the low-water mark", intent);
    TxnReferenceModel.Written version =
        decided.get(txn) instanceof TxnOutcome.Committed(long at) ? model.writtenAt(key, at) : null;
    check(version == null, "intent of a write that has committed", intent);
    check(!resolved.contains(new OnKey(txn, key)), "intent of a resolved transaction", intent);
    check(!marked.contains(new OnKey(txn, key)), "intent of an ended transaction", intent);
    long read = model.readAt(key, txn.owner());
    check(intent.preparedAt() > read, "prepared under a read served at " + read, intent);
    Intent before = intents.put(key, intent);
    check(before == null || before.txn().id().equals(txn), "two intents on a key", intent);
  }

  /// Checks the outcome with which a change resolves an attempt.
  private void endsAs(TxnId txn, TxnOutcome outcome, Change change) {
    TxnOutcome known = decided.get(txn);
    if (outcome instanceof TxnOutcome.Committed) {
      check(outcome.equals(known), "resolved before the decision", change);
    } else if (known instanceof TxnOutcome.Committed) {
      // The record is gone, so all intents were resolved. The transaction had only locked the key.
      boolean forgotten =
          outcome instanceof TxnOutcome.Aborted(TxnOutcome.Cause cause)
              && cause == TxnOutcome.Cause.FORGOTTEN;
      check(forgotten && !unresolved(txn), "resolved as aborted, but committed", change);
    } else {
      aborted.add(txn);
    }
  }

  /// Checks a response that leaves a node, after the floor and lease checks.
  ///
  /// @param owned the keys that the shard served when it evaluated the request
  void answered(NodeProcess by, Set<Key> owned, Request request, Response response, long shown) {
    if (cluster.tracing()) {
      cluster.trace(by.id(), "answers " + request + " with " + response);
    }
    cluster.oracle().shown(by, shown);
    responseChecker.check(owned, request, response);
    locks.answered(by.id(), request, response);
    claims.answered(response);
  }

  /// Checks that a validation starts at or before the timestamp at which a shard last confirmed the
  /// key.
  void validates(TxnDriver driver, Request.Refresh refresh) {
    // A commit that has failed only looks for lost locks.
    boolean onlyLocks =
        refresh.upTo() == 0 && refresh.checks().stream().allMatch(Request.Check::keyOnly);
    if (driver.committing() && driver.isolation() == Isolation.SERIALIZABLE && !onlyLocks) {
      check(
          driver.seen().stream().allMatch(seen -> seen.readAt() <= refresh.upTo()),
          "a commit's validation ends before its snapshot",
          refresh);
    }
    Request.Check relied = driver.reliedOn();
    for (Request.Check each : refresh.checks()) {
      if (each.span().isPoint()
          && !each.keyOnly()
          && (relied == null || !relied.span().equals(each.span()))) {
        long told = model.readAtBy(each.span().start(), refresh.txn().owner());
        check(each.from() <= told, "a validation leaves out the time since " + told, refresh);
      }
    }
  }

  /// Returns whether no leader has received this sequence request before.
  boolean isNew(Request.NextValues next) {
    return sequenceRequests.add(next.txn().id());
  }

  /// Checks a replica's read at a closed timestamp.
  void readClosed(Set<Key> owned, Request.Read read, Response.Rows rows) {
    responseChecker.check(owned, read, rows);
  }

  /// Checks the rows of a query without a coordinator, a feed or an export.
  void queried(List<Row> rows, long readAt) {
    rows.forEach(row -> responseChecker.row(row, readAt, null));
  }

  /// Returns whether this is a status request about a request that was already acknowledged to its
  /// client.
  boolean hasAcknowledged(Request request) {
    return request instanceof Request.Status status
        && acknowledged.contains(status.txn().id().request());
  }

  /// Checks that a status response does not report an acknowledged request as undecided.
  ///
  /// @param known whether the request had been acknowledged when the status request arrived
  void denied(Request request, Response response, boolean known) {
    check(
        !known || !(response instanceof Response.NotDecided),
        "status denies what was acknowledged",
        request);
  }

  /// Checks that an attempt has not committed, when its coordinator continues because it was
  /// reported as undecided.
  void undecided(TxnId attempt) {
    check(
        !(decided.get(attempt) instanceof TxnOutcome.Committed),
        "a commit goes on although it is decided",
        attempt);
  }

  /// Checks the final result that a coordinator reports to its client.
  void concluded(TxnDriver driver, TxnResult result) {
    if (result instanceof TxnResult.RolledBack || result instanceof TxnResult.Failed) {
      TxnId attempt = driver.coordinator().id();
      check(!(decided.get(attempt) instanceof TxnOutcome.Committed), "told it was undone", driver);
      aborted.add(attempt);
    }
    if (result instanceof TxnResult.Committed committed) {
      RequestOutcome outcome = requests.get(driver.program().request());
      if (outcome == null) {
        return;
      }
      check(
          outcome.at() == committed.at() && outcome.answer().equals(committed.answer()),
          "told otherwise than decided: " + outcome,
          driver + " " + result);
      if (outcome.winner().equals(driver.coordinator().id())) {
        Key patched = driver.answeredKey();
        check(
            patched == null
                || committed.answer().equals(model.at(patched, committed.at(), null).value()),
            "a patch was answered with another value than it made",
            driver);
        history.committed(driver, committed.at());
        locks.committed(driver, committed.at());
      }
    }
  }

  /// Checks T4 and T5 when a client receives the acknowledgement of its request.
  void acknowledged(TxnProgram program, TxnResult.Committed answer, long shownAtBegin) {
    RequestOutcome outcome = requests.get(program.request());
    check(
        outcome != null
            && outcome.at() == answer.at()
            && Objects.equals(outcome.answer(), answer.answer()),
        "acknowledged without effect",
        program);
    acknowledged.add(Objects.requireNonNull(outcome).winner().request());
    Key single = program.single();
    if (single != null) {
      Version before = model.at(single, answer.at(), outcome.winner().owner());
      check(
          answer.answer().equals(TxnSingle.report(before.value())),
          "a single operation that missed " + before,
          program + " " + answer);
    }
    check(
        answer.at() >= shownAtBegin,
        "below what had been shown when it began: " + shownAtBegin,
        program + " " + answer);
  }

  private boolean unresolved(TxnId txn) {
    return intents.values().stream().anyMatch(intent -> intent.txn().id().equals(txn));
  }

  /// Returns the unresolved intents, or null if there are none.
  @Nullable Object leftovers() {
    return intents.isEmpty() ? null : intents.values();
  }

  static void check(boolean holds, String broken, Object what) {
    if (!holds) {
      throw new InvariantViolation(broken + ": " + what);
    }
  }
}
