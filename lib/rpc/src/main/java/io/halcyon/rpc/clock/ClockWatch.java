package io.halcyon.rpc.clock;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.hlc.ClockProblem;
import io.halcyon.core.hlc.ClockReading;
import io.halcyon.core.hlc.ClockSurvey;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.load.BackgroundTimer;
import io.halcyon.proto.internal.v1.ClockRecord;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.internal.v1.MembershipGrpc;
import io.halcyon.proto.v1.ClockStatus;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls the nodes' clocks, and checks a process's {@link GuardedClock} against them.
///
/// Owned by its event loop; the public methods may be called by any thread.
public final class ClockWatch implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClockWatch.class);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration ROUTINE = Duration.ofSeconds(1);
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  /// A slower response proves that the node is alive, but its clock reading is too imprecise.
  private static final Duration ROUND_TRIP_MAX = Duration.ofSeconds(1);

  private static final Duration READING_AGE_MAX = Duration.ofSeconds(3);

  /// The process that owns the clock. Its methods are called on the event loop and must not block.
  public interface Host {
    /// Returns the last known state of the cluster; an empty one if there is none.
    ClusterState state();

    /// Returns node addresses in addition to those in the cluster state.
    List<String> contacts();

    /// Returns the process's node id; 0 if it has none.
    long ownId();

    /// Returns the address at which other nodes reach the process; empty for a router.
    String ownAddress();

    /// Returns whether to poll the nodes even though the clock has not stepped.
    boolean wantsRoutineChecks();

    /// Called after each check.
    void checked();
  }

  /// @param clock null if the node's release does not report it
  /// @param nanos the midpoint of the round trip
  private record NodeReading(String address, @Nullable ClockReading clock, long nanos) {}

  private final GuardedClock clock;
  private final Host host;
  private final Function<String, ? extends Channel> channels;
  private final ScheduledExecutorService loop;
  private final Map<String, NodeReading> readings = new HashMap<>();
  private final Set<String> inFlight = new HashSet<>();

  /// When the first of an address's unanswered polls was sent.
  private final Map<String, Long> silentSince = new HashMap<>();

  private volatile long majoritySilenceNanos;
  private volatile @Nullable BackgroundTimer ticks;
  private volatile long respondedNanos;
  private volatile long failedNanos;
  private long polledNanos;
  private @Nullable ClockProblem logged;

  /// @param channels returns the channel for an address; throws `IllegalArgumentException` for a
  ///   malformed one
  /// @param loop a single-threaded executor
  public ClockWatch(
      GuardedClock clock,
      Host host,
      Function<String, ? extends Channel> channels,
      ScheduledExecutorService loop) {
    this.clock = clock;
    this.host = host;
    this.channels = channels;
    this.loop = loop;
    this.respondedNanos = clock.monotonicNanos();
    this.failedNanos = respondedNanos;
  }

  public void start() {
    ticks =
        BackgroundTimer.start(
            loop::schedule, TICK, () -> clock.checked() ? clock.slowdown() : 1, this::tick);
  }

  /// Returns how long the nodes have been polled without any response.
  public Duration silence() {
    return Duration.ofNanos(Math.max(0, failedNanos - respondedNanos));
  }

  /// Returns how long the polls have reached no majority of the system shard's nodes.
  public Duration majoritySilence() {
    return Duration.ofNanos(majoritySilenceNanos);
  }

  /// Converts a reading to the protobuf form that nodes send.
  public static ClockRecord record(ClockReading reading) {
    return ClockRecord.newBuilder()
        .setWallMillis(reading.wallMillis())
        .setTimeMillis(reading.timeMillis())
        .setChecked(reading.checked())
        .build();
  }

  /// Converts a problem to the status that operators see.
  ///
  /// @param node 0 for a router
  public static ClockStatus status(long node, ClockProblem problem) {
    return ClockStatus.newBuilder()
        .setNode(node)
        .setProblem(problem.what())
        .setAdvice(problem.advice())
        .build();
  }

  private void tick() {
    try {
      long now = clock.monotonicNanos();
      boolean doubt = !clock.checked() || clock.stepMillis() != 0;
      if (doubt
          || (now - polledNanos >= ROUTINE.toNanos() * clock.slowdown()
              && host.wantsRoutineChecks())) {
        polledNanos = now;
        Set<String> addresses = new HashSet<>(host.contacts());
        host.state().getNodesList().stream()
            .filter(node ->
                !node.getDecommissioning() || node.getLiveness() != NodeRecord.Liveness.DOWN)
            .forEach(node -> addresses.add(node.getRpcAddress()));
        addresses.addAll(voters());
        addresses.remove(host.ownAddress());
        addresses.forEach(this::poll);
      }
      check();
    } catch (RuntimeException e) {
      // An exception would cancel the periodic timer.
      log.atError().setCause(e).log("checking the clock failed");
    }
  }

  private void poll(String address) {
    Channel channel;
    try {
      channel = channels.apply(address);
    } catch (IllegalArgumentException malformed) {
      log.atDebug().addKeyValue("address", address).log("address is malformed");
      return;
    }
    if (inFlight.add(address)) {
      MembershipGrpc.newStub(channel)
          .withDeadlineAfter(Duration.ofNanos(clock.stretch(DEADLINE.toNanos())))
          .withExecutor(this::onLoop)
          .hello(HelloRequest.getDefaultInstance(), new HelloObserver(address));
    }
  }

  private void onLoop(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      log.atDebug().setCause(e).log("answer dropped: the event loop has stopped");
    }
  }

  private final class HelloObserver implements StreamObserver<HelloResponse> {
    private final String address;
    private final long sentNanos = clock.monotonicNanos();

    HelloObserver(String address) {
      this.address = address;
    }

    @Override
    public void onNext(HelloResponse hello) {
      long now = clock.monotonicNanos();
      String cluster = host.state().getClusterId();
      if (!cluster.isEmpty() && !hello.getClusterId().equals(cluster)) {
        failedNanos = now;
        if (!hello.getClusterId().isEmpty()) {
          return;
        }
        // A founding node without a cluster id serves nothing yet, but its clock counts.
      } else {
        respondedNanos = now;
        silentSince.remove(address);
      }
      if (now - sentNanos <= ROUND_TRIP_MAX.toNanos()
          && !hello.getRpcAddress().equals(host.ownAddress())) {
        ClockRecord reported = hello.getClock();
        ClockReading reading =
            hello.hasClock()
                ? new ClockReading(
                    reported.getWallMillis(), reported.getTimeMillis(), reported.getChecked())
                : null;
        // Key by the node's own address, because a contact may be an alias of a node in the state.
        readings.put(
            hello.getRpcAddress(),
            new NodeReading(hello.getRpcAddress(), reading, sentNanos + (now - sentNanos) / 2));
      }
      if (!clock.checked()) {
        check();
      }
    }

    @Override
    public void onError(Throwable thrown) {
      switch (Status.fromThrowable(thrown).getCode()) {
        // Only a running server returns this status.
        case UNIMPLEMENTED -> {
          respondedNanos = clock.monotonicNanos();
          silentSince.remove(address);
        }
        default -> {
          failedNanos = clock.monotonicNanos();
          silentSince.putIfAbsent(address, sentNanos);
        }
      }
      inFlight.remove(address);
    }

    @Override
    public void onCompleted() {
      inFlight.remove(address);
    }
  }

  private void check() {
    clock.check(this::survey);
    ClockProblem problem = clock.problem().orElse(null);
    if (problem != null && (logged == null || !logged.advice().equals(problem.advice()))) {
      log.atWarn().addKeyValue("advice", problem.advice()).log(problem.what());
    } else if (problem == null && logged != null) {
      log.atInfo().log("the wall clock agrees with the cluster time again");
    }
    logged = problem;
    measureMajoritySilence();
    host.checked();
  }

  private void measureMajoritySilence() {
    Set<String> voters = voters();
    silentSince.keySet().retainAll(voters);
    long now = clock.monotonicNanos();
    majoritySilenceNanos =
        voters.stream()
            .mapToLong(voter -> now - silentSince.getOrDefault(voter, now))
            .sorted()
            .skip(voters.size() / 2)
            .findFirst()
            .orElse(0);
  }

  private ClockSurvey survey(ClockReading own) {
    Set<String> voters = voters();
    long now = clock.monotonicNanos();

    long ageNanosMax = clock.stretch(READING_AGE_MAX.toNanos());
    readings.values().removeIf(answer -> now - answer.nanos() > ageNanosMax);
    List<ClockSurvey.Vote> votes = new ArrayList<>();
    if (!host.ownAddress().isEmpty()) {
      votes.add(new ClockSurvey.Vote(own, voters.contains(host.ownAddress()), true));
    }
    for (NodeReading answer : readings.values()) {
      ClockReading reported = answer.clock();
      boolean voter = voters.contains(answer.address());
      // A node of an earlier release reports no clock, and must not keep this process from
      // starting.
      votes.add(
          reported == null
              ? new ClockSurvey.Vote(
                  new ClockReading(own.wallMillis(), 0, false), voter || voters.isEmpty(), false)
              : new ClockSurvey.Vote(
                  reported.after(TimeUnit.NANOSECONDS.toMillis(now - answer.nanos())),
                  voter,
                  false));
    }
    return new ClockSurvey(votes, voters.size() / 2 + 1);
  }

  /// Returns the addresses of the nodes that have a replica of the system shard.
  private Set<String> voters() {
    ClusterState state = host.state();
    Set<Long> hosts =
        state.getShardsList().stream()
            .filter(shard -> shard.getId() == ShardId.SYSTEM.value())
            .flatMap(shard -> shard.getReplicasList().stream())
            .map(ReplicaRecord::getNode)
            .collect(Collectors.toSet());
    return state.getNodesList().stream()
        .filter(node -> hosts.contains(node.getId()))
        .map(node -> node.getId() == host.ownId() ? host.ownAddress() : node.getRpcAddress())
        .collect(Collectors.toSet());
  }

  @Override
  public void close() {
    BackgroundTimer running = ticks;
    if (running != null) {
      running.close();
    }
  }
}
