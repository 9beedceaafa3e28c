package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.version.Finalization;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.rebalance.GroupLifecycle;
import io.halcyon.node.rebalance.RuleRecords;
import io.halcyon.node.rebalance.TokenMover;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.state.Placements;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Simulates the creation and removal of placement groups by the real {@link GroupLifecycle}, while
/// arbitrarily stale routers read and write. A call may fail before or after it takes effect. Any
/// other action may interleave with a call, including the work of another driver. Each shard is
/// modelled as an ownership record and a clock.
final class GroupSimulation implements TokenMover.Records {
  /// A mutation that omits one step of the protocol.
  enum Mutant {
    NO_FENCE("a scan missed a shard"),
    NO_BOUND("a write below a scan"),
    NO_RELEASE("two shards serve a token"),
    NO_INTENT_CHECK("an intent lost its transaction record"),
    /// New shards adopt the ring only from stale states, never from the last one.
    NO_LAST_INSTALL("liveness: a write was refused");

    final String violation;

    Mutant(String violation) {
      this.violation = violation;
    }
  }

  private static final class Shard {
    final int group;
    @Nullable Ring owned;
    long clock;
    boolean written;

    Shard(int group) {
      this.group = group;
    }

    long epoch() {
      return owned == null ? 0 : owned.epoch().value();
    }
  }

  /// An intent on the unpinned shard.
  private record Intent(int anchorShard, long millis) {}

  private static final long FAULTS_END_MILLIS = 1_600;

  /// A removal waits for the GC window and two polls, and then takes two steps.
  private static final int RECOVERY_ROUNDS = 20;

  private final Random random;
  private final @Nullable Mutant mutant;
  private final List<GroupLifecycle> idleDrivers = new ArrayList<>();
  private final List<ClusterState> states = new ArrayList<>();
  private final Map<Integer, ShardMap> maps = new HashMap<>();

  /// Includes deleted shards, whose nodes may not know of the deletion yet.
  private final Map<Integer, Shard> shards = new TreeMap<>();

  private @Nullable Intent intent;
  private long millis = 1_000;
  private long scannedAt;
  private boolean healed;

  GroupSimulation(long seed, @Nullable Mutant mutant) {
    this.random = new Random(seed);
    this.mutant = mutant;
    ClusterState.Builder first =
        ClusterState.newBuilder()
            .setVersion(1)
            .setLevel(Finalization.AFTER)
            .setRing(RingRecord.newBuilder().setEpoch(1).addTokens(0).addShards(1));
    first.addNodesBuilder().setId(1).setLiveness(NodeRecord.Liveness.ACTIVE);
    first.addShardsBuilder().setId(1).addReplicasBuilder().setNode(1);
    publish(first.build());
    Peers peers =
        (Peers)
            Proxy.newProxyInstance(
                Peers.class.getClassLoader(),
                new Class<?>[] {Peers.class},
                (_, _, arguments) ->
                    Objects.requireNonNull(arguments).length == 1
                        ? unreliably(this::report)
                        : unreliably(() -> own((MoveTokensRequest) arguments[1])));
    for (int i = 0; i < 3; i++) {
      idleDrivers.add(new GroupLifecycle(this, peers, () -> millis, Duration.ofMillis(5)));
    }
  }

  /// Runs the simulation and returns the number of deleted shards.
  int run() {
    while (millis < FAULTS_END_MILLIS) {
      step();
    }
    checkLiveness();
    return shards.size() - current().getShardsCount();
  }

  /// Requires that, without faults, one driver completes every creation and removal, and that a
  /// current router's requests then succeed.
  private void checkLiveness() {
    healed = true;
    intent = null;
    for (int round = 0; round < RECOVERY_ROUNDS; round++) {
      millis++;
      drive();
      install(current());
    }
    ShardMap map = map(states.size() - 1);
    for (PlacementRule rule : current().getPlacement().getRulesList()) {
      assertThat(rule.getPhase())
          .as("liveness: group %d is stuck", rule.getGroup())
          .isEqualTo(PlacementRule.Phase.ACTIVE);
      assertThat(write(map, rule.getGroup())).as(Mutant.NO_LAST_INSTALL.violation).isTrue();
    }
    assertThat(scan(map)).as("liveness: a scan was refused").isTrue();
  }

  private void step() {
    millis++;
    int group = 1 + random.nextInt(2);
    int seen = Math.max(0, states.size() - 1 - random.nextInt(3) * random.nextInt(4));
    try {
      switch (random.nextInt(12)) {
        case 0 ->
            request(
                ChangePlacementRequest.newBuilder()
                    .setDefine(
                        PlacementRule.newBuilder()
                            .setGroup(group)
                            .setName("r" + group + random.nextInt(4))));
        case 1 -> request(ChangePlacementRequest.newBuilder().setDropGroup(group));
        case 2, 3 -> install(states.get(seen));
        case 4, 5 -> scan(map(seen));
        case 6, 7 -> write(map(seen), group);
        case 8 -> intent = random.nextInt(3) == 0 ? null : intent;
        default -> drive();
      }
    } catch (HalcyonException e) {
      assertThat(e.failure()).isInstanceOfAny(Failure.Invalid.class, Failure.Unavailable.class);
    }
  }

  private void request(ChangePlacementRequest.Builder request) {
    change(state -> RuleRecords.changed(state, request.build(), millis));
  }

  private void drive() {
    if (!idleDrivers.isEmpty()) {
      GroupLifecycle driver = idleDrivers.removeLast();
      try {
        driver.create();
        driver.remove();
      } finally {
        idleDrivers.add(driver);
      }
    }
  }

  private ShardMap map(int version) {
    return maps.computeIfAbsent(
        version,
        _ -> {
          ClusterView view = new ClusterView();
          view.accept(states.get(version));
          return view.current();
        });
  }

  private Shard shard(int id) {
    return Objects.requireNonNull(shards.get(id));
  }

  private void install(ClusterState seen) {
    if (mutant == Mutant.NO_LAST_INSTALL && seen.getVersion() == current().getVersion()) {
      return;
    }
    for (ShardRecord record : seen.getShardsList()) {
      Shard shard = shard(record.getId());
      if (shard.epoch() == 0
          && record.getOwnedEpoch() == 0
          && seen.getRing().getShardsList().contains(record.getId())) {
        shard.clock =
            mutant == Mutant.NO_BOUND ? 0 : Placements.rule(seen, shard.group).getMinHlc();
        shard.owned = RingCodec.parse(seen.getRing()).at(new Epoch(1));
      }
    }
  }

  /// Reads all keys, as a backup does, and returns whether the shards served the scan.
  private boolean scan(ShardMap map) {
    List<Integer> asked = map.shardsOf(new byte[0], null);
    if (asked.stream().allMatch(id -> shard(id).epoch() == map.ownedEpoch(id))) {
      scannedAt = millis;
      asked.forEach(id -> shard(id).clock = millis);
      assertThat(Set.copyOf(current().getRing().getShardsList()))
          .as(Mutant.NO_FENCE.violation)
          .allMatch(id -> asked.contains(id) || !shard(id).written);
      return true;
    }
    return false;
  }

  /// Returns whether a shard accepted the write.
  private boolean write(ShardMap map, int group) {
    long token = PlacementGroups.token(group, random.nextLong());
    List<Integer> serving =
        Lists.filter(
            List.copyOf(shards.keySet()),
            id -> {
              Ring owned = shard(id).owned;
              return owned != null && owned.ownerIdOf(token) == id;
            });
    assertThat(serving).as(Mutant.NO_RELEASE.violation).hasSizeLessThan(2);
    int id = map.ownerOf(token);
    if (serving.contains(id)
        && Placements.rule(current(), group).getPhase() == PlacementRule.Phase.ACTIVE) {
      assertThat(shard(id).group).isEqualTo(group);
      assertThat(shard(id).clock + 1).as(Mutant.NO_BOUND.violation).isGreaterThan(scannedAt);
      shard(id).written = true;
      intent = intent == null ? new Intent(id, millis) : intent;
      return true;
    }
    return false;
  }

  private MoveTokensResponse own(MoveTokensRequest request) {
    Shard shard = shard(request.getShard());
    if (request.getRing().getEpoch() < shard.epoch()) {
      throw new HalcyonException(new Failure.Invalid("overtaken"));
    }
    if (mutant != (shard.group == 0 ? Mutant.NO_FENCE : Mutant.NO_RELEASE)) {
      shard.owned = RingCodec.parse(request.getRing());
    }
    MoveTokensResponse.Builder response = MoveTokensResponse.newBuilder();
    response.getTermsBuilder().setBound(shard.clock);
    return response.build();
  }

  private GetClusterResponse report() {
    long age = intent == null || mutant == Mutant.NO_INTENT_CHECK ? 0 : millis - intent.millis();
    GetClusterResponse.Builder report = GetClusterResponse.newBuilder();
    shards
        .keySet()
        .forEach(id ->
            report
                .addReplicasBuilder()
                .setShard(id)
                .setNode(1)
                .setLeaderNode(1)
                .setTerm(1)
                .setOldestIntentMillis(id == 1 ? age : 0));
    return report.build();
  }

  private <T> T unreliably(Supplier<T> call) {
    disturb();
    T answer = call.get();
    disturb();
    return answer;
  }

  private void disturb() {
    for (int steps = random.nextInt(12) == 0 ? random.nextInt(40) : 0;
        steps > 0 && millis < FAULTS_END_MILLIS;
        steps--) {
      step();
    }
    if (!healed && random.nextInt(12) == 0) {
      throw new HalcyonException(new Failure.Unavailable("no answer"));
    }
  }

  @Override
  public ClusterState current() {
    return states.getLast();
  }

  @Override
  public ClusterState change(UnaryOperator<ClusterState> change) {
    return unreliably(() -> {
      ClusterState after = change.apply(current());
      if (!after.equals(current())) {
        publish(after.toBuilder().setVersion(after.getVersion() + 1).build());
      }
      return current();
    });
  }

  private void publish(ClusterState state) {
    states.add(state);
    state
        .getShardsList()
        .forEach(record -> shards.putIfAbsent(record.getId(), new Shard(record.getGroup())));
    if (intent != null) {
      assertThat(state.getRing().getShardsList())
          .as(Mutant.NO_INTENT_CHECK.violation)
          .contains(intent.anchorShard());
    }
  }
}
