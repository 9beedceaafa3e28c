package io.halcyon.router.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RelayedQuestion;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.internal.v1.RoutersGrpc;
import io.halcyon.router.peers.PeerRouters;
import io.halcyon.router.shardmap.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Sends a request to the peer routers through all active nodes. Each router holds a relay stream
/// to one of those nodes, or is moving there from a lost node, which counts as unresponsive.
record GrpcPeerRouters(
    NodeChannels channels, ClusterView view, LostNodes lostNodes, Supplier<RouterName> sender)
    implements PeerRouters {
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(3);

  @Override
  public Responses broadcast(RouterQuestion question, Predicate<RouterAnswer> enough) {
    List<String> nodes = view.current().activeAddresses();
    if (nodes.isEmpty()) {
      return new Responses(List.of(), List.of("any node"));
    }
    List<String> lost = lostNodes.recent(nodes);
    RelayedQuestion relayed =
        RelayedQuestion.newBuilder()
            .setAsker(sender.get())
            .setQuestion(question.toByteString())
            .build();
    ResponseCollector collector = new ResponseCollector(nodes.size(), enough);
    for (String node : nodes) {
      ClientCall<RelayedQuestion, RelayedAnswer> call =
          channels
              .to(node)
              .newCall(
                  RoutersGrpc.getAskMethod(), CallOptions.DEFAULT.withDeadlineAfter(NODE_TIMEOUT));
      call.start(collector.from(node), new Metadata());
      call.request(Integer.MAX_VALUE);
      call.sendMessage(relayed);
      call.halfClose();
    }
    Responses responses = collector.result.join();
    if (!responses.unresponsive().isEmpty()) {
      // The unresponsive node may be the one that supplies the view, which would then never show it
      // as down.
      view.refresh();
    }
    List<String> unresponsive = new ArrayList<>(responses.unresponsive());
    lost.forEach(node -> unresponsive.add("node " + node));
    return new Responses(responses.responses(), unresponsive);
  }

  /// Collects the responses to one request. Guarded by its own lock.
  private static final class ResponseCollector {
    private final CompletableFuture<Responses> result = new CompletableFuture<>();
    private final Predicate<RouterAnswer> enough;
    // Keyed by router id, because a router that is switching nodes may receive the request from
    // both.
    private final Map<Long, RouterAnswer> answers = new HashMap<>();
    private final Map<Long, String> unresponsiveRouters = new HashMap<>();
    private final List<String> unresponsiveNodes = new ArrayList<>();
    private int open;

    ResponseCollector(int nodes, Predicate<RouterAnswer> enough) {
      this.open = nodes;
      this.enough = enough;
    }

    ClientCall.Listener<RelayedAnswer> from(String node) {
      return new ClientCall.Listener<>() {
        @Override
        public void onMessage(RelayedAnswer answer) {
          onResponse(answer);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
          onCallClosed(node, status);
        }
      };
    }

    private synchronized void onResponse(RelayedAnswer relayed) {
      RouterName router = relayed.getRouter();
      if (!relayed.hasAnswer()) {
        unresponsiveRouters.put(router.getId(), "router " + router.getAddress());
        return;
      }
      RouterAnswer answer;
      try {
        answer = RouterAnswer.parseFrom(relayed.getAnswer());
      } catch (InvalidProtocolBufferException e) {
        // Ends the call, so that its node counts as unresponsive.
        throw new HalcyonException(new Failure.Internal("a router's answer is malformed"), e);
      }
      answers.put(router.getId(), answer);
      if (enough.test(answer)) {
        finish();
      }
    }

    private synchronized void onCallClosed(String node, Status status) {
      if (!status.isOk()) {
        unresponsiveNodes.add("node " + node);
      }
      if (--open == 0) {
        finish();
      }
    }

    private void finish() {
      unresponsiveRouters.keySet().removeAll(answers.keySet());
      List<String> silent = new ArrayList<>(unresponsiveRouters.values());
      silent.addAll(unresponsiveNodes);
      result.complete(new Responses(List.copyOf(answers.values()), silent));
    }
  }
}
