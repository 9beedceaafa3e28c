package io.halcyon.core.tenant;

import io.halcyon.core.hlc.PhysicalClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Divides the slots of a resource among long pieces of work: between databases by their weights,
/// and within a database between roles by theirs (docs/internals/fair-queuing.md). A tenant's own
/// work starts in the order of its arrival.
///
/// Short work takes no slot, and only {@linkplain #onShortWork announces} its tenant. A lone tenant
/// gets all slots. While several are active fewer are given out, which leaves room for their short
/// work. A tenant whose turn it is and that holds no slot gets one more, so that it need not wait
/// for another's work to end.
///
/// The holder of a slot must not wait for a lock, a client or other queued work.
///
/// Thread-safe; never blocks. It calls {@link Work} without its lock, except for `isExpired`.
public final class FairQueue {
  /// The bound on one tenant's waiting work.
  static final int WAITING_MAX = 32_768;

  /// Charged at the start, so that slots that become free together go to different tenants.
  private static final long START_NANOS = 10_000;

  /// A piece of work. At most one of `start` and `onExpired` is called, once, on any thread.
  /// Neither may block.
  public interface Work {
    /// Called when the work has its slot. The ticket must be closed when the work ends.
    void start(Ticket ticket);

    /// Returns whether the work is no longer wanted. Asked when its turn comes.
    default boolean isExpired() {
      return false;
    }

    default void onExpired() {}
  }

  private enum State {
    WAITING,
    RUNNING,
    CLOSED
  }

  private final int slots;
  private final int sharedSlots;
  private final PhysicalClock clock;
  private final Contention contention;

  // Guarded by this.
  private final Flow root = new Flow();
  private final List<Ticket> running = new ArrayList<>();
  private int waiting;
  private long chargedNanos;
  private long waitedNanos;

  /// @param slots for a lone tenant; all tenants together hold at most one more
  /// @param sharedSlots while several tenants are active
  public FairQueue(int slots, int sharedSlots, PhysicalClock clock) {
    if (sharedSlots < 1 || sharedSlots > slots) {
      throw new IllegalArgumentException(
          "shared slots must be from 1 to " + slots + ": " + sharedSlots);
    }
    this.slots = slots;
    this.sharedSlots = sharedSlots;
    this.clock = clock;
    this.contention = new Contention(clock);
  }

  /// A place in the queue, and later a slot.
  public final class Ticket implements AutoCloseable {
    private final Tenant tenant;
    private final Work work;
    private final Flow database;
    private final Flow role;
    // Guarded by the queue.
    private State state = State.WAITING;
    private long sinceNanos;

    private Ticket(WeightedTenant owner, Work work, long nowNanos) {
      this.tenant = owner.tenant();
      this.work = work;
      this.sinceNanos = nowNanos;
      this.database = root.enqueueIn(tenant.database(), owner.databaseWeight(), nowNanos);
      this.role = database.enqueueIn(tenant.role(), owner.roleWeight(), nowNanos);
    }

    /// Leaves the queue, and returns true, unless the work's turn has come.
    public boolean withdraw() {
      List<Runnable> calls;
      synchronized (FairQueue.this) {
        if (state != State.WAITING) {
          return false;
        }
        long now = charge();
        role.tickets.remove(this);
        drop(now);
        calls = dispatch(now);
      }
      calls.forEach(Runnable::run);
      return true;
    }

    /// Releases the slot or leaves the queue. Idempotent.
    @Override
    public void close() {
      if (withdraw()) {
        return;
      }
      List<Runnable> calls;
      synchronized (FairQueue.this) {
        if (state == State.CLOSED) {
          return;
        }
        long now = charge();
        release();
        calls = dispatch(now);
      }
      calls.forEach(Runnable::run);
    }

    private void start(long nowNanos) {
      endWait(nowNanos);
      state = State.RUNNING;
      root.startIn(database, nowNanos);
      database.startIn(role, nowNanos);
      running.add(this);
      chargeFor(START_NANOS);
      contention.onRequest(tenant);
    }

    private void drop(long nowNanos) {
      endWait(nowNanos);
      state = State.CLOSED;
      database.waiting--;
      role.waiting--;
    }

    private void endWait(long nowNanos) {
      waiting--;
      waitedNanos += nowNanos - sinceNanos;
      sinceNanos = nowNanos;
    }

    private void release() {
      state = State.CLOSED;
      running.remove(this);
      database.running--;
      role.running--;
    }

    private void chargeFor(long nanos) {
      database.charge(nanos);
      role.charge(nanos);
    }
  }

  /// Records that a tenant uses the resource without a slot. Takes no lock.
  public void onShortWork(Tenant tenant) {
    contention.onRequest(tenant);
  }

  /// Returns whether several tenants are active.
  public boolean isShared() {
    return contention.isPresent();
  }

  /// Queues work, which may start before this returns.
  ///
  /// @return null if the tenant has too much work waiting
  public @Nullable Ticket submit(WeightedTenant tenant, Work work) {
    contention.onRequest(tenant.tenant());
    Ticket ticket;
    List<Runnable> calls;
    synchronized (this) {
      long now = charge();
      ticket = new Ticket(tenant, work, now);
      waiting++;
      if (ticket.role.waiting > WAITING_MAX) {
        ticket.drop(now);
        return null;
      }
      ticket.role.tickets.add(ticket);
      calls = dispatch(now);
    }
    calls.forEach(Runnable::run);
    return ticket;
  }

  /// Takes back the slots that have been held for some time. Their holders are not told.
  public void revoke(long heldNanosMax) {
    List<Runnable> calls;
    synchronized (this) {
      long now = charge();
      for (Ticket ticket : List.copyOf(running)) {
        if (now - ticket.sinceNanos >= heldNanosMax) {
          ticket.release();
        }
      }
      calls = dispatch(now);
    }
    calls.forEach(Runnable::run);
  }

  /// Charges the running work up to the present, and returns that time.
  private long charge() {
    long now = clock.monotonicNanos();
    for (Ticket ticket : running) {
      ticket.chargeFor(now - chargedNanos);
    }
    chargedNanos = now;
    return now;
  }

  /// Gives out slots, and returns the calls to make without the lock.
  private List<Runnable> dispatch(long nowNanos) {
    List<Runnable> calls = new ArrayList<>(1);
    while (waiting > 0) {
      Flow database = root.next(nowNanos);
      Flow role = database.next(nowNanos);
      if (!hasSlotFor(database, role, nowNanos)) {
        break;
      }
      Ticket ticket = Objects.requireNonNull(role.tickets.poll());
      if (ticket.work.isExpired()) {
        ticket.drop(nowNanos);
        calls.add(ticket.work::onExpired);
      } else {
        ticket.start(nowNanos);
        calls.add(() -> ticket.work.start(ticket));
      }
    }
    return calls;
  }

  private boolean hasSlotFor(Flow database, Flow role, long nowNanos) {
    int limit = contention.isPresent(nowNanos) ? sharedSlots : slots;
    // A database does not get an extra slot for each of its roles.
    return running.size() < limit
        || (running.size() <= slots && role.running == 0 && database.running <= limit);
  }

  /// Returns the number of slots that are held.
  public synchronized int running() {
    return running.size();
  }

  /// Returns the number of pieces of work that wait.
  public synchronized int waiting() {
    return waiting;
  }

  /// Returns the total duration of the waits that have ended.
  public synchronized double waitedSeconds() {
    return waitedNanos / 1e9;
  }

  /// Returns the number of databases and roles that the queue remembers.
  synchronized int flows() {
    return root.descendants();
  }
}
