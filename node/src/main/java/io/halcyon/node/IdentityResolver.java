package io.halcyon.node;

import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.node.identity.NodeIdentity;
import io.halcyon.node.membership.Bootstrap;
import io.halcyon.node.membership.MembershipConfig;
import io.halcyon.proto.v1.ClockStatus;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.rpc.AddressBook;
import io.halcyon.rpc.clock.ClockWatch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Determines who a node is before it joins its cluster: from its directory, by bootstrapping the
/// cluster, or by registering with it. It also tells the node's {@link ClockWatch} what is known so
/// far, because the node may not register or join until its clock has been checked.
///
/// Thread-safe; {@link #find} blocks.
final class IdentityResolver {
  private final MembershipConfig config;
  private final NodeDirectory directory;
  private final NodeClock clocks;
  private final ClusterView view;
  private final AddressBook book;
  private volatile @Nullable NodeIdentity known;
  private volatile ClusterState saved = ClusterState.getDefaultInstance();

  IdentityResolver(
      MembershipConfig config,
      NodeDirectory directory,
      NodeClock clocks,
      ClusterView view,
      AddressBook book) {
    this.config = config;
    this.directory = directory;
    this.clocks = clocks;
    this.view = view;
    this.book = book;
  }

  /// Returns the node's identity, once its clock is safe to use.
  ///
  /// @param registration obtains an id for a node that does not bootstrap its cluster
  NodeIdentity find(Bootstrap bootstrap, ClockWatch clockWatch, NodeRegistration registration)
      throws IOException, InterruptedException {
    NodeIdentity identity = directory.identity().orElse(null);
    if (identity == null) {
      identity = bootstrap.find().identity();
    }
    known = identity;
    // Not published in the view yet: routers that contact this node would take it for the latest
    // state.
    saved = directory.state().orElse(saved);
    book.update(saved);
    clockWatch.start();
    clocks.awaitUsable();
    if (identity == null) {
      identity = registration.register();
      known = identity;
    }
    return identity;
  }

  /// Returns the cluster state that {@link #find} has read from the directory.
  ClusterState savedState() {
    return saved;
  }

  /// Returns the node's identity, even before it has joined; empty while it has none.
  Optional<NodeIdentity> identity() throws IOException {
    NodeIdentity identity = known;
    return identity == null ? directory.identity() : Optional.of(identity);
  }

  /// Returns the node's clock problem, if any, in the form shown to operators.
  Optional<ClockStatus> clockStatus() {
    return Optional.ofNullable(known)
        .flatMap(identity ->
            clocks.problem().map(problem -> ClockWatch.status(identity.node().value(), problem)));
  }

  /// @param active returns whether the node is an active member and holds its liveness lease
  ClockWatch.Host clockHost(String rpcAddress, BooleanSupplier active) {
    return new ClockHost(rpcAddress, active);
  }

  /// Exposes the node to its {@link ClockWatch}.
  private final class ClockHost implements ClockWatch.Host {
    private final String rpcAddress;
    private final BooleanSupplier active;

    ClockHost(String rpcAddress, BooleanSupplier active) {
      this.rpcAddress = rpcAddress;
      this.active = active;
    }

    @Override
    public ClusterState state() {
      ClusterState latest = view.current();
      return latest.getNodesCount() == 0 ? saved : latest;
    }

    @Override
    public List<String> contacts() {
      return config.join();
    }

    @Override
    public long ownId() {
      NodeIdentity identity = known;
      return identity == null ? 0 : identity.node().value();
    }

    @Override
    public String ownAddress() {
      return rpcAddress;
    }

    /// A node whose time differs from the cluster's gets no liveness lease.
    @Override
    public boolean wantsRoutineChecks() {
      return !active.getAsBoolean();
    }

    @Override
    public void checked() {
      clocks.onCompared();
    }
  }
}
