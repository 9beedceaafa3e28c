package io.halcyon.integration.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.integration.sql.JdbcSession;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Under a catalog lease, a sequence's metadata lock costs no request.
@Timeout(120)
class SequenceCostsIT {
  @Test
  void aLoneNextvalCostsOneRequestMoreThanCurrval() throws Exception {
    try (EmbeddedCluster cluster = Halcyon.cluster(1).shards(1).start();
        Costs costs = Costs.of(cluster);
        JdbcSession session =
            new JdbcSession(
                "jdbc:postgresql://" + cluster.routerPostgresAddress() + "/halcyon?user=halcyon")) {
      session.ok("CREATE SEQUENCE s; CREATE TABLE t (id int PRIMARY KEY)");
      // This returns once the router has a lease.
      var _ = costs.least(() -> session.ok("TABLE t"));

      Costs.Cost next = costs.measure(() -> session.ok("SELECT nextval('s')"));
      Costs.Cost current = costs.measure(() -> session.ok("SELECT currval('s')"));

      assertThat(next.calls()).hasSize(current.requests() + 1);
    }
  }
}
