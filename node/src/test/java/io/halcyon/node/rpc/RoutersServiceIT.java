package io.halcyon.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RelayedQuestion;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RoutersGrpc;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.RpcServer;
import io.halcyon.rpc.RpcServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class RoutersServiceIT {
  private final List<Runnable> afterMove = new CopyOnWriteArrayList<>();

  @Test
  void aRouterWhoseStreamHasBrokenIsSilentForAWhileButOneThatHasStoppedIsGone() throws IOException {
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (EventLoops loops = EventLoops.start(1);
        RpcServer server =
            RpcServer.builder(RpcServerConfig.at(anyPort), loops)
                .blocking(new RoutersService(new OpenStreams(), afterMove::add).bindService())
                .start()) {
      ManagedChannel channel = Channels.open("127.0.0.1:" + server.port(), loops);
      try {
        var moving = attend(channel, 1);
        var stopping = attend(channel, 2);
        Eventually.holds("both attend", () -> ask(channel, true).size() == 2);

        moving.cancel("the connection broke", null);
        stopping.halfClose();
        Eventually.holds("both have left", () -> ask(channel, true).isEmpty());
        assertThat(ask(channel, false))
            .containsExactly(RelayedAnswer.newBuilder().setRouter(name(1)).build());

        Eventually.holds("both streams have ended", () -> afterMove.size() >= 2);
        afterMove.forEach(Runnable::run);
        assertThat(ask(channel, false)).isEmpty();
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static RouterName name(long id) {
    return RouterName.newBuilder().setId(id).build();
  }

  private static ClientCall<?, ?> attend(ManagedChannel channel, long id) {
    var call = channel.newCall(RoutersGrpc.getAttendMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(RelayedAnswer.newBuilder().setRouter(name(id)).build());
    return call;
  }

  private static List<RelayedAnswer> ask(ManagedChannel channel, boolean namesOnly) {
    List<RelayedAnswer> answers = new ArrayList<>();
    RoutersGrpc.newBlockingStub(channel)
        .ask(RelayedQuestion.newBuilder().setListRouters(namesOnly).build())
        .forEachRemaining(answers::add);
    return answers;
  }
}
