package io.halcyon.rpc;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.wire.OpKind;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// The client side of one batching stream to one address. It reconnects automatically.
///
/// Operations are queued. The first queued operation schedules a drain at the tail of the event
/// loop, which sends all operations queued by then as one frame. A lone operation is thus sent
/// immediately, and under load one message carries many. Responses arrive in any order.
///
/// During the reconnect backoff, operations fail immediately with `Unavailable` and are not sent,
/// so that the caller can try another server. During a connection attempt they wait, up to their
/// deadline. This class never sends an operation twice; retries are the caller's responsibility.
///
/// Thread-safe; threads share only the queue.
public final class FrameConnection implements AutoCloseable {
  private static final Duration OVERLOAD_RETRY = Duration.ofMillis(20);

  /// Receives the outcome of one operation exactly once, and must not block. It runs on the
  /// connection's event loop, or on the calling thread if the operation is rejected immediately.
  public interface ReplyHandler {
    /// @param body the result; owned by the receiver
    void reply(byte[] body);

    /// @param sent whether the operation was sent and no response arrived, so that a write may have
    ///   been applied. False if it was never sent, and false for failures that the server returned,
    ///   which themselves state whether it was applied
    void failed(Failure failure, boolean sent);

    /// Called on the event loop whenever the operation's deadline passes without a response.
    ///
    /// @return the nanoseconds by which to extend the deadline; 0 to let the operation fail
    default long onOverdue() {
      return 0;
    }

    /// Returns how much later than the first deadline the server may consider the operation
    /// abandoned, given that {@link #onOverdue} may extend it.
    default int graceMillis() {
      return 0;
    }

    /// Returns the W3C header to send with the operation; empty for none.
    default String traceparent() {
      return "";
    }
  }

  private final String address;
  private final FrameConfig config;
  private final EventLoop loop;
  private final ClientStreams streams;

  private final Queue<ClientOperation> queue = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean drainScheduled = new AtomicBoolean();
  private final AtomicInteger outstandingOps = new AtomicInteger();
  private final MemoryPool outstandingMemory;
  private final LongAdder refused = new LongAdder();

  private FrameConnection(
      String address, PipelineService hop, FrameConfig config, EventLoops loops, HlcExchange hlc) {
    this.address = address;
    this.config = config;
    this.outstandingMemory = new MemoryPool(config.outstandingBytesMax());
    this.loop = loops.group().next();
    this.streams =
        new ClientStreams(
            Channels.openOn(loop, loops, address),
            hop.method(),
            config,
            loop,
            hlc,
            this::release,
            () -> loops.routes().onUnansweredPing(address));
  }

  /// Opens a connection. It connects immediately in the background, and reconnects whenever it
  /// breaks.
  ///
  /// @param address `host:port`
  /// @throws IllegalArgumentException if the address is malformed
  public static FrameConnection open(
      String address, PipelineService hop, FrameConfig config, EventLoops loops, HlcExchange hlc) {
    FrameConnection connection = new FrameConnection(address, hop, config, loops, hlc);
    connection.loop.execute(connection.streams::connect);
    return connection;
  }

  /// Sends one operation. Never blocks; may be called from any thread.
  ///
  /// @param deadlineMillis how long to wait for the response. The operation then fails with
  ///   `DeadlineExceeded`, and `sent` indicates whether a write is ambiguous
  /// @param body must not change, because it is not copied until it is sent
  public void send(
      OpKind kind,
      int shard,
      long epoch,
      int deadlineMillis,
      byte[] body,
      int offset,
      int length,
      ReplyHandler handler) {
    Objects.checkFromIndexSize(offset, length, body.length);
    if (length > FrameConfig.OP_BYTES_MAX) {
      handler.failed(
          new Failure.Invalid(
              "operation of " + length + " bytes exceeds " + FrameConfig.OP_BYTES_MAX),
          false);
      return;
    }
    if (!reserve(length)) {
      refused.increment();
      handler.failed(
          new Failure.Overloaded("too many operations outstanding to " + address, OVERLOAD_RETRY),
          false);
      return;
    }
    long deadline =
        SystemClock.INSTANCE.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(deadlineMillis);
    queue.add(new ClientOperation(kind, shard, epoch, deadline, body, offset, length, handler));
    if (drainScheduled.compareAndSet(false, true)) {
      scheduleDrain();
    }
  }

  private boolean reserve(int bytes) {
    if (outstandingOps.incrementAndGet() > config.outstandingOpsMax()) {
      outstandingOps.decrementAndGet();
      return false;
    }
    if (!outstandingMemory.tryReserve(bytes)) {
      outstandingOps.decrementAndGet();
      return false;
    }
    return true;
  }

  private void release(ClientOperation operation) {
    outstandingOps.decrementAndGet();
    outstandingMemory.release(operation.bytes);
  }

  private void scheduleDrain() {
    try {
      loop.execute(this::drain);
    } catch (RejectedExecutionException e) {
      drainScheduled.set(false);
      ClientOperation operation;
      while ((operation = queue.poll()) != null) {
        release(operation);
        operation.handler.failed(new Failure.Unavailable("event loop has stopped"), false);
      }
    }
  }

  private void drain() {
    drainScheduled.set(false);
    ClientOperation operation;
    while ((operation = queue.poll()) != null) {
      streams.admit(operation);
    }
    streams.flush();
  }

  /// Returns `host:port`.
  public String address() {
    return address;
  }

  /// Returns whether the stream is up right now.
  public boolean connected() {
    return streams.connected();
  }

  /// Returns how many operations are queued or unanswered.
  public int outstanding() {
    return outstandingOps.get();
  }

  public FrameStats stats() {
    return streams.stats(refused.sum());
  }

  /// Fails the outstanding operations with `Unavailable` and disconnects. Later operations fail
  /// too.
  @Override
  public void close() {
    try {
      loop.execute(streams::close);
    } catch (RejectedExecutionException e) {
      streams.abandon();
    }
  }
}
