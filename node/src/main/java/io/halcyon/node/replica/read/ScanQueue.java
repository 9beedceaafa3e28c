package io.halcyon.node.replica.read;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.tenant.FairQueue;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.txnwire.TenantTag;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// The range reads that wait for their tenant's turn at a node's scan threads
/// (docs/internals/fair-queuing.md). Thread-safe; never blocks.
public final class ScanQueue {
  /// Scans wait for the disk, but more threads would take CPU from short requests.
  private static final int SLOTS_PER_CORE = 2;

  private final PhysicalClock clock;
  private final FairQueue queue;
  private final Set<Read> waiting = ConcurrentHashMap.newKeySet();

  ScanQueue(int cores, PhysicalClock clock) {
    this.clock = clock;
    this.queue = new FairQueue(threads(cores) - 1, Math.max(1, cores - 1), clock);
  }

  /// Returns the number of threads that the reads can occupy.
  public static int threads(int cores) {
    return SLOTS_PER_CORE * Math.max(2, cores) + 1;
  }

  public FairQueue queue() {
    return queue;
  }

  /// Runs a read on a pool when its turn comes, or else fails it.
  ///
  /// @param pool has {@link #threads}
  public void submit(OpRequest request, Reply reply, Executor pool, Runnable serve) {
    WeightedTenant tenant =
        request.kind() == OpKind.GET
            ? WeightedTenant.of(Tenant.KEY_VALUE)
            : TenantTag.read(request.buffer(), request.bodyOffset(), request.bodyLength());
    Read read = new Read(request, reply, pool, serve);
    waiting.add(read);
    if (queue.submit(tenant, read) == null) {
      read.fail(
          new Failure.Overloaded("the tenant has too many reads waiting", Duration.ofMillis(20)));
    }
  }

  /// Records that a router still waits for the pushed-down pages of a snapshot.
  public void onProbe(long readAt) {
    for (Read read : waiting) {
      if (read.snapshot() == readAt) {
        read.awaitedNanos = clock.monotonicNanos();
      }
    }
  }

  private final class Read implements FairQueue.Work {
    private final OpRequest request;
    private final Reply reply;
    private final Executor pool;
    private final Runnable serve;
    private volatile long awaitedNanos = clock.monotonicNanos();
    private volatile long snapshot = -1;

    Read(OpRequest request, Reply reply, Executor pool, Runnable serve) {
      this.request = request;
      this.reply = reply;
      this.pool = pool;
      this.serve = serve;
    }

    /// Returns the timestamp of a pushed-down page; 0 for other reads.
    long snapshot() {
      if (snapshot < 0) {
        try {
          snapshot =
              request.kind() == OpKind.GET
                  ? 0
                  : Call.parser()
                      .parseFrom(request.buffer(), request.bodyOffset(), request.bodyLength())
                      .getShardFragment()
                      .getReadTimestamp();
        } catch (InvalidProtocolBufferException _) {
          snapshot = 0; // serving it reports the malformed call
        }
      }
      return snapshot;
    }

    @Override
    public void start(FairQueue.Ticket ticket) {
      waiting.remove(this);
      try {
        pool.execute(() -> {
          try (ticket) {
            serve.run();
          }
        });
      } catch (RejectedExecutionException _) {
        reply.fail(new Failure.Unavailable("the node is stopping"));
      }
    }

    /// The router has retried by now. Serving both requests would make the queue grow without
    /// bound.
    @Override
    public boolean isExpired() {
      long waited = clock.monotonicNanos() - awaitedNanos;
      return TimeUnit.NANOSECONDS.toMillis(waited) > request.deadlineMillis()
          || reply.isAbandoned();
    }

    @Override
    public void onExpired() {
      fail(new Failure.DeadlineExceeded("the read timed out in the queue"));
    }

    void fail(Failure failure) {
      waiting.remove(this);
      reply.fail(failure);
    }
  }
}
