package io.halcyon.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.rpc.HealthProbe.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Chooses the router for every kind of call, and avoids those that have just failed.
///
/// A router is probed only while it is avoided or a call to it is overdue. The probes tell a long
/// statement from a lost router, and find out when a router works again.
///
/// | Event | New state |
/// |---|---|
/// | a call fails at a healthy router | `SUSPECT` |
/// | a probe fails, or is unanswered for too long | `DOWN` |
/// | a probe succeeds during the quarantine that follows either | `SUSPECT` |
/// | a probe succeeds later | `HEALTHY` |
///
/// Time is counted in ticks of a timer, so a pause of the client is not taken for silence.
/// Thread-safe; a choice takes no lock.
final class RouterHealth {
  /// The failure of an attempt that is given up because of its router.
  static final Failure LOST =
      new Failure.Unavailable("the router is silent or cut off from the cluster");

  private static final Duration TICK_MAX = Duration.ofMillis(250);
  private static final int TICKS_PER_ATTEMPT = 8;
  private static final int OVERDUE_TICKS = 2;

  /// Longer than a router takes to notice that it is cut off, and to say so.
  private static final int QUARANTINE_TICKS = 20;

  /// The client's connections and timer. Neither blocks.
  interface Environment {
    /// The future never fails.
    CompletableFuture<Health> probe(int router, Duration timeout);

    /// Runs a task later, unless the client is closed.
    void schedule(Duration delay, Runnable task);
  }

  private enum State {
    HEALTHY(0),
    SUSPECT(1),
    DOWN(2);

    /// Lower is better.
    final int rank;

    State(int rank) {
      this.rank = rank;
    }
  }

  /// All fields are written under the lock of the enclosing object.
  private static final class Router {
    final Set<Runnable> overdue = new HashSet<>();
    volatile State state = State.HEALTHY;
    long failedTick;
    boolean probing;
    long probedTick;

    /// Whether the router cannot be expected to finish its calls.
    boolean lost;
  }

  private final List<Router> routers;
  private final Duration silenceMax;
  private final Duration tick;
  private final Environment environment;

  @GuardedBy("this")
  private long ticks;

  @GuardedBy("this")
  private boolean ticking;

  /// @param silenceMax for a probe. Unlike an attempt's timeout it never grows, because a call that
  ///   waits for a lock says nothing about its router
  RouterHealth(int count, Duration silenceMax, Environment environment) {
    this.silenceMax = silenceMax;
    this.routers = IntStream.range(0, count).mapToObj(ignored -> new Router()).toList();
    Duration part = silenceMax.dividedBy(TICKS_PER_ATTEMPT);
    this.tick = part.compareTo(TICK_MAX) < 0 ? part : TICK_MAX;
    this.environment = environment;
  }

  int count() {
    return routers.size();
  }

  /// Returns a random one of the best routers.
  int any() {
    int first = (int) Randomness.below(count());
    if (routers.get(first).state == State.HEALTHY) {
      return first;
    }
    int[] best = IntStream.range(0, count()).filter(each -> !isAvoided(each)).toArray();
    return best.length == 0 ? first : best[(int) Randomness.below(best.length)];
  }

  /// Returns `preferred`, or the next of the best routers if it is not one of them.
  int choose(int preferred) {
    return choose(preferred, router -> true);
  }

  /// @param connected decides between routers in the same state
  int choose(int preferred, IntPredicate connected) {
    int best = preferred;
    int bestRank = Integer.MAX_VALUE;
    for (int i = 0; i < count() && bestRank > 0; i++) {
      int router = (preferred + i) % count();
      int rank = 2 * routers.get(router).state.rank + (connected.test(router) ? 0 : 1);
      if (rank < bestRank) {
        best = router;
        bestRank = rank;
      }
    }
    return best;
  }

  /// Returns whether another router is better.
  boolean isAvoided(int router) {
    return choose(router) != router;
  }

  /// Records the failure of an attempt, and returns the router that the next one should prefer.
  int after(int router, Failure failure) {
    onFailure(router, failure);
    return RetryRules.blamesRouter(failure) ? next(router) : router;
  }

  /// Records the failure of an attempt. One that names a shard or a key is not the router's fault.
  void onFailure(int router, Failure failure) {
    if (failure instanceof Failure.Unavailable
        || failure instanceof Failure.DeadlineExceeded
        || failure instanceof Failure.Ambiguous) {
      suspect(router);
    }
  }

  /// Returns the next of the best routers.
  int next(int router) {
    return choose((router + 1) % count());
  }

  synchronized void suspect(int index) {
    if (count() > 1) {
      Router router = routers.get(index);
      router.failedTick = ticks;
      if (router.state == State.HEALTHY) {
        router.state = State.SUSPECT;
      }
      keepTicking();
    }
  }

  /// Returns how long a call waits before it should use [#abandonIfLost].
  Duration overdueAfter() {
    return tick.multipliedBy(OVERDUE_TICKS);
  }

  /// Probes the router of an overdue call until it is answered. Runs `abandon` if the router is
  /// silent or not serving while another one serves. Only for calls that will then be repeated.
  void abandonIfLost(int index, CompletableFuture<?> answer, Runnable abandon) {
    if (count() == 1) {
      return;
    }
    Router router = routers.get(index);
    synchronized (this) {
      router.overdue.add(abandon);
      keepTicking();
    }
    var ignored =
        answer.whenComplete((result, thrown) -> {
          synchronized (this) {
            router.overdue.remove(abandon);
          }
        });
  }

  @GuardedBy("this")
  private void keepTicking() {
    if (!ticking) {
      ticking = true;
      environment.schedule(Duration.ZERO, this::onTick);
    }
  }

  private void onTick() {
    boolean more;
    synchronized (this) {
      ticks++;
      for (Router router : routers) {
        if (router.probing
            && (ticks - router.probedTick) * tick.toNanos() >= silenceMax.toNanos()) {
          onDown(router, true);
        }
      }
      more = routers.stream().anyMatch(RouterHealth::isInDoubt);
      ticking = more;
    }
    if (more) {
      probe(true);
      environment.schedule(tick, this::onTick);
    }
  }

  private static boolean isInDoubt(Router router) {
    return router.state != State.HEALTHY || !router.overdue.isEmpty();
  }

  /// Probes the routers in doubt, and all others if calls wait at a lost one.
  ///
  /// @param onTick false to probe only for such calls, and not the lost routers again
  private void probe(boolean onTick) {
    List<Integer> due = new ArrayList<>();
    synchronized (this) {
      boolean stranded = routers.stream().anyMatch(each -> each.lost && !each.overdue.isEmpty());
      for (int i = 0; i < count(); i++) {
        Router router = routers.get(i);
        boolean wanted = onTick ? stranded || isInDoubt(router) : stranded && !router.lost;
        if (wanted && !router.probing) {
          router.probing = true;
          router.probedTick = ticks;
          due.add(i);
        }
      }
    }
    // The ticks find silence first. The deadline only makes way for a probe on a new connection.
    Duration timeout = silenceMax.multipliedBy(2);
    for (int index : due) {
      var ignored =
          environment
              .probe(index, timeout)
              .thenAccept(health -> onProbed(routers.get(index), health));
    }
  }

  private void onProbed(Router router, Health health) {
    List<Runnable> abandoned = new ArrayList<>();
    synchronized (this) {
      router.probing = false;
      if (health == Health.SERVING) {
        onServing(router, abandoned);
      } else {
        onDown(router, health == Health.NOT_SERVING);
      }
    }
    abandoned.forEach(Runnable::run);
    if (health == Health.NOT_SERVING) {
      probe(false);
    }
  }

  @GuardedBy("this")
  private void onServing(Router router, List<Runnable> abandoned) {
    router.lost = false;
    if (router.state != State.HEALTHY) {
      router.state = ticks - router.failedTick < QUARANTINE_TICKS ? State.SUSPECT : State.HEALTHY;
    }
    for (Router other : routers) {
      if (other.lost) {
        abandoned.addAll(other.overdue);
        other.overdue.clear();
      }
    }
  }

  @GuardedBy("this")
  private void onDown(Router router, boolean lost) {
    router.state = State.DOWN;
    router.failedTick = ticks;
    router.lost |= lost;
    keepTicking();
  }
}
