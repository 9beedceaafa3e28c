package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Tracks a coordinator's requests to shards, and retries each until it is answered or cancelled.
///
/// A shard evaluates requests in arrival order, so only a few chunks of a large transaction are in
/// flight to a shard at a time. Sending all chunks at once would delay other transactions for
/// seconds, and the last chunks would time out and be retried.
final class Calls {
  /// Handles the outcome of a request.
  interface Reaction {
    void answered(Turn turn, Response response);

    /// Called when no response will arrive.
    ///
    /// @return whether to send the same request again after a delay
    default boolean again(Turn turn) {
      return true;
    }
  }

  private record Outgoing(
      Scope scope, Supplier<ShardId> route, Request request, Reaction reaction) {}

  private record Routed(ShardId shard, Outgoing outgoing) {
    boolean competesWith(Routed other) {
      return shard.equals(other.shard)
          && outgoing.request.getClass() == other.outgoing.request.getClass();
    }
  }

  private record Resting(long untilMillis, Outgoing outgoing) {}

  /// The owner of a request, which decides when the request is cancelled.
  enum Scope {
    /// The command in progress.
    STATEMENT,
    /// Background work that continues after the command's result is returned.
    BACKGROUND
  }

  private final long restMillis;
  private final int piecesAheadMax;
  private final Map<Long, Routed> outstanding = new LinkedHashMap<>();
  private final List<Outgoing> unsent = new ArrayList<>();
  private final List<Resting> resting = new ArrayList<>();
  private long calls;
  private long progressMillis = Long.MIN_VALUE;

  Calls(long restMillis, int piecesAheadMax) {
    this.piecesAheadMax = piecesAheadMax;
    this.restMillis = restMillis;
  }

  /// Sends a request to the shard that `route` returns. Each retry evaluates `route` again.
  void send(Turn turn, Scope scope, Supplier<ShardId> route, Request request, Reaction reaction) {
    send(turn, new Outgoing(scope, route, request, reaction));
  }

  private void send(Turn turn, Outgoing outgoing) {
    Routed call = new Routed(outgoing.route.get(), outgoing);
    if (mustWait(call)) {
      unsent.add(outgoing);
      return;
    }
    calls++;
    outstanding.put(calls, call);
    turn.add(new Effect.Send(calls, call.shard, outgoing.request));
  }

  private boolean mustWait(Routed call) {
    Request request = call.outgoing.request;
    boolean piece =
        request instanceof Request.Prepare
            || request instanceof Request.Resolve
            || request instanceof Request.Refresh
            || request instanceof Request.Lock;
    return piece
        && outstanding.size() >= piecesAheadMax
        && outstanding.values().stream().filter(call::competesWith).count() >= piecesAheadMax;
  }

  /// Sends the queued requests for which a slot has become free.
  private void sendUnsent(Turn turn) {
    if (!unsent.isEmpty()) {
      List<Outgoing> waiting = List.copyOf(unsent);
      unsent.clear();
      waiting.forEach(outgoing -> send(turn, outgoing));
    }
  }

  void answered(Turn turn, long call, Response response) {
    Routed answered = outstanding.remove(call);
    if (answered != null) {
      Request request = answered.outgoing.request;
      if (!(request instanceof Request.Heartbeat || request instanceof Request.Touch)) {
        progressMillis = turn.millis();
      }
      answered.outgoing.reaction.answered(turn, response);
    }
    sendUnsent(turn);
  }

  /// Schedules a retry. The slot is not reused before the next tick, because the shard may be
  /// overloaded.
  void undelivered(Turn turn, long call) {
    Routed lost = outstanding.remove(call);
    if (lost != null && lost.outgoing.reaction.again(turn)) {
      resting.add(new Resting(turn.millis() + restMillis, lost.outgoing));
    }
  }

  void tick(Turn turn) {
    List<Outgoing> due = new ArrayList<>();
    for (Iterator<Resting> all = resting.iterator(); all.hasNext(); ) {
      Resting rested = all.next();
      if (turn.millis() >= rested.untilMillis) {
        all.remove();
        due.add(rested.outgoing);
      }
    }
    due.forEach(outgoing -> send(turn, outgoing));
    sendUnsent(turn);
  }

  /// Cancels the requests of the command in progress. Their responses are ignored.
  void cancelStatement() {
    outstanding.values().removeIf(call -> call.outgoing.scope == Scope.STATEMENT);
    unsent.removeIf(outgoing -> outgoing.scope == Scope.STATEMENT);
    resting.removeIf(rested -> rested.outgoing.scope == Scope.STATEMENT);
  }

  void cancelAll() {
    outstanding.clear();
    unsent.clear();
    resting.clear();
  }

  /// Returns the time of the last response to a request other than a heartbeat.
  long progressMillis() {
    return progressMillis;
  }

  boolean awaits(long call) {
    return outstanding.containsKey(call);
  }

  boolean idle() {
    return outstanding.isEmpty() && unsent.isEmpty() && resting.isEmpty();
  }
}
