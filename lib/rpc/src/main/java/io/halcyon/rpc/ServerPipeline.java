package io.halcyon.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.wire.FrameReader;
import io.halcyon.core.wire.FrameWriter;
import io.halcyon.core.wire.MalformedFrameException;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server side of one batching stream.
///
/// Any thread may queue a response. The first queued response schedules a drain at the tail of the
/// event loop, which sends all responses queued by then as one frame, unless it waits for a {@link
/// ResponseBatch} to complete. As backpressure, no more requests are read while the peer does not
/// read responses. Large responses hold reserved memory until they are in a frame, and small
/// responses overtake them.
///
/// All state except the queues and their counters is owned by the event loop.
final class ServerPipeline extends ServerCall.Listener<byte[]> {
  private static final Logger log = LoggerFactory.getLogger(ServerPipeline.class);
  private static final int READY_BYTES = 256 * 1024;
  private static final int PREFETCH_FRAMES = 2;
  private static final int FRAME_MARGIN_BYTES = 1024;

  /// This many responses are worth a frame, and their callers keep the CPUs busy in the meantime.
  private static final int FLUSH_RESPONSES = 32;

  private final FrameServerConfig config;
  private final EventLoop loop;
  private final ServerCall<byte[], byte[]> call;
  private final FrameHandler handler;
  private final Consumer<ServerPipeline> ended;
  private final CallGuard guard = CallGuard.current();
  private final FrameWriter writer = new FrameWriter();

  private final Queue<ServerOperation> answered = new ConcurrentLinkedQueue<>();
  private final Queue<ServerOperation> answeredLarge = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean flushScheduled = new AtomicBoolean();
  private final MemoryPool smallResponses;
  private final MessageReservation reservation;

  private final AtomicInteger answeredOps = new AtomicInteger();
  private ResponseBatch batch = new ResponseBatch();
  private @Nullable ScheduledFuture<?> batchTimeout;
  private int openOps;
  private int inFlightOps;
  private long inFlightBytes;
  private int unrequested;
  private boolean halfClosed;
  private boolean draining;
  private volatile boolean closed;

  ServerPipeline(
      FrameServerConfig config,
      MessageMemoryPool pool,
      EventLoop loop,
      ServerCall<byte[], byte[]> call,
      FrameHandler handler,
      Consumer<ServerPipeline> ended) {
    this.config = config;
    this.reservation = pool.newReservation();
    this.smallResponses = new MemoryPool(Math.min(config.inFlightBytesMax(), pool.bytesMax() / 4));
    this.loop = loop;
    this.call = call;
    this.handler = handler;
    this.ended = ended;
  }

  void start() {
    call.setOnReadyThreshold(READY_BYTES);
    call.request(PREFETCH_FRAMES);
  }

  /// May be called by any thread.
  boolean isClosed() {
    return closed;
  }

  /// Ends the stream as soon as no operation is in flight. May be called by any thread.
  void drain() {
    execute(() -> {
      draining = true;
      endIfDone();
    });
  }

  @Override
  public void onMessage(byte[] frame) {
    if (closed) {
      return;
    }
    Failure malformed = null;
    ResponseBatch gets = new ResponseBatch();
    try {
      FrameReader reader = new FrameReader(frame);
      long hlc = reader.hlc();
      boolean skewed = hlc != 0 && !handler.mergeHlc(hlc);
      if (!reader.hasNext()) {
        onPing();
      }
      while (reader.hasNext()) {
        accept(reader.nextRequest(), skewed, gets);
      }
    } catch (MalformedFrameException e) {
      log.atWarn().addKeyValue("problem", e.getMessage()).log("stream closed: malformed frame");
      malformed = new Failure.Invalid("malformed frame: " + e.getMessage());
    }
    handler.frameEnd();
    if (gets.shouldWait()) {
      batch = gets;
    }
    if (malformed != null) {
      end(Failures.status(malformed), Failures.trailers(malformed));
    }
    unrequested++;
    requestMore();
  }

  /// Responds to an empty frame with an empty frame, which serves as a heartbeat and carries the
  /// HLC.
  private void onPing() {
    if (call.isReady()) {
      call.sendMessage(writer.finish(handler.hlc()));
    }
  }

  private void accept(OpRequest request, boolean skewed, ResponseBatch gets) {
    openOps++;
    ServerOperation operation =
        new ServerOperation(this, request.id(), request.kind(), request.bodyLength());
    if (skewed) {
      operation.fail(new Failure.ClockSkew("the sender's clock is too far ahead"));
    } else if (draining) {
      operation.fail(new Failure.Unavailable("shutting down"));
    } else if (inFlightOps >= config.inFlightOpsMax()
        || inFlightBytes + request.bodyLength() > config.inFlightBytesMax()) {
      operation.fail(overloaded("too many operations in flight on this stream"));
    } else {
      inFlightOps++;
      inFlightBytes += request.bodyLength();
      operation.admitted = true;
      if (request.kind() == OpKind.GET && config.convoyMax().compareTo(Duration.ZERO) > 0) {
        gets.addGet();
        operation.batch = gets;
      }
      handle(request, operation);
    }
  }

  private void handle(OpRequest request, ServerOperation operation) {
    // As CallGuard.run, without a lambda for each operation.
    CallGuard outer = CurrentGuard.swap(operation);
    try {
      handler.handle(request, operation);
    } catch (MalformedFrameException e) {
      operation.fail(new Failure.Invalid("malformed operation: " + e.getMessage()));
    } catch (RuntimeException | Error bug) {
      operation.onBug(bug);
    } finally {
      CurrentGuard.set(outer);
    }
  }

  private Failure overloaded(String detail) {
    return new Failure.Overloaded(detail, Duration.ofMillis(config.retryAfterMillis()));
  }

  /// Tries to reserve memory for an operation's response. May be called by any thread.
  boolean reserve(ServerOperation operation, long bytes) {
    synchronized (reservation) {
      if (operation.isAnswered() || bytes <= operation.reserved) {
        return true;
      }
      boolean taken = reservation.tryReserveUnqueued(bytes - operation.reserved);
      operation.reserved = taken ? bytes : operation.reserved;
      return taken;
    }
  }

  /// Sets the reserved memory of an answered operation to exactly this size.
  private void setReserved(ServerOperation operation, long bytes) {
    if (bytes == 0 && operation.reserved == 0) {
      return;
    }
    synchronized (reservation) {
      if (bytes > operation.reserved) {
        reservation.forceReserve(bytes - operation.reserved);
      } else {
        reservation.release(operation.reserved - bytes);
      }
      operation.reserved = bytes;
    }
  }

  /// Queues a response. Any thread may call this, once per operation.
  void answered(ServerOperation operation) {
    byte[] body = operation.body();
    if (body.length > FrameMethods.FRAME_BYTES_MAX - config.frameBytes() - FRAME_MARGIN_BYTES) {
      operation.replace(
          new Failure.Internal("answer of " + body.length + " bytes does not fit in a frame"));
    } else if (!operation.kind.writes()
        && !operation.failed()
        && body.length <= MessageMemoryPool.SMALL_BYTES
        && !smallResponses.fits(body.length)) {
      operation.replace(overloaded("too many bytes of answers wait for this stream's reader"));
    }
    int bytes = operation.body().length;
    boolean large = bytes > MessageMemoryPool.SMALL_BYTES;
    setReserved(operation, large ? bytes : 0);
    smallResponses.forceReserve(large ? 0 : bytes);
    answeredOps.incrementAndGet();
    if (operation.batch != null) {
      operation.batch.onResponse();
    }
    (large ? answeredLarge : answered).add(operation);
    if (flushScheduled.compareAndSet(false, true)) {
      execute(() -> {
        flushScheduled.set(false);
        flushUnlessAwaiting();
      });
    }
  }

  private void flushUnlessAwaiting() {
    if (!batch.shouldWait() || answeredOps.get() >= FLUSH_RESPONSES) {
      flush();
    } else if (batchTimeout == null) {
      ResponseBatch late = batch;
      batchTimeout =
          loop.schedule(
              guard.bind(() -> onBatchTimeout(late)),
              config.convoyMax().toNanos(),
              TimeUnit.NANOSECONDS);
    }
  }

  /// Stops waiting for a batch, so that gets on a hung node delay other responses only once.
  private void onBatchTimeout(ResponseBatch late) {
    late.stopWaiting();
    flush();
  }

  private void flush() {
    if (batchTimeout != null) {
      batchTimeout.cancel(false);
      batchTimeout = null;
    }
    if (closed) {
      discardResponses();
      return;
    }
    while (call.isReady() && !(answered.isEmpty() && answeredLarge.isEmpty())) {
      reservation.markProgress();
      writeFrame();
    }
    if (!call.isReady() && !answeredLarge.isEmpty()) {
      reservation.markStalled(() -> execute(this::evict));
    }
    requestMore();
    endIfDone();
  }

  private void evict() {
    Failure failure =
        overloaded("the stream was closed to free memory because its responses were not read");
    log.atWarn().log("stream closed: " + failure.message());
    end(Failures.status(failure), Failures.trailers(failure));
  }

  private void discardResponses() {
    answered.clear();
    answeredLarge.clear();
    reservation.close();
  }

  private void writeFrame() {
    while (writer.count() < config.frameOps() && writer.bytes() < config.frameBytes()) {
      ServerOperation operation = answered.isEmpty() ? answeredLarge.poll() : answered.poll();
      if (operation == null) {
        break;
      }
      byte[] body = operation.body();
      writer.reply(operation.id, operation.failed(), body, 0, body.length);
      setReserved(operation, 0);
      smallResponses.release(body.length > MessageMemoryPool.SMALL_BYTES ? 0 : body.length);
      answeredOps.decrementAndGet();
      openOps--;
      if (operation.admitted) {
        inFlightOps--;
        inFlightBytes -= operation.requestBytes;
      }
    }
    call.sendMessage(writer.finish(handler.hlc()));
  }

  /// Requests more frames, unless the peer is not reading its responses (backpressure).
  private void requestMore() {
    boolean backlogged = !call.isReady() || openOps >= 2L * config.inFlightOpsMax();
    if (unrequested > 0 && !closed && !draining && !backlogged) {
      int frames = unrequested;
      unrequested = 0;
      call.request(frames);
    }
  }

  private void endIfDone() {
    if (closed || openOps > 0) {
      return;
    }
    if (draining) {
      Failure failure = new Failure.Unavailable("shutting down");
      end(Failures.status(failure), Failures.trailers(failure));
    } else if (halfClosed) {
      end(Status.OK, new Metadata());
    }
  }

  private void end(Status status, Metadata trailers) {
    if (!closed) {
      call.close(status, trailers);
      closed();
    }
  }

  private void closed() {
    if (!closed) {
      closed = true;
      discardResponses();
      ended.accept(this);
      handler.closed();
    }
  }

  @Override
  public void onReady() {
    flush();
  }

  @Override
  public void onHalfClose() {
    halfClosed = true;
    endIfDone();
  }

  @Override
  public void onCancel() {
    closed();
  }

  @Override
  public void onComplete() {
    closed();
  }

  private void execute(Runnable task) {
    try {
      loop.execute(guard.bind(task));
    } catch (RejectedExecutionException e) {
      log.atDebug().setCause(e).log("answer dropped: the event loop has stopped");
    }
  }
}
