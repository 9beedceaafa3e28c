package io.halcyon.clients.replication;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import io.halcyon.clients.ClusterOfSuites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Debezium's embedded engine with its PostgreSQL connector.
@Tag("environment")
class DebeziumIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Sql halcyon = new Sql(CLUSTER.jdbc("public", ""));

  @Test
  void itSnapshotsStreamsAndResumesInsideATransaction(@TempDir Path directory) throws Exception {
    halcyon.run(
        "create table items (id int primary key, v text); insert into items values (0, 'a')");
    try (Engine engine = new Engine(directory, 5)) {
      assertThat(engine.take(1)).containsExactly("r 0 a");
      halcyon.run(
          "update items set v = 'b'",
          "delete from items",
          "insert into items select i, 'n' from generate_series(1, 40) i");
      assertThat(engine.take(4)).containsExactly("u 0 b", "d 0 ", "c 1 n", "c 2 n");
    }

    halcyon.run("insert into items values (41, 'n')");
    try (Engine engine = new Engine(directory, 39)) {
      assertThat(engine.take(39))
          .isEqualTo(IntStream.rangeClosed(3, 41).mapToObj("c %d n"::formatted).toList());
    }
    halcyon.run("select pg_drop_replication_slot('debezium')");
  }

  /// A run of the engine that processes a limited number of events, and stores its offset.
  private static final class Engine implements AutoCloseable {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final DebeziumEngine<ChangeEvent<String, String>> engine;
    private final Thread thread;
    private int left;

    Engine(Path directory, int limit) {
      left = limit;
      engine =
          DebeziumEngine.create(Json.class)
              .using(settings(directory))
              .using((_, message, error) -> events.add("ended: " + message + " " + error))
              .notifying(this::process)
              .build();
      thread = Thread.ofPlatform().daemon().start(engine);
    }

    private void process(
        List<ChangeEvent<String, String>> batch,
        DebeziumEngine.RecordCommitter<ChangeEvent<String, String>> committer)
        throws InterruptedException {
      List<ChangeEvent<String, String>> taken = batch.subList(0, Math.min(left, batch.size()));
      left -= taken.size();
      for (ChangeEvent<String, String> event : taken) {
        committer.markProcessed(event);
      }
      committer.markBatchFinished();
      taken.forEach(event -> events.add(describe(event)));
    }

    private static String describe(ChangeEvent<String, String> event) {
      try {
        JsonNode value = JSON.readTree(event.value());
        return "%s %s %s"
            .formatted(
                value.path("op").asText(),
                JSON.readTree(event.key()).path("id").asText(),
                value.path("after").path("v").asText());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    List<String> take(int count) throws InterruptedException {
      List<String> taken = new ArrayList<>();
      while (taken.size() < count) {
        String next = events.poll(3, TimeUnit.MINUTES);
        assertThat(next).as("the event after %s", taken).isNotNull().doesNotStartWith("ended");
        taken.add(requireNonNull(next));
      }
      return taken;
    }

    @Override
    public void close() throws IOException {
      engine.close();
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private static Properties settings(Path directory) {
      Properties settings = new Properties();
      settings.put("name", "items");
      settings.put("topic.prefix", "shop");
      settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
      settings.put("plugin.name", "pgoutput");
      settings.put("database.hostname", CLUSTER.host());
      settings.put("database.port", CLUSTER.port());
      settings.put("database.user", CLUSTER.user());
      settings.put("database.dbname", CLUSTER.database());
      settings.put("offset.storage.file.filename", directory.resolve("offsets").toString());
      settings.put("offset.flush.interval.ms", "0");
      settings.put("lsn.flush.mode", "connector_and_driver");
      settings.put("offset.mismatch.strategy", "trust_slot");
      settings.put("tombstones.on.delete", "false");
      settings.put("converter.schemas.enable", "false");
      return settings;
    }
  }
}
