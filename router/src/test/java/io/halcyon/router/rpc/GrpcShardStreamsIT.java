package io.halcyon.router.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.internal.v1.ShardsGrpc;
import io.halcyon.proto.internal.v1.WatchShardRequest;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.watch.ShardStreams;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.RpcServer;
import io.halcyon.rpc.RpcServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GrpcShardStreamsIT {
  private static final int STREAMS = 32;
  private static final int MESSAGE_BYTES = 16 << 10;
  private static final WatchResponse MESSAGE =
      WatchResponse.newBuilder()
          .addEvents(WatchEvent.newBuilder().setValue(ByteString.copyFrom(new byte[MESSAGE_BYTES])))
          .build();

  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger received = new AtomicInteger();

  /// Sends a message whenever the last one has left the node.
  private final class EndlessBacklog extends ShardsGrpc.ShardsImplBase {
    @Override
    public void watchShard(WatchShardRequest request, StreamObserver<WatchResponse> responses) {
      var stream = (ServerCallStreamObserver<WatchResponse>) responses;
      stream.setOnReadyThreshold(1);
      stream.setOnReadyHandler(() -> {
        while (stream.isReady()) {
          sent.addAndGet(request.getShard() < STREAMS ? 1 : 0);
          stream.onNext(MESSAGE);
        }
      });
    }
  }

  private final class Counter implements ShardStreams.Listener {
    @Override
    public void message(WatchResponse message) {
      received.incrementAndGet();
    }

    @Override
    public void ended(Failure failure) {
      // Closing the channels ends every stream.
    }
  }

  @Test
  void aStreamThatIsNotReadBuffersAboutOneMessage() throws IOException {
    try (EventLoops loops = EventLoops.start(1);
        RpcServer server =
            RpcServer.builder(
                    RpcServerConfig.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                    loops)
                .service(new EndlessBacklog().bindService())
                .start();
        NodeChannels channels = new NodeChannels(loops)) {
      ShardStreams streams = new GrpcShardStreams(channels);
      String address = "127.0.0.1:" + server.port();
      var request = WatchShardRequest.newBuilder().setMessageBytes(MESSAGE_BYTES);
      for (int shard = 0; shard < STREAMS; shard++) {
        var _ = streams.open(address, request.setShard(shard).build(), new Counter());
      }

      // The streams take turns on the connection, so the others have filled their windows by then.
      streams.open(address, request.setShard(STREAMS).build(), new Counter()).request(100);
      Eventually.holds("the stream that is read goes on", () -> received.get() == 100);

      assertThat(sent).hasValueBetween(STREAMS, 2 * STREAMS);
    }
  }
}
