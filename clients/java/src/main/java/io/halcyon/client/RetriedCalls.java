package io.halcyon.client;

import io.halcyon.client.rpc.UnaryMethod;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.RequestId;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/// Makes blocking unary calls outside the pipeline, and retries them on the routers in turn until
/// the timeout. All attempts of a write share one request ID. Thread-safe.
final class RetriedCalls {
  private final Session session;
  private final Duration timeout;

  /// The router of the last successful call.
  private final AtomicInteger preferred;

  RetriedCalls(Session session, Duration timeout) {
    this(session, timeout, new AtomicInteger(session.health().any()));
  }

  private RetriedCalls(Session session, Duration timeout, AtomicInteger preferred) {
    this.session = session;
    this.timeout = timeout;
    this.preferred = preferred;
  }

  RetriedCalls withTimeout(Duration other) {
    return new RetriedCalls(session, other, preferred);
  }

  Session session() {
    return session;
  }

  Duration timeout() {
    return timeout;
  }

  RequestId nextId() {
    return Messages.requestId(session.nextRequestId());
  }

  <Q, R> R read(UnaryMethod<Q, R> method, Q request) {
    return call(method, request, false, timeout, session.retry().attemptTimeout());
  }

  /// Makes an idempotent call as a [HedgedCall].
  <Q, R> R hedged(UnaryMethod<Q, R> method, Q request, Duration total) {
    requireOffLoop();
    return new HedgedCall<>(session, method, request, preferred, total).run();
  }

  <Q, R> R write(UnaryMethod<Q, R> method, Q request) {
    return write(method, request, Duration.ZERO);
  }

  <Q, R, T> T write(UnaryCall<Q, R, T> call) {
    return session.observers().run(CallObservers.Kind.KV, () -> decoded(call));
  }

  private <Q, R, T> T decoded(UnaryCall<Q, R, T> call) {
    R response =
        call.kind() == UnaryCall.Kind.BULK_WRITE
            ? bulk(call.method(), call.request(), true)
            : write(call.method(), call.request());
    return call.decoder().apply(response);
  }

  /// @param wait how long the router may block the request by design; added to the timeouts
  <Q, R> R write(UnaryMethod<Q, R> method, Q request, Duration wait) {
    return call(
        method, request, true, timeout.plus(wait), session.retry().attemptTimeout().plus(wait));
  }

  /// Makes a call whose cost grows with the data, so one attempt may use the whole timeout.
  <Q, R> R bulk(UnaryMethod<Q, R> method, Q request, boolean writes) {
    return call(method, request, writes, timeout, timeout);
  }

  /// @param attempt the timeout of one attempt. It grows by as much as the {@link AttemptTimeout}
  ///   does. With one address it limits only the first attempt of a wait for a lock
  private <Q, R> R call(
      UnaryMethod<Q, R> method, Q request, boolean writes, Duration total, Duration attempt) {
    requireOffLoop();
    int routers = session.health().count();
    long deadline = session.nowNanos() + total.toNanos();
    int router = preferred.get();
    boolean open = false;
    AttemptTimeout adaptive = session.attemptTimeout();
    // Time that the call may take by design says nothing about the cluster's latency.
    long designedNanos = attempt.toNanos() - adaptive.floorNanos();
    for (int attempts = 1; ; attempts++) {
      if (session.isClosed()) {
        throw ended(new Failure.Unavailable("the client is closed"), open, false);
      }
      router = session.health().choose(router);
      long sent = session.nowNanos();
      long left = deadline - sent;
      boolean limited =
          routers > 1
              || (attempts == 1
                  && method.equals(UnaryMethod.ACQUIRE)
                  && designedNanos > 0
                  && session.retry().attemptsMax() > 1);
      Failure failure;
      try {
        CompletableFuture<R> answer =
            session
                .unary()
                .start(
                    router,
                    method,
                    request,
                    limited ? Math.min(left, designedNanos + adaptive.nanos(sent)) : left,
                    session.traceparent());
        if (designedNanos + adaptive.nanos(sent) > adaptive.floorNanos()
            && attempts < session.retry().attemptsMax()) {
          session.failIfLost(router, answer);
        }
        R response = await(answer);
        preferred.set(router);
        session.succeeded();
        adaptive.onResponse(sent + Math.max(0, designedNanos), session.nowNanos());
        return response;
      } catch (HalcyonException e) {
        failure = e.failure();
        adaptive.onFailure(
            failure, attempts, routers, sent + Math.max(0, designedNanos), session.nowNanos());
        open |= writes && RetryRules.unaryLeavesOpen(failure, e);
      }
      if (Thread.currentThread().isInterrupted()) {
        throw ended(failure, open, false);
      }
      if (suspectsConnection(failure, session.nowNanos() - sent)) {
        session.unary().reconnect(router, sent);
      }
      router = session.health().after(router, failure);
      if (!RetryRules.mayRetryProgram(failure) || attempts >= session.retry().attemptsMax()) {
        throw ended(failure, open, false);
      }
      long pause = session.retry().backoffNanos(attempts - 1, failure);
      boolean late = pause >= deadline - session.nowNanos();
      if (late || !session.pause(session.budgeted(pause, failure, attempts, deadline), deadline)) {
        throw ended(failure, open, late);
      }
    }
  }

  private static <R> R await(CompletableFuture<R> answer) {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof HalcyonException failed
          ? failed
          : new HalcyonException(Failures.fromException(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      answer.cancel(false);
      throw new HalcyonException(new Failure.Unavailable("interrupted"), e);
    }
  }

  /// A call that only missed a short deadline says nothing about its connection.
  private boolean suspectsConnection(Failure failure, long waitedNanos) {
    return failure instanceof Failure.Unavailable
        || (RetryRules.blamesRouter(failure)
            && waitedNanos > session.attemptTimeout().floorNanos() / 2);
  }

  private void requireOffLoop() {
    if (session.inLoop()) {
      throw new IllegalStateException("a blocking call on the client's event loop");
    }
  }

  private static HalcyonException ended(Failure last, boolean open, boolean timedOut) {
    if (last instanceof Failure.WrongValue) {
      return new HalcyonException(last); // the recorded outcome, which holds for all attempts
    }
    return new HalcyonException(RetryRules.unaryConclusion(last, open, timedOut));
  }
}
