package io.halcyon.bench.tpcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// All tests share one small database and leave it consistent.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
class TpccTest {
  private static final Scale SCALE = Scale.of(2, Scale.SHRINK_MAX);

  private final EmbeddedCluster cluster;
  private final String url;
  private final Session session;
  private final StringWriter output = new StringWriter();

  TpccTest() throws IOException, SQLException {
    cluster = Halcyon.cluster(1).shards(2).start();
    url = "jdbc:postgresql://" + cluster.routerPostgresAddress() + "/halcyon?user=halcyon";
    session = new Session(url, Session.Isolation.SERIALIZABLE);
    new Loader(session, SCALE, 1).load();
  }

  @AfterEach
  void rollBack() throws SQLException {
    session.rollback();
    output.getBuffer().setLength(0);
  }

  @AfterAll
  void stop() throws SQLException {
    try (cluster) {
      session.close();
    }
  }

  private int command(String options) {
    PrintWriter writer = new PrintWriter(output);
    return new CommandLine(new TpccCommand())
        .setOut(writer)
        .setErr(writer)
        .execute(("--url " + url + " " + options).split(" "));
  }

  @Test
  void everyTransactionTypeKeepsTheDatabaseConsistent() throws SQLException, InterruptedException {
    Results results = new Results(System.nanoTime(), Duration.ofHours(1));

    new Terminal(session, SCALE, 0, 1, results).runDeck(false);

    assertThat(Stream.of(TransactionType.values()).map(results::commits))
        .containsExactly(10L, 10L, 1L, 1L, 1L);
    assertThat(Scale.of(session)).isEqualTo(SCALE);
    assertThat(Consistency.check(session, SCALE)).isEmpty();
  }

  @Test
  void concurrentTerminalsKeepItConsistent() {
    assertThat(command("--no-load --terminals 4 --warm-up 0 --duration 1"))
        .as("%s", output)
        .isZero();
    assertThat(output.toString()).contains("new orders per minute", "conditions hold");
  }

  @Test
  void anOrderReplenishesLowStockAndAnUnusedItemRollsItBack() throws SQLException {
    session.execute("UPDATE stock SET s_quantity = 14, s_remote_cnt = 0 WHERE s_i_id = 1");
    List<NewOrder.Line> lines =
        List.of(
            new NewOrder.Line(1, 1, 4),
            new NewOrder.Line(1, 2, 5),
            new NewOrder.Line(SCALE.items() + 1, 1, 1));

    assertThat(new NewOrder(1, 1, 1, lines).run(session)).isFalse();

    assertThat(
            session.execute(
                "SELECT s_quantity, s_remote_cnt FROM stock WHERE s_i_id = 1 ORDER BY s_w_id"))
        .map(row -> List.of(row.integer(0), row.integer(1)))
        .containsExactly(List.of(10, 0), List.of(100, 1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [1, 8]     | UPDATE warehouse SET w_ytd = w_ytd + 0.01 WHERE w_id = 2
          [1, 2, 9]  | UPDATE district SET d_next_o_id = 5, d_ytd = 0 WHERE d_id = 3
          [3, 5, 11] | INSERT INTO new_order VALUES (1, 1, 1), (1, 1, 3)
          [4, 6]     | DELETE FROM order_line WHERE ol_d_id = 1 AND ol_o_id = 1
          [7]        | UPDATE order_line SET ol_delivery_d = NULL WHERE ol_d_id = 1 AND ol_o_id = 1
          [10, 12]   | UPDATE customer SET c_balance = c_balance + 1 WHERE c_d_id = 1 AND c_id = 1
          """)
  void aPlantedInconsistencyViolatesItsConditions(String conditions, String damage)
      throws SQLException {
    // The district has a new order, however many the other tests have delivered.
    new NewOrder(1, 1, 1, List.of(new NewOrder.Line(1, 1, 1))).run(session);
    session.execute(damage);

    assertThat(
            Consistency.check(session, SCALE).stream()
                .map(Consistency.Violation::condition)
                .toList())
        .hasToString(conditions);
  }

  @Test
  void theCommandFailsOnAnInconsistency() throws SQLException {
    session.execute("UPDATE warehouse SET w_ytd = -w_ytd WHERE w_id = 2");
    session.commit();
    int exit = command("--no-load --duration 0");
    session.execute("UPDATE warehouse SET w_ytd = -w_ytd WHERE w_id = 2");
    session.commit();

    assertThat(exit).isEqualTo(1);
    assertThat(output.toString()).contains("consistency condition 1 is violated at [2]");
  }

  @Test
  void theLoadDoesNotOverwriteAnExistingSchema() {
    assertThat(command("--duration 0")).isEqualTo(1);
    assertThat(output.toString()).contains("pass --no-load");
  }
}
