package io.halcyon.cluster.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.testkit.JdbcSession;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Write;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A change of the catalog commits a fence, and removes it in its own commit.
@Timeout(120)
class DdlCostsTest {
  @Test
  void aNewColumnTakesTwoCommitsAndReadsNoRows() throws Exception {
    try (TestCluster cluster = TestCluster.ofShards(1).start();
        JdbcSession session = cluster.session()) {
      session.ok("CREATE TABLE t AS SELECT generate_series(1, 6000) AS id");
      session.ok("CREATE TABLE other (id int PRIMARY KEY)");
      int columns = 0;
      for (String isolation : List.of("SERIALIZABLE", "READ COMMITTED", "REPEATABLE READ")) {
        String change =
            "BEGIN ISOLATION LEVEL %s; TABLE other; ALTER TABLE t ADD c%d int DEFAULT 0; COMMIT"
                .formatted(isolation, columns++);

        Costs.Cost cost = cluster.costs().measureNow(() -> session.ok(change));

        List<List<Write>> commits =
            cost.calls().stream()
                .flatMap(call ->
                    call instanceof Request.CommitOnePhase commit
                        ? Stream.of(commit.writes())
                        : Stream.empty())
                .toList();
        assertThat(Lists.map(commits, DdlCostsTest::changeOfFence))
            .as(isolation)
            .isEqualTo(
                isolation.equals("REPEATABLE READ")
                    ? List.of("put", "", "delete")
                    : List.of("put", "delete"));
        assertThat(cost.rows()).as("descriptors of the previous change").isLessThan(3);
        assertThat(cost.requests()).as(isolation).isLessThan(30);
      }
    }
  }

  private static String changeOfFence(List<Write> writes) {
    KeyRange fences = KeyRange.of(CatalogIndex.FENCES.key().toBytes());
    return writes.stream()
        .filter(write -> fences.contains(write.key().bytes()))
        .map(write -> write.value() == null ? "delete" : "put")
        .collect(Collectors.joining());
  }
}
