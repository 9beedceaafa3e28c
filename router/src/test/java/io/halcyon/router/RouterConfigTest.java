package io.halcyon.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.config.ConfigDocument;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.router.console.ConsoleConfig;
import io.halcyon.router.destination.DestinationsConfig;
import io.halcyon.router.dispatch.RetryConfig;
import io.halcyon.router.kv.AdmissionConfig;
import io.halcyon.router.kv.KvConfig;
import io.halcyon.router.kv.ScanConfig;
import io.halcyon.router.pgwire.PostgresConfig;
import io.halcyon.router.sql.DefaultIsolation;
import io.halcyon.router.sql.ReplicationConfig;
import io.halcyon.router.sql.SpreadConfig;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.router.transact.TransactionsConfig;
import io.halcyon.router.watch.WatchConfig;
import io.halcyon.rpc.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RouterConfigTest {
  @Test
  void defaultsListenOnLoopback() {
    assertThat(RouterConfig.DEFAULT.listen())
        .isEqualTo(new ListenConfig("127.0.0.1", 7400, 7480, 7432));
    assertThat(RouterConfig.DEFAULT.contacts()).containsExactly("127.0.0.1:7410");
  }

  @Test
  void aFileMayChangeEveryKey() {
    String file =
        """
        router:
          listen: {host: 0.0.0.0, grpc-port: 1, http-port: 2, postgres-port: 3}
          contacts: [a:1, b:2]
          connections-per-node: 2
          close-grace: 1s
          connection-age-max: 45s
          labels: {region: eu}
          trace-endpoint: http://127.0.0.1:4318/v1/traces
          trace-sample-ratio: 0.5
          destinations:
            locations: {b: "s3://b/p"}
            credential-files: {b: /c}
            key-files: {b: /k}
            endpoints: {b: "http://127.0.0.1:9"}
            regions: {b: r}
          audit-access: true
          console: {https-port: 42, slow-statement: 43ms}
          retry: {backoff-min: 2ms, backoff-max: 3ms, attempt-timeout: 4s, attempts-max: 5}
          admission: {operations-max: 6, bytes-max: 2000000, retry-after: 7ms, ingest-bytes-max: 0}
          kv:
            deadline-default: 8s
            deadline-max: 9s
            scan: {page-items-default: 10, page-items-max: 11, page-bytes-max: 70000, keys-max: 12}
          transactions:
            sessions-max: 20
            open-max: 21
            pipelined-max: 22
            writes-max: 23
            write-bytes-max: 24
            buffered-bytes-max: 25
            read-spans-max: 26
            restarts-max: 27
            idle-timeout: 28s
            lifetime: 29s
            read-lifetime: 2h
            hold-after: 39s
            retry-window: 30s
            staleness-max: 31s
            heartbeat: 32ms
            call-timeout: 33s
          watch:
            watches-max: 13
            feeds-max: 38
            buffer-bytes-max: 140000
            message-bytes-max: 15000
            slow-client-timeout: 16s
          tls:
            ca: ca.crt
            cert: router.crt
            key: router.key
            insecure: true
          postgres:
            enabled: false
            connections-max: 34
            message-bytes-max: 350000
            notification-bytes-max: 360000
            startup-timeout: 36s
            keep-alive: 37s
          sql:
            sessions-max: 37
            statement-bytes-max: 3800000
            memory-bytes-max: 4000000
            spill-directory: /var/tmp/halcyon
            spill-bytes-max: 41
            catalog-lease: 39s
            job-lease: 44s
            statistics: false
            default-isolation: Read Committed
            spread:
              table-bytes: 51
              group-bytes: 52
              key-rate: 53
              interval: 54s
              pause-max: 55s
            replication:
              slot-lease: 56s
              receiver-timeout: 57s
              retry-interval: 58s
        """;

    assertThat(
            ConfigLoader.of("router", RouterConfig.DEFAULT)
                .file("halcyon.yaml", file)
                .load()
                .value())
        .isEqualTo(
            new RouterConfig(
                new ListenConfig("0.0.0.0", 1, 2, 3),
                new TlsConfig(
                    Path.of("ca.crt"), Path.of("router.crt"), Path.of("router.key"), true),
                List.of("a:1", "b:2"),
                2,
                Duration.ofSeconds(1),
                new RetryConfig(
                    Duration.ofMillis(2), Duration.ofMillis(3), Duration.ofSeconds(4), 5),
                new AdmissionConfig(6, 2_000_000, Duration.ofMillis(7), 0),
                new KvConfig(
                    Duration.ofSeconds(8),
                    Duration.ofSeconds(9),
                    new ScanConfig(10, 11, 70_000, 12)),
                new TransactionsConfig(
                    20,
                    21,
                    22,
                    23,
                    24,
                    25,
                    26,
                    27,
                    Duration.ofSeconds(28),
                    Duration.ofSeconds(29),
                    Duration.ofHours(2),
                    Duration.ofSeconds(39),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(31),
                    Duration.ofMillis(32),
                    Duration.ofSeconds(33)),
                new WatchConfig(13, 38, 140_000, 15_000, Duration.ofSeconds(16)),
                new SqlConfig(
                    37,
                    3_800_000,
                    4_000_000,
                    Path.of("/var/tmp/halcyon"),
                    41,
                    Duration.ofSeconds(39),
                    Duration.ofSeconds(44),
                    false,
                    DefaultIsolation.READ_COMMITTED,
                    new SpreadConfig(51, 52, 53, Duration.ofSeconds(54), Duration.ofSeconds(55)),
                    new ReplicationConfig(
                        Duration.ofSeconds(56), Duration.ofSeconds(57), Duration.ofSeconds(58))),
                new PostgresConfig(
                    false, 34, 350_000, 360_000, Duration.ofSeconds(36), Duration.ofSeconds(37)),
                new ConsoleConfig(42, Duration.ofMillis(43)),
                true,
                Duration.ofSeconds(45),
                Map.of("region", "eu"),
                "http://127.0.0.1:4318/v1/traces",
                0.5,
                new DestinationsConfig(
                    Map.of("b", "s3://b/p"),
                    Map.of("b", "/c"),
                    Map.of("b", "/k"),
                    Map.of("b", "http://127.0.0.1:9"),
                    Map.of("b", "r"))));
  }

  @Test
  void everyKeyIsDescribed() {
    assertThat(ConfigDocument.markdown("router", RouterConfig.DEFAULT))
        .contains("`router.retry.attempt-timeout`")
        .contains("`router.kv.scan.page-items-max`");
  }

  @Test
  void namesTheKeyOfAWrongValue() {
    assertThatThrownBy(() -> new ListenConfig("", 1, 1, 1))
        .hasMessageContaining("router.listen.host");
    assertThatThrownBy(() -> new ListenConfig("h", 70_000, 1, 1))
        .hasMessageContaining("router.listen.grpc-port");
    assertThatThrownBy(() -> RouterConfig.DEFAULT.withContacts(List.of()))
        .hasMessageContaining("router.contacts");
    assertThatThrownBy(() ->
            ConfigLoader.of("router", RouterConfig.DEFAULT)
                .file("halcyon.yaml", "router: {audit-access: true}")
                .load())
        .hasMessageContaining("router.audit-access needs router.tls");
    assertThatThrownBy(
            () -> new RetryConfig(Duration.ZERO, Duration.ofMillis(1), Duration.ofSeconds(1), 1))
        .hasMessageContaining("router.retry.backoff-min");
    assertThatThrownBy(() -> new AdmissionConfig(0, 1 << 20, Duration.ZERO, 0))
        .hasMessageContaining("router.admission.operations-max");
    assertThatThrownBy(() -> new ScanConfig(10, 5, 1 << 20, 1))
        .hasMessageContaining("router.kv.scan.page-items-default");
    assertThatThrownBy(() -> new WatchConfig(0, 1, 1 << 20, 1 << 20, Duration.ofSeconds(1)))
        .hasMessageContaining("router.watch.watches-max");
  }
}
