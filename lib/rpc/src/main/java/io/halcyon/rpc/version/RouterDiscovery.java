package io.halcyon.rpc.version;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RelayedQuestion;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RoutersGrpc;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.proto.v1.RouterStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Finds the routers of a cluster and their builds. The cluster state does not list routers, so
/// this asks every active node for those that are connected to it.
public final class RouterDiscovery {
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(3);

  private static final RelayedQuestion QUESTION =
      RelayedQuestion.newBuilder()
          .setAsker(RouterName.newBuilder().setAddress("router discovery"))
          .setListRouters(true)
          .build();

  private RouterDiscovery() {}

  /// Returns the routers, ordered by address. Blocks for three seconds at most.
  ///
  /// @param channels returns the channel to a node's address
  public static RouterList discover(
      ClusterState state, Function<String, ? extends Channel> channels) {
    Map<Long, NodeCall> calls = new LinkedHashMap<>();
    for (NodeRecord node : state.getNodesList()) {
      if (node.getLiveness() == NodeRecord.Liveness.ACTIVE) {
        NodeCall call = new NodeCall();
        calls.put(node.getId(), call);
        RoutersGrpc.newStub(channels.apply(node.getRpcAddress()))
            .withDeadlineAfter(NODE_TIMEOUT)
            .ask(QUESTION, call);
      }
    }
    RouterList.Builder list = RouterList.newBuilder();
    List<RelayedAnswer> answers = new ArrayList<>();
    calls.forEach((node, call) ->
        call.result.join().ifPresentOrElse(answers::addAll, () -> list.addSilentNodes(node)));
    return list.addAllRouters(routers(answers)).build();
  }

  static List<RouterStatus> routers(List<RelayedAnswer> answers) {
    // A router that is moving to another node may be reported by both.
    Map<Long, RouterStatus> byId = new HashMap<>();
    for (RelayedAnswer answer : answers) {
      RouterName name = answer.getRouter();
      byId.put(
          name.getId(),
          RouterStatus.newBuilder()
              .setId(name.getId())
              .setAddress(name.getAddress())
              .setRelease(name.getRelease())
              .setOldestLevel(name.getOldestLevel())
              .setNewestLevel(name.getNewestLevel())
              .build());
    }
    return byId.values().stream().sorted(Comparator.comparing(RouterStatus::getAddress)).toList();
  }

  /// Collects the responses of one node. The result is empty if the call fails.
  private static final class NodeCall implements StreamObserver<RelayedAnswer> {
    private final List<RelayedAnswer> answers = new ArrayList<>();
    private final CompletableFuture<Optional<List<RelayedAnswer>>> result =
        new CompletableFuture<>();

    @Override
    public void onNext(RelayedAnswer answer) {
      answers.add(answer);
    }

    @Override
    public void onError(Throwable failure) {
      result.complete(Optional.empty());
    }

    @Override
    public void onCompleted() {
      result.complete(Optional.of(answers));
    }
  }
}
