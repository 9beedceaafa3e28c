package io.halcyon.router.pgwire;

import static jdk.net.ExtendedSocketOptions.TCP_KEEPCOUNT;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPINTERVAL;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/// Enables TCP keepalive to detect that a client's machine is gone. The protocol has no heartbeat,
/// so the session would otherwise hold its advisory locks and its connection slot forever.
final class KeepAlive {
  static final int PROBES = 3;

  private KeepAlive() {}

  /// @param silence the idle time before the first probe; all probes together take as long again.
  ///   The system's defaults apply where these options are not supported.
  static void probe(Socket socket, Duration silence) throws IOException {
    socket.setKeepAlive(true);
    if (socket
        .supportedOptions()
        .containsAll(List.of(TCP_KEEPIDLE, TCP_KEEPINTERVAL, TCP_KEEPCOUNT))) {
      int seconds = (int) silence.toSeconds();
      socket.setOption(TCP_KEEPIDLE, seconds);
      socket.setOption(TCP_KEEPINTERVAL, seconds / PROBES);
      socket.setOption(TCP_KEEPCOUNT, PROBES);
    }
  }
}
