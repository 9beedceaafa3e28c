package io.halcyon.sql.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.Servers;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Random statements have the answers of a real PostgreSQL 15. Run by
/// `tools/bench/differential.sh`.
class DifferentialTest {
  @Test
  @Tag("manual")
  @EnabledIfSystemProperty(
      named = Servers.POSTGRES,
      matches = "\\d+",
      disabledReason = "needs a PostgreSQL 15: tools/bench/differential.sh starts one")
  void randomStatementsHavePostgresqlsAnswers() throws IOException {
    long seed = Servers.firstSeed();
    try (Servers servers = new Servers()) {
      Differential run = new Differential(servers.postgres(), servers.halcyon());
      for (int left = Servers.queries(); left > 0; left -= Differential.PER_SEED) {
        run.run(seed++, Math.min(left, Differential.PER_SEED));
      }
      run.verdicts().forEach((verdict, count) -> System.out.printf("%8d %s%n", count, verdict));
      assertThat(run.differences()).isEmpty();
    }
  }

  @Test
  @Tag("manual")
  @EnabledIfSystemProperty(
      named = Servers.POSTGRES,
      matches = "\\d+",
      disabledReason = "needs a PostgreSQL 15: tools/bench/differential.sh starts one")
  void randomPatternsAndTemplatesHavePostgresqlsAnswers() throws IOException {
    try (Servers servers = new Servers()) {
      assertThat(
              PatternDifferential.differences(
                  servers.postgres(), servers.halcyon(), Servers.firstSeed(), Servers.queries()))
          .isEmpty();
    }
  }

  @Test
  @Tag("manual")
  @EnabledIfSystemProperty(
      named = Servers.POSTGRES,
      matches = "\\d+",
      disabledReason = "needs a PostgreSQL 15: tools/bench/differential.sh starts one")
  void boundaryValuesAndFailuresHavePostgresqlsAnswers() throws IOException {
    try (Servers servers = new Servers()) {
      assertThat(
              BoundaryDifferential.differences(
                  servers.postgres(), servers.halcyon(), Servers.firstSeed(), Servers.queries()))
          .isEmpty();
    }
  }
}
