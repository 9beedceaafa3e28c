package io.halcyon.sql.plan.optimizer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.plan.CatalogFixture;
import io.halcyon.sql.plan.PlannedQuery;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubqueryCostsTest {
  private static final CatalogFixture CATALOG =
      new CatalogFixture()
          .table(
              "t",
              1,
              1_000,
              CatalogFixture.column("a", i -> i % 20),
              CatalogFixture.column("b", i -> i));

  private static double cost(String query) {
    return PlannedQuery.of(CATALOG, query).plan().cost().total();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select (select sum(b) from t) from t x where id = 1",
        "select (select sum(b) from t where a = x.a) from t x where id = 1",
        "select from t x where id = 1 and b < (select sum(b) from t where a < x.a)"
      })
  void aPlanCostsMoreThanItsSubquery(String query) {
    assertThat(cost(query)).isGreaterThan(cost("select sum(b) from t where a = 1"));
  }
}
