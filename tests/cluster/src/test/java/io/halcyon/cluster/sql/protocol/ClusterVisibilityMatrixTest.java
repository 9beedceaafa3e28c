package io.halcyon.cluster.sql.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.DirectSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Tier;
import io.halcyon.sql.answer.PostgresSession;
import io.halcyon.sql.answer.VisibilityDatabase;
import io.halcyon.sql.answer.VisibilityMatrix;
import io.halcyon.sql.answer.VisibilityVariant;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.memory.SpillSpace;
import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The visibility matrix holds for tables that are spread over three shards, and for writes that
/// have spilled to disk.
@Tag("slow")
class ClusterVisibilityMatrixTest {
  /// A transaction spills beyond 1/32 of this, which is less than one wide row.
  private static final String SETTINGS = "router: {transactions: {buffered-bytes-max: 131072}}";

  @RegisterExtension
  static final TestCluster CLUSTER =
      TestCluster.ofShards(3)
          .spreadTables()
          .routerSettings(
              config -> ConfigLoader.of("router", config).file("test", SETTINGS).load().value());

  @BeforeAll
  static void createDatabase() {
    try (DirectSession admin = CLUSTER.directSession()) {
      admin.ok("CREATE DATABASE matrix");
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "SPILLED.*")
  void spreadTablesGivePostgresqlsAnswers(VisibilityVariant variant) throws IOException {
    var _ = check(variant, variant == VisibilityVariant.PLAIN ? 1 : 8);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "SPILLED.*")
  void soDoSpilledWrites(VisibilityVariant variant) throws IOException {
    SpillSpace space =
        ((DistributedSqlEngine) CLUSTER.router().process().sqlEngine()).memory().space();
    long before = space.written();

    long cells = check(variant, 2);

    assertThat(space.written() - before)
        .isGreaterThanOrEqualTo(cells * VisibilityVariant.WIDE_ROW_BYTES);
  }

  private static int check(VisibilityVariant variant, int rarity) throws IOException {
    int oneIn = rarity * (Tier.configured() == Tier.RELEASE ? 6 : 250);
    try (PostgresSession session = new PostgresSession(CLUSTER.router().socket(), "matrix")) {
      // Only against hangs.
      return VisibilityMatrix.check(
          variant, oneIn, VisibilityDatabase.of(session, "SET statement_timeout = '2min'"));
    }
  }
}
