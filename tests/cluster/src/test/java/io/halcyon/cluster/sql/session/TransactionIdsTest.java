package io.halcyon.cluster.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.cluster.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `txid_current()` in concurrent transactions, which conflict and are replayed.
@Tag("slow")
class TransactionIdsTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1).withGrpc();

  private static final int SESSIONS = 6;
  private static final int TRANSACTIONS = 10;

  private final SqlClient sql = CLUSTER.sql();

  @Test
  void eachTransactionStoresTheIdThatItsClientSaw() throws Exception {
    sql.update(
        """
        CREATE TABLE counter AS SELECT 0 AS n;
        CREATE TABLE outbox (tx bigint PRIMARY KEY DEFAULT txid_current())
        """);
    Callable<List<Long>> session = () -> Stream.generate(this::write).limit(TRANSACTIONS).toList();
    List<Long> seen = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var ids : threads.invokeAll(Stream.generate(() -> session).limit(SESSIONS).toList())) {
        assertThat(ids.get()).isSorted();
        seen.addAll(ids.get());
      }
    }

    assertThat(sql.query("TABLE outbox"))
        .extracting(row -> row.getLong(0))
        .containsExactlyInAnyOrderElementsOf(seen);
  }

  @Test
  void anAutocommitQueryOfATableGetsALaterId() {
    sql.update("CREATE TABLE earlier AS SELECT txid_current() AS tx");

    assertThat(sql.query("SELECT txid_current() - tx FROM earlier").getFirst().getLong(0))
        .isPositive();
  }

  private long write() {
    return sql.transact(session -> {
      long id = session.query("SELECT txid_current()").getFirst().getLong(0);
      session.update("UPDATE counter SET n = n + 1");
      session.update("INSERT INTO outbox DEFAULT VALUES");
      return id;
    });
  }
}
