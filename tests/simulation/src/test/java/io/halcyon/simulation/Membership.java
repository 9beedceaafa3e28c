package io.halcyon.simulation;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.ShardId;
import io.halcyon.simulation.SystemReplica.Status;
import io.halcyon.txn.floor.Grantors;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Drives a node's side of rule C3, as `node.membership.JoinDriver` and `node.liveness.LeaseKeeper`
/// do: joining and the liveness lease.
final class Membership {
  private final SimulatedCluster cluster;
  private final NodeProcess node;

  private @Nullable Incarnation incarnation;
  private boolean registered;
  private boolean active;

  Membership(SimulatedCluster cluster, NodeProcess node) {
    this.cluster = cluster;
    this.node = node;
  }

  void start() {
    join();
    node.every(60, this::join);
    node.every(60, this::renew);
    node.every(200, this::publish);
  }

  boolean active() {
    return active;
  }

  /// Returns the registered incarnation, joining or active; null while there is none.
  @Nullable Incarnation self() {
    return registered ? incarnation : null;
  }

  String describe() {
    return (active ? " active " : " joining ")
        + self()
        + " clock leads by "
        + node.hlc().leadMillis()
        + " ms";
  }

  /// Sends the request that joining waits for, if there is one.
  private void join() {
    Incarnation known = incarnation;
    Incarnation self = known == null ? node.machine().nextIncarnation() : known;
    incarnation = self;
    if (!registered) {
      register(self);
    } else if (!active) {
      activate(self);
    }
  }

  private void register(Incarnation self) {
    toSystem((leader, replica) ->
        replica.register(
            self,
            accepted -> {
              Grantors grantors = replica.grantors();
              leader.send(
                  node.machine(), own -> own.membership().registered(self, accepted, grantors));
            }));
  }

  private void registered(Incarnation self, boolean accepted, Grantors grantors) {
    if (!accepted) {
      ended(self);
    } else if (self.equals(incarnation) && !registered) {
      node.lease().start(grantors);
      registered = true;
      join();
    }
  }

  private void activate(Incarnation self) {
    toSystem((leader, replica) ->
        replica.activate(
            self,
            accepted ->
                leader.send(node.machine(), own -> own.membership().activated(self, accepted))));
  }

  private void activated(Incarnation self, boolean accepted) {
    if (!accepted) {
      ended(self);
    } else if (self.equals(incarnation) && !active) {
      active = true;
      cluster.trace(node.id(), "serves as " + self);
    }
  }

  /// Joins again if this is the current incarnation.
  private void ended(Incarnation which) {
    if (which.equals(incarnation)) {
      cluster.trace(node.id(), "down as " + which);
      node.liveness().lost();
      incarnation = null;
      registered = false;
      active = false;
      join();
    }
  }

  private void renew() {
    Incarnation self = self();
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
      ended(self);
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
        // The cluster state feed carries no clock.
        cluster.network().send(node.id(), other, receiver -> receiver.lease().adopt(grantors));
      }
    }
  }

  private void learn(List<SystemReplica.Member> state) {
    state.stream()
        .filter(member -> member.status() == Status.DOWN)
        .forEach(member -> ended(member.incarnation()));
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
