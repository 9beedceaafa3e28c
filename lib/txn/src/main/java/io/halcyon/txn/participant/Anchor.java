package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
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
final class Anchor {
  /// A coordinator's last heartbeat. It affects only liveness, so it is not replicated.
  ///
  /// @param toldMillis when the coordinator reported its wait-for edges
  private record Heard(long atMillis, List<TxnRef> waitsFor, long toldMillis) {}

  /// Reported wait-for edges stay valid for this many report intervals.
  private static final int WAITS_REPORTS = 8;

  private final Scene scene;
  private final ParticipantConfig config;
  private final Map<TxnId, Heard> heard = new LinkedHashMap<>();

  Anchor(Scene scene, ParticipantConfig config) {
    this.scene = scene;
    this.config = config;
  }

  static long shownBy(Response response) {
    return response instanceof Response.Ended(_, TxnOutcome.Committed committed, _)
        ? committed.at()
        : 0;
  }

  /// Returns the outcome of an attempt or its request; null if it is undecided.
  @Nullable Response decided(TxnRef txn) {
    TxnOutcome record = scene.state().record(txn);
    RequestOutcome request = scene.state().outcome(txn.id().request());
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
    if (decided == null && scene.tooOld(txn)) {
      // A commit would be rejected now, and a commit record is kept until all intents are resolved.
      return new Response.Ended(txn, new TxnOutcome.Aborted(Cause.FORGOTTEN), null);
    }
    return decided;
  }

  void heardOf(Turn turn, TxnRef txn) {
    Heard before = heard.remove(txn.id());
    heard(
        txn.id(),
        before == null
            ? new Heard(turn.millis(), List.of(), turn.millis())
            : new Heard(turn.millis(), before.waitsFor, before.toldMillis));
  }

  /// Stops tracking the heartbeats of a decided attempt.
  void over(TxnRef txn) {
    heard.remove(txn.id());
  }

  private void heard(TxnId txn, Heard news) {
    heard.put(txn, news);
    if (heard.size() > config.heardMax()) {
      heard.remove(heard.keySet().iterator().next());
    }
  }

  Wait heartbeat(Turn turn, Call call, Request.Heartbeat heartbeat) {
    TxnRef txn = heartbeat.txn();
    if (scene.flights().deciding(txn.id().request())) {
      return turn.reply(call, new Response.Done(), 0);
    }
    Response outcome = outcomeOf(txn);
    if (outcome != null) {
      return turn.reply(call, outcome, shownBy(outcome));
    }
    heard.remove(txn.id());
    heard(txn.id(), new Heard(turn.millis(), heartbeat.waitsFor(), turn.millis()));
    scene.locks().touch(txn.id().owner(), turn.millis());
    return turn.reply(call, new Response.Done(), 0);
  }

  Wait push(Turn turn, Call call, Request.Push push) {
    TxnRef target = push.target();
    RequestId request = target.id().request();
    if (scene.flights().deciding(request)) {
      return new Wait.ForDecision(request);
    }
    Response outcome = outcomeOf(target);
    if (outcome != null) {
      return turn.reply(call, outcome, shownBy(outcome));
    }
    Heard last = heard.get(target.id());
    if (last == null) {
      // This term has not seen the transaction before, so its coordinator gets a full timeout.
      last = new Heard(turn.millis(), List.of(), turn.millis());
      heard(target.id(), last);
    }
    long silent = turn.millis() - last.atMillis;
    if (silent > config.heartbeatTimeoutMillis()) {
      return abort(turn, call, target, Cause.COORDINATOR_SILENT);
    }
    if (turn.millis() - call.sinceMillis < push.patienceMillis()) {
      return new Wait.ForOutcome(request);
    }
    if (push.above() > 0) {
      if (!call.noted) {
        scene.cache().note(recordKey(target.id()), push.above(), null);
        call.noted = true;
      }
      if (!scene.bound().covers(push.above())) {
        return new Wait.ForBound(push.above());
      }
    }
    // A waiting coordinator reports its edges repeatedly. Stale edges would produce false
    // deadlocks.
    boolean waits = turn.millis() - last.toldMillis <= WAITS_REPORTS * config.reportWaitMillis();
    List<TxnRef> waitsFor = waits ? last.waitsFor : List.of();
    return turn.reply(call, new Response.Pending(push.above(), silent, waitsFor), 0);
  }

  /// Returns the lowest timestamp at or above `atLeast` at which an attempt may commit, which is
  /// above the low-water mark and every push. Returns `Long.MAX_VALUE` if the term has ended.
  long leastCommit(TxnRef txn, long atLeast) {
    long lowWater = scene.bound().lowWater();
    if (lowWater == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    long above = Math.max(lowWater, atLeast - 1);
    return scene.cache().latest(recordKey(txn.id()), txn.id().owner(), above) + 1;
  }

  Wait commit(Turn turn, Call call, Request.Commit commit) {
    TxnRef txn = commit.txn();
    RequestId request = txn.id().request();
    if (scene.flights().deciding(request)) {
      return new Wait.ForDecision(request);
    }
    Response decided = decided(txn);
    if (decided != null) {
      return turn.reply(call, decided, shownBy(decided));
    }
    if (scene.tooOld(txn)) {
      return turn.reply(call, new Response.TooOld(), 0);
    }
    heardOf(turn, txn);
    long at = leastCommit(txn, commit.at());
    if (at == Long.MAX_VALUE) {
      return turn.drop(call);
    }
    if (at > commit.notAfter()) {
      return turn.reply(call, new Response.MustMove(Math.max(at, turn.hlc())), 0);
    }
    RequestOutcome remembered = new RequestOutcome(txn.id(), at, commit.answer());
    return decide(
        turn,
        call,
        txn,
        List.of(
            new Change.PutRecord(txn, new TxnOutcome.Committed(at)),
            new Change.RememberRequest(request, txn.anchor(), remembered)),
        new Response.Ended(txn, new TxnOutcome.Committed(at), commit.answer()));
  }

  Wait abort(Turn turn, Call call, TxnRef txn, Cause cause) {
    RequestId request = txn.id().request();
    if (scene.flights().deciding(request)) {
      return new Wait.ForDecision(request);
    }
    Response outcome = outcomeOf(txn);
    if (outcome != null) {
      return turn.reply(call, outcome, shownBy(outcome));
    }
    TxnOutcome aborted = new TxnOutcome.Aborted(cause);
    return decide(
        turn,
        call,
        txn,
        List.of(new Change.PutRecord(txn, aborted)),
        new Response.Ended(txn, aborted, null));
  }

  private Wait decide(
      Turn turn, Call call, TxnRef txn, List<Change> changes, Response.Ended ended) {
    over(txn);
    scene
        .flights()
        .propose(
            turn,
            changes,
            List.of(),
            shownBy(ended),
            txn.id().request(),
            Flights.Landing.answering(call, ended, shownBy(ended)));
    return Turn.SETTLED;
  }

  Wait forget(Turn turn, Call call, Request.Forget forget) {
    TxnRef txn = forget.txn();
    RequestId request = txn.id().request();
    if (scene.flights().deciding(request)) {
      return new Wait.ForDecision(request);
    }
    if (!(scene.state().record(txn) instanceof TxnOutcome.Committed)) {
      return turn.reply(call, new Response.Done(), 0);
    }
    scene
        .flights()
        .propose(
            turn,
            List.of(new Change.RemoveRecord(txn)),
            List.of(),
            0,
            request,
            Flights.Landing.answering(call, new Response.Done(), 0));
    return Turn.SETTLED;
  }

  Wait status(Turn turn, Call call, Request.Status status) {
    TxnRef txn = status.txn();
    RequestId request = txn.id().request();
    if (scene.flights().deciding(request)) {
      return new Wait.ForDecision(request);
    }
    RequestOutcome outcome = scene.state().outcome(request);
    if (outcome != null) {
      TxnRef winner = new TxnRef(outcome.winner(), txn.anchor());
      Value answer = outcome.answer();
      TxnOutcome committed = new TxnOutcome.Committed(outcome.at());
      return turn.reply(call, new Response.Ended(winner, committed, answer), outcome.at());
    }
    if (scene.tooOld(txn)) {
      return turn.reply(call, new Response.TooOld(), 0);
    }
    // Reporting that no outcome exists is a read at the current time, which a deposed leader must
    // not serve.
    call.readAt = call.readAt == 0 ? turn.hlc() : call.readAt;
    if (!scene.bound().covers(call.readAt)) {
      return new Wait.ForBound(call.readAt);
    }
    return turn.reply(call, new Response.NotDecided(), 0);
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
