package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.load.Backoff;
import io.halcyon.core.load.RetryBudget;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.wire.OpKind;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.router.shardmap.ShardRoute;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends operations to their shards' leaders and retries retryable failures until the operation's
/// deadline.
///
/// | an attempt ends with | then |
/// |---|---|
/// | a response | done; the node is cached as the leader |
/// | a large response without memory for it, here or at the node | drop it, and request it again once memory is reserved here (docs/internals/admission-control.md#large-messages) |
/// | NotLeader | the hinted node at once, else the next replica after a backoff |
/// | NotOwner | locate the token again with a newer ring; an operation for a fixed shard fails, and its caller splits the work again |
/// | Unavailable, Corrupted, broken stream | the next replica after a backoff |
/// | Overloaded | the same node after the delay that it specified |
/// | nothing for half the timeout | probe the node, and keep waiting while it confirms that it leads ({@link OverdueAttempt}) |
/// | a timeout | the next replica at once, with twice the timeout |
/// | Ambiguous | the same request id again after a backoff: the shard deduplicates it (T3) |
/// | anything else | done, failed |
///
/// An operation's first retry after a timeout or `Overloaded` is free. Later ones draw on a {@link
/// RetryBudget}.
///
/// A large write first queues in the node's {@link WriteWindow}.
///
/// A write can be retried only because it carries a request id. At the deadline it fails with
/// `Ambiguous` if any attempt may have been applied, otherwise with `DeadlineExceeded`.
///
/// Thread-safe; never blocks: backoffs are timers on the event loop.
public final class Dispatcher {
  // More consecutive redirects than this mean that nodes disagree, so further ones back off.
  private static final int IMMEDIATE_REDIRECTS_MAX = 3;
  private static final int BACKOFFS_BEFORE_REFRESH = 8;
  private static final int BACKOFFS_AVOIDING_UNRESPONSIVE = 12;
  // A large write counts as slow once it has taken the attempt timeout divided by this.
  private static final int SLOW_WRITE_DIVISOR = 4;

  private static final int DOUBLINGS_MAX = 10;

  /// Even a confirmed leader is asked again after this long, in case it has lost the request.
  static final Duration RENEWED_MAX = Duration.ofMinutes(2);

  private final ClusterView view;
  private final NodeLinks links;
  private final MessageMemoryPool pool;
  private final ScheduledExecutorService timers;
  private final PhysicalClock clock;
  private final RetryConfig config;
  private final Backoff backoff;
  private final RetryBudget budget = new RetryBudget();
  private final LeaderProbes probes;
  private final TenantTraffic tenants;
  private final DispatchEvents events;
  private final Map<Long, WriteWindow> windows = new ConcurrentHashMap<>();
  private volatile @Nullable BlockerResolver blockerResolver;
  private volatile NearReplicas nearReplicas = new NearReplicas(Map.of());

  /// @param timers the event loop
  public Dispatcher(
      ClusterView view,
      NodeLinks links,
      MessageMemoryPool pool,
      ScheduledExecutorService timers,
      PhysicalClock clock,
      RetryConfig config,
      DispatchEvents events) {
    this.view = view;
    this.links = links;
    this.pool = pool;
    this.timers = timers;
    this.clock = clock;
    this.tenants = new TenantTraffic(clock);
    this.config = config;
    this.backoff = config.backoff();
    this.probes = new LeaderProbes(clock, config.attemptTimeout().toNanos() / 2);
    this.events = events;
    view.onChange(map -> windows.keySet().retainAll(map.addresses().keySet()));
  }

  /// Sets the resolver for transactions that block single operations. Without one, a blocked
  /// operation only backs off and retries.
  public void setBlockerResolver(BlockerResolver resolver) {
    blockerResolver = resolver;
  }

  /// Sets this router's locality labels, which are compared with the nodes' labels.
  public void setLabels(Map<String, String> labels) {
    nearReplicas = new NearReplicas(labels);
  }

  /// Sends an operation to the owner of a token, which is looked up again for each attempt.
  public void sendByToken(Operation operation, long token) {
    operation.byToken = true;
    operation.token = token;
    operation.begin(this);
    attempt(operation);
  }

  /// Sends an operation to one shard under one epoch. Fails with `NotOwner` if the ring has
  /// changed; the caller must then split its work again.
  public void sendToShard(Operation operation, int shard, long epoch) {
    operation.byToken = false;
    operation.shard = shard;
    operation.epoch = epoch;
    operation.begin(this);
    attempt(operation);
  }

  /// Calls `then` with the current shard map. In round 0 it does so at once if there is a ring.
  /// Otherwise it first backs off, for longer in each round, so that a newer map can arrive. A
  /// caller that splits work over shards calls again with the next round after `NotOwner`.
  ///
  /// @param failed called instead if the deadline passes first
  public void withMap(
      int round, long deadlineNanos, Consumer<ShardMap> then, Consumer<Failure> failed) {
    ShardMap map = view.current();
    if (round == 0 && map.hasRing()) {
      then.accept(map);
      return;
    }
    long remaining = deadlineNanos - clock.monotonicNanos();
    if (remaining <= 0) {
      failed.accept(new Failure.DeadlineExceeded("no usable ring before the deadline"));
      return;
    }
    view.refresh();
    boolean scheduled =
        LoopTimer.after(
            timers,
            Math.min(remaining, backoff.jitteredNanos(round)),
            () -> afterBackoff(round, deadlineNanos, then, failed));
    if (!scheduled) {
      failed.accept(new Failure.Unavailable("the router is shutting down"));
    }
  }

  private void afterBackoff(
      int round, long deadlineNanos, Consumer<ShardMap> then, Consumer<Failure> failed) {
    ShardMap map = view.current();
    if (map.hasRing()) {
      then.accept(map);
    } else {
      withMap(round + 1, deadlineNanos, then, failed);
    }
  }

  /// Returns the monotonic time by which deadlines are measured.
  public long nowNanos() {
    return clock.monotonicNanos();
  }

  /// Returns the deadline for a timeout of this router's own, which stretches while it lacks CPU.
  public long deadlineAfter(long timeoutNanos) {
    return clock.monotonicNanos() + clock.stretch(timeoutNanos);
  }

  /// Returns physical time, in milliseconds since 1970.
  public long nowMillis() {
    return clock.millis();
  }

  public ClusterView view() {
    return view;
  }

  /// Starts the next attempt, or fails the operation.
  void attempt(Operation operation) {
    long remaining = operation.deadlineNanos - clock.monotonicNanos();
    if (remaining <= 0
        || operation.attempts >= config.attemptsMax()
        || !operation.completion.isWanted()) {
      expire(operation, remaining <= 0);
      return;
    }
    ShardRoute route = locate(operation);
    if (route == null && !operation.byToken && view.current().hasRing()) {
      // The shard no longer exists.
      onNotOwner(
          operation,
          new Failure.NotOwner(new ShardId(operation.shard), new Epoch(view.current().epoch())));
      return;
    }
    if (route == null) {
      retryAfterBackoff(operation, RetryCause.NO_ROUTE, new Failure.Unavailable("no ring yet"), 0);
      return;
    }
    operation.route = route;
    long ownedEpoch = view.current().ownedEpoch(operation.shard);
    if (!operation.byToken && ownedEpoch > operation.epoch) {
      // The cached map already shows that the shard's ownership has changed.
      onNotOwner(
          operation, new Failure.NotOwner(new ShardId(operation.shard), new Epoch(ownedEpoch)));
      return;
    }
    long cachedLeader = route.leader();
    long node = chooseNode(operation, route);
    NodeLink link = node == 0 ? null : links.to(node);
    operation.targetNode = node;
    if (link == null) {
      operation.attempts++;
      route.invalidateLeader(node);
      view.refresh();
      Failure failure =
          new Failure.Unavailable("no known address for a replica of s" + route.shard());
      retryAfterBackoff(operation, RetryCause.NO_ROUTE, failure, 0);
      return;
    }
    if (!operation.large) {
      send(operation, link, ownedEpoch, remaining, operation);
      return;
    }
    LargeWrite write =
        new LargeWrite(
            this,
            operation,
            route,
            cachedLeader,
            handler ->
                send(operation, link, ownedEpoch, operation.deadlineNanos - nowNanos(), handler));
    if (windows
        .computeIfAbsent(
            node,
            _ ->
                new WriteWindow(
                    clock, timers, config.attemptTimeout().dividedBy(SLOW_WRITE_DIVISOR)))
        .sendOrQueue(write, operation.length, operation.deadlineNanos)) {
      events.largeWriteQueued();
    }
  }

  private void send(
      Operation operation,
      NodeLink link,
      long ownedEpoch,
      long remaining,
      FrameConnection.ReplyHandler handler) {
    operation.attempts++;
    operation.overdue = null;
    long timeout = clock.stretch(config.attemptTimeout().toNanos() << doublings(operation));
    int millis =
        millis(Math.min(remaining, operation.isProbed(nowNanos()) ? timeout / 2 : timeout));
    // The node drops other requests that are still queued at their timeout, which costs no work.
    long patience =
        operation.renewalNanos > 0
            ? remaining + RENEWED_MAX.toNanos()
            : operation.kind == OpKind.TXN_CALL ? remaining : Math.min(remaining, timeout);
    operation.graceMillis = millis(patience) - millis;
    link.send(
        operation.kind,
        operation.shard,
        ownedEpoch,
        millis,
        operation.body,
        operation.offset,
        operation.length,
        operation.span.sampled() ? TracedAttempt.start(operation, handler) : handler);
  }

  private @Nullable ShardRoute locate(Operation operation) {
    ShardMap map = view.current();
    if (operation.byToken) {
      if (!map.hasRing()) {
        return null;
      }
      operation.shard = map.ownerOf(operation.token);
      operation.epoch = map.epoch();
    }
    return map.route(operation.shard);
  }

  private long chooseNode(Operation operation, ShardRoute route) {
    if (operation.anyReplica && operation.attempts == 0) {
      return nearReplicas.choose(
          view.current(), route, (int) Randomness.below(Integer.MAX_VALUE), nowNanos());
    }
    long leader = route.leader();
    if (leader != 0) {
      return leader;
    }
    events.leaderMissed();
    int turn =
        operation.attempts == 0 ? (int) Randomness.below(Integer.MAX_VALUE) : operation.attempts;
    // An unresponsive node costs a whole timeout. The information may be stale, though, so the node
    // is not avoided forever.
    return operation.backoffs >= BACKOFFS_AVOIDING_UNRESPONSIVE
        ? route.replica(turn)
        : route.replicaAvoiding(
            turn, node -> route.isUnresponsive(node) || view.current().isDown(node));
  }

  private static int doublings(Operation operation) {
    return Math.min(operation.timeouts, DOUBLINGS_MAX);
  }

  private static int millis(long nanos) {
    // Round up: an attempt must not get a timeout of 0 ms.
    return Math.clamp((nanos + 999_999) / 1_000_000, 1, Integer.MAX_VALUE);
  }

  /// Returns how much longer to wait for an attempt's response; 0 to let the attempt time out.
  /// Called by the operation, on an event loop.
  long onOverdue(Operation operation) {
    NodeLink link = links.to(operation.targetNode);
    if (link == null || !operation.isProbed(nowNanos()) || !operation.completion.isWanted()) {
      return 0;
    }
    OverdueAttempt overdue = operation.overdue;
    if (overdue != null && isDeposed(operation)) {
      overdue.discardConfirmations();
      return 0;
    }
    if (operation.deadlineNanos - nowNanos() <= 0 && !tryRenewDeadline(operation)) {
      return 0;
    }
    if (overdue == null) {
      overdue =
          new OverdueAttempt(
              clock,
              probes.of(
                  operation.targetNode,
                  operation.shard,
                  operation.wasSentToAnyReplica(),
                  operation.pageSnapshot),
              doublings(operation));
      operation.overdue = overdue;
    }
    long left = Math.min(overdue.probe(link), operation.deadlineNanos - nowNanos());
    return Math.max(0, left);
  }

  /// A leader that is cut off from the other nodes is the last to know, and still confirms probes.
  private boolean isDeposed(Operation operation) {
    ShardRoute route = operation.route;
    long leader = route == null ? 0 : route.leader();
    return !operation.wasSentToAnyReplica()
        && ((leader != 0 && leader != operation.targetNode)
            || view.current().isDown(operation.targetNode));
  }

  /// Renews an operation's deadline if its caller would only send it again.
  boolean tryRenewDeadline(Operation operation) {
    boolean renews =
        operation.renewalNanos > 0
            && !timers.isShutdown()
            && nowNanos() - operation.renewableUntilNanos < 0
            && operation.completion.isStillAwaited();
    if (renews) {
      operation.deadlineNanos = deadlineAfter(operation.renewalNanos);
    }
    return renews;
  }

  void onSuccess() {
    budget.onSuccess();
  }

  /// Returns how long a retry that adds to a node's load must wait for the budget.
  private long budgetDelayNanos(Operation operation) {
    boolean free = operation.loadRetries++ == 0 || operation.deadlineNanos - nowNanos() <= 0;
    return free ? 0 : budget.acquire(nowNanos());
  }

  /// Handles a failed attempt. Called by the operation, on an event loop.
  void onAttemptFailed(Operation operation, Failure failure, boolean sent) {
    boolean writes = operation.kind.writes();
    switch (failure) {
      case Failure.NotLeader f -> onNotLeader(operation, f);
      case Failure.NotOwner f -> onNotOwner(operation, f);
      case Failure.Unavailable f -> {
        operation.mayHaveApplied |= writes && sent;
        retryOnOtherReplica(operation, RetryCause.UNAVAILABLE, f);
      }
      case Failure.Blocked f -> onBlocked(operation, f);
      case Failure.Corrupted f -> retryOnOtherReplica(operation, RetryCause.CORRUPTED, f);
      case Failure.ClockSkew f -> retryOnOtherReplica(operation, RetryCause.CLOCK_SKEW, f);
      case Failure.Overloaded f -> {
        if (tryReserveResponse(operation, f.answerBytes())) {
          // The delay that a node asks for assumes the usual speed.
          long asked = f.retryAfter().toNanos() * clock.slowdown();
          retryAfterBackoff(
              operation, RetryCause.OVERLOADED, f, Math.max(asked, budgetDelayNanos(operation)));
        }
      }
      case Failure.Ambiguous f -> {
        operation.mayHaveApplied |= writes;
        retryOnOtherReplica(operation, RetryCause.AMBIGUOUS, f);
      }
      case Failure.DeadlineExceeded f -> {
        operation.mayHaveApplied |= writes && sent;
        onTimeout(operation, f);
      }
      case Failure.WrongValue f -> failLastAttempt(operation, f);
      case Failure.Internal f -> failLastAttempt(operation, f);
      case Failure.OutOfRange f -> failLastAttempt(operation, f);
      case Failure.RetryWindowPassed f -> fail(operation, f);
      case Failure.Invalid f -> fail(operation, f);
      case Failure.Denied f -> fail(operation, f);
      case Failure.Unsupported f -> fail(operation, f);
      case Failure.OfTransaction f -> fail(operation, f);
    }
  }

  /// Tries to reserve memory for a response. On failure the operation waits for the memory and is
  /// then retried.
  boolean tryReserveResponse(Operation operation, int bytes) {
    MessageReservation reservation = operation.completion.reservation();
    int missingBytes = bytes - operation.reservedBytes;
    if (reservation == null || missingBytes <= 0) {
      return true;
    }
    operation.reservedBytes = bytes;
    if (reservation.tryReserve(missingBytes)) {
      return true;
    }
    Failure full = Failure.Overloaded.noRoom(bytes);
    long since = clock.monotonicNanos();
    reservation.reserveAsync(
        missingBytes,
        operation.extendDeadlineForMemory
            ? since + MessageMemoryPool.DEFAULT_TIMEOUT.toNanos()
            : operation.deadlineNanos,
        () -> {
          operation.deadlineNanos +=
              operation.extendDeadlineForMemory ? clock.monotonicNanos() - since : 0;
          retryNow(operation, RetryCause.NO_ROOM, full);
        },
        () -> fail(operation, full));
    return false;
  }

  /// Returns the failure if a transaction should not start a write of this size now, otherwise
  /// null. Its commit would still be queued in a write window after the client has given up.
  public @Nullable Failure checkWriteBacklog(int bytes) {
    if (bytes <= MessageMemoryPool.SMALL_BYTES) {
      return null;
    }
    Duration most = config.attemptTimeout();
    return windows.values().stream().anyMatch(window -> window.backlog().compareTo(most) > 0)
        ? new Failure.Overloaded("too many large writes are queued for the shards", most)
        : null;
  }

  public TenantTraffic tenants() {
    return tenants;
  }

  /// Returns this router's memory pool for large messages.
  public MessageMemoryPool pool() {
    return pool;
  }

  private void onNotLeader(Operation operation, Failure.NotLeader failure) {
    long hint = failure.leaderHint() == null ? 0 : failure.leaderHint().value();
    ShardRoute route = operation.route;
    if (route != null
        && operation.wasSentToAnyReplica()
        && route.leader() != 0
        && route.leader() != operation.targetNode) {
      // A lagging follower's leader hint is no better than this router's cached leader.
      retryNow(operation, RetryCause.NOT_LEADER, failure);
      return;
    }
    if (route != null) {
      route.onNotLeader(operation.targetNode, hint);
    }
    boolean hinted = hint != 0 && hint != operation.targetNode;
    if (hinted && ++operation.redirects <= IMMEDIATE_REDIRECTS_MAX) {
      retryNow(operation, RetryCause.NOT_LEADER, failure);
    } else {
      retryAfterBackoff(operation, RetryCause.NOT_LEADER, failure, 0);
    }
  }

  private void onNotOwner(Operation operation, Failure.NotOwner failure) {
    if (!operation.byToken) {
      view.refresh();
      failLastAttempt(operation, failure);
      return;
    }
    if (view.current().epoch() > operation.epoch
        && ++operation.redirects <= IMMEDIATE_REDIRECTS_MAX) {
      retryNow(operation, RetryCause.NOT_OWNER, failure);
      return;
    }
    if (failure.known().value() > view.current().epoch()) {
      view.refresh();
    }
    retryAfterBackoff(operation, RetryCause.NOT_OWNER, failure, 0);
  }

  private void onBlocked(Operation operation, Failure.Blocked failure) {
    BlockerResolver resolver = blockerResolver;
    if (resolver == null) {
      retryAfterBackoff(operation, RetryCause.BLOCKED, failure, 0);
      return;
    }
    resolver.resolveBlockers(
        operation.shard,
        failure,
        known -> {
          if (known) {
            // No backoff: the request has already waited at the shard or at the anchor.
            retryNow(operation, RetryCause.BLOCKED, failure);
          } else {
            retryAfterBackoff(operation, RetryCause.BLOCKED, failure, 0);
          }
        });
  }

  private void retryOnOtherReplica(Operation operation, RetryCause cause, Failure failure) {
    ShardRoute route = operation.route;
    if (route != null) {
      route.invalidateLeader(operation.targetNode);
    }
    if (operation.backoffs >= BACKOFFS_BEFORE_REFRESH) {
      view.refresh(); // the replicas may have moved to nodes that this view does not know
    }
    retryAfterBackoff(operation, cause, failure, 0);
  }

  private void onTimeout(Operation operation, Failure failure) {
    operation.timeouts++;
    if (operation.wasSentToAnyReplica()) {
      nearReplicas.timedOut(operation.targetNode, nowNanos());
    }
    ShardRoute route = operation.route;
    OverdueAttempt overdue = operation.overdue;
    if (route != null && (overdue == null || !overdue.isLeaderConfirmed())) {
      route.timedOut(operation.targetNode);
    }
    long delay = budgetDelayNanos(operation);
    if (delay > 0) {
      retryAfterBackoff(operation, RetryCause.TIMEOUT, failure, delay);
    } else {
      retryNow(operation, RetryCause.TIMEOUT, failure);
    }
  }

  private void retryNow(Operation operation, RetryCause cause, Failure failure) {
    operation.lastFailure = failure;
    if (operation.deadlineNanos - clock.monotonicNanos() > 0) {
      events.retried(cause);
    }
    attempt(operation);
  }

  private void retryAfterBackoff(
      Operation operation, RetryCause cause, Failure failure, long leastNanos) {
    operation.lastFailure = failure;
    long remaining = operation.deadlineNanos - clock.monotonicNanos();
    if (remaining <= 0) {
      expire(operation, true);
      return;
    }
    events.retried(cause);
    long pause = Math.max(leastNanos, backoff.jitteredNanos(operation.backoffs++));
    if (!LoopTimer.after(timers, Math.min(pause, remaining), () -> attempt(operation))) {
      expire(operation, false);
    }
  }

  private void expire(Operation operation, boolean deadline) {
    Failure last = operation.lastFailure;
    String why =
        (deadline ? "deadline passed" : "gave up")
            + " after "
            + operation.attempts
            + (operation.attempts == 1 ? " try" : " tries")
            + (last == null ? "" : "; last: " + last.message());
    if (operation.mayHaveApplied) {
      fail(operation, new Failure.Ambiguous(why));
    } else if (deadline || last == null) {
      fail(operation, new Failure.DeadlineExceeded(why));
    } else {
      fail(operation, last);
    }
  }

  /// Fails an operation whose last attempt had no effect. The failure becomes `Ambiguous` if an
  /// earlier attempt may have been applied.
  static void failLastAttempt(Operation operation, Failure failure) {
    fail(operation, operation.mayHaveApplied ? ambiguous(failure) : failure);
  }

  private static Failure ambiguous(Failure last) {
    return new Failure.Ambiguous(
        "an earlier attempt was not answered, and a later one failed: " + last.message());
  }

  private static void fail(Operation operation, Failure failure) {
    operation.completion.failed(failure);
  }
}
