package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnOutcome.Cause;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Manages the transaction records of the transactions that are anchored in this shard: commit,
/// abort, push, heartbeat and status.
///
/// For rule C1, a transaction record is a key like any other. A push is a read of it, which is
/// recorded in the timestamp cache and covered by the bound. A commit is a write to it, above the
/// recorded reads and the low-water mark. A later leader therefore respects a push that an earlier
/// leader served, without knowing of it.
final class TxnRecords {
  /// A coordinator's last heartbeat. It affects only liveness, so it is not replicated.
  ///
  /// @param reportedMillis when the coordinator reported its wait-for edges
  private record LastHeartbeat(long atMillis, List<TxnRef> waitsFor, long reportedMillis) {}

  /// Reported wait-for edges stay valid for this many report intervals.
  private static final int WAITS_REPORTS = 8;

  private final ParticipantContext context;
  private final ParticipantConfig config;
  private final Map<TxnId, LastHeartbeat> heard = new LinkedHashMap<>();

  TxnRecords(ParticipantContext context, ParticipantConfig config) {
    this.context = context;
    this.config = config;
  }

  static long exposedTimestamp(Response response) {
    return response instanceof Response.Ended(_, TxnOutcome.Committed committed, _)
        ? committed.at()
        : 0;
  }

  /// Returns the outcome of an attempt or its request; null if it is undecided.
  @Nullable Response decided(TxnRef txn) {
    TxnOutcome record = context.state().record(txn);
    RequestOutcome request = context.state().outcome(txn.id().request());
    // A client that uses one id with two anchors gets two outcomes, and a token move can
    // replace one by the other. An attempt's own commit record still stands.
    if (request != null
        && (request.winner().equals(txn.id()) || !(record instanceof TxnOutcome.Committed))) {
      TxnRef winner = new TxnRef(request.winner(), txn.anchor());
      return new Response.Ended(winner, new TxnOutcome.Committed(request.at()), request.answer());
    }
    return record == null ? null : new Response.Ended(txn, record, null);
  }

  /// Returns an attempt's outcome as it applies to transactions that encounter its intents.
  private @Nullable Response outcomeOf(TxnRef txn) {
    Response decided = decided(txn);
    if (decided instanceof Response.Ended ended && !ended.txn().id().equals(txn.id())) {
      return new Response.Ended(txn, new TxnOutcome.Aborted(Cause.SUPERSEDED), null);
    }
    if (decided == null && context.isTooOld(txn)) {
      // A commit would be rejected now, and a commit record is kept until all intents are resolved.
      return new Response.Ended(txn, new TxnOutcome.Aborted(Cause.FORGOTTEN), null);
    }
    return decided;
  }

  void recordActivity(ParticipantStep step, TxnRef txn) {
    LastHeartbeat before = heard.remove(txn.id());
    putHeartbeat(
        txn.id(),
        before == null
            ? new LastHeartbeat(step.millis(), List.of(), step.millis())
            : new LastHeartbeat(step.millis(), before.waitsFor, before.reportedMillis));
  }

  /// Stops tracking the heartbeats and the reservation of a decided attempt.
  void stopTracking(TxnRef txn) {
    heard.remove(txn.id());
    context.reservations().release(txn.id());
  }

  /// Returns whether an attempt has no recent heartbeat.
  boolean isSilent(TxnId txn, long nowMillis) {
    LastHeartbeat last = heard.get(txn);
    return last == null || nowMillis - last.atMillis > config.heartbeatTimeoutMillis();
  }

  private void putHeartbeat(TxnId txn, LastHeartbeat heartbeat) {
    heard.put(txn, heartbeat);
    if (heard.size() > config.heardMax()) {
      heard.remove(heard.keySet().iterator().next());
    }
  }

  WaitReason heartbeat(ParticipantStep step, Call call, Request.Heartbeat heartbeat) {
    TxnRef txn = heartbeat.txn();
    if (context.inFlight().isDeciding(txn.id().request())) {
      return step.reply(call, new Response.Done(), 0);
    }
    Response outcome = outcomeOf(txn);
    if (outcome != null) {
      return step.reply(call, outcome, exposedTimestamp(outcome));
    }
    heard.remove(txn.id());
    putHeartbeat(txn.id(), new LastHeartbeat(step.millis(), heartbeat.waitsFor(), step.millis()));
    context.locks().touch(txn, step.millis());
    return step.reply(call, new Response.Done(), 0);
  }

  WaitReason push(ParticipantStep step, Call call, Request.Push push) {
    TxnRef target = push.target();
    RequestId request = target.id().request();
    if (context.inFlight().isDeciding(request)) {
      return new WaitReason.ForDecision(request);
    }
    Response outcome = outcomeOf(target);
    if (outcome != null) {
      return step.reply(call, outcome, exposedTimestamp(outcome));
    }
    LastHeartbeat last = heard.get(target.id());
    if (last == null) {
      // This term has not seen the transaction before, so its coordinator gets a full timeout.
      last = new LastHeartbeat(step.millis(), List.of(), step.millis());
      putHeartbeat(target.id(), last);
    }
    long silent = step.millis() - last.atMillis;
    if (step.silenceMillis() - last.atMillis > config.heartbeatTimeoutMillis()) {
      return abort(step, call, target, Cause.COORDINATOR_SILENT);
    }
    if (step.millis() - call.sinceMillis < push.patienceMillis()) {
      return new WaitReason.ForOutcome(request);
    }
    if (push.above() > 0) {
      if (!call.readRecorded) {
        Key record = recordKey(target.id());
        WaitReason reserved = context.reservations().admit(Span.point(record), push.above(), null);
        if (!reserved.isSettled()) {
          return reserved;
        }
        context.cache().recordRead(record, push.above(), null);
        call.readRecorded = true;
      }
      if (!context.bound().covers(push.above())) {
        return new WaitReason.ForBound(push.above());
      }
    }
    // A waiting coordinator reports its edges repeatedly. Stale edges would produce false
    // deadlocks.
    boolean waits =
        step.millis() - last.reportedMillis <= WAITS_REPORTS * config.reportWaitMillis();
    List<TxnRef> waitsFor = waits ? last.waitsFor : List.of();
    return step.reply(call, new Response.Pending(push.above(), silent, waitsFor), 0);
  }

  /// Returns the lowest timestamp at or above `atLeast` at which an attempt may commit, which is
  /// above the low-water mark and every push. Returns `Long.MAX_VALUE` if the term has ended.
  long minCommitTimestamp(TxnRef txn, long atLeast) {
    long lowWater = context.bound().lowWater();
    if (lowWater == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    long above = Math.max(lowWater, atLeast - 1);
    return context.cache().latest(recordKey(txn.id()), txn.id().owner(), above) + 1;
  }

  WaitReason commit(ParticipantStep step, Call call, Request.Commit commit) {
    TxnRef txn = commit.txn();
    RequestId request = txn.id().request();
    if (context.inFlight().isDeciding(request)) {
      return new WaitReason.ForDecision(request);
    }
    Response decided = decided(txn);
    if (decided != null) {
      return step.reply(call, decided, exposedTimestamp(decided));
    }
    if (context.isTooOld(txn)) {
      return step.reply(call, new Response.TooOld(), 0);
    }
    recordActivity(step, txn);
    long at = minCommitTimestamp(txn, commit.at());
    if (at == Long.MAX_VALUE) {
      return step.drop(call);
    }
    if (at > commit.notAfter()) {
      return mustMove(step, call, commit, at);
    }
    RequestOutcome remembered = new RequestOutcome(txn.id(), at, commit.answer());
    return decide(
        step,
        call,
        txn,
        List.of(
            new Change.PutRecord(txn, new TxnOutcome.Committed(at)),
            new Change.RememberRequest(request, txn.anchor(), remembered)),
        new Response.Ended(txn, new TxnOutcome.Committed(at), commit.answer()));
  }

  /// Refuses a commit that is possible only from `least` on, and reserves a later timestamp for it.
  WaitReason mustMove(ParticipantStep step, Call call, Request.Commit commit, long least) {
    long reserved =
        context
            .reservations()
            .reserve(
                commit.txn().id(),
                commit.writes(),
                least,
                Math.max(least, step.hlc()),
                step.millis());
    return step.reply(call, new Response.MustMove(reserved), 0);
  }

  WaitReason abort(ParticipantStep step, Call call, TxnRef txn, Cause cause) {
    RequestId request = txn.id().request();
    if (context.inFlight().isDeciding(request)) {
      return new WaitReason.ForDecision(request);
    }
    Response outcome = outcomeOf(txn);
    if (outcome != null) {
      return step.reply(call, outcome, exposedTimestamp(outcome));
    }
    TxnOutcome aborted = new TxnOutcome.Aborted(cause);
    return decide(
        step,
        call,
        txn,
        List.of(new Change.PutRecord(txn, aborted)),
        new Response.Ended(txn, aborted, null));
  }

  private WaitReason decide(
      ParticipantStep step, Call call, TxnRef txn, List<Change> changes, Response.Ended ended) {
    stopTracking(txn);
    context
        .inFlight()
        .propose(
            step,
            changes,
            List.of(),
            exposedTimestamp(ended),
            txn.id().request(),
            InFlightProposals.CompletionCallback.responding(call, ended, exposedTimestamp(ended)));
    return ParticipantStep.SETTLED;
  }

  WaitReason forget(ParticipantStep step, Call call, Request.Forget forget) {
    TxnRef txn = forget.txn();
    RequestId request = txn.id().request();
    if (context.inFlight().isDeciding(request)) {
      return new WaitReason.ForDecision(request);
    }
    if (!(context.state().record(txn) instanceof TxnOutcome.Committed)) {
      return step.reply(call, new Response.Done(), 0);
    }
    context
        .inFlight()
        .propose(
            step,
            List.of(new Change.RemoveRecord(txn)),
            List.of(),
            0,
            request,
            InFlightProposals.CompletionCallback.responding(call, new Response.Done(), 0));
    return ParticipantStep.SETTLED;
  }

  WaitReason status(ParticipantStep step, Call call, Request.Status status) {
    TxnRef txn = status.txn();
    RequestId request = txn.id().request();
    if (context.inFlight().isDeciding(request)) {
      return new WaitReason.ForDecision(request);
    }
    RequestOutcome outcome = context.state().outcome(request);
    if (outcome != null) {
      TxnRef winner = new TxnRef(outcome.winner(), txn.anchor());
      Value answer = outcome.answer();
      TxnOutcome committed = new TxnOutcome.Committed(outcome.at());
      return step.reply(call, new Response.Ended(winner, committed, answer), outcome.at());
    }
    if (context.isTooOld(txn)) {
      return step.reply(call, new Response.TooOld(), 0);
    }
    // Reporting that no outcome exists is a read at the current time, which a deposed leader must
    // not serve.
    call.readAt = call.readAt == 0 ? step.hlc() : call.readAt;
    if (!context.bound().covers(call.readAt)) {
      return new WaitReason.ForBound(call.readAt);
    }
    return step.reply(call, new Response.NotDecided(), 0);
  }

  /// Returns the timestamp cache key of an attempt's transaction record. It sorts below all user
  /// keys: `00 | "txn" | session | sequence | created | coordinator | attempt`.
  static Key recordKey(TxnId txn) {
    RequestId request = txn.request();
    byte[] bytes =
        ByteBuffer.allocate(4 + RequestId.BYTES + Long.BYTES + Integer.BYTES)
            .put(new byte[] {0, 't', 'x', 'n'})
            .putLong(request.session())
            .putLong(request.sequence())
            .putLong(request.createdMillis())
            .putLong(txn.coordinator())
            .putInt(txn.attempt())
            .array();
    return new Key(bytes);
  }
}
