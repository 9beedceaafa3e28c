package io.halcyon.router.pgwire;

import static jdk.net.ExtendedSocketOptions.TCP_KEEPCOUNT;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPINTERVAL;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/// Has TCP find out that a client's machine is gone. The protocol has no heartbeat, so that its
/// session would stay for ever, with its advisory locks and its place.
final class KeepAlive {
  static final int PROBES = 3;

  private KeepAlive() {}

  /// @param silence before the first probe; all of them take as long again. Where that cannot be
  ///   said, the system's own times hold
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
