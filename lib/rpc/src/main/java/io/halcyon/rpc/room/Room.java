package io.halcyon.rpc.room;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.hlc.PhysicalClock;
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

/// A memory pool for large messages. Each request or stream that uses it holds a {@link Share}.
///
/// | requester | is granted more memory |
/// |---|---|
/// | a holder, or a request that holders may be waiting for | while any is free; one at a time may also exceed the limit, so that holders that wait for each other can finish |
/// | a new small request | while any is free; it does not queue behind large requests |
/// | a new large request | while less than half is held, which leaves the rest for holders to finish |
///
/// Each kind has its own FIFO queue. When a request cannot be granted or the pool is over its
/// limit, holders whose peer has stalled for five seconds are evicted, largest first, until stalled
/// holders hold less than a quarter.
///
/// Thread-safe; never blocks. Callbacks run on the timer, outside the lock.
public final class Room {
  /// Messages up to this size need no reservation, because the limits on sessions and operations
  /// bound their total.
  public static final int SMALL_BYTES = 16 << 10;

  /// The wait timeout for requests that have no client deadline.
  public static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final Logger log = LoggerFactory.getLogger(Room.class);
  private static final Duration STALL_MAX = Duration.ofSeconds(5);
  private static final Duration SWEEP = Duration.ofMillis(250);

  /// A request is small if it is at most the pool's size divided by this number.
  private static final int LITTLE_PART = 256;

  private final long bytesMax;
  private final PhysicalClock clock;
  private final ScheduledExecutorService timer;

  @GuardedBy("this")
  private final Set<Share> holders = new HashSet<>();

  @GuardedBy("this")
  private final Set<Share> growing = new LinkedHashSet<>();

  @GuardedBy("this")
  private final Set<Share> little = new LinkedHashSet<>();

  @GuardedBy("this")
  private final Set<Share> large = new LinkedHashSet<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private @Nullable Share overdrawing;

  @GuardedBy("this")
  private boolean sweeping;

  @GuardedBy("this")
  private long evictions;

  /// @param timer runs the callbacks, which do not block
  public Room(long bytesMax, PhysicalClock clock, ScheduledExecutorService timer) {
    this.bytesMax = bytesMax;
    this.clock = clock;
    this.timer = timer;
  }

  /// Returns a pool of an eighth of the heap. Processing a message takes several times its size.
  public static Room ofHeap(PhysicalClock clock, ScheduledExecutorService timer) {
    return new Room(Runtime.getRuntime().maxMemory() / 8, clock, timer);
  }

  /// Returns a pool of a quarter of the transport's off-heap memory.
  public static Room ofTransport(PhysicalClock clock, ScheduledExecutorService timer) {
    return new Room(PlatformDependent.maxDirectMemory() / 4, clock, timer);
  }

  /// Returns an empty reservation. It takes no lock until it reserves memory.
  public Share share() {
    return new Share(this);
  }

  public long bytesMax() {
    return bytesMax;
  }

  /// Returns how many bytes are held.
  public synchronized long bytes() {
    return bytes;
  }

  /// Returns the number of waiting reservations.
  public synchronized int waiting() {
    return growing.size() + little.size() + large.size();
  }

  /// Returns how many holders have been evicted so far.
  public synchronized long evictions() {
    return evictions;
  }

  /// Returns whether new large requests would have to wait.
  public synchronized boolean crowded() {
    return bytes >= bytesMax / 2;
  }

  long nowNanos() {
    return clock.monotonicNanos();
  }

  synchronized boolean take(Share share, long count) {
    long lacking = share.lacking(count);
    boolean behindOthers = !queue(share, lacking).isEmpty() && !share.equals(overdrawing);
    if (lacking > 0 && (!share.waits.isEmpty() || behindOthers || !admits(share, lacking))) {
      sweepSoon();
      return false;
    }
    use(share, count);
    return true;
  }

  synchronized boolean offer(Share share, long count) {
    if (bytes > 0 && bytes + share.lacking(count) > bytesMax) {
      sweepSoon();
      return false;
    }
    use(share, count);
    return true;
  }

  synchronized void use(Share share, long count) {
    long lacking = share.lacking(count);
    share.used += count;
    if (lacking > 0) {
      share.held += lacking;
      bytes += lacking;
      holders.add(share);
    }
    if (bytes > bytesMax && overdrawing == null) {
      sweepSoon();
    }
  }

  synchronized void await(Share share, Share.Wait wait) {
    if (share.isClosed()) {
      soon(wait.refused(), Duration.ZERO);
      return;
    }
    if (share.waits.isEmpty()) {
      share.waits = new ArrayList<>();
      queue(share, share.lacking(wait.bytes())).add(share);
    }
    if (share.equals(overdrawing) && growing.contains(share)) {
      // The other reservations wait for this one, so it goes first.
      List<Share> behind = List.copyOf(growing);
      growing.clear();
      growing.add(share);
      growing.addAll(behind);
    }
    share.waits.add(wait);
    grant();
    sweepSoon();
  }

  /// Caps the bytes that a reservation uses and holds.
  synchronized void shrink(Share share, long usedMax, long heldMax) {
    share.used = Math.min(share.used, usedMax);
    if (share.held <= heldMax) {
      return;
    }
    bytes -= share.held - heldMax;
    share.held = heldMax;
    if (heldMax == 0) {
      holders.remove(share);
    }
    if (bytes <= bytesMax || (heldMax == 0 && share.equals(overdrawing))) {
      overdrawing = null;
    }
    grant();
  }

  synchronized void close(Share share) {
    refuse(share);
    shrink(share, 0, 0);
    grant();
  }

  @GuardedBy("this")
  private Set<Share> queue(Share share, long lacking) {
    if (share.held > 0 || share.isAwaited()) {
      return growing;
    }
    return lacking <= bytesMax / LITTLE_PART ? little : large;
  }

  /// Returns whether a reservation at the head of its queue may grow. If necessary, makes it the
  /// one that may exceed the limit.
  @GuardedBy("this")
  private boolean admits(Share share, long lacking) {
    boolean fits = bytes + lacking <= bytesMax;
    boolean newcomer = share.held == 0 && !share.isAwaited() && !growing.contains(share);
    if (newcomer && lacking <= bytesMax / LITTLE_PART) {
      return fits;
    }
    if (newcomer && (crowded() || !growing.isEmpty())) {
      return false;
    }
    if (!fits && overdrawing == null) {
      overdrawing = share;
    }
    return fits || share.equals(overdrawing);
  }

  @GuardedBy("this")
  private void grant() {
    grant(growing);
    grant(little);
    grant(large);
  }

  @GuardedBy("this")
  private void grant(Set<Share> queue) {
    while (!queue.isEmpty()) {
      Share first = queue.iterator().next();
      long count = first.waits.stream().mapToLong(Share.Wait::bytes).sum();
      long lacking = first.lacking(count);
      if (lacking > 0 && !admits(first, lacking)) {
        return;
      }
      queue.remove(first);
      use(first, count);
      first.waits.forEach(wait -> soon(wait.granted(), Duration.ZERO));
      first.waits = List.of();
    }
  }

  @GuardedBy("this")
  private void refuse(Share share) {
    if (!share.waits.isEmpty()) {
      var ignored = growing.remove(share) || little.remove(share) || large.remove(share);
      share.waits.forEach(wait -> soon(wait.refused(), Duration.ZERO));
      share.waits = List.of();
    }
  }

  @GuardedBy("this")
  private void sweepSoon() {
    if (!sweeping) {
      sweeping = true;
      soon(this::sweep, SWEEP);
    }
  }

  private synchronized void sweep() {
    sweeping = false;
    long now = nowNanos();
    for (Set<Share> queue : List.of(growing, little, large)) {
      queue.stream()
          .filter(share -> now - share.waits.get(0).untilNanos() >= 0)
          .toList()
          .forEach(this::refuse);
    }
    evictStalled(now);
    grant();
    if (waiting() > 0) {
      sweepSoon();
    }
  }

  @GuardedBy("this")
  private void evictStalled(long now) {
    List<Share> stalled =
        holders.stream()
            .filter(share -> share.stalledNanos(now) >= STALL_MAX.toNanos())
            .sorted(Comparator.comparingLong(share -> -share.held))
            .toList();
    long held = stalled.stream().mapToLong(share -> share.held).sum();
    for (Share share : stalled) {
      if (held >= bytesMax / 4 || share.equals(overdrawing)) {
        evictions++;
        soon(share::evict, Duration.ZERO);
      }
      held -= share.held;
    }
  }

  private void soon(Runnable task, Duration delay) {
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
      log.atError().setCause(e).log("a task of the room for large messages failed");
    }
  }
}
