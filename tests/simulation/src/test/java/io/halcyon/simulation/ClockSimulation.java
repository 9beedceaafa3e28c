package io.halcyon.simulation;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.ClockReading;
import io.halcyon.core.hlc.ClockSurvey;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Simulates three voters, another node and a router with the production guarded and hybrid clocks.
/// The network drops and delays messages, wall clocks step by hours, and processes restart.
///
/// A run has three phases. After each, the time of every process must agree with the wall clocks.
///
/// 1. One machine at a time has a wrong clock, for long and across restarts, or all do briefly. No
///    hybrid clock or stored bound may ever be ahead of the true time, and none may go back.
/// 2. All clocks step forward permanently.
/// 3. All clocks step back permanently, and all processes restart.
final class ClockSimulation {
  /// A mutation that disables one rule.
  enum Mutant {
    NONE,
    /// The hybrid clock reads the wall clock directly.
    UNGUARDED,
    /// A starting node trusts its wall clock.
    NO_CHECK_AT_START,
    /// The bound is raised before the clock is checked.
    PERSISTS_UNCHECKED,
    /// A node counts itself as a majority.
    NO_MAJORITY,
    /// A step of all clocks is followed immediately.
    NO_PATIENCE,
    /// A step of all clocks is never followed.
    NEVER_FOLLOWS
  }

  private static final int VOTERS = 3;
  private static final int NODES = 4;
  private static final long SECOND = 1_000 * Scheduler.MILLI;
  private static final long STEP_DELAY_SECONDS = 12;
  private static final long LEAD_MILLIS = 2_000;
  private static final long AGREE_MILLIS = ClockConfig.DEFAULT.acceptedLead().toMillis();

  private final Scheduler scheduler;
  private final Network network;
  private final Mutant mutant;
  private final List<Server> servers = new ArrayList<>();
  private long trueOffsetMillis;
  private @Nullable String violation;

  private ClockSimulation(long seed, Mutant mutant) {
    this.scheduler = new Scheduler(new SplittableRandom(seed));
    this.network = new Network(scheduler);
    this.mutant = mutant;
    for (int number = 0; number <= NODES; number++) {
      servers.add(new Server(number));
    }
  }

  /// Returns the first violation of a run.
  static Optional<String> run(long seed, Mutant mutant) {
    ClockSimulation simulation = new ClockSimulation(seed, mutant);
    simulation.run();
    return Optional.ofNullable(simulation.violation);
  }

  private void run() {
    servers.forEach(Server::restart);
    settle(5, "the start");
    for (int fault = 0; fault < 4; fault++) {
      network.weather(0.1, 0.3);
      strike();
      network.heal();
      servers.forEach(server -> server.machine.setOffset(skew()));
      settle(10, "the correction");
    }
    stepAll(scheduler.random().nextLong(5_000, 86_400_000));
    settle(STEP_DELAY_SECONDS + 10, "a step forward");

    long back = scheduler.random().nextLong(3_000, 8_000);
    servers.forEach(server -> server.machine.setOffset(trueOffsetMillis - back + skew()));
    pass(scheduler.between(0, 20_000));
    servers.forEach(Server::restart);
    pass((STEP_DELAY_SECONDS + back / 100) * SECOND);
    trueOffsetMillis -= back;
    settle(10, "a step back");
  }

  private void strike() {
    long wrong = scheduler.random().nextLong(10_000, 86_400_000) * (scheduler.chance(0.7) ? 1 : -1);
    if (scheduler.chance(0.25)) {
      servers.forEach(server -> server.machine.setOffset(wrong + skew()));
      pass(scheduler.between(100, STEP_DELAY_SECONDS * 500));
      return;
    }
    Server victim = servers.get(scheduler.random().nextInt(servers.size()));
    victim.machine.setOffset(wrong);
    pass(scheduler.between(0, STEP_DELAY_SECONDS * 2_000));
    if (scheduler.chance(0.6)) {
      (scheduler.chance(0.5) ? servers : List.of(victim)).forEach(Server::restart);
      pass(scheduler.between(0, STEP_DELAY_SECONDS * 2_000));
    }
  }

  private void stepAll(long millis) {
    trueOffsetMillis += millis;
    for (Server server : servers) {
      server.machine.setOffset(trueOffsetMillis + skew());
      pass(scheduler.between(0, 1_000));
    }
  }

  private long skew() {
    return scheduler.random().nextLong(-200, 201);
  }

  private long trueMillis() {
    return VirtualClock.EPOCH_MILLIS + trueOffsetMillis + scheduler.now() / Scheduler.MILLI;
  }

  private void pass(long nanos) {
    long until = scheduler.now() + nanos;
    boolean more = true;
    while (more && violation == null) {
      more = scheduler.step(until);
    }
  }

  private void settle(long seconds, String after) {
    pass(seconds * SECOND);
    for (Server server : servers) {
      require(
          server.time.checked()
              && server.time.problem().isEmpty()
              && Math.abs(server.time.millis() - trueMillis()) < AGREE_MILLIS,
          server + " has not settled after " + after);
    }
  }

  private void require(boolean condition, String otherwise) {
    if (!condition && violation == null) {
      violation = otherwise + ", at " + scheduler.now() / Scheduler.MILLI + " ms";
    }
  }

  private record ReceivedReading(ClockReading reading, long nanos) {}

  /// A machine and its process. The last server is the router.
  private final class Server implements HlcBound {
    private final int number;
    private final VirtualClock machine;
    private final Map<Integer, ReceivedReading> readings = new TreeMap<>();
    private SimulatedProcess process = new SimulatedProcess();
    private GuardedClock time;
    private HlcClock hybrid;
    private long bound;
    private long latest;

    Server(int number) {
      this.number = number;
      this.machine =
          new VirtualClock(scheduler, scheduler.random().nextDouble(0.999, 1.001), skew());
      this.time = guardedClock();
      this.hybrid = new HlcClock(time, ClockConfig.DEFAULT, this);
    }

    private GuardedClock guardedClock() {
      Duration stepDelay =
          switch (mutant) {
            case NO_PATIENCE -> Duration.ZERO;
            case NEVER_FOLLOWS -> Duration.ofDays(1);
            default -> Duration.ofSeconds(STEP_DELAY_SECONDS);
          };
      return new GuardedClock(machine, ClockConfig.DEFAULT, stepDelay);
    }

    void restart() {
      process.kill();
      process = new SimulatedProcess();
      readings.clear();
      time = guardedClock();
      if (number < NODES && mutant != Mutant.PERSISTS_UNCHECKED) {
        time.holdAt(Math.max(0, HlcTimestamp.millisOf(bound) - LEAD_MILLIS));
      }
      hybrid = new HlcClock(physical(), ClockConfig.DEFAULT, this);
      scheduler.after(scheduler.between(0, 2_000), process, this::tick);
    }

    private PhysicalClock physical() {
      return mutant == Mutant.UNGUARDED ? machine : time;
    }

    private void tick() {
      if (number < NODES) {
        long now = hybrid.tick();
        require(now >= latest, this + "'s hybrid clock went back");
        latest = now;
        require(
            HlcTimestamp.millisOf(bound) < trueMillis() + LEAD_MILLIS + AGREE_MILLIS,
            this + " has stored a bound from the future");
      }
      servers.subList(0, NODES).stream().filter(node -> node != this).forEach(this::requestClock);
      time.check(this::survey);
      scheduler.after(250 * Scheduler.MILLI, process, this::tick);
    }

    private void requestClock(Server node) {
      SimulatedProcess requester = process;
      long sent = scheduler.now();
      network.send(
          node.process,
          () -> {
            ClockReading reading = node.time.reading();
            network.send(
                requester,
                () ->
                    readings.put(
                        node.number, new ReceivedReading(reading, (sent + scheduler.now()) / 2)));
          });
    }

    private ClockSurvey survey(ClockReading own) {
      if (mutant == Mutant.NO_MAJORITY || (mutant == Mutant.NO_CHECK_AT_START && !own.checked())) {
        return new ClockSurvey(List.of(new ClockSurvey.Vote(own, true, true)), 1);
      }
      List<ClockSurvey.Vote> votes = new ArrayList<>();
      if (number < NODES) {
        votes.add(new ClockSurvey.Vote(own, number < VOTERS, true));
      }
      readings.values().removeIf(answer -> scheduler.now() - answer.nanos() > 3 * SECOND);
      readings.forEach((node, answer) -> {
        long age = (scheduler.now() - answer.nanos()) / Scheduler.MILLI;
        votes.add(new ClockSurvey.Vote(answer.reading().after(age), node < VOTERS, false));
      });
      return new ClockSurvey(votes, VOTERS / 2 + 1);
    }

    @Override
    public long current() {
      return bound;
    }

    @Override
    public void ensureAbove(long packed) {
      if (packed > bound) {
        bound = Math.max(packed, HlcTimestamp.packMillis(physical().millis() + LEAD_MILLIS));
      }
    }

    @Override
    public String toString() {
      return number < NODES ? "n" + (number + 1) : "the router";
    }
  }
}
