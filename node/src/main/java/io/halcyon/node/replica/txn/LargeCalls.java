package io.halcyon.node.replica.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.tenant.FairQueue;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.TxnRef;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The large calls that wait for their tenant's turn at a shard (docs/internals/fair-queuing.md).
///
/// A call holds its slot while the participant evaluates it, while its records are read from disk,
/// and while its proposal is in the log. It holds none while it waits for a lock.
///
/// Thread-safe, but only the shard's executor polls.
final class LargeCalls {
  /// Keeps the read pool and the log busy with a lone tenant's chunks.
  private static final int SLOTS = 64;

  private static final int KEYS_MIN = 128;

  /// More than the first page of a scan, which is all that most need.
  private static final int ROWS_MIN = 256;

  /// The limit for a slot whose response is delayed, for example by the floor.
  private static final long HELD_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final PhysicalClock clock;
  private final FairQueue queue;
  private final Runnable wake;
  private final Queue<Entry> ready = new ConcurrentLinkedQueue<>();
  // Removing a lock request from here claims it.
  private final Map<Entry, ParticipantCall.Remote> locks = new ConcurrentHashMap<>();

  /// @param wake starts a run of the shard's executor on another thread
  LargeCalls(PhysicalClock clock, Runnable wake) {
    this.clock = clock;
    this.queue = new FairQueue(SLOTS, 1, clock);
    this.wake = wake;
  }

  FairQueue queue() {
    return queue;
  }

  /// Returns whether a request may occupy the shard for about a millisecond or more. Those that
  /// keep a transaction alive, end it without writes or release its locks never do.
  static boolean isLarge(Request request) {
    return switch (request) {
      case Request.Read read ->
          read.spans().size() >= ROWS_MIN
              || (read.limit() > ROWS_MIN && Lists.any(read.spans(), span -> !span.isPoint()));
      case Request.Lock lock -> lock.keys().size() >= KEYS_MIN;
      case Request.Prepare prepare -> prepare.writes().size() >= KEYS_MIN;
      case Request.CommitOnePhase commit -> commit.writes().size() >= KEYS_MIN;
      case Request.Commit commit -> commit.writes().size() >= KEYS_MIN;
      default -> false;
    };
  }

  /// Queues a call that has been decoded.
  void add(WeightedTenant tenant, ParticipantCall.Remote call, long deadlineNanos) {
    boolean isLock = call.request() instanceof Request.Lock;
    Entry entry =
        new Entry(
            call.reply(),
            deadlineNanos,
            isLock,
            reply ->
                new ParticipantCall.Remote(
                    call.request(), call.loadClass(), reply, call.checked()));
    if (isLock) {
      locks.put(entry, call);
    }
    submit(tenant, entry);
  }

  /// Queues a call that is decoded when its turn comes.
  ///
  /// @param decoder returns the call with the given reply; null if it has refused the call
  void add(
      WeightedTenant tenant,
      Reply reply,
      long deadlineNanos,
      Function<Reply, @Nullable ParticipantCall> decoder) {
    submit(tenant, new Entry(reply, deadlineNanos, false, decoder));
  }

  private void submit(WeightedTenant tenant, Entry entry) {
    revokeOverdue();
    if (queue.submit(tenant, entry) == null && entry.claim()) {
      entry.fail(
          new Failure.Overloaded(
              "the tenant has too many large calls waiting", Duration.ofMillis(20)));
    }
  }

  /// Takes back the slots of calls whose responses are delayed. Each arrival does so, and so must
  /// each probe, because a router probes for as long as its call waits here.
  void revokeOverdue() {
    queue.revoke(HELD_NANOS_MAX);
  }

  /// Takes a transaction's lock requests out of the queue. Were its release to overtake them, their
  /// locks would stay until they expire.
  void takeLocksOf(TxnRef txn, Consumer<ParticipantCall> taker) {
    locks.forEach((entry, call) -> {
      if (call.request() instanceof Request.Lock lock
          && lock.txn().id().owner().equals(txn.id().owner())
          && entry.claim()) {
        taker.accept(call);
      }
    });
  }

  /// Returns whether a call has its slot and waits for the executor.
  boolean hasReady() {
    return !ready.isEmpty();
  }

  /// Passes on the next call that has its slot, with an action that releases the slot early.
  void poll(BiConsumer<ParticipantCall, Runnable> taker) {
    Entry next = ready.poll();
    if (next == null) {
      return;
    }
    ParticipantCall call = null;
    if (next.isExpired()) {
      next.onExpired();
    } else if (next.claim()) {
      call = next.decoder.apply(next);
    }
    if (call == null) {
      next.release();
    } else {
      taker.accept(call, next::release);
    }
  }

  /// Fails the waiting calls. Each slot that this frees makes the next one ready.
  void failAll(Failure failure) {
    queue.revoke(0);
    for (Entry next = ready.poll(); next != null; next = ready.poll()) {
      if (next.claim()) {
        next.fail(failure);
      }
      next.release();
    }
  }

  /// A call in the queue, and the reply that releases its slot.
  private final class Entry implements FairQueue.Work, Reply {
    private final Reply reply;
    private final long deadlineNanos;
    private final boolean isLock;
    private final Function<Reply, @Nullable ParticipantCall> decoder;
    private volatile FairQueue.@Nullable Ticket slot;

    Entry(
        Reply reply,
        long deadlineNanos,
        boolean isLock,
        Function<Reply, @Nullable ParticipantCall> decoder) {
      this.reply = reply;
      this.deadlineNanos = deadlineNanos;
      this.isLock = isLock;
      this.decoder = decoder;
    }

    /// Returns false if the call has already been taken.
    boolean claim() {
      return !isLock || locks.remove(this) != null;
    }

    void release() {
      FairQueue.Ticket held = slot;
      if (held != null) {
        held.close();
      }
    }

    @Override
    public void start(FairQueue.Ticket ticket) {
      slot = ticket;
      ready.add(this);
      wake.run();
    }

    @Override
    public boolean isExpired() {
      return reply.isAbandoned() || clock.monotonicNanos() - deadlineNanos > 0;
    }

    @Override
    public void onExpired() {
      if (claim()) {
        reply.fail(ParticipantCallQueue.GIVEN_UP);
      }
    }

    @Override
    public void ok(byte[] body) {
      reply.ok(body);
      release();
    }

    @Override
    public void fail(Failure failure) {
      reply.fail(failure);
      release();
    }

    @Override
    public boolean reserve(long bytes) {
      boolean reserved = reply.reserve(bytes);
      if (!reserved) {
        release();
      }
      return reserved;
    }

    @Override
    public boolean isAbandoned() {
      return reply.isAbandoned();
    }

    @Override
    public TraceSpan span() {
      return reply.span();
    }
  }
}
