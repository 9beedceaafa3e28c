package io.halcyon.sql.plan.optimizer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.plan.CatalogFixture;
import io.halcyon.sql.plan.PlannedQuery;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessPathSelectorTest {
  private static final CatalogFixture SHOP = CatalogFixture.shop();

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "select * from orders where user_id = 7; Index Scan using orders_user_id_idx",
        "select * from orders where user_id > 7; Seq Scan",
        "select * from orders where user_id > 7 order by user_id limit 5; Index Scan using orders_user_id_idx",
        "select * from orders order by id desc limit 5; Direction: Backward",
        "select * from orders where user_id = 7 order by id; Index Scan using orders_user_id_idx",
        "select * from orders where id = 7 or user_id = 7; Index Union"
      })
  void theCheapestPathWithTheRequiredOrderIsChosen(String query, String path) {
    assertThat(PlannedQuery.of(SHOP, query).text()).contains(path).doesNotContain("Sort");
  }

  @Test
  void anOrderThatNoIndexHasIsSorted() {
    assertThat(PlannedQuery.of(SHOP, "select * from orders order by total limit 5").text())
        .contains("Top-N Sort", "Seq Scan on orders");
  }
}
