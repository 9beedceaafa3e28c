package io.halcyon.sql.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.answer.Servers;
import io.halcyon.sql.answer.SuitePlacement;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plans.Queries.Query;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Random queries have the same answers with each rule on and off. `tools/bench/differential.sh
/// --rules` runs more of them, and compares them with PostgreSQL too.
@Tag("release")
class RuleEquivalenceTest {
  private static final int PER_SEED = 20;

  private final Map<RuleName, Integer> comparisons = new TreeMap<>();

  @Test
  void noRuleChangesAnAnswer() {
    compare(thinned(2), SuitePlacement.MIXED, null);
    compare(JoinQueries.workload(1, PER_SEED / 3), SuitePlacement.SPREAD, null);
    compare(JoinQueries.workload(1, PER_SEED / 3), SuitePlacement.COLOCATED, null);

    assertThat(comparisons)
        .hasSizeGreaterThan(RuleName.values().length / 3)
        .containsKeys(RuleName.COLOCATED_JOIN, RuleName.BROADCAST_JOIN);
  }

  @Test
  @Tag("manual")
  @EnabledIfSystemProperty(named = Servers.POSTGRES, matches = "\\d+")
  void answersAreAlsoThoseOfARunningPostgresql() throws IOException {
    try (Servers servers = new Servers()) {
      Function<String, Answer> postgres = servers.postgres();
      for (int i = 0; i < Math.ceilDiv(Servers.queries(), 2 * PER_SEED); i++) {
        System.out.println("seed " + (Servers.firstSeed() + i));
        SuitePlacement placement = SuitePlacement.of(Servers.firstSeed() + i);
        compare(thinned(Servers.firstSeed() + i), placement, postgres);
        compare(JoinQueries.workload(Servers.firstSeed() + i, PER_SEED), placement, postgres);
      }
    }
    System.out.println("plans that each rule has changed: " + comparisons);
  }

  /// Without pushdown some queries take quadratic time, so most rows are deleted. The statistics
  /// stay, and with them the plans for large tables.
  private static List<Query> thinned(long seed) {
    List<Query> statements = new ArrayList<>(Workload.of(seed, PER_SEED));
    int loaded = statements.indexOf(new Query("DROP TABLE IF EXISTS few", false));
    for (String table : List.of("big", "half")) {
      statements.add(loaded, new Query("DELETE FROM " + table + " WHERE id % 15 > 0", false));
    }
    return statements;
  }

  private void compare(
      List<Query> statements,
      SuitePlacement placement,
      @Nullable Function<String, Answer> postgres) {
    Function<String, Answer> halcyon = placement.in(new SessionRunner()::ask);
    for (Query query : statements) {
      List<String> expected = rows(halcyon, query);
      if (postgres != null) {
        assertThat(expected).as("%s", query.sql()).isEqualTo(rows(postgres, query));
      }
      if (query.sql().startsWith("SELECT") || query.sql().startsWith("WITH")) {
        compareWithoutEachRule(halcyon, query, expected);
      }
    }
  }

  private void compareWithoutEachRule(
      Function<String, Answer> halcyon, Query query, List<String> expected) {
    Query explain = new Query("EXPLAIN (COSTS OFF) " + query.sql(), true);
    List<String> plan = rows(halcyon, explain);
    for (RuleName rule : RuleName.values()) {
      rows(halcyon, new Query("SET %s = %s".formatted(RuleName.SETTING, rule), false));
      if (!rows(halcyon, explain).equals(plan)) {
        comparisons.merge(rule, 1, Integer::sum);
        assertThat(rows(halcyon, query))
            .as("without %s: %s", rule, query.sql())
            .isEqualTo(expected);
      }
    }
    rows(halcyon, new Query("RESET " + RuleName.SETTING, false));
  }

  private static List<String> rows(Function<String, Answer> server, Query query) {
    Answer answer = server.apply(query.sql());
    assertThat(answer.error()).as("%s", query.sql()).isNull();
    Stream<String> rows = answer.rows().stream().map(String::valueOf);
    return (query.ordered() ? rows : rows.sorted()).toList();
  }
}
