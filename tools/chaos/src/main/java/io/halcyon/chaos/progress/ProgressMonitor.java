package io.halcyon.chaos.progress;

import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.rpc.AdminClient;
import io.halcyon.checker.report.Fault;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.verify.database.Placement;
import io.halcyon.verify.run.FaultLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the uncontended sessions throughout a run, collects what may explain their failures, and
/// checks their throughput, and the pauses around a partition, on request. One thread at a time
/// drives it.
public final class ProgressMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ProgressMonitor.class);
  private static final Duration TERMS_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TICK = Duration.ofMillis(250);

  /// A thread that wakes up this late shows that the whole machine may have been paused.
  private static final Duration MACHINE_PAUSE = Duration.ofSeconds(2);

  /// How long after a long partition the leaders may take to return to their preferred nodes.
  private static final Duration LEADERS_RETURN = Duration.ofSeconds(20);

  private final AdminClient admin;
  private final Duration window;
  private final Duration timeout;
  private final UncontendedSessions sessions;
  private final PartitionSessions partitionSessions;
  private final Loops observers = new Loops("chaos-observer");
  private final List<Disturbance> disturbances = Collections.synchronizedList(new ArrayList<>());
  private final List<Disturbance> machinePauses = new CopyOnWriteArrayList<>();
  private final List<PauseCheck> pauses = new ArrayList<>();

  /// The faults since the servers were last seen ready. They last until that is seen again.
  private final List<Disturbance> unsettled = new ArrayList<>();

  private final List<ProgressReport.Recovery> recoveries = new ArrayList<>();
  private @Nullable RecoveryCheck recovery;

  /// @param window the time over which throughput is measured
  /// @param timeout how long a call may take, and throughput to return
  public ProgressMonitor(
      List<String> routers,
      AdminClient admin,
      Placement placement,
      Duration window,
      Duration timeout) {
    this.admin = admin;
    this.window = window;
    this.timeout = timeout;
    this.sessions = new UncontendedSessions(routers, placement, timeout.plus(AbortCheck.GRACE));
    this.partitionSessions = new PartitionSessions(routers);
  }

  /// Creates the sessions' tables and keys.
  ///
  /// @throws IllegalStateException if that fails repeatedly
  public void setUp() {
    sessions.setUp();
    partitionSessions.setUp(timeout);
  }

  /// Starts the sessions, lets them warm up for a window, and measures their fault-free rate in the
  /// next. It takes a later window, up to the timeout, until each session has committed.
  public void start(FaultLog run) {
    Failovers failovers = new Failovers();
    readTerms(failovers, run);
    observers.start(TERMS_INTERVAL, _ -> readTerms(failovers, run));
    AtomicLong lastTick = new AtomicLong(run.nowNanos());
    observers.start(TICK, _ -> tick(lastTick, run.nowNanos()));
    long from = run.nowNanos();
    sessions.start(run::nowNanos);
    LockSupport.parkNanos(window.toNanos());
    RecoveryCheck measured;
    long now;
    do {
      LockSupport.parkNanos(window.toNanos());
      now = run.nowNanos();
      measured = RecoveryCheck.of(sessions.names(), sessions.attempts(), now, window);
    } while (!measured.read(sessions.attempts(), from, now).recovered()
        && now - from < timeout.toNanos());
    recovery = measured;
    run.report("uncontended sessions: " + measured.describeBaseline());
  }

  private void readTerms(Failovers failovers, FaultLog run) {
    long from = run.nowNanos();
    try {
      List<ReplicaStatus> replicas = admin.replicas();
      disturbances.addAll(failovers.read(replicas, from, run.nowNanos()));
    } catch (IllegalStateException e) {
      // Terms only grow, so the next reading shows what this one missed.
      log.atDebug().setCause(e).log("terms not read");
    }
  }

  private void tick(AtomicLong lastTick, long now) {
    long last = lastTick.getAndSet(now);
    if (now - last > MACHINE_PAUSE.toNanos()) {
      machinePauses.add(new Disturbance("pause of the machine", last, now, Explains.EVERYTHING));
    }
  }

  /// Records a fault. It lasts until the next call of {@link #ready}.
  public void injected(String fault, long fromNanos, Explains explains) {
    unsettled.add(new Disturbance(fault, fromNanos, Long.MAX_VALUE, explains));
  }

  /// Records that the cluster is available and every server is ready.
  public void ready(long nowNanos) {
    for (Disturbance fault : unsettled) {
      disturbances.add(
          new Disturbance(fault.name(), fault.fromNanos(), nowNanos, fault.explains()));
    }
    unsettled.clear();
  }

  /// Measures the fault-free rate again, for one window. Every server must be ready.
  public void remeasure(FaultLog run) {
    LockSupport.parkNanos(window.toNanos());
    RecoveryCheck measured = started().remeasured(sessions.attempts(), run.nowNanos());
    recovery = measured;
    run.report("uncontended sessions: " + measured.describeBaseline());
  }

  private RecoveryCheck started() {
    RecoveryCheck check = recovery;
    if (check == null) {
      throw new IllegalStateException("the sessions have not been started");
    }
    return check;
  }

  /// Waits until throughput has returned, for one window at least and the timeout at most.
  ///
  /// @param after names the fault, which must be healed
  /// @return whether it has returned
  public boolean awaitRecovery(String after, FaultLog run) {
    RecoveryCheck check = started();
    long healed = run.nowNanos();
    LockSupport.parkNanos(window.minus(TICK).toNanos());
    RecoveryCheck.Reading reading;
    Duration took;
    do {
      LockSupport.parkNanos(TICK.toNanos());
      long now = run.nowNanos();
      reading = check.read(sessions.attempts(), healed, now);
      took = Duration.ofNanos(now - healed);
    } while (!reading.recovered() && took.compareTo(timeout) < 0);
    var result = new ProgressReport.Recovery(after, reading.recovered(), took, reading.describe());
    recoveries.add(result);
    run.report(result.describe());
    return result.recovered();
  }

  /// Starts the commits that {@link #judgePauses} judges. Call it just before a partition.
  public void beforePartition(FaultLog run) {
    partitionSessions.start(run::nowNanos);
  }

  /// Waits until every router and the Java client commit again, for the timeout at most, and judges
  /// their pauses.
  ///
  /// @param serving the routers that had to commit during the partition
  /// @param awaitsLeaders whether to go on until the leaders are back at their preferred nodes. A
  ///   connection to such a node that is still backing off shows only then
  public void judgePauses(
      Fault partition, Set<ServerId> serving, boolean awaitsLeaders, FaultLog run) {
    if (awaitsLeaders) {
      await(this::leadersArePreferred, TERMS_INTERVAL, LEADERS_RETURN, run);
    }
    long settled = run.nowNanos();
    await(() -> partitionSessions.haveCommittedSince(settled), TICK, timeout, run);
    List<Attempt> attempts = partitionSessions.stop();
    Set<String> names = serving.stream().map(ServerId::toString).collect(Collectors.toSet());
    var observed =
        new PauseCheck.Window(partition.name(), names, partition.toNanos(), run.nowNanos());
    PauseCheck check = PauseCheck.of(observed, attempts, machinePauses);
    pauses.add(check);
    run.report("longest pauses, " + check.describe());
  }

  private boolean leadersArePreferred() {
    try {
      return admin.topology().dataShards().stream()
          .allMatch(shard -> shard.replicas().stream().limit(1).anyMatch(shard::isLedBy));
    } catch (IllegalStateException e) {
      log.atDebug().setCause(e).log("leaders not read");
      return false;
    }
  }

  private static void await(BooleanSupplier condition, Duration poll, Duration most, FaultLog run) {
    long deadline = run.nowNanos() + most.toNanos();
    while (!condition.getAsBoolean() && run.nowNanos() < deadline) {
      LockSupport.parkNanos(poll.toNanos());
    }
  }

  /// Ends the sessions, and judges their transactions.
  public ProgressReport finish(FaultLog run) {
    sessions.close();
    // The observer's next reading shows a leader change that the last transactions have met.
    LockSupport.parkNanos(TERMS_INTERVAL.toNanos());
    observers.close();
    List<Disturbance> all = new ArrayList<>(disturbances);
    all.addAll(unsettled);
    all.addAll(machinePauses);
    RecoveryCheck check = recovery;
    ProgressReport report =
        new ProgressReport(
            AbortCheck.of(sessions.attempts(), all),
            check == null ? "not measured" : check.describeBaseline(),
            recoveries,
            pauses);
    run.report(report.aborts().summary());
    return report;
  }

  @Override
  public void close() {
    try (observers;
        partitionSessions) {
      sessions.close();
    }
  }
}
