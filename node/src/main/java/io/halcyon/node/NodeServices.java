package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.node.membership.MembershipPort;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.rpc.AdminService;
import io.halcyon.node.rpc.NodeHistoryService;
import io.halcyon.node.rpc.ShardsService;
import io.halcyon.node.watch.WatchSink;
import io.halcyon.node.watch.WatchedKeys;
import io.halcyon.proto.internal.v1.ActivateRequest;
import io.halcyon.proto.internal.v1.ActivateResponse;
import io.halcyon.proto.internal.v1.CreateSystemReplicaRequest;
import io.halcyon.proto.internal.v1.HashReplicaRequest;
import io.halcyon.proto.internal.v1.HashReplicaResponse;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.internal.v1.LeaveRequest;
import io.halcyon.proto.internal.v1.LeaveResponse;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.internal.v1.RegisterResponse;
import io.halcyon.proto.internal.v1.RenewLeaseRequest;
import io.halcyon.proto.internal.v1.RenewLeaseResponse;
import io.halcyon.proto.v1.ClusterState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Implements the node's side of the gRPC services by delegating to its current incarnation.
/// Thread-safe.
final class NodeServices {
  private final Node node;
  private final NodeDirectory directory;
  private final IdentityResolver identityResolver;

  NodeServices(Node node, NodeDirectory directory, IdentityResolver identityResolver) {
    this.node = node;
    this.directory = directory;
    this.identityResolver = identityResolver;
  }

  private ActiveNode current() {
    return node.current()
        .orElseThrow(
            () -> new HalcyonException(new Failure.Unavailable("the node has no cluster yet")));
  }

  MembershipPort membership() {
    return new Membership();
  }

  ShardsService.Host shards() {
    return new Shards();
  }

  NodeHistoryService.Host history(ReplicaConfig config) {
    return new NodeHistoryHandler(
        node, this::current, shards()::replica, new NodePurge(directory), config);
  }

  AdminService.Host admin() {
    return new Administration(node, identityResolver, shards()::replica);
  }

  private final class Membership implements MembershipPort {
    @Override
    public HelloResponse hello(HelloRequest request) {
      try {
        HelloResponse hello = node.hello(identityResolver.identity());
        if (!request.getWantsState()) {
          return hello;
        }
        ClusterState known = view().current();
        return hello.toBuilder()
            .setState(known.getVersion() > 0 ? known : directory.state().orElse(known))
            .setHlc(node.clock().peek())
            .build();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public boolean invite(CreateSystemReplicaRequest request) {
      return node.bootstrap().invite(request);
    }

    @Override
    public RegisterResponse register(RegisterRequest request) {
      return current().systemLeader().register(request);
    }

    @Override
    public ActivateResponse activate(ActivateRequest request) {
      return current().systemLeader().activate(request);
    }

    @Override
    public RenewLeaseResponse renewLease(RenewLeaseRequest request) {
      RenewLeaseResponse response = current().systemLeader().renew(request);
      long known = request.getStateVersion();
      return known > 0 && known < view().current().getVersion()
          ? response.toBuilder().setState(view().updateFrom(known)).build()
          : response;
    }

    @Override
    public LeaveResponse leave(LeaveRequest request) {
      return current().systemLeader().leave(request);
    }

    @Override
    public ClusterView view() {
      return node.view();
    }
  }

  private final class Shards implements ShardsService.Host {
    @Override
    public Replica replica(int shard) {
      Replica replica = current().replicas().find(shard);
      if (replica == null) {
        throw new HalcyonException(new Failure.NotLeader(new ShardId(Math.max(0, shard)), null));
      }
      return replica;
    }

    @Override
    public void prepare(int shard, NodeId target) {
      ActiveNode active = current();
      if (!active.identity().node().equals(target)) {
        throw new HalcyonException(
            new Failure.Unavailable(
                "this is node " + active.identity().node() + ", not node " + target));
      }
      active.reconciler().prepare(new ShardId(shard));
    }

    @Override
    public MoveTokensResponse moveTokens(MoveTokensRequest request) {
      return current().tokenSteps().execute(replica(request.getShard()), request);
    }

    @Override
    public HashReplicaResponse hashReplica(HashReplicaRequest request) {
      return replica(request.getShard())
          .hashes()
          .advance(request.getIndex(), current().scrubber().bytesPerSecond());
    }

    @Override
    public Runnable watch(
        Replica replica, WatchedKeys watched, long afterTimestamp, WatchSink sink) {
      ActiveNode active = current();
      return node.watches().watch(replica, active.floor(), watched, afterTimestamp, sink);
    }

    @Override
    public Path checkpointDirectory(ShardId shard) throws IOException {
      Path outgoing = directory.outgoing();
      Files.createDirectories(outgoing);
      Path unique = Files.createTempDirectory(outgoing, shard + "-");
      // The store creates the directory itself.
      Files.delete(unique);
      return unique;
    }
  }
}
