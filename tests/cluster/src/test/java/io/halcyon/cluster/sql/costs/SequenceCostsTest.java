package io.halcyon.cluster.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Under a catalog lease, a sequence's metadata lock costs no request.
@Timeout(120)
class SequenceCostsTest {
  @Test
  void aLoneNextvalCostsOneRequestMoreThanCurrval() throws Exception {
    try (TestCluster cluster = TestCluster.ofShards(1).start();
        JdbcSession session = cluster.session()) {
      Costs costs = cluster.costs();
      session.ok("CREATE SEQUENCE s; CREATE TABLE t (id int PRIMARY KEY)");

      Costs.Cost next = costs.measure(() -> session.ok("SELECT nextval('s')"));
      Costs.Cost current = costs.measure(() -> session.ok("SELECT currval('s')"));

      assertThat(next.calls()).hasSize(current.requests() + 1);
    }
  }
}
