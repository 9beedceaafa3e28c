package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.integration.TestClusters;
import io.halcyon.sql.pgoutput.MessageText;
import io.halcyon.testkit.Jdbc;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs a {@link PublishedWorkload} on PostgreSQL and on Halcyon, and compares the decoded streams:
/// each change with the description of its relation, and the ends of the transactions.
@Tag("environment")
class StreamComparisonIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(3).spreadTables();

  private static final int TRANSACTIONS = 40;
  private static final String NAME = "compared";

  private static PrivatePostgres server;

  private final List<String> script = new ArrayList<>();

  @BeforeAll
  static void start() {
    server = PrivatePostgres.start(PrivatePostgres.Version.V15);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @SeededTest(
      runs = 12,
      regressions = {3684453750024441887L})
  void theStreamsAreThoseOfPostgres(RandomGenerator random) throws SQLException {
    PublishedWorkload workload = new PublishedWorkload(random);
    server.execute("postgres", "create database " + NAME);
    CLUSTER.sql().update("create database " + NAME);
    try (Connection postgres = server.connect(NAME);
        Connection halcyon =
            Jdbc.connectToDatabase(CLUSTER.routerPostgresAddress(), NAME, "user=halcyon")) {
      script.addAll(workload.setup());
      for (Connection each : List.of(postgres, halcyon)) {
        Jdbc.run(each, script.toArray(String[]::new));
        Jdbc.run(
            each, "select pg_create_logical_replication_slot('%s', 'pgoutput')".formatted(NAME));
      }
      for (int i = 0; i < TRANSACTIONS; i++) {
        List<String> accepted = runOnPostgres(workload.transaction(), postgres);
        runOnHalcyon(accepted, random.nextBoolean(), halcyon);
      }
      for (String publications : workload.streams()) {
        assertThat(stream(publications, halcyon))
            .as("the stream of %s after%n%s%n", publications, String.join(";\n", script))
            .containsExactlyElementsOf(stream(publications, postgres));
      }
    } finally {
      server.execute("postgres", "drop database %s with (force)".formatted(NAME));
      CLUSTER.sql().update("drop database %s with (force)".formatted(NAME));
    }
  }

  /// Returns the statements that have succeeded.
  private static List<String> runOnPostgres(List<String> statements, Connection postgres)
      throws SQLException {
    List<String> accepted = new ArrayList<>();
    Jdbc.run(postgres, "begin");
    for (String statement : statements) {
      Jdbc.run(postgres, "savepoint attempt");
      try {
        if (statement.contains("attach partition r1") && hidesRows(postgres)) {
          // Halcyon refuses to attach rows that PostgreSQL would omit from the stream.
          Jdbc.run(postgres, "truncate r1");
          accepted.add("truncate r1");
          Jdbc.run(postgres, "savepoint attempt");
        }
        Jdbc.run(postgres, statement);
        accepted.add(statement);
      } catch (SQLException _) {
        // The generator does not know which statements are valid.
        Jdbc.run(postgres, "rollback to attempt");
      }
    }
    Jdbc.run(postgres, "commit");
    return accepted;
  }

  /// Returns whether a publication has `r` as a root, and not its detached partition `r1`.
  private static boolean hidesRows(Connection postgres) throws SQLException {
    return !Jdbc.firstColumn(
            postgres,
            """
            select pubname from pg_publication_tables join pg_publication using (pubname)
            where pubinsert and tablename = 'r'
              and not (select relispartition from pg_class where relname = 'r1')
            except select pubname from pg_publication_tables where tablename = 'r1'
            """)
        .isEmpty();
  }

  private void runOnHalcyon(List<String> statements, boolean readCommitted, Connection halcyon) {
    List<String> all = new ArrayList<>(statements);
    if (all.size() != 1 || all.getFirst().startsWith("savepoint") || all.getFirst().contains(";")) {
      all.addFirst("begin isolation level " + (readCommitted ? "read committed" : "serializable"));
      all.add("commit");
    }
    for (String statement : all) {
      script.add(statement);
      assertThatCode(() -> Jdbc.run(halcyon, statement))
          .as(() -> String.join(";\n", script))
          .doesNotThrowAnyException();
    }
  }

  /// Returns a line for each transaction that has changes.
  private static List<String> stream(String publications, Connection connection)
      throws SQLException {
    MessageText text = new MessageText(true);
    List<String> transactions = new ArrayList<>();
    List<String> changes = new ArrayList<>();
    for (String hex :
        Jdbc.firstColumn(
            connection,
            """
            select encode(data, 'hex') from pg_logical_slot_peek_binary_changes(
              '%s', null, null, 'proto_version', '1', 'publication_names', '%s')
            """
                .formatted(NAME, publications))) {
      byte[] message = HexFormat.of().parseHex(hex);
      Stream.ofNullable(text.of(ByteBuffer.wrap(message))).forEach(changes::add);
      if (message[0] == 'C' && !changes.isEmpty()) {
        transactions.add(String.join("; ", changes));
        changes.clear();
      }
    }
    return transactions;
  }
}
