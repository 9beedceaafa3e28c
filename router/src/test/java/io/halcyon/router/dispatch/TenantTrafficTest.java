package io.halcyon.router.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.txnwire.TenantTag;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TenantTrafficTest {
  private static final Tenant ANN = new Tenant(20_000, 20_001);
  private static final Tenant BOB = new Tenant(20_000, 20_002);

  private final FakeClock clock = new FakeClock();
  private final TenantTraffic traffic = new TenantTraffic(clock);

  private WeightedTenant send(Tenant tenant) {
    byte[] request = traffic.tag(new byte[] {10, 0}, tenant);
    return TenantTag.read(request, 0, request.length);
  }

  private void setWeights(long version, int ofDatabase, int ofAnn) {
    var catalog =
        new CatalogSnapshot(
            version,
            List.of(
                DatabaseDescriptor.of(ANN.database(), "shop")
                    .withSettings(RoleDescriptor.PUBLIC, Map.of("halcyon.weight", "" + ofDatabase)),
                RoleDescriptor.of(ANN.role(), "ann", Set.of())
                    .withSettings(Map.of("halcyon.weight", "" + ofAnn))));
    traffic.follow(() -> catalog);
  }

  @Test
  void requestsCarryTheWeightsOfTheNewestCatalog() {
    assertThat(send(ANN)).isEqualTo(WeightedTenant.of(ANN));

    setWeights(1, 300, 10);
    assertThat(send(ANN)).isEqualTo(new WeightedTenant(ANN, 300, 10));
    assertThat(send(BOB)).isEqualTo(new WeightedTenant(BOB, 300, 100));

    setWeights(2, 1, 10_000);
    assertThat(send(ANN)).isEqualTo(new WeightedTenant(ANN, 1, 10_000));
  }

  @Test
  void theRouterIsSharedOnlyWhileTenantsAlternate() {
    List.of(ANN, Tenant.SYSTEM, ANN, Tenant.SYSTEM, BOB).forEach(this::send);
    assertThat(traffic.isShared()).isFalse();

    send(ANN);
    assertThat(traffic.isShared()).isTrue();

    clock.advanceMillis(2_000);
    assertThat(traffic.isShared()).isFalse();
  }
}
