package io.halcyon.rpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.load.Backoff;
import io.halcyon.core.wire.FrameReader;
import io.halcyon.core.wire.FrameWriter;
import io.halcyon.core.wire.MalformedFrameException;
import io.halcyon.core.wire.OpReply;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the successive streams of one connection, and the operations on them.
///
/// | state | connect | stream ready | stream ended | timer | close |
/// |---|---|---|---|---|---|
/// | WAITING | CONNECTING | | | CONNECTING | CLOSED |
/// | CONNECTING | | UP | WAITING | WAITING (timeout) | CLOSED |
/// | UP | | | WAITING | | CLOSED |
///
/// When the server sends GOAWAY at the connection's maximum age, a successor stream is opened on a
/// new connection while the state stays UP. Once the server accepts the successor, it takes the new
/// operations. The old stream is half-closed and ends after its last response.
///
/// Owned by the event loop.
final class ClientStreams {
  private static final Logger log = LoggerFactory.getLogger(ClientStreams.class);
  private static final int READY_BYTES = 256 * 1024;
  private static final int PREFETCH_FRAMES = 4;

  /// A broken connection looks like one that reached its maximum age until its stream has ended.
  private static final Duration SUCCESSOR_DELAY = Duration.ofMillis(100);

  private enum State {
    WAITING,
    CONNECTING,
    UP,
    CLOSED
  }

  private final ManagedChannel channel;
  private final MethodDescriptor<byte[], byte[]> method;
  private final FrameConfig config;
  private final EventLoop loop;
  private final HlcExchange hlc;
  private final OutstandingOperations outstanding;
  private final ArrayDeque<ClientOperation> waiting = new ArrayDeque<>();
  private final FrameWriter writer = new FrameWriter();
  private final KeepAliveMonitor keepAlive;
  private final Runnable onUnansweredPing;
  private final LongAdder frames = new LongAdder();
  private final LongAdder operations = new LongAdder();
  private final LongAdder connects = new LongAdder();

  private volatile State state = State.WAITING;
  private @Nullable ClientCall<byte[], byte[]> call;
  private @Nullable ClientCall<byte[], byte[]> successor;
  private final Set<ClientCall<byte[], byte[]>> retired = new HashSet<>();
  private @Nullable ScheduledFuture<?> timer;
  private int failedAttempts;
  private boolean pinged;
  private Failure problem = new Failure.Unavailable("not connected yet");

  ClientStreams(
      ManagedChannel channel,
      MethodDescriptor<byte[], byte[]> method,
      FrameConfig config,
      EventLoop loop,
      HlcExchange hlc,
      Consumer<ClientOperation> released,
      Runnable onUnansweredPing) {
    this.onUnansweredPing = onUnansweredPing;
    this.channel = channel;
    this.method = method;
    this.config = config;
    this.loop = loop;
    this.hlc = hlc;
    this.outstanding =
        new OutstandingOperations(
            loop, released, () -> waiting.removeIf(operation -> operation.done));
    this.keepAlive =
        new KeepAliveMonitor(loop, config.silenceMax(), this::ping, this::onPeerTimeout);
  }

  /// May be called by any thread.
  boolean connected() {
    return state == State.UP;
  }

  /// May be called by any thread.
  FrameStats stats(long refused) {
    return new FrameStats(
        frames.sum(), operations.sum(), connects.sum(), refused, outstanding.expired());
  }

  void connect() {
    if (state != State.WAITING) {
      return;
    }
    state = State.CONNECTING;
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.enterIdle(); // bypass the channel's own backoff
    }
    ClientCall<byte[], byte[]> attempt = newCall();
    call = attempt;
    timer = loop.schedule(() -> onConnectTimeout(attempt), connectNanos(), TimeUnit.NANOSECONDS);
    start(attempt);
  }

  private long connectNanos() {
    return SystemClock.INSTANCE.stretch(config.connectTimeout().toNanos());
  }

  private ClientCall<byte[], byte[]> newCall() {
    return channel.newCall(method, CallOptions.DEFAULT.withOnReadyThreshold(READY_BYTES));
  }

  private void start(ClientCall<byte[], byte[]> attempt) {
    attempt.start(new StreamListener(attempt), new Metadata());
    attempt.request(PREFETCH_FRAMES);
  }

  private void replaceAfter(ClientCall<byte[], byte[]> old, Duration delay) {
    if (old.equals(call) && state == State.UP) {
      cancelTimer();
      timer = loop.schedule(this::openSuccessor, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void openSuccessor() {
    channel.enterIdle(); // so that the name is resolved again
    ClientCall<byte[], byte[]> attempt = newCall();
    successor = attempt;
    timer =
        loop.schedule(
            () -> attempt.cancel("no connection in time", null),
            connectNanos(),
            TimeUnit.NANOSECONDS);
    start(attempt);
  }

  private void onConnectTimeout(ClientCall<byte[], byte[]> attempt) {
    if (attempt.equals(call) && state == State.CONNECTING) {
      ended(attempt, "no connection within " + config.connectTimeout().toMillis() + " ms");
      attempt.cancel("no connection in time", null);
    }
  }

  private void ready(ClientCall<byte[], byte[]> attempt) {
    if (!attempt.equals(call)) {
      return;
    }
    if (state == State.CONNECTING) {
      state = State.UP;
      cancelTimer();
      pinged = false;
      keepAlive.start();
      connects.increment();
    }
    flush();
  }

  /// Handles the server's response headers. Only they prove that the server supports the method, so
  /// the backoff is reset here.
  private void accepted(ClientCall<byte[], byte[]> attempt) {
    ClientCall<byte[], byte[]> old = call;
    if (attempt.equals(successor) && old != null) {
      cancelTimer();
      successor = null;
      call = attempt;
      retired.add(old);
      old.halfClose();
      connects.increment();
      flush();
    }
    if (attempt.equals(call)) {
      failedAttempts = 0;
      channel.notifyWhenStateChanged(
          ConnectivityState.READY, () -> onLoop(() -> replaceAfter(attempt, SUCCESSOR_DELAY)));
    }
  }

  private void ended(ClientCall<byte[], byte[]> attempt, String reason) {
    ended(attempt, new Failure.Unavailable(channel.authority() + ": " + reason));
  }

  /// @param failure the failure for the operations in flight, and for those submitted before the
  ///   next stream opens
  private void ended(ClientCall<byte[], byte[]> attempt, Failure failure) {
    ClientCall<byte[], byte[]> current = call;
    if (retired.remove(attempt)) {
      outstanding.failSentOn(attempt, failure, true);
    } else if (attempt.equals(successor) && current != null) {
      successor = null;
      replaceAfter(current, config.backoffMax());
    }
    if (!attempt.equals(current) || state == State.CLOSED) {
      return;
    }
    call = null;
    ClientCall<byte[], byte[]> needless = successor;
    successor = null;
    if (needless != null) {
      needless.cancel("the stream that it was to replace has ended", null);
    }
    cancelTimer();
    keepAlive.stop();
    boolean wasUp = state == State.UP;
    problem = failure;
    state = State.WAITING;
    long pause =
        new Backoff(config.backoffMin(), config.backoffMax()).jitteredNanos(failedAttempts++);
    timer = loop.schedule(this::connect, pause, TimeUnit.NANOSECONDS);
    if (wasUp) {
      log.atInfo()
          .addKeyValue("address", channel.authority())
          .log("stream broke: " + failure.message());
    }
    failAll();
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  void admit(ClientOperation operation) {
    switch (state) {
      case WAITING, CLOSED -> outstanding.refuse(operation, problem);
      case CONNECTING, UP -> {
        outstanding.add(operation);
        waiting.add(operation);
      }
    }
  }

  /// Sends the queued operations while the transport is ready.
  void flush() {
    ClientCall<byte[], byte[]> current = call;
    while (current != null && current.equals(call) && !waiting.isEmpty() && current.isReady()) {
      sendFrame(current);
    }
  }

  private void sendFrame(ClientCall<byte[], byte[]> current) {
    long now = SystemClock.INSTANCE.monotonicNanos();
    while (writer.count() < config.frameOps() && writer.bytes() < config.frameBytes()) {
      ClientOperation operation = waiting.poll();
      if (operation == null) {
        break;
      }
      boolean overdue = operation.deadlineNanos - now <= 0;
      if (!operation.done && !(overdue && outstanding.expireUnlessExtended(operation, now))) {
        long remaining = operation.deadlineNanos - now;
        operation.stream = current;
        operation.writeTo(writer, (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(remaining)));
      }
    }
    if (writer.count() > 0) {
      frames.increment();
      operations.add(writer.count());
      current.sendMessage(writer.finish(hlc.hlc()));
    }
  }

  /// Sends an empty frame, to which the server responds with an empty frame.
  private void ping() {
    if (pinged) {
      onUnansweredPing.run();
    }
    pinged = true;
    ClientCall<byte[], byte[]> current = call;
    if (current != null && current.isReady()) {
      current.sendMessage(writer.finish(hlc.hlc()));
    }
  }

  private void onPeerTimeout() {
    ClientCall<byte[], byte[]> current = call;
    if (current != null) {
      ended(current, "nothing heard for " + config.silenceMax().toMillis() + " ms");
      current.cancel("peer is silent", null);
      channel.enterIdle(); // the connection may stay in TCP's backoff long after a partition
    }
  }

  private void received(ClientCall<byte[], byte[]> attempt, byte[] frame) {
    if (attempt.equals(call)) {
      pinged = false;
      keepAlive.onReceived();
    } else if (!retired.contains(attempt)) {
      return;
    }
    try {
      FrameReader reader = new FrameReader(frame);
      long received = reader.hlc();
      boolean skewed = received != 0 && !hlc.merge(received);
      while (reader.hasNext()) {
        OpReply reply = reader.nextReply();
        if (skewed) {
          outstanding.failSkewed(reply);
        } else {
          outstanding.complete(reply);
        }
      }
      attempt.request(1);
    } catch (MalformedFrameException e) {
      ended(attempt, "malformed frame: " + e.getMessage());
      attempt.cancel("malformed frame", e);
    }
  }

  private void failAll() {
    waiting.clear();
    outstanding.failAll(problem);
  }

  void close() {
    if (state == State.CLOSED) {
      return;
    }
    state = State.CLOSED;
    problem = new Failure.Unavailable("connection to " + channel.authority() + " is closed");
    cancelTimer();
    keepAlive.stop();
    ClientCall<byte[], byte[]> last = call;
    call = null;
    if (last != null) {
      last.cancel("closed", null);
    }
    channel.shutdownNow();
    failAll();
  }

  /// Closes the channel after the event loop has stopped. May be called by any thread.
  void abandon() {
    channel.shutdownNow();
  }

  private void onLoop(Runnable task) {
    if (loop.inEventLoop()) {
      task.run();
    } else if (!loop.isShuttingDown()) {
      loop.execute(task);
    }
  }

  /// Forwards one stream's callbacks to the event loop. Nearly all of them already run there.
  private final class StreamListener extends ClientCall.Listener<byte[]> {
    private final ClientCall<byte[], byte[]> attempt;
    private volatile boolean hasHeaders;

    StreamListener(ClientCall<byte[], byte[]> attempt) {
      this.attempt = attempt;
    }

    @Override
    public void onReady() {
      onLoop(() -> ready(attempt));
    }

    @Override
    public void onHeaders(Metadata headers) {
      hasHeaders = true;
      onLoop(() -> accepted(attempt));
    }

    @Override
    public void onMessage(byte[] frame) {
      if (loop.inEventLoop()) {
        received(attempt, frame);
      } else {
        loop.execute(() -> received(attempt, frame));
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      Failure failure = Failures.fromStatus(status, trailers);
      if (Bugs.isBug(failure)) {
        // Only the operations that may have met the bug are not retried.
        onLoop(() -> outstanding.failSentOn(attempt, failure, true));
      } else if (!hasHeaders && Failures.neverStarted(status, trailers)) {
        onLoop(() -> outstanding.failSentOn(attempt, failure, false));
      }
      switch (status.getCode()) {
        // A retry would not help.
        case UNAUTHENTICATED, PERMISSION_DENIED -> onLoop(() -> ended(attempt, failure));
        default -> onLoop(() -> ended(attempt, failure.message()));
      }
    }
  }
}
