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
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Debezium's embedded engine with its PostgreSQL connector, as a role that is no superuser.
@Tag("environment")
class DebeziumIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final ObjectMapper JSON = new ObjectMapper();

  private static final String DEFAULTS = " ok 1.50 [\"x\"] {} 2020-01-02T00:00:00.000000Z";

  /// What the manual recommends, with shorter intervals.
  private static final Map<String, String> FOR_IDLE_TABLES =
      Map.of(
          "heartbeat.interval.ms", "200",
          "status.update.interval.ms", "200",
          "lsn.flush.mode", "connector_and_driver",
          "offset.mismatch.strategy", "trust_slot");

  private final Sql halcyon = new Sql(CLUSTER.jdbc("public", ""));

  @Test
  void itSnapshotsStreamsAndResumesInsideATransaction(@TempDir Path directory) throws Exception {
    halcyon.run(
        "create role debezium login replication",
        "grant create on database %s to debezium".formatted(CLUSTER.database()),
        """
        create type mood as enum ('ok'); create domain amount as numeric(8, 2);
        create table items (id int primary key, v text, m mood default 'ok', a amount default 1.5,
          tags text[] default '{x}', doc jsonb default '{}', seen timestamptz default '2020-01-02Z');
        alter table items owner to debezium; insert into items values (0, 'a')
        """);
    try (Engine engine = new Engine(directory, 5, Map.of())) {
      assertThat(engine.take(1)).containsExactly("r 0 a" + DEFAULTS);
      halcyon.run(
          "update items set v = 'b'",
          "reindex table items",
          "delete from items",
          "insert into items select i, 'n' from generate_series(1, 40) i");
      assertThat(engine.take(4))
          .containsExactly("u 0 b" + DEFAULTS, "d 0 ", inserted(1), inserted(2));
    }

    halcyon.run("insert into items values (41, 'n')");
    try (Engine engine = new Engine(directory, 39, Map.of())) {
      assertThat(engine.take(39))
          .isEqualTo(IntStream.rangeClosed(3, 41).mapToObj(DebeziumIT::inserted).toList());
    }

    halcyon.run("insert into items values (42, 'n')");
    try (Engine engine = new Engine(directory, Integer.MAX_VALUE, FOR_IDLE_TABLES)) {
      assertThat(engine.take(1)).containsExactly(inserted(42));
      halcyon.awaitSlot("debezium");
    }
    halcyon.run("select pg_drop_replication_slot('debezium')");
  }

  private static String inserted(int id) {
    return "c %d n%s".formatted(id, DEFAULTS);
  }

  /// A run of the engine that processes a limited number of events, and stores its offset.
  private static final class Engine implements AutoCloseable {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final DebeziumEngine<ChangeEvent<String, String>> engine;
    private final Thread thread;
    private int left;

    Engine(Path directory, int limit, Map<String, String> more) {
      left = limit;
      Properties settings = settings(directory);
      settings.putAll(more);
      engine =
          DebeziumEngine.create(Json.class)
              .using(settings)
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
      taken.stream()
          .filter(event -> event.destination().endsWith("items"))
          .map(Engine::describe)
          .forEach(events::add);
    }

    private static String describe(ChangeEvent<String, String> event) {
      try {
        JsonNode value = JSON.readTree(event.value());
        String after =
            value
                .path("after")
                .valueStream()
                .skip(1)
                .map(each -> each.isTextual() ? each.asText() : each.toString())
                .collect(Collectors.joining(" "));
        return "%s %s %s"
            .formatted(
                value.path("op").asText(), JSON.readTree(event.key()).path("id").asText(), after);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    List<String> take(int count) throws InterruptedException {
      List<String> taken = new ArrayList<>();
      while (taken.size() < count) {
        String next = events.poll(1, TimeUnit.MINUTES);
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
      settings.put("database.user", "debezium");
      settings.put("publication.autocreate.mode", "filtered");
      settings.put("database.dbname", CLUSTER.database());
      settings.put("offset.storage.file.filename", directory.resolve("offsets").toString());
      settings.put("offset.flush.interval.ms", "0");
      settings.put("decimal.handling.mode", "string");
      settings.put("poll.interval.ms", "50");
      settings.put("tombstones.on.delete", "false");
      settings.put("converter.schemas.enable", "false");
      return settings;
    }
  }
}
