package io.halcyon.rpc.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.tenant.Tenant;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds waiting and eviction to a {@link MemoryPool}, for large messages. Each request or stream
/// that uses it holds a {@link MessageReservation}.
///
/// | requester | is granted more memory |
/// |---|---|
/// | a holder, or a request that holders may be waiting for | while any is free; one at a time may also exceed the limit, so that holders that wait for each other can finish |
/// | a new small request | while any is free; it does not queue behind large requests |
/// | a new large request | while less than half is held, which leaves the rest for holders to finish |
///
/// Each kind has its own queue. Holders are served in order, and new requests by the tenant that
/// holds the least. When a request cannot be granted or the pool is over its limit, holders whose
/// peer has stalled for five seconds are evicted, largest first, until stalled holders hold less
/// than a quarter.
///
/// Thread-safe; never blocks. Callbacks run on the timer, outside the lock.
public final class MessageMemoryPool {
  /// Messages up to this size need no reservation, because the limits on sessions and operations
  /// bound their total.
  public static final int SMALL_BYTES = 16 << 10;

  /// The wait timeout for requests that have no client deadline.
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

  private static final Logger log = LoggerFactory.getLogger(MessageMemoryPool.class);
  private static final Duration STALL_MAX = Duration.ofSeconds(5);
  private static final Duration SWEEP = Duration.ofMillis(250);

  /// A request is small if it is at most the pool's size divided by this number.
  private static final int SMALL_REQUEST_DIVISOR = 256;

  // Changed only under the lock, so that a check and the reservation that follows it are atomic.
  private final MemoryPool memory;
  private final PhysicalClock clock;
  private final ScheduledExecutorService timer;

  @GuardedBy("this")
  private final Set<MessageReservation> holders = new HashSet<>();

  @GuardedBy("this")
  private final Set<MessageReservation> growing = new LinkedHashSet<>();

  @GuardedBy("this")
  private final Set<MessageReservation> small = new LinkedHashSet<>();

  @GuardedBy("this")
  private final Set<MessageReservation> large = new LinkedHashSet<>();

  @GuardedBy("this")
  private @Nullable MessageReservation overdrawing;

  @GuardedBy("this")
  private boolean sweeping;

  @GuardedBy("this")
  private long evictions;

  /// @param timer runs the callbacks, which do not block
  public MessageMemoryPool(long bytesMax, PhysicalClock clock, ScheduledExecutorService timer) {
    this.memory = new MemoryPool(bytesMax);
    this.clock = clock;
    this.timer = timer;
  }

  /// Returns a pool of an eighth of the heap. Processing a message takes several times its size.
  public static MessageMemoryPool ofHeap(PhysicalClock clock, ScheduledExecutorService timer) {
    return new MessageMemoryPool(Runtime.getRuntime().maxMemory() / 8, clock, timer);
  }

  /// Returns a pool of a quarter of the transport's off-heap memory.
  public static MessageMemoryPool ofTransport(PhysicalClock clock, ScheduledExecutorService timer) {
    return new MessageMemoryPool(PlatformDependent.maxDirectMemory() / 4, clock, timer);
  }

  /// Returns an empty reservation. It takes no lock until it reserves memory.
  public MessageReservation newReservation() {
    return newReservation(Tenant.SYSTEM);
  }

  /// Like {@link #newReservation()}, for a request that waits its tenant's turn.
  public MessageReservation newReservation(Tenant tenant) {
    return new MessageReservation(this, tenant);
  }

  public long bytesMax() {
    return memory.bytesMax();
  }

  /// Returns how many bytes are held.
  public synchronized long bytes() {
    return memory.bytes();
  }

  /// Returns the number of waiting reservations.
  public synchronized int waiting() {
    return growing.size() + small.size() + large.size();
  }

  /// Returns how many holders have been evicted so far.
  public synchronized long evictions() {
    return evictions;
  }

  /// Returns whether new large requests would have to wait.
  public synchronized boolean isUnderPressure() {
    return memory.bytes() >= bytesMax() / 2;
  }

  long nowNanos() {
    return clock.monotonicNanos();
  }

  synchronized boolean tryReserve(MessageReservation reservation, long count) {
    long shortfall = reservation.shortfall(count);
    boolean behindOthers =
        !queue(reservation, shortfall).isEmpty() && !reservation.equals(overdrawing);
    if (shortfall > 0
        && (!reservation.waits.isEmpty() || behindOthers || !admits(reservation, shortfall))) {
      scheduleSweep();
      return false;
    }
    use(reservation, count);
    return true;
  }

  synchronized boolean tryReserveUnqueued(MessageReservation reservation, long count) {
    if (memory.bytes() > 0 && !memory.fits(reservation.shortfall(count))) {
      scheduleSweep();
      return false;
    }
    use(reservation, count);
    return true;
  }

  synchronized void use(MessageReservation reservation, long count) {
    long shortfall = reservation.shortfall(count);
    reservation.used += count;
    if (shortfall > 0) {
      reservation.held += shortfall;
      memory.forceReserve(shortfall);
      holders.add(reservation);
    }
    if (memory.isExceeded() && overdrawing == null) {
      scheduleSweep();
    }
  }

  synchronized void await(MessageReservation reservation, MessageReservation.Wait wait) {
    if (reservation.isClosed()) {
      schedule(wait.refused(), Duration.ZERO);
      return;
    }
    if (reservation.waits.isEmpty()) {
      reservation.waits = new ArrayList<>();
      queue(reservation, reservation.shortfall(wait.bytes())).add(reservation);
    }
    if (reservation.equals(overdrawing) && growing.contains(reservation)) {
      // The other reservations wait for this one, so it goes first.
      List<MessageReservation> behind = List.copyOf(growing);
      growing.clear();
      growing.add(reservation);
      growing.addAll(behind);
    }
    reservation.waits.add(wait);
    grant();
    scheduleSweep();
  }

  /// Caps the bytes that a reservation uses and holds.
  synchronized void shrink(MessageReservation reservation, long usedMax, long heldMax) {
    reservation.used = Math.min(reservation.used, usedMax);
    if (reservation.held <= heldMax) {
      return;
    }
    memory.release(reservation.held - heldMax);
    reservation.held = heldMax;
    if (heldMax == 0) {
      holders.remove(reservation);
    }
    if (!memory.isExceeded() || (heldMax == 0 && reservation.equals(overdrawing))) {
      overdrawing = null;
    }
    grant();
  }

  synchronized void close(MessageReservation reservation) {
    refuse(reservation);
    shrink(reservation, 0, 0);
    grant();
  }

  @GuardedBy("this")
  private Set<MessageReservation> queue(MessageReservation reservation, long shortfall) {
    if (reservation.held > 0 || reservation.isAwaited()) {
      return growing;
    }
    return shortfall <= bytesMax() / SMALL_REQUEST_DIVISOR ? small : large;
  }

  /// Returns whether a reservation at the head of its queue may grow. If necessary, makes it the
  /// one that may exceed the limit.
  @GuardedBy("this")
  private boolean admits(MessageReservation reservation, long shortfall) {
    boolean fits = memory.fits(shortfall);
    boolean isNew =
        reservation.held == 0 && !reservation.isAwaited() && !growing.contains(reservation);
    if (isNew && shortfall <= bytesMax() / SMALL_REQUEST_DIVISOR) {
      return fits;
    }
    if (isNew && (isUnderPressure() || !growing.isEmpty())) {
      return false;
    }
    if (!fits && overdrawing == null) {
      overdrawing = reservation;
    }
    return fits || reservation.equals(overdrawing);
  }

  @GuardedBy("this")
  private void grant() {
    grant(growing, false);
    grant(small, true);
    grant(large, true);
  }

  @GuardedBy("this")
  private void grant(Set<MessageReservation> queue, boolean byTenant) {
    while (!queue.isEmpty()) {
      MessageReservation first =
          byTenant ? LightestFirst.of(queue, holders) : queue.iterator().next();
      long count = first.waits.stream().mapToLong(MessageReservation.Wait::bytes).sum();
      long shortfall = first.shortfall(count);
      if (shortfall > 0 && !admits(first, shortfall)) {
        return;
      }
      queue.remove(first);
      use(first, count);
      first.waits.forEach(wait -> schedule(wait.granted(), Duration.ZERO));
      first.waits = List.of();
    }
  }

  @GuardedBy("this")
  private void refuse(MessageReservation reservation) {
    if (!reservation.waits.isEmpty()) {
      var ignored =
          growing.remove(reservation) || small.remove(reservation) || large.remove(reservation);
      reservation.waits.forEach(wait -> schedule(wait.refused(), Duration.ZERO));
      reservation.waits = List.of();
    }
  }

  @GuardedBy("this")
  private void scheduleSweep() {
    if (!sweeping) {
      sweeping = true;
      schedule(this::sweep, SWEEP);
    }
  }

  private synchronized void sweep() {
    sweeping = false;
    long now = nowNanos();
    for (Set<MessageReservation> queue : List.of(growing, small, large)) {
      queue.stream()
          .filter(reservation -> now - reservation.waits.get(0).untilNanos() >= 0)
          .toList()
          .forEach(this::refuse);
    }
    evictStalled(now);
    grant();
    if (waiting() > 0) {
      scheduleSweep();
    }
  }

  @GuardedBy("this")
  private void evictStalled(long now) {
    List<MessageReservation> stalled =
        holders.stream()
            .filter(reservation -> reservation.stalledNanos(now) >= STALL_MAX.toNanos())
            .sorted(Comparator.comparingLong(reservation -> -reservation.held))
            .toList();
    long held = stalled.stream().mapToLong(reservation -> reservation.held).sum();
    for (MessageReservation reservation : stalled) {
      if (held >= bytesMax() / 4 || reservation.equals(overdrawing)) {
        evictions++;
        schedule(reservation::evict, Duration.ZERO);
      }
      held -= reservation.held;
    }
  }

  private void schedule(Runnable task, Duration delay) {
    try {
      var ignored = timer.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopped) {
      log.atDebug().setCause(stopped).log("the timer has stopped");
    }
  }

  /// The timer would otherwise hide an exception in a future that is never read.
  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      log.atError().setCause(e).log("a task of the pool for large messages failed");
    }
  }
}
