package io.halcyon.testcontainers;

import io.halcyon.client.HalcyonClient;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/// One node with a router in a container, without TLS or passwords.
///
/// ```java
/// try (var halcyon = new HalcyonContainer("halcyon")) {
///   halcyon.start();
///   halcyon.client().put("greeting", "hello");
/// }
/// ```
public final class HalcyonContainer extends GenericContainer<HalcyonContainer> {
  private static final int GRPC_PORT = 7400;
  private static final int POSTGRES_PORT = 7432;
  private static final int HTTP_PORT = 7480;
  private static final String DATABASE = "halcyon";
  private static final String USER = "halcyon";
  private static final Duration STARTUP_MAX = Duration.ofMinutes(2);

  private @Nullable HalcyonClient client; // guarded by this

  /// @param image the name of an image built from Halcyon's Dockerfile
  public HalcyonContainer(String image) {
    this(DockerImageName.parse(image));
  }

  public HalcyonContainer(DockerImageName image) {
    super(image);
    setCommand(
        "node",
        "--with-router",
        "--node.rpc-listen=127.0.0.1:7410",
        "--node.membership.join=127.0.0.1:7410",
        "--node.membership.bootstrap-nodes=1",
        "--node.membership.replication=1",
        "--router.listen.host=0.0.0.0",
        "--router.tls.insecure=true");
    // Several shards, so that tests exercise two-phase commit.
    addEnv("HALCYON_NODE_MEMBERSHIP_SHARDS", "3");
    addExposedPorts(GRPC_PORT, POSTGRES_PORT, HTTP_PORT);
    setWaitStrategy(Wait.forHttp("/readyz").forPort(HTTP_PORT).withStartupTimeout(STARTUP_MAX));
  }

  /// Sets the isolation level of SQL transactions that name none. Call it before the start.
  ///
  /// @param level `serializable` (the default), `repeatable-read` or `read-committed`
  /// @throws IllegalArgumentException if it is none of these
  public HalcyonContainer withDefaultIsolation(String level) {
    // The router would refuse it too, but the caller would see only a container that has exited.
    if (!level.matches("(?i)serializable|repeatable[-_ ]read|read[-_ ]committed")) {
      throw new IllegalArgumentException(
          "the default isolation is not one of serializable, repeatable-read, read-committed: "
              + level);
    }
    return withEnv("HALCYON_ROUTER_SQL_DEFAULT_ISOLATION", level);
  }

  /// Returns a client that all callers share; stopping the container closes it.
  ///
  /// @throws IllegalStateException if the container has not been started
  public synchronized HalcyonClient client() {
    HalcyonClient open = client;
    if (open == null) {
      open = HalcyonClient.connect(getRouterAddress());
      client = open;
    }
    return open;
  }

  /// Returns `host:port` for `HalcyonClient.connect` and other gRPC clients.
  public String getRouterAddress() {
    return address(GRPC_PORT);
  }

  /// Returns `host:port` of the console, the metrics and the health checks.
  public String getHttpAddress() {
    return address(HTTP_PORT);
  }

  /// Returns a URL for PostgreSQL's JDBC driver, which the application provides. It names the user.
  public String getJdbcUrl() {
    return "jdbc:postgresql://" + address(POSTGRES_PORT) + "/" + DATABASE + "?user=" + USER;
  }

  public String getUsername() {
    return USER;
  }

  /// Returns an empty password: a router without TLS asks for none.
  public String getPassword() {
    return "";
  }

  private String address(int port) {
    int mapped = getMappedPort(port);
    String host = getHost();
    boolean bareIpv6 = host.contains(":") && !host.startsWith("[");
    return (bareIpv6 ? "[" + host + "]" : host) + ":" + mapped;
  }

  @Override
  public void stop() {
    try {
      closeClient();
    } finally {
      super.stop();
    }
  }

  private synchronized void closeClient() {
    HalcyonClient open = client;
    client = null;
    if (open != null) {
      open.close();
    }
  }
}
