package io.halcyon.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ChannelsIT {
  /// With gRPC's own pauses so many attempts take six minutes.
  private static final int ATTEMPTS = 13;

  @Test
  @Timeout(60)
  void aServerThatStaysAwayIsDialledAsOftenAsAtFirst() throws IOException {
    try (EventLoops loops = EventLoops.start(1);
        ServerSocket away = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      away.setSoTimeout(20_000);
      ManagedChannel channel = Channels.open("127.0.0.1:" + away.getLocalPort(), loops);
      try {
        channel.getState(true);
        for (int i = 0; i < ATTEMPTS; i++) {
          away.accept().close();
        }
        assertThat(channel.getState(false)).isEqualTo(ConnectivityState.TRANSIENT_FAILURE);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
