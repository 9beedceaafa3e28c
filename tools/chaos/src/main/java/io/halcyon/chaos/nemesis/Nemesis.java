package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.agent.Machine;
import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.Disks;
import io.halcyon.chaos.cluster.Network;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import io.halcyon.chaos.cluster.rpc.NodeViews;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.ClusterState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Injects faults into a cluster and heals them. Driven by one thread.
public final class Nemesis {
  private static final Logger log = LoggerFactory.getLogger(Nemesis.class);

  /// How long a graceful shutdown may take.
  private static final Duration GRACE = Duration.ofSeconds(15);

  /// How long to wait for a client to write to a shard whose entries are delayed.
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

  /// The interval for refilling a full disk, because the node may delete files.
  private static final Duration REFILL = Duration.ofMillis(200);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final ClusterDriver cluster;
  private final Operator operator;
  private final ReadFaults readFaults;
  private final SplitKills splitKills;
  private final Slowdowns slowdowns;
  private final Duration timeout;

  /// @param timeout how long servers may take to become ready, and replicas to be rebuilt
  public Nemesis(ClusterDriver cluster, Duration timeout) {
    this.cluster = cluster;
    this.timeout = timeout;
    this.operator = new Operator(cluster, timeout);
    this.readFaults = new ReadFaults(cluster, timeout);
    this.splitKills = new SplitKills(cluster);
    this.slowdowns = new Slowdowns(cluster);
  }

  public SplitKills splitKills() {
    return splitKills;
  }

  /// Starts `halcyon admin shard add`. Pass the result to {@link #finished}.
  public CompletableFuture<Void> addShard() {
    return CompletableFuture.runAsync(operator::addShard, Thread::startVirtualThread);
  }

  /// Resolves a fault that names its victim by role to the same fault with a concrete victim.
  ///
  /// @throws IllegalStateException if no server has the role
  public Fault aim(Fault fault) {
    return switch (fault) {
      case Fault.KillLeader kill -> aim(kill);
      case Fault.CutLeader cut -> aim(cut);
      case Fault.CutLink cut -> aim(cut);
      case Fault.CutAhead cut -> aim(cut);
      case Fault.Silence silence -> aim(silence);
      default -> fault;
    };
  }

  private Fault aim(Fault.Silence silence) {
    ServerId node =
        switch (silence.role()) {
          case FOLLOWER -> leadingFewest(silence.choice());
          case SYSTEM_LEADER -> systemLeader();
        };
    return switch (silence.means()) {
      case KILL -> new Fault.Kill(node, silence.length());
      case PAUSE -> new Fault.Pause(node, silence.length());
      case ISOLATE ->
          new Fault.Cut(
              Partition.between("isolate " + node, List.of(node), cluster.servers()),
              silence.length());
    };
  }

  private Fault aim(Fault.KillLeader kill) {
    List<ServerId> leaders = List.copyOf(leaders().values());
    return new Fault.Kill(leaders.get(kill.choice() % leaders.size()), kill.down());
  }

  private Fault aim(Fault.CutAhead cut) {
    Map<Integer, ServerId> leaders = leaders();
    List<ServerId> ofData =
        leaders.entrySet().stream()
            .filter(each -> each.getKey() > 0)
            .map(Map.Entry::getValue)
            .toList();
    List<ServerId> all = cluster.servers();
    ServerId first = ofData.isEmpty() ? all.getFirst() : ofData.getFirst();
    ServerId fast =
        Stream.concat(ofData.stream(), all.stream())
            .filter(other -> other.isNode() && !other.equals(first))
            .findFirst()
            .orElseThrow();
    List<ServerId> few = List.of(first, all.getLast());
    List<ServerId> many = all.stream().filter(other -> !few.contains(other)).toList();
    Partition partition = Partition.between("split " + few + " from " + many, few, many);
    return new Fault.ClockAndCut(fast, cut.ahead(), partition, cut.length());
  }

  private Fault aim(Fault.CutLeader cut) {
    Map<Integer, ServerId> leaders = leaders();
    List<Integer> shards = List.copyOf(leaders.keySet());
    int shard = shards.get(cut.choice() % shards.size());
    ServerId leader = leaders.getOrDefault(shard, ServerId.node(1));
    List<ServerId> nodes = cluster.servers().stream().filter(ServerId::isNode).toList();
    String name = "cut " + leader + ", leader of s" + shard + ", from the other nodes";
    return new Fault.Cut(Partition.between(name, List.of(leader), nodes), cut.length());
  }

  private Fault aim(Fault.CutLink cut) {
    Map<Integer, ServerId> leaders = leaders("a data shard", shard -> shard > 0);
    List<Integer> shards = leaders.keySet().stream().filter(shard -> shard > 0).toList();
    int shard = shards.get(cut.choice() % shards.size());
    ServerId leader = Objects.requireNonNull(leaders.get(shard));
    ServerId other =
        cut.others().stream().filter(each -> !each.equals(leader)).findFirst().orElseThrow();
    String name = "cut " + leader + ", leader of s" + shard + ", from " + other;
    return new Fault.Cut(Partition.between(name, List.of(leader), List.of(other)), cut.length());
  }

  private ServerId leadingFewest(int choice) {
    // A node that is still starting leads nothing either, but no commit can be waiting for it.
    cluster.awaitReady(timeout);
    Collection<ServerId> leaders = leaders().values();
    List<ServerId> nodes =
        new ArrayList<>(cluster.servers().stream().filter(ServerId::isNode).toList());
    Collections.rotate(nodes, choice);
    return Collections.min(
        nodes, Comparator.comparingInt(node -> Collections.frequency(leaders, node)));
  }

  private ServerId systemLeader() {
    return Objects.requireNonNull(
        leaders("the system shard", shard -> shard == Topology.SYSTEM_SHARD)
            .get(Topology.SYSTEM_SHARD));
  }

  /// Returns the current leaders, ordered by shard; at least one.
  private Map<Integer, ServerId> leaders() {
    return leaders("a shard", _ -> true);
  }

  private Map<Integer, ServerId> leaders(String name, Predicate<Integer> awaited) {
    long deadline = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    Map<Integer, ServerId> leaders = cluster.leaders();
    while (leaders.keySet().stream().noneMatch(awaited)) {
      if (SystemClock.INSTANCE.monotonicNanos() >= deadline) {
        throw new IllegalStateException("no node says that it leads " + name);
      }
      LockSupport.parkNanos(POLL_NANOS);
      leaders = cluster.leaders();
    }
    return leaders;
  }

  /// Injects a fault and heals it. The processes run again when this returns, but need not serve
  /// yet.
  ///
  /// @return the effect, for the faults that measure it
  /// @throws IllegalStateException if the cluster has no network to disturb, or the machine refuses
  public Optional<String> inflict(Fault fault) throws InterruptedException {
    switch (aim(fault)) {
      case Fault.Kill kill -> kill(List.of(kill.server()), kill.down());
      case Fault.KillSome some -> kill(some.servers(), some.down());
      case Fault.KillAll all -> kill(cluster.servers(), all.down());
      case Fault.Wipe wipe -> {
        cluster.kill(wipe.server());
        cluster.erase(wipe.server());
        elapse(wipe.down());
        cluster.start(wipe.server());
        cluster.awaitReady(timeout);
        operator.replaceLost(wipe.server());
      }
      case Fault.PowerCut cut -> {
        cut.servers().forEach(cluster::kill);
        cut.servers().forEach(this::cutPower);
        elapse(cut.down());
        cut.servers().forEach(cluster::start);
      }
      case Fault.Clock clock -> {
        cluster.machine(clock.server()).clock(clock.ahead(), clock.tooFastPercent());
        elapse(clock.length());
        cluster.machine(clock.server()).clock(Duration.ZERO, 0);
      }
      case Fault.ClockLeap leap -> leap(leap);
      case Fault.Strobe strobe -> {
        Duration half = strobe.period().dividedBy(2);
        for (int i = 0; i < strobe.times(); i++) {
          cluster.machine(strobe.server()).clock(strobe.ahead(), 0);
          elapse(half);
          cluster.machine(strobe.server()).clock(Duration.ZERO, 0);
          elapse(half);
        }
      }
      case Fault.SlowDisk slow -> {
        cluster.machine(slow.server()).slowDisk(slow.each());
        elapse(slow.length());
        cluster.machine(slow.server()).slowDisk(Duration.ZERO);
      }
      case Fault.FullDisk full -> fillDisk(full);
      case Fault.Memory memory -> takeMemory(memory);
      case Fault.Damage damage -> {
        cluster.kill(damage.server());
        DataFiles.flipByte(cluster.data(damage.server()), damage.choice());
        cluster.start(damage.server());
        // Another fault meanwhile could cost the only good copies.
        cluster.awaitReady(timeout);
      }
      case Fault.OlderDisk older -> new OlderDisks(cluster, timeout).inflict(older);
      case Fault.ReadError error -> failReadsOfLeader(error);
      case Fault.LogReadError error -> readFaults.inLog(error.server(), error.choice());
      case Fault.TornTail torn -> {
        RandomGenerator random = Randomness.seeded(torn.seed());
        torn.servers().forEach(cluster::kill);
        torn.servers().forEach(this::cutPower);
        torn.servers().forEach(node -> TornTails.tear(cluster.data(node), random));
        torn.servers().forEach(cluster::start);
      }
      case Fault.Pause pause -> {
        cluster.pause(pause.server());
        elapse(pause.length());
        cluster.resume(pause.server());
      }
      case Fault.LateEntry late -> holdEntry(late);
      case Fault.Restart restart -> restart(restart.server());
      case Fault.DrainedRestart drained -> {
        cluster.awaitReady(timeout);
        operator.drain(drained.server());
        restart(drained.server());
        cluster.awaitReady(timeout);
        operator.undrain(drained.server());
      }
      case Fault.Transfer transfer -> {
        cluster.awaitReady(timeout);
        operator.transferLeaders(transfer.to());
      }
      case Fault.Backup _ -> {
        cluster.awaitReady(timeout);
        operator.backup();
      }
      case Fault.Reshard reshard -> {
        cluster.awaitReady(timeout);
        // Not in the common pool: the kill below needs that pool to observe the process's exit.
        CompletableFuture<Void> change =
            CompletableFuture.runAsync(operator::changeShards, Thread::startVirtualThread);
        elapse(reshard.after());
        kill(List.of(reshard.killed()), reshard.down());
        finished(change);
      }
      case Fault.Erase erase -> erase(erase);
      case Fault.Split split -> split(split);
      case Fault.Replication change -> changeReplication(change);
      case Fault.Roll roll -> {
        for (ServerId server : roll.servers()) {
          kill(List.of(server), roll.down());
        }
      }
      case Fault.PauseAndKill both -> {
        cluster.pause(both.paused());
        elapse(both.length().dividedBy(2));
        kill(List.of(both.killed()), both.length().dividedBy(2));
        cluster.resume(both.paused());
      }
      case Fault.Cut cut -> disorder(Network.Disorder.cutting(cut.partition().cut()), cut.length());
      case Fault.CutClients cut ->
          disorder(new Network.Disorder(Set.of(), Map.of(), Set.of(cut.router())), cut.length());
      case Fault.ClockAndCut both -> {
        cluster.machine(both.fast()).clock(both.ahead(), 0);
        disorder(Network.Disorder.cutting(both.partition().cut()), both.length());
        cluster.machine(both.fast()).clock(Duration.ZERO, 0);
      }
      case Fault.KillLeader _,
          Fault.CutAhead _,
          Fault.CutLeader _,
          Fault.CutLink _,
          Fault.Silence _ ->
          throw new IllegalStateException("not aimed: " + fault);
      case Fault.Flap flap -> {
        Duration half = flap.period().dividedBy(2);
        for (int i = 0; i < flap.times(); i++) {
          disorder(Network.Disorder.cutting(flap.partition().cut()), half);
          elapse(half);
        }
      }
      case Fault.Loss loss ->
          disorder(new Network.Disorder(Set.of(), loss.percent(), Set.of()), loss.length());
      case Fault.Delay delay ->
          slowdowns.delay(delay.nodes(), delay.least(), delay.jitter(), delay.length());
      case Fault.SlowLinks slow -> {
        return Optional.of(slowdowns.slowLinks(slow));
      }
      case Fault.Starve starve -> {
        return Optional.of(slowdowns.starve(starve));
      }
      case Fault.Spread spread -> {
        return Optional.of(spread(spread));
      }
      case Fault.KillJoining joining -> {
        return Optional.of(killJoining(joining));
      }
    }
    return Optional.empty();
  }

  private String killJoining(Fault.KillJoining fault) throws InterruptedException {
    // A node that is still being repaired may need the replicas that are about to be deleted.
    cluster.awaitReady(timeout);
    cluster.kill(fault.server());
    cluster.erase(fault.server());
    List<String> kills = new BootstrapKills(cluster, fault.seed(), timeout).join(fault.server());
    operator.replaceLost(fault.server());
    return String.join(", ", kills);
  }

  private String spread(Fault.Spread spread) throws InterruptedException {
    cluster.awaitReady(timeout);
    AtomicBoolean healed = new AtomicBoolean();
    List<String> routers = cluster.routerAddresses();
    CompletableFuture<String> moves =
        CompletableFuture.supplyAsync(
            () -> TableMoves.run(routers, spread, healed::get, timeout),
            Thread::startVirtualThread);
    try {
      elapse(spread.after());
      var _ = inflict(spread.meanwhile());
      cluster.awaitReady(timeout);
    } finally {
      healed.set(true);
    }
    finished(moves);
    return moves.join();
  }

  private void erase(Fault.Erase erase) throws InterruptedException {
    cluster.awaitReady(timeout);
    CompletableFuture<Void> command =
        CompletableFuture.runAsync(operator::erase, Thread::startVirtualThread);
    elapse(erase.after());
    kill(List.of(erase.killed()), erase.down());
    finished(command);
  }

  private void split(Fault.Split split) throws InterruptedException {
    cluster.awaitReady(timeout);
    operator.undoSplit();
    try (NodeViews views = new NodeViews(cluster)) {
      splitKills.awaitNoMoves(views, timeout);
      CompletableFuture<Void> command =
          CompletableFuture.runAsync(
              () -> operator.split(split.choice()), Thread::startVirtualThread);
      Optional<ClusterState> begun = splitKills.awaitSplit(views, command::isDone);
      if (begun.isPresent()) {
        splitKills.kill(views, begun.get(), split);
      }
      finished(command);
    }
  }

  private void changeReplication(Fault.Replication change) throws InterruptedException {
    for (boolean restore : List.of(false, true)) {
      cluster.awaitReady(timeout);
      int factor =
          restore ? operator.restoreReplication() : operator.changeReplication(change.up());
      elapse(change.after());
      kill(List.of(change.killed()), change.down());
      cluster.awaitReady(timeout);
      operator.awaitReplication(factor);
    }
  }

  private void failReadsOfLeader(Fault.ReadError error) {
    cluster.awaitReady(timeout);
    List<Map.Entry<Integer, ServerId>> leaders = List.copyOf(leaders().entrySet());
    Map.Entry<Integer, ServerId> led = leaders.get(error.choice() % leaders.size());
    if (!readFaults.hasTables(led.getValue(), led.getKey())) {
      // A graceful shutdown flushes the stores.
      restart(led.getValue());
      cluster.awaitReady(timeout);
      operator.transferLeader(led.getKey(), operator.node(led.getValue()));
    }
    readFaults.inTables(led.getValue(), led.getKey());
  }

  /// The logs lose all unsynced data, even where the file system has preserved some of it.
  private void cutPower(ServerId server) {
    if (server.isNode()) {
      cluster.disks().ifPresent(disks -> disks.cutPower(server));
    }
    cluster.machine(server).loseUnforced();
  }

  /// No entry is delayed unless a client writes to the shard.
  private void holdEntry(Fault.LateEntry late) throws InterruptedException {
    cluster.awaitReady(timeout);
    Map<Integer, ServerId> leaders = leaders();
    List<Integer> shards = leaders.keySet().stream().filter(shard -> shard > 0).toList();
    if (shards.isEmpty()) {
      return;
    }
    int shard = shards.get(late.choice() % shards.size());
    ServerId leader = leaders.getOrDefault(shard, ServerId.node(1));
    String first = operator.node(leader);

    Machine machine = cluster.machine(leader);
    machine.holdEntriesOf(shard);
    try {
      long deadline = SystemClock.INSTANCE.monotonicNanos() + WRITE_TIMEOUT.toNanos();
      while (!machine.holdsEntries() && SystemClock.INSTANCE.monotonicNanos() - deadline < 0) {
        LockSupport.parkNanos(POLL_NANOS);
      }
      // Kill the routers, so that the delayed write is not retried at the other leader.
      kill(cluster.servers().stream().filter(server -> !server.isNode()).toList(), Duration.ZERO);
      cluster.awaitReady(timeout);
      // A transfer would first log the shard's locks, and so wait behind the delayed entry.
      cluster.pause(leader);
      try {
        var _ = leaders("shard " + shard, led -> led == shard);
        elapse(late.away());
      } finally {
        cluster.resume(leader);
      }
      cluster.awaitReady(timeout);
      operator.transferLeader(shard, first);
    } finally {
      machine.letEntriesGo();
    }
  }

  /// A server that is short of memory may be slow to notice that it is back, or may exit.
  private void takeMemory(Fault.Memory memory) throws InterruptedException {
    ServerId server = memory.server();
    Machine machine = cluster.machine(server);
    machine.heapLeft((long) memory.megabytes() << 20);
    elapse(memory.length());
    machine.heapLeft(0);
    long deadline = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    while (!machine.hasWholeHeap() && cluster.state(server) != ClusterDriver.State.DOWN) {
      if (SystemClock.INSTANCE.monotonicNanos() - deadline >= 0) {
        throw new IllegalStateException(server + " stands still for lack of memory");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    cluster.revive(server);
  }

  private void leap(Fault.ClockLeap leap) throws InterruptedException {
    cluster.machine(leap.server()).clock(leap.ahead(), 0);
    elapse(leap.length());
    if (leap.restart()) {
      kill(List.of(leap.server()), Duration.ZERO);
      awaitComplaintAboutClock(leap.server());
      elapse(leap.length());
    }
    cluster.machine(leap.server()).clock(Duration.ZERO, 0);
  }

  /// A start may take longer than the fault, which the server would then never see.
  private void awaitComplaintAboutClock(ServerId server) {
    long deadline = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    while (!cluster.unready().getOrDefault(server, "").contains("wall clock")) {
      if (SystemClock.INSTANCE.monotonicNanos() - deadline >= 0) {
        throw new IllegalStateException(server + " does not say that its clock is wrong");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private void fillDisk(Fault.FullDisk full) throws InterruptedException {
    Disks disks =
        cluster
            .disks()
            .orElseThrow(() -> new IllegalStateException("the nodes have no disks of their own"));
    long end = SystemClock.INSTANCE.monotonicNanos() + full.length().toNanos();
    try {
      do {
        disks.fill(full.server());
        elapse(REFILL);
      } while (SystemClock.INSTANCE.monotonicNanos() < end);
    } finally {
      disks.free(full.server());
    }
    cluster.revive(full.server());
  }

  /// Waits for a command.
  ///
  /// @throws IllegalStateException with its output, if it has failed
  public static void finished(CompletableFuture<?> command) {
    try {
      command.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IllegalStateException failed ? failed : e;
    }
  }

  private void restart(ServerId server) {
    if (!cluster.stop(server, GRACE)) {
      log.atWarn().addKeyValue("server", server).log("did not end by itself");
    }
    cluster.start(server);
  }

  private void disorder(Network.Disorder disorder, Duration length) throws InterruptedException {
    Network network =
        cluster
            .network()
            .orElseThrow(() -> new IllegalStateException("this cluster's network is not ours"));
    try {
      network.setFaults(disorder);
      elapse(length);
    } finally {
      network.setFaults(Network.Disorder.NONE);
    }
  }

  private void kill(List<ServerId> servers, Duration down) throws InterruptedException {
    servers.forEach(cluster::kill);
    elapse(down);
    servers.forEach(cluster::start);
  }

  /// Lets real time pass. The duration is part of the fault, so there is no condition to wait for.
  static void elapse(Duration time) throws InterruptedException {
    new CountDownLatch(1).await(time.toMillis(), TimeUnit.MILLISECONDS);
  }
}
