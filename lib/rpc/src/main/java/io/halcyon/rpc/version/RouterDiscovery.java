package io.halcyon.rpc.version;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.version.FirstVersion;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RelayedQuestion;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RouterQuestion;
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
///
/// From 0.3.0 on a router reports its build with its name. An earlier one is recognized by its
/// response to a question that 0.2.0 answers and 0.1.0 rejects.
public final class RouterDiscovery {
  /// Longer than a node waits for a router's answer.
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(3);

  private static final RelayedQuestion QUESTION =
      RelayedQuestion.newBuilder()
          .setAsker(RouterName.newBuilder().setAddress("router discovery"))
          .setListRouters(true)
          .setQuestion(
              RouterQuestion.newBuilder()
                  .setGetAppliedSettings(RouterQuestion.GetAppliedSettings.getDefaultInstance())
                  .build()
                  .toByteString())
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
    return list.addAllRouters(routers(state, answers)).build();
  }

  static List<RouterStatus> routers(ClusterState state, List<RelayedAnswer> answers) {
    // A router that is moving to another node may be reported by both.
    Map<Long, RouterStatus> byId = new HashMap<>();
    List<String> watchers = new ArrayList<>();
    for (RelayedAnswer answer : answers) {
      RouterName name = answer.getRouter();
      if (name.getId() == 0) {
        watchers.add(name.getAddress());
      } else {
        byId.merge(
            name.getId(), status(answer), (one, other) -> one.getRelease().isEmpty() ? other : one);
      }
    }
    List<RouterStatus> routers = new ArrayList<>(byId.values());
    // Nodes of 0.1.0 watch the cluster state in the same way as its routers.
    if (state.getNodesList().stream().noneMatch(RouterDiscovery::watchesWithoutDeltas)) {
      for (String host : unmatched(watchers, routers)) {
        routers.add(Build.RELEASE_0_1.router(0, host).build());
      }
    }
    routers.sort(Comparator.comparing(RouterStatus::getAddress));
    return routers;
  }

  private static RouterStatus status(RelayedAnswer answer) {
    RouterName name = answer.getRouter();
    var status = RouterStatus.newBuilder().setId(name.getId()).setAddress(name.getAddress());
    if (!name.getRelease().isEmpty()) {
      return status
          .setRelease(name.getRelease())
          .setOldestLevel(name.getOldestLevel())
          .setNewestLevel(name.getNewestLevel())
          .build();
    }
    // A node that gives up waiting responds in the router's place, without the question's number.
    if (answer.getNumber() == 0) {
      return status.build();
    }
    Build build = answer.hasAnswer() ? Build.RELEASE_0_2 : Build.RELEASE_0_1;
    return build.router(name.getId(), name.getAddress()).build();
  }

  private static boolean watchesWithoutDeltas(NodeRecord node) {
    return ClusterVersions.mayRun(node) && node.getNewestLevel() < FirstVersion.SPLITS;
  }

  /// Returns the watchers that are left when each listed router of 0.1.0 has taken one, from its
  /// own host if there is one. A router that has refused the cluster version only watches.
  private static List<String> unmatched(List<String> watchers, List<RouterStatus> routers) {
    List<String> left = new ArrayList<>(watchers);
    int onOtherHosts = 0;
    for (RouterStatus router : routers) {
      if (router.getNewestLevel() < FirstVersion.SPLITS
          && !left.remove(router.getAddress().replaceFirst(":\\d+$", ""))) {
        onOtherHosts++;
      }
    }
    return left.subList(Math.min(onOtherHosts, left.size()), left.size());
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
