package io.halcyon.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.wire.OpReply;
import io.halcyon.proto.v1.FailureDetail;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tracks the unanswered operations of a connection by id, and enforces their deadlines.
///
/// A single timer is set to the earliest known deadline, and each sweep finds the next one.
/// Operations usually complete long before their deadlines, so there is about one sweep per timeout
/// period regardless of load, and no operation needs its own timer.
///
/// Owned by the event loop.
final class OutstandingOperations {
  private static final long SWEEP_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final EventLoop loop;
  private final Consumer<ClientOperation> released;
  private final Runnable unsentExpired;
  // Not an open-addressed map, in which consecutive ids would form one run that each removal scans.
  private final Map<Long, ClientOperation> byId = new HashMap<>();
  private final LongAdder expired = new LongAdder();
  private long lastId;
  private @Nullable ScheduledFuture<?> sweep;
  private long sweepNanos;

  /// @param released called for each operation that completes
  /// @param unsentExpired called after unsent operations have expired
  OutstandingOperations(
      EventLoop loop, Consumer<ClientOperation> released, Runnable unsentExpired) {
    this.loop = loop;
    this.released = released;
    this.unsentExpired = unsentExpired;
  }

  /// May be called by any thread.
  long expired() {
    return expired.sum();
  }

  void add(ClientOperation operation) {
    operation.id = ++lastId;
    byId.put(operation.id, operation);
    scheduleSweep(operation.deadlineNanos);
  }

  /// Fails an operation that was never added.
  void refuse(ClientOperation operation, Failure failure) {
    fail(operation, failure, false);
  }

  void complete(OpReply reply) {
    ClientOperation operation = byId.remove(reply.id());
    if (operation == null) {
      return; // its deadline has passed
    }
    if (reply.failed()) {
      fail(operation, failureIn(reply.body()), false);
      return;
    }
    operation.done = true;
    released.accept(operation);
    operation.guard.run(() -> operation.handler.reply(reply.body()));
  }

  /// Fails an operation whose response carried an HLC that is too far ahead. A write may still have
  /// been applied.
  void failSkewed(OpReply reply) {
    ClientOperation operation = byId.remove(reply.id());
    if (operation != null) {
      String detail = "the answering server's clock is too far ahead";
      fail(
          operation,
          operation.kind.writes() ? new Failure.Ambiguous(detail) : new Failure.ClockSkew(detail),
          false);
    }
  }

  /// Fails an operation whose deadline has passed, unless its handler extends the deadline.
  ///
  /// @return whether the operation has ended
  boolean expireUnlessExtended(ClientOperation operation, long nowNanos) {
    long extension = operation.done ? 0 : extension(operation);
    if (operation.done) {
      return true;
    }
    if (extension <= 0) {
      expire(operation);
      return true;
    }
    operation.deadlineNanos = nowNanos + extension;
    scheduleSweep(operation.deadlineNanos);
    return false;
  }

  private static long extension(ClientOperation operation) {
    long[] nanos = {0};
    operation.guard.run(() -> nanos[0] = operation.handler.onOverdue());
    return nanos[0];
  }

  private void expire(ClientOperation operation) {
    byId.remove(operation.id);
    expired.increment();
    String detail =
        operation.sent ? "no answer before the deadline" : "not sent before the deadline";
    fail(operation, new Failure.DeadlineExceeded(detail), operation.sent);
  }

  /// Fails the operations that were sent on a stream that has ended.
  ///
  /// @param mayHaveRun false if the server refused the stream without reading from it
  void failSentOn(Object stream, Failure failure, boolean mayHaveRun) {
    for (ClientOperation operation : List.copyOf(byId.values())) {
      if (stream.equals(operation.stream)) {
        byId.remove(operation.id);
        fail(operation, failure, mayHaveRun);
      }
    }
  }

  void failAll(Failure failure) {
    if (sweep != null) {
      sweep.cancel(false);
      sweep = null;
    }
    List<ClientOperation> all = new ArrayList<>(byId.values());
    byId.clear();
    all.forEach(operation -> fail(operation, failure, operation.sent));
  }

  private void fail(ClientOperation operation, Failure failure, boolean sent) {
    operation.done = true;
    released.accept(operation);
    operation.guard.run(() -> operation.handler.failed(failure, sent));
  }

  private static Failure failureIn(byte[] body) {
    try {
      return Failures.of(FailureDetail.parseFrom(body));
    } catch (InvalidProtocolBufferException e) {
      return new Failure.Internal("unreadable failure: " + e.getMessage());
    }
  }

  private void scheduleSweep(long deadlineNanos) {
    if (sweep != null) {
      if (deadlineNanos - sweepNanos > -SWEEP_GAP_NANOS) {
        return;
      }
      sweep.cancel(false);
    }
    long now = SystemClock.INSTANCE.monotonicNanos();
    long delay = Math.max(deadlineNanos - now, SWEEP_GAP_NANOS);
    sweepNanos = now + delay;
    sweep = loop.schedule(this::sweep, delay, TimeUnit.NANOSECONDS);
  }

  private void sweep() {
    sweep = null;
    long now = SystemClock.INSTANCE.monotonicNanos();
    long next = 0;
    boolean more = false;
    List<ClientOperation> late = new ArrayList<>();
    for (ClientOperation operation : byId.values()) {
      if (operation.deadlineNanos - now <= 0) {
        late.add(operation);
      } else if (!more || operation.deadlineNanos - next < 0) {
        next = operation.deadlineNanos;
        more = true;
      }
    }
    boolean unsent = false;
    for (ClientOperation operation : late) {
      unsent |= expireUnlessExtended(operation, now) && !operation.sent;
    }
    if (unsent) {
      unsentExpired.run();
    }
    if (more) {
      scheduleSweep(next);
    }
  }
}
