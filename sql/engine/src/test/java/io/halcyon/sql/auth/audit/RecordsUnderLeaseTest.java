package io.halcyon.sql.auth.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.catalog.LeasingRouter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RecordsUnderLeaseTest {
  @Test
  void ddlIsNotChargedWithWhatAnotherDatabaseHasChangedSinceTheLease() {
    try (LeasingRouter router = new LeasingRouter()) {
      var admin = new AuditedSession(router.storage, router.engine, "test", Map.of());
      admin.run("create role stranger");
      router.fallBehind("create table theirs (); grant select on theirs to stranger");

      admin.run("create table ours ()");

      assertThat(admin.lines.getLast().detail("objects"))
          .contains("public.ours")
          .doesNotContain("stranger", "theirs");
    }
  }
}
