package io.halcyon.simulation;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.ShardId;
import io.halcyon.simulation.SystemReplica.Status;
import io.halcyon.txn.floor.Floor;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.liveness.JoinHandshake;
import io.halcyon.txn.liveness.JoinHandshake.Effect;
import io.halcyon.txn.liveness.JoinHandshake.Input;
import io.halcyon.txn.member.MemberTable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Drives a node's side of rule C3: joining, the member table and the liveness lease.
final class Membership {
  private final SimulatedCluster cluster;
  private final NodeProcess node;
  private final JoinHandshake handshake = new JoinHandshake();
  private final Map<Incarnation, Long> repliedHlc = new HashMap<>();
  private @Nullable Incarnation incarnation;
  private long incarnationAttempt;
  private final Set<Incarnation> lastRound = new HashSet<>();
  private long round;
  private long repliedMax;
  private @Nullable Floor floor;
  private @Nullable MemberTable table;

  Membership(SimulatedCluster cluster, NodeProcess node) {
    this.cluster = cluster;
    this.node = node;
  }

  void start() {
    run(handshake.step(new Input.Start()));
    node.every(60, () -> run(handshake.step(new Input.Tick())));
    node.every(60, this::renew);
    node.every(200, this::publish);
  }

  boolean active() {
    return handshake.active()
        || (cluster.hasMutation(ProtocolMutation.SERVE_WHILE_JOINING) && handshake.self() != null);
  }

  @Nullable Incarnation self() {
    return handshake.self();
  }

  @Nullable Floor floor() {
    return floor;
  }

  /// Records another node's clock reading from a received message.
  void heard(@Nullable Incarnation sender, long hlc) {
    Floor own = floor;
    if (own != null && sender != null) {
      own.recordClock(sender, hlc);
    }
  }

  String describe() {
    Floor own = floor;
    long clock = node.hlc().peek();
    return (active() ? " active " : " joining ")
        + self()
        + " waits for "
        + handshake.waitingFor()
        + " clock leads by "
        + node.hlc().leadMillis()
        + " ms, not heard of at it: "
        + (own == null ? "-" : own.lagging(clock));
  }

  private void run(List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Register register -> register(register.attempt());
        case Effect.Begin begin -> begin(begin);
        case Effect.Introduce introduce -> introduce(introduce);
        case Effect.MergeHlc merge -> {
          node.hlc().merge(merge.hlc());
          heard(merge.member(), merge.hlc());
          lastRound.add(merge.member());
          repliedMax = Math.max(repliedMax, merge.hlc());
        }
        case Effect.Activate activate -> activate(activate.self());
        case Effect.Serve serve -> cluster.trace(node.id(), "serves as " + serve.self());
        case Effect.StopServing _ -> node.liveness().lost();
      }
    }
  }

  private void register(long attempt) {
    Incarnation known = incarnation;
    Incarnation newcomer =
        known != null && incarnationAttempt == attempt ? known : node.machine().nextIncarnation();
    incarnation = newcomer;
    incarnationAttempt = attempt;
    toSystem((leader, replica) ->
        replica.register(
            newcomer,
            members -> {
              Grantors grantors = replica.grantors();
              leader.send(
                  node.machine(),
                  own -> {
                    if (own == node) {
                      members.ifPresent(_ -> node.lease().start(grantors));
                      input(
                          members
                              .<Input>map(set -> new Input.Registered(attempt, newcomer, set))
                              .orElse(new Input.Refused(attempt)));
                    }
                  });
            }));
  }

  private void begin(Effect.Begin begin) {
    Floor fresh = new Floor(begin.self());
    MemberTable members = new MemberTable(begin.self(), fresh);
    floor = fresh;
    table = members;
    repliedHlc.clear();
    lastRound.clear();
    repliedMax = 0;
    for (Incarnation member : SimulatedCluster.sorted(begin.members())) {
      run(members, new MemberTable.Input.Registered(member));
    }
    if (cluster.hasMutation(ProtocolMutation.NO_INTRODUCTIONS)) {
      begin.members().forEach(member -> input(new Input.Down(member)));
    }
  }

  private void introduce(Effect.Introduce introduce) {
    if (introduce.round() != round) {
      round = introduce.round();
      lastRound.clear();
    }
    Long before = repliedHlc.get(introduce.member());
    if (before != null && cluster.hasMutation(ProtocolMutation.NO_SECOND_ROUND)) {
      node.later(() ->
          input(
              new Input.Introduced(
                  introduce.self(), introduce.round(), introduce.member(), before)));
      return;
    }
    long hlc = node.hlc().tick();
    node.send(
        cluster.machine(introduce.member().node()),
        member -> member.membership().introduced(introduce, hlc, node.machine()));
  }

  /// Handles an introduction at an existing member.
  private void introduced(Effect.Introduce introduce, long hlc, Machine newcomer) {
    MemberTable members = table;
    Incarnation self = handshake.self();
    if (members == null || self == null) {
      return;
    }
    if (cluster.hasMutation(ProtocolMutation.FLOOR_IGNORES_JOINING)) {
      reply(introduce, self, newcomer);
      return;
    }
    for (MemberTable.Effect effect :
        members.step(new MemberTable.Input.Introduced(introduce.self(), hlc))) {
      switch (effect) {
        case MemberTable.Effect.MergeHlc merge -> {
          if (!node.hlc().merge(merge.hlc())) {
            return;
          }
        }
        case MemberTable.Effect.ReplyIntroduction _ ->
            node.later(() -> reply(introduce, self, newcomer));
        case MemberTable.Effect.RefuseIntroduction _, MemberTable.Effect.Left _ -> {}
        case MemberTable.Effect.SelfDown _ -> selfDown();
      }
    }
  }

  private void reply(Effect.Introduce introduce, Incarnation self, Machine newcomer) {
    long replied = node.hlc().peek();
    node.send(
        newcomer,
        own -> {
          if (introduce.self().equals(own.membership().self())) {
            own.membership().repliedHlc.put(self, replied);
          }
          own.membership()
              .input(new Input.Introduced(introduce.self(), introduce.round(), self, replied));
        });
  }

  private void activate(Incarnation self) {
    if (!cluster.oracle().gone(self)) {
      cluster.floorOracle().introduced(self, lastRound, repliedMax);
    }
    toSystem((leader, replica) ->
        replica.activate(
            self,
            active ->
                leader.send(
                    node.machine(),
                    own ->
                        own.membership()
                            .input(active ? new Input.Activated(self) : new Input.Down(self)))));
  }

  private void renew() {
    Incarnation self = handshake.self();
    if (self == null) {
      return;
    }
    boolean counts = active();
    long token = counts ? node.liveness().requestSent(now()) : 0;
    long epoch = node.lease().acknowledgedEpoch();
    toSystem((leader, replica) -> {
      replica.acknowledged(self.node(), epoch);
      replica.renew(
          self,
          granted ->
              leader.send(
                  node.machine(),
                  own -> {
                    if (own == node) {
                      answered(self, token, granted);
                    }
                  }));
    });
  }

  private void answered(Incarnation self, long token, boolean granted) {
    if (!granted) {
      input(new Input.Down(self));
    } else if (token != 0) {
      boolean late = cluster.hasMutation(ProtocolMutation.LEASE_FROM_REPLY);
      long counted = late && self.equals(self()) ? node.liveness().requestSent(now()) : token;
      node.liveness().granted(counted, cluster.settings().leaseNanos());
    }
  }

  /// Broadcasts the state that this node's replica of the system shard has applied.
  void publish() {
    SystemReplica replica = node.system();
    if (replica != null) {
      List<SystemReplica.Member> state = replica.state();
      Grantors grantors = replica.grantors();
      for (Machine other : cluster.machines()) {
        node.send(other, receiver -> receiver.membership().learn(state));
        if (grantors.enabled()) {
          // The cluster state feed carries no clock.
          cluster.network().send(node.id(), other, receiver -> receiver.lease().adopt(grantors));
        }
      }
    }
  }

  private void learn(List<SystemReplica.Member> state) {
    if (cluster.floorMode() == FloorMode.UPGRADE
        && cluster.faultsActive()
        && active()
        && state.stream().anyMatch(member -> member.status() == Status.JOINING)
        && cluster.scheduler().chance(0.9)) {
      return; // dropped, so that joining depends on the introductions
    }
    for (SystemReplica.Member member : state) {
      Incarnation named = member.incarnation();
      boolean down = member.status() == Status.DOWN;
      for (Incarnation waited : SimulatedCluster.sorted(handshake.waitingFor())) {
        boolean superseded = waited.node().equals(named.node()) && waited.number() < named.number();
        if (superseded || (down && waited.equals(named))) {
          input(new Input.Down(waited));
        }
      }
      MemberTable members = table;
      MemberTable.Input news = news(named, member.status());
      if (members != null && news != null) {
        run(members, news);
      }
      Floor own = floor;
      if (own != null && !down && !named.node().equals(node.id())) {
        cluster.floorOracle().learned(own, named);
      }
    }
  }

  private MemberTable.@Nullable Input news(Incarnation named, Status status) {
    if (status == Status.DOWN) {
      return new MemberTable.Input.DeclaredDown(named);
    }
    boolean shy =
        cluster.hasMutation(ProtocolMutation.ONLY_INTRODUCTIONS)
            || (cluster.hasMutation(ProtocolMutation.FLOOR_IGNORES_JOINING)
                && status == Status.JOINING);
    if (!shy) {
      return new MemberTable.Input.Registered(named);
    }
    long older = named.number() - 1;
    return older == 0
        ? null
        : new MemberTable.Input.DeclaredDown(new Incarnation(named.node(), older));
  }

  private void run(MemberTable members, MemberTable.Input input) {
    for (MemberTable.Effect effect : members.step(input)) {
      switch (effect) {
        case MemberTable.Effect.SelfDown _ -> selfDown();
        case MemberTable.Effect.Left _,
            MemberTable.Effect.MergeHlc _,
            MemberTable.Effect.ReplyIntroduction _,
            MemberTable.Effect.RefuseIntroduction _ -> {}
      }
    }
  }

  private void selfDown() {
    Incarnation self = handshake.self();
    if (self != null) {
      cluster.trace(node.id(), "down as " + self);
      input(new Input.Down(self));
    }
  }

  private void input(Input input) {
    if (input instanceof Input.Down(Incarnation down)) {
      lastRound.remove(down);
    }
    run(handshake.step(input));
  }

  /// Sends a request to a node that believes it leads the system shard, or to a random voter. A
  /// non-leader does not respond.
  private void toSystem(SystemRequest request) {
    node.send(
        cluster.machine(cluster.route(ShardId.SYSTEM)),
        leader -> {
          SystemReplica replica = leader.system();
          if (replica != null) {
            request.ask(leader, replica);
          }
        });
  }

  private interface SystemRequest {
    void ask(NodeProcess leader, SystemReplica replica);
  }

  private long now() {
    return node.machine().clock().monotonicNanos();
  }
}
