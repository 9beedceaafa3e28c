package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.nemesis.Fault.Silence.Means;
import io.halcyon.chaos.nemesis.Fault.Silence.Role;
import io.halcyon.core.runtime.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// An endless sequence of faults, determined by a seed. In each round, every kind of fault occurs
/// once, in random order and on random servers. Kinds that do not [recur][NemesisKind#recurs] are
/// left out.
///
/// Each shard has three replicas, so a partition of five nodes may make a shard unavailable while
/// it lasts.
public final class FaultPlan implements Iterator<FaultPlan.Planned> {
  /// Longer than the liveness lease: a resumed process must not respond as if it had never been
  /// paused.
  private static final int PAUSE_MILLIS_MIN = 2_000;

  private static final int PAUSE_MILLIS_MAX = 4_000;
  private static final int DOWN_MILLIS_MAX = 2_500;

  /// Longer than a failover may take, so that the other nodes must recover without this one.
  private static final Duration LEADER_DOWN = Duration.ofSeconds(5);

  /// Long enough for the surviving nodes to lose their leases and leaderships.
  private static final Duration MAJORITY_DOWN = Duration.ofSeconds(3);

  /// The range covers partitions both shorter and longer than a lease.
  private static final int CUT_MILLIS_MIN = 1_500;

  private static final int CUT_MILLIS_MAX = 7_000;

  /// Long enough for a pause to fail the run, and for TCP's backoff to last as long after the heal.
  public static final Duration LONG_CUT_MIN = Duration.ofSeconds(14);

  /// Where partitions may be long, one in so many is.
  private static final int LONG_CUT_ODDS = 3;

  private static final int FLAP_MILLIS_MIN = 300;
  private static final int FLAP_MILLIS_MAX = 1_600;
  private static final int FLAPS_MAX = 6;
  private static final int LOSS_PERCENT_MIN = 5;
  private static final int LOSS_PERCENT_MAX = 31;

  private static final int DELAY_MILLIS_MIN = 5;
  private static final int DELAY_MILLIS_MAX = 100;

  private static final int ROUND_TRIP_MILLIS_MIN = 150;
  private static final int ROUND_TRIP_MILLIS_MAX = 300;

  /// Longer than the grace period of the previous fault, in which aborts count as explained.
  public static final Duration SLOWDOWN_LENGTH = Duration.ofSeconds(20);

  private static final int RUN_PERCENT_MIN = 5;
  private static final int RUN_PERCENT_MAX = 20;

  /// Less than `node.clock.max-offset`.
  private static final int SKEW_MILLIS_MAX = 400;

  /// As long as a lease. After that, the partitioned leader stops serving.
  private static final Duration AHEAD_LENGTH = Duration.ofMillis(1_500);

  /// Long enough for other servers to resolve the transactions of a dead router.
  private static final Duration FORGOTTEN = Duration.ofSeconds(6);

  private static final int JUMP_MILLIS_MAX = 20_000;
  private static final int LEAP_HOURS_MAX = 240;
  private static final int STROBE_MILLIS_MAX = 2_000;
  private static final int STROBE_PERIOD_MILLIS_MIN = 20;
  private static final int STROBES_MIN = 10;
  private static final int STROBES_MAX = 40;
  private static final int DRIFT_PERCENT_MAX = 20;
  private static final int SLOW_MILLIS_MIN = 20;
  private static final int SLOW_MILLIS_MAX = 200;

  /// Long enough for a log to need a new file.
  private static final int FULL_MILLIS_MIN = 5_000;

  private static final int FULL_MILLIS_MAX = 15_000;

  /// From 1 MB, at which a node exits, to 32 MB, at which it is slow.
  private static final int HEAP_DOUBLINGS_MAX = 6;

  /// Long enough for the cluster to detect the fault, and to show its behaviour afterwards.
  private static final Duration LIMP_LENGTH = Duration.ofSeconds(30);

  /// Long enough to show whether the other nodes make progress without this one.
  private static final Duration STALL_LENGTH = Duration.ofSeconds(15);

  /// Longer than the staleness bounds of the workload `streams`, so that streams must move.
  private static final Duration ROUTER_LOST = Duration.ofSeconds(60);

  private static final Duration LIMP_EACH = Duration.ofMillis(50);

  /// About as long as a split takes, so that kills hit each of its steps.
  private static final int SPLIT_MILLIS = 600;

  /// About as long as the steps of an erasure that follow its grace period.
  private static final int ERASURE_MILLIS = 8_000;

  /// A planned fault and its kind.
  public record Planned(NemesisKind kind, Fault fault) {}

  private final RandomGenerator random;

  /// Separate, so that a seed gives the same other faults with and without outages.
  private final RandomGenerator outageRandom;

  /// Separate, so that a seed gives the same faults on every backend, but for their lengths.
  private final RandomGenerator longCutRandom;

  private final List<ServerId> all;
  private final List<ServerId> nodes;
  private final List<ServerId> routers;
  private final List<NemesisKind> kinds;
  private final Duration slowdown;
  private final Duration partitionMax;
  private final Optional<Duration> length;
  private final List<NemesisKind> round = new ArrayList<>();
  private final List<Fault.Split.Victim> splitVictims = new ArrayList<>();

  public FaultPlan(long seed, List<ServerId> servers, Collection<NemesisKind> kinds) {
    this(seed, servers, kinds, SLOWDOWN_LENGTH, Duration.ZERO, Optional.empty());
  }

  /// @param kinds of the faults, at least one
  /// @param slowdown how long slow links and starvation last
  /// @param partitionMax how long a long partition may last. There is none if that is less than
  ///   [#LONG_CUT_MIN], for which a single link is cut in any case
  /// @param length how long every fault lasts, in place of its own time. It changes no other choice
  /// @throws IllegalArgumentException if there are too few servers for one of them
  public FaultPlan(
      long seed,
      List<ServerId> servers,
      Collection<NemesisKind> kinds,
      Duration slowdown,
      Duration partitionMax,
      Optional<Duration> length) {
    this.length = length;
    this.slowdown = slowdown;
    this.partitionMax = partitionMax;
    this.longCutRandom = Randomness.seeded(Long.reverse(~seed));
    this.random = Randomness.seeded(seed);
    this.outageRandom = Randomness.seeded(~seed);
    this.all = List.copyOf(servers);
    this.nodes = servers.stream().filter(ServerId::isNode).toList();
    this.routers = servers.stream().filter(server -> !server.isNode()).toList();
    this.kinds =
        kinds.stream()
            .filter(NemesisKind::recurs)
            .sorted(Comparator.comparing(NemesisKind::endsRound))
            .toList();
    if (nodes.isEmpty() || routers.isEmpty() || kinds.isEmpty()) {
      throw new IllegalArgumentException(
          "a plan needs a node, a router and a kind of fault: " + servers + ", " + kinds);
    }
    for (NemesisKind kind : kinds) {
      if (nodes.size() < kind.nodesMin()) {
        throw new IllegalArgumentException(
            "%s needs %d nodes at least, and there are %d"
                .formatted(kind.title(), kind.nodesMin(), nodes.size()));
      }
    }
  }

  /// Returns how many faults a round has.
  public int roundLength() {
    return kinds.size();
  }

  /// True unless no kind recurs.
  @Override
  public boolean hasNext() {
    return !kinds.isEmpty();
  }

  @Override
  public Planned next() {
    if (round.isEmpty()) {
      round.addAll(kinds);
    }
    int shuffled = (int) round.stream().filter(kind -> !kind.endsRound()).count();
    NemesisKind kind = round.remove(shuffled == 0 ? 0 : random.nextInt(shuffled));
    return new Planned(kind, fault(kind));
  }

  private Fault spread(boolean automatic) {
    Fault meanwhile =
        switch (random.nextInt(3)) {
          case 0 -> new Fault.Kill(any(nodes), down());
          case 1 -> new Fault.Kill(any(routers), down());
          default -> split();
        };
    return new Fault.Spread(automatic, random.nextInt(Integer.MAX_VALUE), lapse(), meanwhile);
  }

  private ServerId lostRouter() {
    return routers.get(outageRandom.nextInt(routers.size()));
  }

  private Fault fault(NemesisKind kind) {
    return switch (kind) {
      case KILL_NODE -> new Fault.Kill(any(nodes), down());
      case KILL_ROUTER -> new Fault.Kill(any(routers), down());
      case KILL_LEADER ->
          new Fault.KillLeader(random.nextInt(Integer.MAX_VALUE), lasting(LEADER_DOWN));
      case KILL_FOLLOWER -> silence(Role.FOLLOWER, Means.KILL, pause());
      case KILL_MAJORITY ->
          new Fault.KillSome(
              shuffled(nodes).subList(0, nodes.size() / 2 + 1), lasting(MAJORITY_DOWN));
      case KILL_ALL -> new Fault.KillAll(down());
      case WIPE -> new Fault.Wipe(any(nodes), down());
      case PAUSE_NODE -> new Fault.Pause(any(nodes), pause());
      case PAUSE_ROUTER -> new Fault.Pause(any(routers), pause());
      case FREEZE_ROUTER -> new Fault.Pause(lostRouter(), lasting(ROUTER_LOST));
      case PAUSE_FOLLOWER -> silence(Role.FOLLOWER, Means.PAUSE, pause());
      case PAUSE_SYSTEM_LEADER -> silence(Role.SYSTEM_LEADER, Means.PAUSE, pause());
      case LATE_ENTRY -> new Fault.LateEntry(random.nextInt(Integer.MAX_VALUE), lasting(FORGOTTEN));
      case RESTART -> new Fault.Restart(random.nextInt(4) == 0 ? any(routers) : any(nodes));
      case ROLL -> roll();
      case PAUSE_AND_KILL -> pauseAndKill();
      case POWER_NODE -> new Fault.PowerCut(List.of(any(nodes)), down());
      case POWER_ALL -> new Fault.PowerCut(nodes, down());
      case CLOCK_SKEW -> new Fault.Clock(any(nodes), wrong(SKEW_MILLIS_MAX), 0, cut());
      case CLOCK_JUMP -> new Fault.Clock(any(nodes), wrong(JUMP_MILLIS_MAX), 0, cut());
      case CLOCK_LEAP ->
          new Fault.ClockLeap(
              any(all),
              Duration.ofHours(
                  random.nextLong(1, LEAP_HOURS_MAX) * (random.nextInt(3) == 0 ? -1 : 1)),
              random.nextBoolean(),
              cut());
      case CLOCK_DRIFT ->
          new Fault.Clock(
              any(nodes),
              Duration.ZERO,
              random.nextInt(-DRIFT_PERCENT_MAX, DRIFT_PERCENT_MAX + 1),
              cut());
      case CLOCK_STROBE -> strobe();
      case SLOW_DISK ->
          new Fault.SlowDisk(
              any(nodes),
              Duration.ofMillis(random.nextInt(SLOW_MILLIS_MIN, SLOW_MILLIS_MAX)),
              cut());
      case STALL -> new Fault.SlowDisk(any(nodes), lasting(STALL_LENGTH), lasting(STALL_LENGTH));
      case LIMP -> new Fault.SlowDisk(any(nodes), LIMP_EACH, lasting(LIMP_LENGTH));
      case FULL_DISK ->
          new Fault.FullDisk(
              any(nodes),
              lasting(Duration.ofMillis(random.nextInt(FULL_MILLIS_MIN, FULL_MILLIS_MAX))));
      case MEMORY -> new Fault.Memory(any(nodes), 1 << random.nextInt(HEAP_DOUBLINGS_MAX), cut());
      case DAMAGE -> new Fault.Damage(any(nodes), random.nextLong(Long.MAX_VALUE));
      case OLDER_DISK -> new Fault.OlderDisk(any(nodes), lapse());
      case READ_ERROR -> new Fault.ReadError(random.nextInt(Integer.MAX_VALUE));
      case LOG_READ_ERROR -> new Fault.LogReadError(any(nodes), random.nextInt(Integer.MAX_VALUE));
      case TORN_TAIL -> new Fault.TornTail(nodes, random.nextLong());
      case DRAIN -> new Fault.DrainedRestart(any(nodes));
      case TRANSFER -> new Fault.Transfer(any(nodes));
      case BACKUP -> new Fault.Backup();
      case RESHARD -> new Fault.Reshard(any(nodes), lapse(), down());
      case ERASE ->
          new Fault.Erase(
              any(nodes),
              Operator.ERASURE_GRACE.plusMillis(random.nextInt(ERASURE_MILLIS)),
              down());
      case SPLIT -> split();
      case SPREAD, AUTO_SPREAD -> spread(kind == NemesisKind.AUTO_SPREAD);
      case REPLICATION ->
          new Fault.Replication(random.nextBoolean(), any(nodes), shortLapse(), down());
      case ISOLATE -> new Fault.Cut(isolated(any(nodes)), partitioned());
      case MAJORITY -> new Fault.Cut(majority(), partitioned());
      case SHATTER ->
          new Fault.Cut(
              Partition.between("cut all nodes from each other", nodes, nodes), partitioned());
      case BRIDGE -> new Fault.Cut(Partition.bridge(shuffled(nodes)), partitioned());
      case RING -> new Fault.Cut(Partition.ring(shuffled(nodes)), partitioned());
      case ONE_WAY -> new Fault.Cut(oneWay(), partitioned());
      case ISOLATE_LEADER -> new Fault.CutLeader(random.nextInt(Integer.MAX_VALUE), partitioned());
      case ISOLATE_FOLLOWER -> silence(Role.FOLLOWER, Means.ISOLATE, partitioned());
      case ISOLATE_SYSTEM_LEADER -> silence(Role.SYSTEM_LEADER, Means.ISOLATE, partitioned());
      case CUT_AHEAD ->
          new Fault.CutAhead(Duration.ofMillis(SKEW_MILLIS_MAX), lasting(AHEAD_LENGTH));
      case CUT_ROUTER -> new Fault.Cut(cutRouter(), partitioned());
      case ISOLATE_ROUTER -> new Fault.Cut(isolated(lostRouter()), lasting(ROUTER_LOST));
      case NODE_LINK ->
          new Fault.CutLink(random.nextInt(Integer.MAX_VALUE), shuffled(nodes), longCut());
      case ROUTER_LINK ->
          new Fault.CutLink(random.nextInt(Integer.MAX_VALUE), List.of(any(routers)), longCut());
      case CLIENT_LINK -> new Fault.CutClients(any(routers), longCut());
      case FLAP -> flap();
      case LOSS -> loss();
      case DELAY -> delay();
      case LAG ->
          new Fault.Delay(List.of(any(nodes)), LIMP_EACH, Duration.ZERO, lasting(LIMP_LENGTH));
      case SLOW_LINKS -> slowLinks(all, roundTrip().dividedBy(2));
      case SLOW_ROUTER -> slowLinks(List.of(any(routers)), roundTrip());
      case STARVE_NODE -> starve(any(nodes));
      case STARVE_ROUTER -> starve(any(routers));
      case KILL_JOINING -> new Fault.KillJoining(any(nodes), random.nextLong());
      case KILL_BOOTSTRAP -> throw new IllegalArgumentException(kind.title() + " does not recur");
    };
  }

  /// Returns the next kill during a split, outside the rounds. It cycles through all kinds of
  /// victim.
  public Fault.Split split() {
    if (splitVictims.isEmpty()) {
      splitVictims.addAll(List.of(Fault.Split.Victim.values()));
    }
    return new Fault.Split(
        random.nextInt(Integer.MAX_VALUE),
        splitVictims.remove(random.nextInt(splitVictims.size())),
        Duration.ofMillis(random.nextInt(SPLIT_MILLIS)),
        down());
  }

  private Fault silence(Role role, Means means, Duration length) {
    return new Fault.Silence(role, means, random.nextInt(Integer.MAX_VALUE), length);
  }

  /// Returns a random clock offset, positive or negative.
  private Duration wrong(int millisMax) {
    return Duration.ofMillis(random.nextInt(-millisMax, millisMax + 1));
  }

  private Partition isolated(ServerId server) {
    return Partition.between("isolate " + server, List.of(server), all);
  }

  private Partition majority() {
    List<ServerId> mixed = shuffled(nodes);
    int minority = (nodes.size() - 1) / 2;
    List<ServerId> few = new ArrayList<>(mixed.subList(0, minority));
    List<ServerId> many = new ArrayList<>(mixed.subList(minority, mixed.size()));
    routers.forEach(router -> (random.nextBoolean() ? few : many).add(router));
    return Partition.between("split " + few + " from " + many, few, many);
  }

  private Partition oneWay() {
    ServerId node = any(nodes);
    return random.nextBoolean() ? Partition.deaf(node, all) : Partition.mute(node, all);
  }

  private Partition cutRouter() {
    ServerId router = any(routers);
    List<ServerId> some = shuffled(nodes).subList(0, random.nextInt(1, nodes.size()));
    return Partition.between("cut " + router + " from " + some, List.of(router), some);
  }

  private Fault strobe() {
    ServerId node = any(nodes);
    Duration ahead = wrong(STROBE_MILLIS_MAX);
    int times = random.nextInt(STROBES_MIN, STROBES_MAX);
    Duration period = Duration.ofMillis(random.nextInt(STROBE_PERIOD_MILLIS_MIN, FLAP_MILLIS_MIN));
    return new Fault.Strobe(node, ahead, repeats(times, period), period);
  }

  private Fault flap() {
    Partition partition = isolated(any(nodes));
    int times = random.nextInt(2, FLAPS_MAX);
    Duration period = Duration.ofMillis(random.nextInt(FLAP_MILLIS_MIN, FLAP_MILLIS_MAX));
    return new Fault.Flap(partition, repeats(times, period), period);
  }

  private Fault loss() {
    int percent = random.nextInt(LOSS_PERCENT_MIN, LOSS_PERCENT_MAX);
    List<ServerId> who = random.nextBoolean() ? all : List.of(any(nodes));
    Map<ServerId, Integer> loss = new LinkedHashMap<>();
    who.forEach(server -> loss.put(server, percent));
    return new Fault.Loss(loss, cut());
  }

  private Fault delay() {
    int least = random.nextInt(DELAY_MILLIS_MIN, DELAY_MILLIS_MAX / 2);
    int jitter = random.nextInt(DELAY_MILLIS_MAX / 2);
    return new Fault.Delay(
        random.nextBoolean() ? nodes : List.of(any(nodes)),
        Duration.ofMillis(least),
        Duration.ofMillis(jitter),
        cut());
  }

  private Duration roundTrip() {
    return Duration.ofMillis(random.nextInt(ROUND_TRIP_MILLIS_MIN, ROUND_TRIP_MILLIS_MAX + 1));
  }

  /// A quarter of the delay is jitter.
  private Fault slowLinks(List<ServerId> servers, Duration most) {
    Duration jitter = most.dividedBy(4);
    return new Fault.SlowLinks(servers, most.minus(jitter), jitter, lasting(slowdown));
  }

  private Fault starve(ServerId server) {
    return new Fault.Starve(
        server, random.nextInt(RUN_PERCENT_MIN, RUN_PERCENT_MAX + 1), lasting(slowdown));
  }

  /// One node at a time is down, but the previous one may still be starting. With two of three
  /// nodes out, the cluster briefly cannot write, but must lose no data.
  private Fault roll() {
    List<ServerId> order = shuffled(nodes);
    return new Fault.Roll(order, lasting(Duration.ofMillis(random.nextInt(DOWN_MILLIS_MAX / 2))));
  }

  private Fault pauseAndKill() {
    List<ServerId> two = shuffled(nodes).subList(0, 2);
    return new Fault.PauseAndKill(two.getFirst(), two.getLast(), pause());
  }

  private List<ServerId> shuffled(List<ServerId> servers) {
    List<ServerId> left = new ArrayList<>(servers);
    List<ServerId> order = new ArrayList<>();
    while (!left.isEmpty()) {
      order.add(left.remove(random.nextInt(left.size())));
    }
    return order;
  }

  private ServerId any(List<ServerId> servers) {
    return servers.get(random.nextInt(servers.size()));
  }

  private Duration down() {
    return lasting(shortLapse());
  }

  private Duration pause() {
    return lasting(Duration.ofMillis(random.nextInt(PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX)));
  }

  private Duration cut() {
    return lasting(lapse());
  }

  private Duration partitioned() {
    Duration usual = cut();
    boolean mayBeLong = partitionMax.compareTo(LONG_CUT_MIN) >= 0;
    return mayBeLong && longCutRandom.nextInt(LONG_CUT_ODDS) == 0 ? longCut() : usual;
  }

  private Duration longCut() {
    long more = Math.max(0, partitionMax.minus(LONG_CUT_MIN).toMillis());
    return lasting(LONG_CUT_MIN.plusMillis(longCutRandom.nextLong(more + 1)));
  }

  private Duration shortLapse() {
    return Duration.ofMillis(random.nextInt(DOWN_MILLIS_MAX));
  }

  private Duration lapse() {
    return Duration.ofMillis(random.nextInt(CUT_MILLIS_MIN, CUT_MILLIS_MAX));
  }

  private Duration lasting(Duration usual) {
    return length.orElse(usual);
  }

  /// Returns how many periods a repeated fault has.
  private int repeats(int usual, Duration period) {
    return length.map(all -> Math.clamp(all.dividedBy(period), 1, Integer.MAX_VALUE)).orElse(usual);
  }
}
