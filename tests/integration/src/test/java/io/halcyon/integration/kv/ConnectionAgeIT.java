package io.halcyon.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlSession;
import io.halcyon.client.Transaction;
import io.halcyon.client.TransactionOptions;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchSpec;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.TestClusters;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Clients behind a load balancer move to a router that was added, and notice nothing of it.
class ConnectionAgeIT {
  private static final Duration AGE = Duration.ofSeconds(1);

  /// Forwards each new TCP connection to the router that is chosen at that moment.
  private static final class Balancer implements AutoCloseable {
    final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    final Map<Socket, Router> open = new ConcurrentHashMap<>();
    final AtomicInteger accepted = new AtomicInteger();
    volatile Router chosen;

    Balancer(Router first) throws IOException {
      chosen = first;
      Thread.ofVirtual().start(this::accept);
    }

    HalcyonClient client() {
      return HalcyonClient.builder()
          .addresses("127.0.0.1:" + socket.getLocalPort())
          .timeout(Duration.ofMinutes(1))
          .build();
    }

    private void accept() {
      try {
        while (true) {
          Socket client = socket.accept();
          Router router = chosen;
          int port = Integer.parseInt(router.grpcAddress().replaceFirst(".*:", ""));
          Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
          open.put(client, router);
          accepted.incrementAndGet();
          Thread.ofVirtual().start(() -> forward(client, server));
          Thread.ofVirtual().start(() -> forward(server, client));
        }
      } catch (IOException e) {
        assertThat(socket.isClosed()).as(e.toString()).isTrue();
      }
    }

    private void forward(Socket from, Socket to) {
      try (from;
          to) {
        to.setTcpNoDelay(true);
        from.getInputStream().transferTo(to.getOutputStream());
      } catch (IOException _) {
        // The other direction has closed both.
      } finally {
        open.remove(from);
      }
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Test
  void newCallsMoveToAnAddedRouterWhileOpenStreamsContinue() throws IOException {
    try (var cluster =
            TestClusters.ofShards(1)
                .routerSettings(config -> config.withConnectionAgeMax(AGE))
                .start();
        var balancer = new Balancer(cluster.router().process())) {
      Router added = cluster.addRouter(_ -> RouterConfig.DEFAULT).process();
      try (var client = balancer.client();
          Watch watch = client.watch(WatchSpec.key("slow"));
          Transaction slow = client.begin(TransactionOptions.DEFAULT);
          SqlSession session = client.sql().open()) {
        assertThat(watch.next()).isPresent();
        slow.put("slow", "1");
        session.update("SET application_name = 'kept'");
        SqlClient pooled = client.sql().with(SqlOptions.DEFAULT.with("application_name", "pooled"));
        assertThat(pooled.query("SELECT 1")).hasSize(1);
        int before = balancer.accepted.get();
        Eventually.holds(
            "connections are replaced",
            () -> works(client) && balancer.accepted.get() >= before + 4);

        slow.commit();
        assertThat(session.query("SHOW application_name").getFirst().getString(0))
            .isEqualTo("kept");
        assertThat(pooled.query("SHOW application_name").getFirst().getString(0))
            .isEqualTo("pooled");
        Eventually.holds(
            "the watch tells the commit", () -> !watch.next().orElseThrow().events().isEmpty());
      }

      try (var other = balancer.client()) {
        works(other);
        balancer.chosen = added;
        Eventually.holds(
            "all has moved",
            () -> works(other) && !balancer.open.containsValue(cluster.router().process()));
      }
    }
  }

  private static boolean works(HalcyonClient client) {
    client.put("a", "1");
    client.transact(transaction -> transaction.get("a"));
    assertThat(client.sql().query("SELECT 1")).hasSize(1);
    return true;
  }
}
