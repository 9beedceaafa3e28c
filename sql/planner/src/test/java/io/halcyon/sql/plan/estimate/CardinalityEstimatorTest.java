package io.halcyon.sql.plan.estimate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.halcyon.sql.plan.CatalogFixture;
import io.halcyon.sql.plan.PlannedQuery;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CardinalityEstimatorTest {
  private static final CatalogFixture SHOP =
      CatalogFixture.shop().table("t", 1, 1_000, CatalogFixture.column("a", i -> i % 20));

  private static double rows(String query) {
    return PlannedQuery.of(SHOP, query).plan().rows();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "select from orders; 12000",
        "select from orders where id = 7; 1",
        "select from orders where shop = 7; 240",
        "select from orders where shop in (7, 8, 9); 720",
        "select from orders where id <= 3000; 3000",
        "select from orders where id <= 3000 and shop = 7; 60",
        "select from orders o join users u on u.id = o.user_id; 12000",
        "select from users u join cities c on c.id = u.city where c.region = 1; 400",
        "select shop from orders group by shop; 50",
        "select id from users union all select id from cities; 2050",
        "select from orders limit 5; 5"
      })
  void theEstimateForUniformDataIsCloseToTheTrueCount(String query, double count) {
    assertThat(rows(query)).isCloseTo(count, withinPercentage(10));
  }

  @Test
  void predicatesInferredFromADisjunctionCountOnce() {
    assertThat(rows("select from t x, t y where x.a = 1 and y.a = 2 or x.a = 2 and y.a = 1"))
        .isBetween(4_500.0, 5_500.0);
    assertThat(rows("select from t where a = 1 or a = 2")).isBetween(90.0, 110.0);
  }
}
