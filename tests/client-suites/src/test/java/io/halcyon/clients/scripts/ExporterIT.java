package io.halcyon.clients.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.rpc.FreePorts;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Scrapes Debian's `prometheus-postgres-exporter`, which must be on the path.
@Tag("environment")
@Timeout(300)
class ExporterIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  @Test
  void scrapesWithoutAnError(@TempDir Path directory) throws Exception {
    String address = "127.0.0.1:" + FreePorts.take();
    Path log = directory.resolve("exporter.log");
    ProcessBuilder builder =
        new ProcessBuilder("prometheus-postgres-exporter", "--web.listen-address=" + address)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder
        .environment()
        .put(
            "DATA_SOURCE_NAME",
            "postgresql://%s@%s:%s/%s?sslmode=disable"
                .formatted(CLUSTER.user(), CLUSTER.host(), CLUSTER.port(), CLUSTER.database()));
    Process exporter = builder.start();
    List<String> metrics;
    try {
      metrics = scrape(exporter, address).lines().filter(line -> line.startsWith("pg_")).toList();
    } finally {
      exporter.destroyForcibly().waitFor();
    }

    assertThat(Files.readString(log)).doesNotContain("level=error", "err=", "panic");
    assertThat(metrics).contains("pg_up 1", "pg_exporter_last_scrape_error 0");
    assertThat(metrics)
        .filteredOn(line -> line.startsWith("pg_scrape_collector_success"))
        .isNotEmpty()
        .allMatch(line -> line.endsWith(" 1"));
    for (String name :
        List.of(
            "stat_database_numbackends",
            "stat_database_xact_commit",
            "stat_activity_count",
            "settings_max_connections")) {
      assertThat(metrics).as(name).anyMatch(line -> line.matches("pg_" + name + "\\{.*} [1-9].*"));
    }
    assertThat(String.join("\n", metrics)).contains("pg_locks_count", "pg_database_size_bytes");
  }

  /// Returns nothing if the exporter exits before it listens.
  private static String scrape(Process exporter, String address) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/metrics")).build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      while (true) {
        try {
          return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        } catch (ConnectException _) {
          if (exporter.waitFor(100, TimeUnit.MILLISECONDS)) {
            return "";
          }
        }
      }
    }
  }
}
