package io.halcyon.chaos.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One loopback address in front of several servers, which behaves as a Kubernetes service does: a
/// new connection goes to a random ready server, and stays there even if that server is no longer
/// ready. If none is ready, it goes to any that accepts it. Thread-safe.
public final class LoadBalancer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LoadBalancer.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final int CONNECT_MILLIS = 2_000;
  private static final int BACKLOG = 128;

  /// A server behind the load balancer.
  ///
  /// @param address `host:port`
  /// @param readiness asks the server, and may block
  public record Target(String address, BooleanSupplier readiness) {}

  private final List<Target> targets;
  private final RandomGenerator random; // used only by the accepting thread
  private final ServerSocket listener;
  private final Set<Target> ready = ConcurrentHashMap.newKeySet();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closed = new CountDownLatch(1);

  /// Checks each target once, and starts listening.
  public LoadBalancer(List<Target> targets, RandomGenerator random) {
    this.targets = List.copyOf(targets);
    this.random = random;
    targets.forEach(this::check);
    try {
      listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    targets.forEach(target -> start(() -> keepChecking(target)));
    start(this::accept);
  }

  /// Returns its address, as `host:port`.
  public String address() {
    return listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
  }

  private static void start(Runnable body) {
    Thread.ofVirtual().name("chaos-load-balancer").start(body);
  }

  private void check(Target target) {
    if (target.readiness().getAsBoolean()) {
      ready.add(target);
    } else {
      ready.remove(target);
    }
  }

  private void keepChecking(Target target) {
    try {
      while (!closed.await(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        check(target);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        Set<Target> preferred = Set.copyOf(ready);
        List<Target> order = new ArrayList<>();
        for (Target target : targets) {
          order.add(random.nextInt(order.size() + 1), target);
        }
        order.sort(Comparator.comparing(target -> !preferred.contains(target)));
        start(() -> serve(client, order));
      } catch (IOException e) {
        ended(e);
      }
    }
  }

  private void serve(Socket client, List<Target> order) {
    for (Target target : order) {
      Socket server = new Socket();
      if (connect(server, target.address())) {
        start(() -> forward(server, client));
        forward(client, server);
        return;
      }
    }
    close(client);
  }

  private static boolean connect(Socket socket, String address) {
    int colon = address.lastIndexOf(':');
    int port = Integer.parseInt(address.substring(colon + 1));
    try {
      socket.connect(new InetSocketAddress(address.substring(0, colon), port), CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      ended(e);
      close(socket);
      return false;
    }
  }

  /// Copies one direction. Its end closes both.
  private void forward(Socket from, Socket to) {
    sockets.add(from);
    try (from;
        to) {
      to.setTcpNoDelay(true);
      if (closed.getCount() > 0) {
        from.getInputStream().transferTo(to.getOutputStream());
      }
    } catch (IOException e) {
      ended(e);
    } finally {
      sockets.remove(from);
    }
  }

  private static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      ended(e);
    }
  }

  /// Broken connections are expected during faults, and the client sees them too.
  private static void ended(IOException cause) {
    log.atDebug().addKeyValue("problem", cause.getMessage()).log("a connection has ended");
  }

  /// Stops listening, and closes every connection.
  @Override
  public void close() {
    closed.countDown();
    close(listener);
    sockets.forEach(LoadBalancer::close);
  }
}
