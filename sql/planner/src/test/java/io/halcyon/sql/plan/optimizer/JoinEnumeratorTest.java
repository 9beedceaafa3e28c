package io.halcyon.sql.plan.optimizer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.plan.CatalogFixture;
import io.halcyon.sql.plan.PlannedQuery;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinEnumeratorTest {
  private static final CatalogFixture SHOP = CatalogFixture.shop();
  private static final String THREE_TABLES =
      "select o.total from %s where o.user_id = u.id and u.city = c.id and c.region = 1 and u.age = 7";
  private static final String LARGEST_FIRST = THREE_TABLES.formatted("orders o, users u, cities c");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "orders o, cities c, users u",
        "users u, orders o, cities c",
        "users u, cities c, orders o",
        "cities c, orders o, users u",
        "cities c, users u, orders o"
      })
  void thePlanDoesNotDependOnTheWrittenOrder(String from) {
    assertThat(PlannedQuery.of(SHOP, THREE_TABLES.formatted(from)).text())
        .isEqualTo(PlannedQuery.of(SHOP, LARGEST_FIRST).text());
  }

  @Test
  void reorderingLowersTheCost() {
    assertThat(PlannedQuery.of(SHOP, LARGEST_FIRST).plan().cost().total())
        .isLessThan(
            PlannedQuery.of(SHOP, LARGEST_FIRST, RuleName.REORDER_JOINS).plan().cost().total());
  }

  @Test
  void aChainTooLongForTheExhaustiveSearchHasNoCrossJoin() {
    int inputs = 14;
    // Tables that are neighbours in FROM have no predicate in common.
    String from =
        IntStream.range(0, inputs)
            .mapToObj(i -> "users u" + i * 5 % inputs)
            .collect(Collectors.joining(", "));
    String chain =
        IntStream.range(1, inputs)
            .mapToObj(i -> "u%d.age = u%d.id".formatted(i - 1, i))
            .collect(Collectors.joining(" and "));

    String plan = PlannedQuery.of(SHOP, "select count(*) from " + from + " where " + chain).text();

    assertThat(plan).doesNotContain("Nested Loop");
    assertThat(plan.lines().filter(line -> line.endsWith(" on users"))).hasSize(inputs);
  }
}
