package io.halcyon.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The pooled SQL sessions of all views of a client. A session is handed out only after it has been
/// reset, so that no caller sees another's session state.
///
/// Callers queue in order of arrival. The first in the queue gets, by preference:
///
/// 1. the most recently used idle session with its options;
/// 2. a free slot, in which it opens a session;
/// 3. the slot of the least recently used idle session, which it closes first.
///
/// If the routers open no session, as at a role's connection limit, the caller returns to its place
/// in the queue, and the pool stops growing. After each backoff one caller may try a further slot,
/// and its success lifts that limit.
///
/// A caller that opens a dedicated session waits in the same queue, but only for the routers'
/// limit: it holds a slot while it opens the session, and passes callers that wait for the pool's
/// size.
///
/// Thread-safe. The lock is never held while waiting for a router.
final class SqlPool {
  /// Idle sessions count against limits that other clients share.
  private static final int IDLE_MAX = 64;

  /// Keeps a burst of calls from opening a session each, while the first ones are already free.
  private static final int OPENING_MAX = 64;

  /// How long a caller waits for a router to confirm that an evicted session has ended.
  private static final Duration EVICTION_WAIT = Duration.ofMillis(500);

  private static final Comparator<Waiter> BY_ARRIVAL =
      Comparator.comparingLong(each -> each.ticket);

  /// A caller's place in the queue. Only one thread at a time may pass it to [#take].
  static final class Waiter {
    private final long ticket;
    private final SqlConnector connector;
    private final boolean dedicated;
    private final long since;
    private final long until;
    private volatile CompletableFuture<Grant> grant = new CompletableFuture<>();

    private Waiter(long ticket, SqlConnector connector, boolean dedicated, long since, long until) {
      this.dedicated = dedicated;
      this.since = since;
      this.ticket = ticket;
      this.connector = connector;
      this.until = until;
    }

    /// Returns a future that completes when [#take] has work to do, or fails if the caller gets no
    /// session. It succeeds under the pool's lock, so its callbacks must not block.
    CompletableFuture<?> turn() {
      return grant;
    }
  }

  private sealed interface Grant {
    record Reuse(SqlSession idle) implements Grant {}

    /// @param evicted the idle session that has the slot; null if the slot is free
    record Open(@Nullable SqlSession evicted) implements Grant {}
  }

  private record Idle(SqlSession session, long sinceNanos) {}

  /// The routers' limit, as the last failure to open a session has shown it.
  ///
  /// @param slots the number of slots that were taken then
  /// @param backoffs the number of backoffs since a further session was last opened
  private record Limit(Failure failure, int slots, int backoffs, long retryAtNanos) {
    Limit withoutOneSlot() {
      return new Limit(failure, Math.max(0, slots - 1), backoffs, retryAtNanos);
    }
  }

  /// @param used the sessions that are in use or being opened
  /// @param opened the sessions opened so far
  record Usage(int used, int idle, int waiting, long opened) {}

  private final Session session;
  private final SqlPoolConfig config;

  @GuardedBy("this")
  private long tickets;

  /// Ordered from most to least recently used.
  @GuardedBy("this")
  private final Deque<Idle> idle = new ArrayDeque<>();

  @GuardedBy("this")
  private final NavigableSet<Waiter> waiters = new TreeSet<>(BY_ARRIVAL);

  /// Those of the waiters that want a dedicated session.
  @GuardedBy("this")
  private final NavigableSet<Waiter> dedicatedWaiters = new TreeSet<>(BY_ARRIVAL);

  /// The sessions that are idle, in use or being opened.
  @GuardedBy("this")
  private int slots;

  @GuardedBy("this")
  private int opening;

  @GuardedBy("this")
  private long opened;

  @GuardedBy("this")
  private @Nullable Limit limit;

  @GuardedBy("this")
  private @Nullable Future<?> sweep;

  @GuardedBy("this")
  private boolean closed;

  SqlPool(Session session, SqlPoolConfig config) {
    this.session = session;
    this.config = config;
  }

  /// Queues a caller, which must then call [#take], or [#withdraw] successfully. Does not block.
  ///
  /// @param until the deadline for getting a session, in monotonic nanoseconds
  Waiter enqueue(SqlConnector connector, long until) {
    return enqueue(connector, false, until);
  }

  /// Opens a session that is not part of the pool, and fails as [#take] does.
  SqlSession openDedicated(SqlConnector connector, long until) {
    return take(enqueue(connector, true, until), SqlDeadline.NONE);
  }

  private synchronized Waiter enqueue(SqlConnector connector, boolean dedicated, long until) {
    if (slots == 0 && waiters.isEmpty()) {
      limit = null; // no session can become free, so a backoff would only delay the caller
    }
    Waiter waiter = new Waiter(++tickets, connector, dedicated, session.nowNanos(), until);
    queue(waiter);
    return waiter;
  }

  @GuardedBy("this")
  private void queue(Waiter waiter) {
    if (closed) {
      waiter.grant.completeExceptionally(new HalcyonException(Session.CLOSED));
      return;
    }
    // If a session is idle, the first caller in the queue can neither use nor evict it.
    Grant reuse = takeIdle(waiter);
    if (reuse == null) {
      waiters.add(waiter);
      if (waiter.dedicated) {
        dedicatedWaiters.add(waiter);
      }
    } else {
      waiter.grant.complete(reuse);
    }
    serve();
  }

  private synchronized void serve() {
    while (!waiters.isEmpty()) {
      Waiter first = waiters.first();
      Grant grant = grantFor(first);
      if (grant == null && !dedicatedWaiters.isEmpty()) {
        // Succeeds only if the pool's size is what keeps the first caller waiting.
        first = dedicatedWaiters.first();
        grant = grantFor(first);
      }
      if (grant == null) {
        return;
      }
      remove(first);
      first.grant.complete(grant);
    }
  }

  @GuardedBy("this")
  private boolean remove(Waiter waiter) {
    dedicatedWaiters.remove(waiter);
    return waiters.remove(waiter);
  }

  @GuardedBy("this")
  private @Nullable Grant takeIdle(Waiter waiter) {
    if (waiter.dedicated) {
      return null;
    }
    SqlOptions options = waiter.connector.options();
    for (Iterator<Idle> each = idle.iterator(); each.hasNext(); ) {
      SqlSession candidate = each.next().session();
      if (candidate.options().equals(options)) {
        each.remove();
        return new Grant.Reuse(candidate);
      }
    }
    return null;
  }

  @GuardedBy("this")
  private @Nullable Grant grantFor(Waiter waiter) {
    Grant reuse = takeIdle(waiter);
    if (reuse != null) {
      return reuse;
    }
    boolean full = !waiter.dedicated && slots >= config.sessionsMax();
    boolean free = !full && routersMayAccept();
    if (opening >= OPENING_MAX || !(free || evictionHelps(full))) {
      return null;
    }
    opening++;
    if (free) {
      slots++;
      return new Grant.Open(null);
    }
    return new Grant.Open(idle.removeLast().session());
  }

  /// During an outage it does not, and the idle sessions may still serve other callers.
  @GuardedBy("this")
  private boolean evictionHelps(boolean full) {
    boolean atRoutersLimit = limit != null && limit.failure() instanceof Failure.Overloaded;
    return !idle.isEmpty() && (full || atRoutersLimit);
  }

  @GuardedBy("this")
  private boolean routersMayAccept() {
    return limit == null
        || slots < limit.slots()
        || (slots == limit.slots() && session.nowNanos() - limit.retryAtNanos() >= 0);
  }

  /// Waits for the caller's turn, and returns a session that it must pass to [#putBack].
  ///
  /// @param deadline bounds the wait for an idle session's reset
  /// @throws HalcyonException `Overloaded` if the pool or the routers had no session to spare in
  ///   time, or why no session could be opened
  SqlSession take(Waiter waiter, SqlDeadline deadline) {
    int rounds = 0;
    SqlSession taken = null;
    while (taken == null) {
      Grant grant = await(waiter);
      taken =
          grant instanceof Grant.Reuse reuse
              ? reuse(reuse.idle(), waiter, deadline)
              : open(((Grant.Open) grant).evicted(), waiter, rounds++);
    }
    return taken;
  }

  private Grant await(Waiter waiter) {
    try {
      return waiter.grant.get(waiter.until - session.nowNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new HalcyonException(Failures.fromException(e), e);
    } catch (TimeoutException e) {
      expire(waiter);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      withdraw(waiter, new Failure.Unavailable("interrupted while waiting for a SQL session"));
    }
    try {
      return waiter.grant.join(); // its turn may have come meanwhile
    } catch (CompletionException e) {
      throw new HalcyonException(Failures.fromException(e), e);
    }
  }

  /// Returns null if the session is unusable, and the caller is queued again.
  private @Nullable SqlSession reuse(SqlSession known, Waiter waiter, SqlDeadline deadline) {
    if (isUsable(known, deadline)) {
      return known;
    }
    known.close();
    if (deadline.leftNanos() <= 0) {
      freeSlot();
      throw new HalcyonException(deadline.exceeded());
    }
    requeue(waiter);
    return null;
  }

  /// A session on a connection past its maximum age is replaced, so that new routers receive load.
  private static boolean isUsable(SqlSession known, SqlDeadline deadline) {
    if (known.isClosed() || known.hasAged() || known.failover().isAvoided()) {
      return false;
    }
    try {
      known.awaitReset(deadline);
      return true;
    } catch (SqlException | HalcyonException resetFailed) {
      return false;
    }
  }

  /// Returns null if no router has opened a session, and the caller is queued again.
  private @Nullable SqlSession open(@Nullable SqlSession evicted, Waiter waiter, int round) {
    long began = session.nowNanos();
    boolean settled = false;
    try {
      if (evicted != null) {
        end(evicted, waiter.until);
      }
      SqlSession fresh = waiter.connector.open(round, waiter.until);
      settled = true;
      onOpened(waiter);
      return fresh;
    } catch (HalcyonException e) {
      if (!SqlConnector.isTransient(e.failure()) || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      if (waiter.until - session.nowNanos() <= 0) {
        // An attempt in the caller's last moments says less than the wait before it.
        boolean mostlyQueued = began - waiter.since > waiter.until - began;
        throw mostlyQueued ? new HalcyonException(shortage(waiter), e) : e;
      }
      settled = true;
      onRefused(waiter, e.failure());
      return null;
    } finally {
      if (!settled) {
        onAbandoned();
      }
    }
  }

  /// The router counts a session until it has ended it, and could refuse its successor before.
  private void end(SqlSession evicted, long until) {
    evicted.closeAndAwait(Math.min(EVICTION_WAIT.toNanos(), until - session.nowNanos()));
  }

  private synchronized void onOpened(Waiter waiter) {
    opening--;
    if (limit != null && slots - opening > limit.slots()) {
      limit = null;
    }
    if (waiter.dedicated) {
      slots--;
      limit = limit == null ? null : limit.withoutOneSlot();
    } else {
      opened++;
    }
    serve();
  }

  private synchronized void onRefused(Waiter waiter, Failure failure) {
    opening--;
    long now = session.nowNanos();
    if (limit != null && now - limit.retryAtNanos() < 0) {
      limit = new Limit(failure, slots - 1, limit.backoffs(), limit.retryAtNanos());
    } else if (!closed) {
      int backoffs = limit == null ? 0 : limit.backoffs();
      long pause = session.retry().backoffNanos(backoffs);
      limit = new Limit(failure, slots - 1, backoffs + 1, now + pause);
      var ignored = session.later(Duration.ofNanos(pause), this::serve);
    }
    requeue(waiter);
  }

  private synchronized void onAbandoned() {
    opening--;
    freeSlot();
  }

  /// Frees the caller's slot, and returns it to its place in the queue.
  private synchronized void requeue(Waiter waiter) {
    slots--;
    waiter.grant = new CompletableFuture<>();
    queue(waiter);
  }

  private synchronized void freeSlot() {
    slots--;
    serve();
  }

  /// Fails a caller whose time is up, unless its turn has come.
  void expire(Waiter waiter) {
    withdraw(waiter, shortage(waiter));
  }

  /// Returns why a caller has to wait.
  private synchronized Failure shortage(Waiter waiter) {
    if (limit != null && (waiter.dedicated || limit.slots() < config.sessionsMax())) {
      return limit.failure();
    }
    return waiter.dedicated || slots < config.sessionsMax() || opening == slots
        ? new Failure.Unavailable("no router has opened a SQL session within the client's timeout")
        : new Failure.Overloaded(
            "the SQL session pool is exhausted: none of its %d sessions became free within the client's timeout; see SqlPoolConfig"
                .formatted(config.sessionsMax()),
            Session.OVERLOAD_RETRY);
  }

  /// Fails a caller, unless its turn has come.
  void withdraw(Waiter waiter, Failure why) {
    boolean queued;
    synchronized (this) {
      queued = remove(waiter);
      serve();
    }
    if (queued) {
      waiter.grant.completeExceptionally(new HalcyonException(why));
    }
  }

  /// Rolls back what the caller has left open, and keeps the session if it can be reset.
  void putBack(SqlSession used) {
    SqlSession taken = used;
    boolean reset = false;
    try {
      if (!taken.isClosed()) {
        taken = used.handBack();
        taken.beginReset();
        reset = true;
      }
    } catch (SqlException | HalcyonException resetFailed) {
      // The call's outcome is settled, and closing the session discards its state as well.
      return;
    } finally {
      if (reset) {
        keep(taken).forEach(SqlSession::close);
      } else {
        taken.abort();
        freeSlot();
      }
    }
  }

  /// Returns the sessions to close.
  private synchronized List<SqlSession> keep(SqlSession reset) {
    idle.addFirst(new Idle(reset, session.nowNanos()));
    serve();
    return trim();
  }

  /// Removes the idle sessions that are too many or too old, and returns them.
  private synchronized List<SqlSession> trim() {
    List<SqlSession> surplus = new ArrayList<>();
    while (!idle.isEmpty() && (closed || idle.size() > IDLE_MAX || nanosToExpiry() <= 0)) {
      surplus.add(removeOldest());
    }
    if (sweep == null && !idle.isEmpty()) {
      sweep = session.later(Duration.ofNanos(nanosToExpiry()), this::onSweep);
    }
    return surplus;
  }

  @GuardedBy("this")
  private long nanosToExpiry() {
    return idle.getLast().sinceNanos() + config.idleTimeout().toNanos() - session.nowNanos();
  }

  @GuardedBy("this")
  private SqlSession removeOldest() {
    slots--;
    return idle.removeLast().session();
  }

  private void onSweep() {
    List<SqlSession> expired;
    synchronized (this) {
      sweep = null;
      expired = trim();
      serve();
    }
    expired.forEach(SqlSession::close);
  }

  synchronized Usage usage() {
    return new Usage(slots - idle.size(), idle.size(), waiters.size(), opened);
  }

  /// Closes the idle sessions, and fails the callers that wait.
  void close() {
    List<Waiter> waiting;
    synchronized (this) {
      closed = true;
      waiting = List.copyOf(waiters);
      waiters.clear();
      dedicatedWaiters.clear();
    }
    trim().forEach(SqlSession::close);
    waiting.forEach(each -> each.grant.completeExceptionally(new HalcyonException(Session.CLOSED)));
  }
}
