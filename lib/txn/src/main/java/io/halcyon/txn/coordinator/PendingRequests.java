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
final class PendingRequests {
  /// Handles the outcome of a request.
  interface ResponseHandler {
    void answered(CoordinatorStep step, Response response);

    /// Called when no response will arrive.
    ///
    /// @return whether to send the same request again after a delay
    default boolean retryAfterFailure(CoordinatorStep step) {
      return true;
    }
  }

  private record Outgoing(
      Scope scope, Supplier<ShardId> route, Request request, ResponseHandler handler) {}

  private record Routed(ShardId shard, Outgoing outgoing) {
    boolean competesWith(Routed other) {
      return shard.equals(other.shard)
          && outgoing.request.getClass() == other.outgoing.request.getClass();
    }
  }

  private record DelayedRetry(long untilMillis, Outgoing outgoing) {}

  /// The owner of a request, which decides when the request is cancelled.
  enum Scope {
    /// The command in progress.
    COMMAND,
    /// Background work that continues after the command's result is returned.
    BACKGROUND
  }

  private final long retryDelayMillis;
  private final int chunksInFlightMax;
  private final Map<Long, Routed> outstanding = new LinkedHashMap<>();
  private final List<Outgoing> unsent = new ArrayList<>();
  private final List<DelayedRetry> delayed = new ArrayList<>();
  private long calls;
  private long progressMillis = Long.MIN_VALUE;

  PendingRequests(long retryDelayMillis, int chunksInFlightMax) {
    this.chunksInFlightMax = chunksInFlightMax;
    this.retryDelayMillis = retryDelayMillis;
  }

  /// Sends a request to the shard that `route` returns. Each retry evaluates `route` again.
  void send(
      CoordinatorStep step,
      Scope scope,
      Supplier<ShardId> route,
      Request request,
      ResponseHandler handler) {
    send(step, new Outgoing(scope, route, request, handler));
  }

  private void send(CoordinatorStep step, Outgoing outgoing) {
    Routed call = new Routed(outgoing.route.get(), outgoing);
    if (mustWait(call)) {
      unsent.add(outgoing);
      return;
    }
    calls++;
    outstanding.put(calls, call);
    step.add(new Effect.Send(calls, call.shard, outgoing.request));
  }

  private boolean mustWait(Routed call) {
    Request request = call.outgoing.request;
    boolean chunk =
        request instanceof Request.Prepare
            || request instanceof Request.Resolve
            || request instanceof Request.Refresh
            // A queued background lock could be sent after the release of all locks.
            || (request instanceof Request.Lock && call.outgoing.scope == Scope.COMMAND);
    return chunk
        && outstanding.size() >= chunksInFlightMax
        && outstanding.values().stream().filter(call::competesWith).count() >= chunksInFlightMax;
  }

  /// Sends the queued requests for which a slot has become free.
  private void sendUnsent(CoordinatorStep step) {
    if (!unsent.isEmpty()) {
      List<Outgoing> waiting = List.copyOf(unsent);
      unsent.clear();
      waiting.forEach(outgoing -> send(step, outgoing));
    }
  }

  void onResponse(CoordinatorStep step, long call, Response response) {
    Routed answered = outstanding.remove(call);
    if (answered != null) {
      Request request = answered.outgoing.request;
      if (!(request instanceof Request.Heartbeat || request instanceof Request.Touch)) {
        progressMillis = step.millis();
      }
      answered.outgoing.handler.answered(step, response);
    }
    sendUnsent(step);
  }

  /// Schedules a retry. The slot is not reused before the next tick, because the shard may be
  /// overloaded.
  void onFailure(CoordinatorStep step, long call) {
    Routed lost = outstanding.remove(call);
    if (lost != null && lost.outgoing.handler.retryAfterFailure(step)) {
      delayed.add(new DelayedRetry(step.millis() + retryDelayMillis, lost.outgoing));
    }
  }

  void tick(CoordinatorStep step) {
    List<Outgoing> due = new ArrayList<>();
    for (Iterator<DelayedRetry> all = delayed.iterator(); all.hasNext(); ) {
      DelayedRetry retry = all.next();
      if (step.millis() >= retry.untilMillis) {
        all.remove();
        due.add(retry.outgoing);
      }
    }
    due.forEach(outgoing -> send(step, outgoing));
    sendUnsent(step);
  }

  /// Cancels the requests of the command in progress. Their responses are ignored.
  void cancelCommand() {
    outstanding.values().removeIf(call -> call.outgoing.scope == Scope.COMMAND);
    unsent.removeIf(outgoing -> outgoing.scope == Scope.COMMAND);
    delayed.removeIf(retry -> retry.outgoing.scope == Scope.COMMAND);
  }

  void cancelAll() {
    outstanding.clear();
    unsent.clear();
    delayed.clear();
  }

  /// Returns the time of the last response to a request other than a heartbeat.
  long progressMillis() {
    return progressMillis;
  }

  boolean isPending(long call) {
    return outstanding.containsKey(call);
  }

  boolean isIdle() {
    return outstanding.isEmpty() && unsent.isEmpty() && delayed.isEmpty();
  }
}
