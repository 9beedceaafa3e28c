package io.halcyon.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoadBalancerTest {
  /// Answers each byte with its name.
  private static final class Server implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private volatile boolean ready = true;

    Server(char name) throws IOException {
      Thread.startVirtualThread(() -> accept(name));
    }

    private void accept(char name) {
      try {
        while (true) {
          Socket socket = listener.accept();
          Thread.startVirtualThread(() -> answer(socket, name));
        }
      } catch (IOException e) {
        assertThat(listener.isClosed()).as(e.toString()).isTrue();
      }
    }

    private static void answer(Socket socket, char name) {
      try (socket) {
        while (socket.getInputStream().read() >= 0) {
          socket.getOutputStream().write(name);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    LoadBalancer.Target target() {
      String host = listener.getInetAddress().getHostAddress();
      return new LoadBalancer.Target(host + ":" + listener.getLocalPort(), () -> ready);
    }

    @Override
    public void close() throws IOException {
      listener.close();
    }
  }

  private static LoadBalancer inFrontOf(Server a, Server b) {
    return new LoadBalancer(List.of(a.target(), b.target()), Randomness.seeded(1));
  }

  private static Socket connect(LoadBalancer balancer) throws IOException {
    String address = balancer.address();
    int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }

  private static char ask(Socket socket) throws IOException {
    socket.getOutputStream().write('?');
    return (char) socket.getInputStream().read();
  }

  /// Returns the servers that twenty new connections reach.
  private static Set<Character> reached(LoadBalancer balancer) {
    return IntStream.range(0, 20)
        .mapToObj(_ -> {
          try (Socket socket = connect(balancer)) {
            return ask(socket);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        })
        .collect(Collectors.toSet());
  }

  @Test
  void connectionsAreSpreadOverTheReadyServers() throws IOException {
    try (var a = new Server('a');
        var b = new Server('b');
        var balancer = inFrontOf(a, b)) {
      assertThat(reached(balancer)).containsExactlyInAnyOrder('a', 'b');
    }
  }

  @Test
  void onlyNewConnectionsAvoidAServerThatIsNoLongerReady() throws IOException {
    try (var a = new Server('a');
        var b = new Server('b')) {
      b.ready = false;
      try (var balancer = inFrontOf(a, b);
          Socket old = connect(balancer)) {
        assertThat(ask(old)).isEqualTo('a');

        a.ready = false;
        b.ready = true;

        Eventually.holds("only b is reached", () -> reached(balancer).equals(Set.of('b')));
        assertThat(ask(old)).isEqualTo('a');
      }
    }
  }

  @Test
  void closingEndsItsConnections() throws IOException {
    try (var a = new Server('a');
        var b = new Server('b')) {
      Socket socket;
      try (var balancer = inFrontOf(a, b)) {
        socket = connect(balancer);
        assertThat(ask(socket)).isIn('a', 'b');
      }
      try (socket) {
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }
  }
}
