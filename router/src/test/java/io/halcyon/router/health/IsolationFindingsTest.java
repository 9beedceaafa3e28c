package io.halcyon.router.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RouterIsolation;
import io.halcyon.router.admin.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class IsolationFindingsTest {
  private static final ClusterState PLAIN = ClusterState.getDefaultInstance();

  private static RouterIsolation router(String address, String level, long failures) {
    return RouterIsolation.newBuilder()
        .setAddress(address)
        .setDefaultIsolation(level)
        .setRecentSerializationFailures(failures)
        .build();
  }

  private static ClusterState altered(String level) {
    return ClusterState.newBuilder()
        .putSettings(ClusterSettings.SQL_PREFIX + "default_transaction_isolation", level)
        .build();
  }

  private static Finding only(ClusterState state, RouterIsolation... routers) {
    List<Finding> findings = IsolationFindings.of(state, List.of(routers));
    assertThat(findings).hasSize(1);
    return findings.getFirst();
  }

  @Test
  void theFailuresOfAllRoutersAddUp() {
    RouterIsolation first = router("a:1", "serializable", 5);

    assertThat(IsolationFindings.of(PLAIN, List.of(first, router("b:1", "serializable", 4))))
        .isEmpty();
    Finding found = only(PLAIN, first, router("b:1", "serializable", 5));
    assertThat(found.what()).contains("10 serialization failures");
    assertThat(found.advice()).contains("--default-isolation=read-committed");
  }

  @Test
  void theAdviceFollowsTheLevelThatIsInEffect() {
    RouterIsolation weak = router("a:1", "read committed", 10);

    assertThat(only(PLAIN, weak).advice()).contains("chooses a stricter level");
    assertThat(only(altered("read committed"), router("a:1", "serializable", 10)).advice())
        .contains("chooses a stricter level");
    assertThat(only(altered("serializable"), weak).advice()).contains("ALTER SYSTEM RESET");
  }

  @Test
  void routersThatDisagreeAreNamedByLevel() {
    Finding found =
        only(PLAIN, router("a:1", "serializable", 0), router("b:1", "read committed", 0));

    assertThat(found.what()).endsWith("read committed at b:1; serializable at a:1");
  }
}
