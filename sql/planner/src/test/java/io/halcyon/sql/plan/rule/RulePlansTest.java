package io.halcyon.sql.plan.rule;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.GeneratedFile;
import io.halcyon.sql.plan.CatalogFixture;
import io.halcyon.sql.plan.PlannedQuery;
import io.halcyon.sql.plan.logical.RuleName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Each rule has a file in `rules/` with a query, its plan without the rule and its plan with it.
/// `-Dhalcyon.rewrite=true` rewrites the plans. The engine's `RuleAnswersTest` executes the
/// queries.
class RulePlansTest {
  private static final CatalogFixture SHOP = CatalogFixture.shop();

  @ParameterizedTest
  @EnumSource(RuleName.class)
  void aRuleChangesThePlan(RuleName rule) throws IOException {
    Path file = Path.of("src/test/resources/rules", rule.name().toLowerCase(Locale.ROOT) + ".txt");
    String query = Files.readAllLines(file).getFirst();

    String before = PlannedQuery.of(SHOP, query, rule).text();
    String after = PlannedQuery.of(SHOP, query).text();

    String transcript =
        String.join("\n", query, "", "-- before", before, "", "-- after", after, "");
    GeneratedFile.assertFresh(file, transcript);
    assertThat(after).isNotEqualTo(before);
  }
}
