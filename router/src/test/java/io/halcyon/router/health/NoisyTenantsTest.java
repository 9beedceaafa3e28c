package io.halcyon.router.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.router.admin.Finding;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NoisyTenantsTest {
  /// @param usage tenants as `role@database=load`
  @ParameterizedTest
  @CsvSource({
    "ann@shop=8 bob@blog=0.1, 1, ann in shop",
    "ann@shop=8 bob@blog=0, 1, ann in shop",
    "ann@shop=8 bob@shop=0.1, 1, ann in shop",
    "ann@shop=4 cyd@shop=4 bob@blog=1, 1, shop",
    "ann@shop=4 ann@wiki=4 bob@blog=1, 1, ann",
    "ann@shop=100 bob@blog=1, 50, ann in shop",
    "ann@shop=8 bob@blog=1, 50, ",
    "ann@shop=3 bob@blog=0.1, 1, ",
    "ann@shop=8 bob@blog=4, 1, ",
    "ann@shop=8 root@halcyon=0.1 migrations@shop=0, 1, "
  })
  void aTenantIsNoisyIfItDominatesABusyClusterThatOthersShare(
      String usage, String routers, @Nullable String noisy) {
    List<String[]> tenants = Stream.of(usage.split(" ")).map(each -> each.split("[@=]")).toList();
    double total = tenants.stream().mapToDouble(each -> Double.parseDouble(each[2])).sum();
    List<Map<String, String>> rows =
        tenants.stream()
            .map(each ->
                Map.of(
                    "role",
                    each[0],
                    "database",
                    each[1],
                    "load",
                    each[2],
                    "total",
                    Double.toString(total),
                    "active",
                    Boolean.toString(!each[2].equals("0")),
                    "administers",
                    Boolean.toString(each[0].equals("root"))))
            .toList();
    SqlCheck.Queries queries =
        sql -> sql.contains("halcyon_stat_usage") ? rows : List.of(Map.of("routers", routers));

    assertThat(NoisyTenants.of(queries, Audience.OPERATOR))
        .extracting(Finding::where)
        .containsExactlyElementsOf(Stream.ofNullable(noisy).toList());
    assertThat(NoisyTenants.of(queries, Audience.PUBLIC))
        .hasSize(noisy == null ? 0 : 1)
        .asString()
        .doesNotContain("ann", "shop");
  }
}
