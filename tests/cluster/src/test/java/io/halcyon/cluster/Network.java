package io.halcyon.cluster;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.router.dispatch.NodeLinks;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.FrameConfig;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.Responder;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Carries the routers' operations to the shards, and their responses back. Without a [Gate], each
/// is delivered at once and in order. Thread-safe.
public final class Network {
  private final TestNodes nodes;
  private final List<Gate> requestGates = new CopyOnWriteArrayList<>();
  private final List<Gate> responseGates = new CopyOnWriteArrayList<>();
  private final List<Consumer<ShardCall>> recorders = new CopyOnWriteArrayList<>();

  private final Set<ShardCall> unanswered = Collections.synchronizedSet(new LinkedHashSet<>());

  private volatile Consumer<Message> requestCarrier = Message::deliver;
  private volatile Consumer<Message> responseCarrier = Message::deliver;

  Network(TestNodes nodes) {
    this.nodes = nodes;
  }

  /// Holds requests before their shard sees them.
  public Gate holdRequests(Predicate<ShardCall> filter) {
    return add(requestGates, filter);
  }

  /// Holds the responses to requests that their shard has served.
  public Gate holdResponses(Predicate<ShardCall> filter) {
    return add(responseGates, filter);
  }

  /// Hands each message that no gate holds to a carrier, which delivers or drops it, now or later.
  public void carryBy(Consumer<Message> requests, Consumer<Message> responses) {
    requestCarrier = requests;
    responseCarrier = responses;
  }

  private static Gate add(List<Gate> gates, Predicate<ShardCall> filter) {
    Gate gate = new Gate(filter, gates::remove);
    gates.add(gate);
    return gate;
  }

  /// Returns every attempt that any router sends during some work, also for its own purposes.
  public List<ShardCall> record(Costs.Work work) throws Exception {
    Queue<ShardCall> calls = new ConcurrentLinkedQueue<>();
    Consumer<ShardCall> recorder = calls::add;
    recorders.add(recorder);
    try {
      work.run();
    } finally {
      recorders.remove(recorder);
    }
    return List.copyOf(calls);
  }

  /// Returns the requests that have been delivered and that their shard has not answered. After
  /// [TestCluster#settle], these wait for another transaction or for time.
  public List<ShardCall> unanswered() {
    return List.copyOf(unanswered);
  }

  void openGates() {
    requestGates.forEach(Gate::close);
    responseGates.forEach(Gate::close);
  }

  NodeLinks links(int router, ScheduledExecutorService loop, HlcExchange hlc) {
    return node ->
        (kind, shard, epoch, millis, body, offset, length, handler) -> {
          if (length > FrameConfig.OP_BYTES_MAX) {
            handler.failed(
                new Failure.Invalid("operation of " + length + " bytes is too large"), false);
            return;
          }
          int limit = Math.clamp((long) millis + handler.graceMillis(), 0, Integer.MAX_VALUE);
          byte[] copy = Arrays.copyOfRange(body, offset, offset + length);
          var operation = new OpRequest(0, kind, shard, epoch, limit, copy, 0, length);
          new Exchange(new ShardCall(router, (int) node, operation), loop, hlc, handler)
              .send(millis);
        };
  }

  private static void pass(List<Gate> gates, Consumer<Message> carrier, Message message) {
    if (gates.stream().noneMatch(gate -> gate.tryHold(message))) {
      carrier.accept(message);
    }
  }

  /// One operation, from its request to the one call of its handler.
  private final class Exchange implements Responder {
    private final ShardCall call;
    private final ScheduledExecutorService loop;
    private final HlcExchange hlc;
    private final FrameConnection.ReplyHandler handler;
    private final CallGuard guard = CallGuard.current();
    private final AtomicBoolean answered = new AtomicBoolean();
    private volatile @Nullable Future<?> deadline;

    // Owned by the loop.
    private boolean ended;

    Exchange(
        ShardCall call,
        ScheduledExecutorService loop,
        HlcExchange hlc,
        FrameConnection.ReplyHandler handler) {
      this.call = call;
      this.loop = loop;
      this.hlc = hlc;
      this.handler = handler;
    }

    void send(int deadlineMillis) {
      try {
        expireAfter(TimeUnit.MILLISECONDS.toNanos(deadlineMillis));
      } catch (RejectedExecutionException _) {
        handler.failed(new Failure.Unavailable("event loop has stopped"), false);
        return;
      }
      recorders.forEach(recorder -> recorder.accept(call));
      long sentHlc = hlc.hlc();
      Runnable delivery =
          () -> {
            unanswered.add(call);
            nodes.serve(call, sentHlc, this);
          };
      pass(requestGates, requestCarrier, new Message(call, delivery, this::lose));
    }

    private void expireAfter(long nanos) {
      deadline = loop.schedule(guard.bind(this::onDeadline), nanos, TimeUnit.NANOSECONDS);
    }

    private void onDeadline() {
      long extension = ended ? 0 : handler.onOverdue();
      if (extension > 0) {
        expireAfter(extension);
      } else {
        end(() -> handler.failed(new Failure.DeadlineExceeded("no response to " + call), true));
      }
    }

    private void lose() {
      end(() -> handler.failed(new Failure.Unavailable("the connection broke"), true));
    }

    @Override
    public void ok(byte[] body) {
      respond(() -> handler.reply(body));
    }

    @Override
    public void fail(Failure failure) {
      respond(() -> handler.failed(failure, false));
    }

    @Override
    public boolean reserve(long bytes) {
      return true;
    }

    private void respond(Runnable outcome) {
      if (answered.compareAndSet(false, true)) {
        unanswered.remove(call);
        long nodeHlc = nodes.node(call.node()).clock().tick();
        Runnable arrival =
            () -> {
              if (hlc.merge(nodeHlc)) {
                outcome.run();
              } else {
                handler.failed(new Failure.ClockSkew("the node's clock is too far ahead"), true);
              }
            };
        pass(responseGates, responseCarrier, new Message(call, () -> end(arrival), this::lose));
      }
    }

    private void end(Runnable outcome) {
      Runnable once =
          () -> {
            if (!ended) {
              ended = true;
              Objects.requireNonNull(deadline).cancel(false);
              guard.run(outcome);
            }
          };
      // The response to a router that has stopped is lost.
      var _ = LoopTimer.after(loop, 0, once);
    }
  }
}
