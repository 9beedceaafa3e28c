package io.halcyon.integration.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.router.RouterConfig;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.txn.participant.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// The audit of reads and writes.
class AccessAuditIT {
  private static RouterConfig audited(RouterConfig config) {
    return ConfigLoader.of("router", config)
        .file("test", "router: {audit-access: true}")
        .load()
        .value();
  }

  /// Uses data as `alice`, with and without the right to.
  private static void use(EmbeddedCluster cluster) throws IOException {
    SqlClient sql = cluster.client().sql();
    sql.update("CREATE TABLE orders (id int PRIMARY KEY, note text)");
    sql.update("CREATE TABLE copied AS TABLE orders");
    sql.update("CREATE USER alice PASSWORD 'a'");
    sql.update("GRANT INSERT ON orders TO alice");
    sql.update("GRANT SELECT ON copied TO alice");
    sql.update("GRANT WRITE ON KEYS 'carts/' TO alice");
    Path authority = cluster.directory().resolve("certificates").resolve("ca.crt");
    try (HalcyonClient alice =
        HalcyonClient.builder()
            .addresses(cluster.routerAddress())
            .timeout(Duration.ofMinutes(2))
            .tls(Tls.client(PemFiles.trusting(authority), new Login("alice", "a")))
            .build()) {
      alice.sql().update("INSERT INTO orders VALUES (1, 'confidential')");
      assertThatThrownBy(() -> alice.sql().query("SELECT * FROM orders")).isNotNull();
      List<Request> sent = new CopyOnWriteArrayList<>();
      cluster
          .router()
          .observe(request -> {
            sent.add(request);
            return _ -> {};
          });
      assertThat(alice.sql().query("SELECT * FROM copied")).isEmpty();
      assertThat(sent)
          .as("read without a coordinator")
          .anyMatch(request -> request instanceof Request.Read read && read.reader() == null);
      alice.put("carts/4711", "confidential");
      assertThatThrownBy(() -> alice.get("salaries/bob")).isNotNull();
    }
  }

  private static String text(ILoggingEvent event) {
    return event.getKeyValuePairs().stream()
        .map(pair -> pair.key + "=" + pair.value)
        .collect(Collectors.joining(" "));
  }

  @Test
  void tellsWhoHasUsedWhatAndNoData() throws IOException {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger audit = (Logger) LoggerFactory.getLogger("halcyon.audit");
    audit.addAppender(lines);
    try {
      try (EmbeddedCluster cluster =
          Halcyon.cluster(1).shards(1).tls().routerSettings(AccessAuditIT::audited).start()) {
        use(cluster);
      }
      List<String> told =
          lines.list.stream()
              .filter(event -> event.getMessage().equals("data used"))
              .map(AccessAuditIT::text)
              .toList();

      String alice = "user=alice from=127.0.0.1 did=";
      assertThat(told)
          .anyMatch(line -> line.startsWith(alice + "SELECT object=public.copied allowed=true"))
          .anyMatch(line -> line.startsWith(alice + "INSERT object=public.orders allowed=true"))
          .anyMatch(line -> line.startsWith(alice + "SELECT object=public.orders allowed=false"))
          .anyMatch(line -> line.startsWith(alice + "WRITE object=keys 'carts/' allowed=true"))
          .anyMatch(line -> line.startsWith(alice + "READ object=keys 'salaries/' allowed=false"))
          .noneMatch(line -> line.contains("confidential") || line.contains("4711"));
      assertThat(lines.list.stream().map(AccessAuditIT::text))
          .anyMatch(line -> line.contains("did=CREATE TABLE AS") && line.contains("copied"));
    } finally {
      audit.detachAppender(lines);
    }
  }
}
