package io.halcyon.simulation;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.simulation.LogEntry.Effect;
import io.halcyon.simulation.LogEntry.Payload;
import io.halcyon.txn.floor.GrantorChange;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.liveness.LeaseAuthority;
import io.halcyon.txn.liveness.MemberHealth;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// One replica of the system shard. It holds the replicated member set and, as leader, the liveness
/// leases.
final class SystemReplica implements RaftMember.Listener {
  /// The membership status of an incarnation.
  enum Status {
    JOINING,
    ACTIVE,
    DOWN
  }

  /// The newest incarnation of a node.
  record Member(Incarnation incarnation, Status status) {}

  private final SimulatedCluster cluster;
  private final NodeProcess node;
  private final RaftMember raft;
  private final LeaseAuthority authority;
  private final Map<NodeId, Member> members = new TreeMap<>();
  private final GrantorChange change = new GrantorChange();
  private Grantors grantors;
  private long term;
  private boolean ready;
  private long arrivedNanos;
  private long electedNanos;

  SystemReplica(SimulatedCluster cluster, NodeProcess node, RaftMember raft) {
    this.cluster = cluster;
    this.node = node;
    this.raft = raft;
    Settings settings = cluster.settings();
    this.authority = new LeaseAuthority(settings.leaseNanos(), settings.marginNanos());
    this.arrivedNanos = now();
    this.grantors = cluster.firstGrantors();
    node.every(40, this::declare);
    node.every(40, this::changeGrantors);
  }

  @Override
  public void applied(long index, LogEntry entry, boolean effective) {
    if (!effective) {
      return;
    }
    switch (entry.payload().effect()) {
      case Effect.Nothing _,
          Effect.Write _,
          Effect.Changes _,
          Effect.Ruled _,
          Effect.Taken _,
          Effect.Locks _,
          Effect.Closed _,
          Effect.Split _,
          Effect.Checkpoint _,
          Effect.Discarded _,
          Effect.Readmitted _,
          Effect.Purged _ -> {}
      case Effect.SetGrantors set -> {
        if (set.grantors().epoch() == grantors.epoch() + 1) {
          grantors = set.grantors();
          cluster.floorOracle().committed(grantors);
        }
      }
      case Effect.Register register -> register(register.member());
      case Effect.Activate activate -> activate(activate.member());
      case Effect.DeclareDown down -> down.members().forEach(this::down);
    }
    if (!(entry.payload().effect() instanceof Effect.Nothing)) {
      node.later(() -> node.membership().publish());
    }
    cluster.oracle().membership(members.values(), index);
    if (entry.term() == term) {
      ready = true;
    }
  }

  @Override
  public void leaderReady(long leaderTerm) {
    term = leaderTerm;
    ready = false;
    long now = now();
    boolean waits = !cluster.hasMutation(ProtocolMutation.NO_WAIT_AFTER_ELECTION);
    long longAgo = now - cluster.settings().leaseNanos() - cluster.settings().marginNanos();
    electedNanos = waits ? now : longAgo;
    authority.leadershipGained(waits ? arrivedNanos : longAgo, electedNanos);
    raft.propose(new Payload(term, 0, new Effect.Nothing()), null);
  }

  @Override
  public void entriesArrived() {
    if (!cluster.hasMutation(ProtocolMutation.ARRIVALS_NOT_NOTED)) {
      arrivedNanos = now();
    }
  }

  @Override
  public void leadershipLost() {
    term = 0;
    ready = false;
    authority.leadershipLost();
  }

  /// Registers an incarnation. `reply` gets false if it is refused.
  void register(Incarnation newcomer, Consumer<Boolean> reply) {
    if (!ready) {
      return;
    }
    Member known = members.get(newcomer.node());
    boolean older =
        known != null
            && (known.incarnation().number() > newcomer.number()
                || (known.incarnation().equals(newcomer) && known.status() == Status.DOWN));
    if (older) {
      reply.accept(false);
      return;
    }
    authority.renewed(newcomer, now());
    propose(
        new Effect.Register(newcomer),
        () -> {
          if (standing(newcomer)) {
            reply.accept(true);
          }
        });
  }

  /// Activates an incarnation if it is still registered. `reply` gets whether it was.
  void activate(Incarnation joining, Consumer<Boolean> reply) {
    if (ready) {
      propose(new Effect.Activate(joining), () -> reply.accept(standing(joining)));
    }
  }

  /// Extends a lease. `reply` gets false if the incarnation is down.
  void renew(Incarnation member, Consumer<Boolean> reply) {
    if (cluster.hasMutation(ProtocolMutation.GRANT_WITHOUT_ENTRY)
        && term != 0
        && standing(member)) {
      if (authority.renewed(member, now())) {
        reply.accept(true);
      }
      return;
    }
    if (!ready) {
      return;
    }
    if (!standing(member)) {
      if (members.containsKey(member.node())) {
        reply.accept(false);
      }
      return;
    }
    if (authority.renewed(member, now())) {
      propose(new Effect.Nothing(), () -> reply.accept(standing(member)));
    }
  }

  /// Returns the member set that this replica has applied.
  List<Member> state() {
    return List.copyOf(members.values());
  }

  Grantors grantors() {
    return grantors;
  }

  void acknowledged(NodeId from, long epoch) {
    change.acknowledged(from, epoch);
  }

  /// Completes a change of grantors, or begins one to any set of members.
  private void changeGrantors() {
    if (!ready || !node.member()) {
      return;
    }
    List<NodeId> live =
        members.values().stream()
            .filter(member -> member.status() != Status.DOWN)
            .map(member -> member.incarnation().node())
            .toList();
    if (grantors.joint()) {
      if (change.mayComplete(grantors)
          || cluster.hasMutation(ProtocolMutation.CHANGE_NOT_ACKNOWLEDGED)) {
        propose(new Effect.SetGrantors(grantors.completed(node.hlc().tick())), () -> {});
      }
    } else if (cluster.faultsActive() && cluster.scheduler().chance(0.12)) {
      List<NodeId> target = live.stream().filter(_ -> cluster.scheduler().chance(0.6)).toList();
      if (!target.isEmpty()) {
        Grantors next =
            cluster.hasMutation(ProtocolMutation.NO_JOINT_CONFIGURATION)
                ? new Grantors(grantors.epoch() + 1, target, List.of(), node.hlc().tick())
                : grantors.changingTo(target);
        cluster.floorOracle().proposed(next);
        propose(new Effect.SetGrantors(next), () -> {});
      }
    }
  }

  private void declare() {
    if (!ready) {
      return;
    }
    Set<Incarnation> standing = new HashSet<>();
    members.values().stream()
        .filter(member -> member.status() != Status.DOWN)
        .forEach(member -> standing.add(member.incarnation()));
    List<Incarnation> expired = authority.expired(standing, this::vitality, now());
    if (!expired.isEmpty()) {
      long looked = term;
      boolean restamped = cluster.hasMutation(ProtocolMutation.EVALUATED_IN_TERM_OF_PROPOSAL);
      node.later(
          () -> propose(restamped ? term : looked, new Effect.DeclareDown(expired), () -> {}));
    }
  }

  /// Returns a guess, often wrong, of the member's state, as a broken connection would suggest. It
  /// matters only for one lease after the election, and is drawn only then, because each random
  /// draw changes what a seed replays.
  private MemberHealth vitality(Incarnation member) {
    long wait = cluster.settings().leaseNanos() + cluster.settings().marginNanos();
    return now() - electedNanos < wait
            && cluster.scheduler().between(0, 4) < cluster.scheduler().nanos(1)
        ? MemberHealth.DEAD
        : MemberHealth.SILENT;
  }

  private void propose(Effect effect, Runnable applied) {
    propose(term, effect, applied);
  }

  private void propose(long evaluatedTerm, Effect effect, Runnable applied) {
    node.later(() ->
        raft.propose(
            new Payload(evaluatedTerm, 0, effect),
            result -> {
              if (result.applied()) {
                applied.run();
              }
            }));
  }

  private boolean standing(Incarnation member) {
    Member known = members.get(member.node());
    return known != null && known.incarnation().equals(member) && known.status() != Status.DOWN;
  }

  private void register(Incarnation newcomer) {
    Member known = members.get(newcomer.node());
    if (known == null || known.incarnation().number() < newcomer.number()) {
      members.put(newcomer.node(), new Member(newcomer, Status.JOINING));
    }
  }

  private void activate(Incarnation joining) {
    boolean stands =
        cluster.hasMutation(ProtocolMutation.UNCONDITIONAL_ACTIVATION)
            ? members.containsKey(joining.node())
            : standing(joining);
    if (stands) {
      members.put(joining.node(), new Member(joining, Status.ACTIVE));
    }
  }

  private void down(Incarnation member) {
    if (standing(member)) {
      cluster.trace(node.id(), "declares down " + member);
      members.put(member.node(), new Member(member, Status.DOWN));
    }
  }

  private long now() {
    return node.hlc().physical().monotonicNanos();
  }
}
