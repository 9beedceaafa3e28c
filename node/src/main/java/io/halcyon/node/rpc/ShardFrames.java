package io.halcyon.node.rpc;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.host.ReplicaSet;
import io.halcyon.rpc.Bugs;
import io.halcyon.rpc.FrameHandler;
import io.halcyon.rpc.Responder;
import io.halcyon.rpc.trace.Tracing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves one router's stream: passes each operation to its shard's replica. It starts evaluating
/// writes once the whole frame is read, so that one frame becomes one log entry.
///
/// Point reads start on the event loop, which never waits for the disk. Range reads go to a bounded
/// pool, and so do the remaining gets of a slow frame, such as one for thousands of large values.
final class ShardFrames implements FrameHandler {

  /// How long the gets of one frame may occupy the event loop, which also carries lease renewals.
  private static final Duration ON_LOOP = Duration.ofMillis(20);

  private final Supplier<@Nullable ReplicaSet> replicas;
  private final HlcClock clock;
  private final LongSupplier reading;
  private final Executor scans;
  private final OperationMetrics metrics;
  private final Tracing tracing;
  private final List<Replica> touched = new ArrayList<>();

  // Whether the current frame has had a read, and when the first one arrived.
  private boolean frameReads;
  private long frameNanos;

  ShardFrames(
      Supplier<@Nullable ReplicaSet> replicas,
      HlcClock clock,
      LongSupplier reading,
      Executor scans,
      OperationMetrics metrics,
      Tracing tracing) {
    this.tracing = tracing;
    this.replicas = replicas;
    this.clock = clock;
    this.reading = reading;
    this.scans = scans;
    this.metrics = metrics;
  }

  @Override
  public void handle(OpRequest request, Responder responder) {
    boolean probe = request.kind() == OpKind.TXN_CALL && request.bodyLength() == 0;
    Reply reply =
        probe
            ? new ProbeReply(responder)
            : TracedReply.of(tracing, request, metrics.timed(request.unbound().kind(), responder));
    ReplicaSet hosted = replicas.get();
    Replica replica = hosted == null ? null : hosted.find(request.shard());
    if (replica == null) {
      reply.fail(
          hosted == null
              ? new Failure.Unavailable("the node is starting")
              : new Failure.NotLeader(new ShardId(Math.max(0, request.shard())), null));
      return;
    }
    switch (request.kind()) {
      case GET, READ_CALL -> {
        long arrivedNanos = clock.physical().monotonicNanos();
        frameNanos = frameReads ? frameNanos : arrivedNanos;
        frameReads = true;
        if (request.kind() == OpKind.GET && arrivedNanos - frameNanos < ON_LOOP.toNanos()) {
          replica.read(request, reply);
        } else {
          replica.scanQueue().submit(request, reply, scans, () -> read(replica, request, reply));
        }
      }
      case PUT, DELETE, WRITE_CALL, BOUND_WRITE -> {
        replica.write(request, reply);
        touch(replica);
      }
      case FOLLOWER_READ -> {
        replica.followerRead(request, reply);
        touch(replica);
      }
      case TXN_CALL -> {
        replica.transact(request, reply);
        touch(replica);
      }
    }
  }

  /// The reply to a router's probe, which counts as no operation.
  private record ProbeReply(Responder responder) implements Reply {
    @Override
    public void ok(byte[] body) {
      responder.ok(body);
    }

    @Override
    public void fail(Failure failure) {
      responder.fail(failure);
    }
  }

  /// Serves a read on the pool. The router must get a response even after an unexpected exception.
  private static void read(Replica replica, OpRequest request, Reply reply) {
    try {
      replica.read(request, reply);
    } catch (RuntimeException | Error bug) {
      reply.fail(Bugs.report("a read of shard " + replica.shard(), bug));
    }
  }

  private void touch(Replica replica) {
    if (!touched.contains(replica)) {
      touched.add(replica);
    }
  }

  @Override
  public void frameEnd() {
    touched.forEach(Replica::startEvaluation);
    touched.clear();
    frameReads = false;
  }

  @Override
  public long hlc() {
    return reading.getAsLong();
  }

  @Override
  public boolean mergeHlc(long hlc) {
    // A starting node has no checked time to compare with, and rejects every operation anyway.
    return replicas.get() == null || clock.merge(hlc);
  }
}
