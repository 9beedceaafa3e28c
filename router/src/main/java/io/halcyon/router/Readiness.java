package io.halcyon.router;

import io.halcyon.core.hlc.ClockProblem;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.router.dispatch.AdmissionGate;
import io.halcyon.router.rpc.ClusterLink;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.rpc.clock.ClockWatch;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Decides whether the router should receive requests: it must have a ring, reach a node, and have
/// a healthy clock. The clock watch polls every node once a second, so it also shows whether any
/// node responds.
///
/// A router that no node answers refuses work. One that reaches any node does not, because it may
/// still serve some shards or stale reads, and an election soon ends. The gRPC health service
/// reports the silence earlier, and also that of a majority, so that clients with another router
/// move there.
///
/// Thread-safe.
final class Readiness implements ClockWatch.Host, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Readiness.class);

  /// Long enough for two consecutive clock polls to time out.
  private static final Duration UNRESPONSIVE_MAX = Duration.ofSeconds(4);

  /// Long enough for one clock poll to time out.
  private static final Duration SUSPECT_AFTER = Duration.ofMillis(2_500);

  /// After a pause of the router, the poll of a dead node may fail before the others answer.
  private static final Duration CONFIRMATION = Duration.ofSeconds(1);

  private final ClusterView view;
  private final AdmissionGate gate;
  private final List<String> contacts;
  private final GuardedClock clock;
  private volatile @Nullable ClockWatch watch;

  /// When a node last sent a new cluster state, which may be before the next poll finds it.
  private volatile long stateNanos;

  // Guarded by this.
  private boolean suspect;
  private boolean inMinority;
  private long suspectNanos;
  private Consumer<Boolean> health = _ -> {};

  Readiness(ClusterView view, AdmissionGate gate, List<String> contacts, GuardedClock clock) {
    this.gate = gate;
    this.stateNanos = clock.monotonicNanos();
    this.view = view;
    this.contacts = List.copyOf(contacts);
    this.clock = clock;
  }

  void start(ClusterLink cluster) {
    ClockWatch begun = cluster.clockWatch(clock, this);
    watch = begun;
    view.onChange(_ -> {
      stateNanos = clock.monotonicNanos();
      checked();
    });
    begun.start();
  }

  /// Registers the callback that keeps the gRPC health service up to date.
  synchronized void publishTo(Consumer<Boolean> serving) {
    health = serving;
    publish();
  }

  private synchronized void publish() {
    health.accept(!suspect && !inMinority && problem().isEmpty());
  }

  /// Returns why the router is not ready.
  Optional<String> problem() {
    return view.problem()
        .or(() ->
            gate.isCutOff()
                ? Optional.of("no node has answered for " + UNRESPONSIVE_MAX.toSeconds() + " s")
                : Optional.empty())
        .or(() -> clock.problem().filter(ClockProblem::unready).map(ClockProblem::toString));
  }

  @Override
  public ClusterState state() {
    return view.current().state();
  }

  @Override
  public List<String> contacts() {
    return contacts;
  }

  @Override
  public long ownId() {
    return 0;
  }

  @Override
  public String ownAddress() {
    return "";
  }

  @Override
  public boolean wantsRoutineChecks() {
    return true;
  }

  @Override
  public synchronized void checked() {
    ClockWatch polls = Objects.requireNonNull(watch);
    long silenceNanos = Math.min(polls.silence().toNanos(), clock.monotonicNanos() - stateNanos);
    long now = clock.monotonicNanos();
    if (!suspect) {
      suspectNanos = now;
    }
    suspect = silenceNanos >= limitNanos(SUSPECT_AFTER, suspect);
    inMinority = polls.majoritySilence().toNanos() >= limitNanos(SUSPECT_AFTER, inMinority);
    boolean silent =
        silenceNanos >= limitNanos(UNRESPONSIVE_MAX, gate.isCutOff())
            && now - suspectNanos >= CONFIRMATION.toNanos();
    if (silent != gate.isCutOff()) {
      gate.setCutOff(silent);
      log.atLevel(silent ? Level.WARN : Level.INFO)
          .log(silent ? "no node answers: not ready" : "a node answers again");
    }
    publish();
  }

  /// A slow machine waits longer. Once the limit is passed, only an answer ends the silence.
  private long limitNanos(Duration limit, boolean passed) {
    return passed ? limit.toNanos() : clock.stretch(limit.toNanos());
  }

  @Override
  public synchronized void close() {
    health = _ -> {};
    ClockWatch begun = watch;
    if (begun != null) {
      begun.close();
    }
  }
}
