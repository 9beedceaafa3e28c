package io.halcyon.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServingChannelsIT {
  private static RpcServer start(EventLoops loops) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return RpcServer.builder(RpcServerConfig.at(address), loops).start();
  }

  @Test
  void routersThatDoNotServeAreUsedOnlyIfNoneDoes() throws IOException {
    try (EventLoops loops = EventLoops.start(1);
        RpcServer first = start(loops);
        RpcServer second = start(loops);
        var channels =
            new ServingChannels(
                Endpoints.plain(
                    List.of("127.0.0.1:" + first.port(), "127.0.0.1:" + second.port())))) {
      first.serving(false);
      Eventually.holds(
          "only the second is used",
          () -> {
            channels.onFailure();
            return channels.serving().equals(List.of(channels.all().get(1)));
          });

      second.serving(false);
      channels.onFailure();
      assertThat(channels.serving()).isEqualTo(channels.all());
    }
  }
}
