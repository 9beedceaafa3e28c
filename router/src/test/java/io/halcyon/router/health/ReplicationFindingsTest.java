package io.halcyon.router.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.router.health.ReplicationStatus.Slot;
import io.halcyon.router.health.ReplicationStatus.Subscription;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationFindingsTest {
  private static final ReplicationStatus STATUS =
      new ReplicationStatus(
          List.of(
              new Subscription("secret_a", "shop", "following", 2, ""),
              new Subscription("secret_b", "shop", "following", 125, ""),
              new Subscription("secret_c", "shop", "stopped", 900, "secret key"),
              new Subscription("secret_d", "shop", "disabled", 900, "secret key"),
              new Subscription("secret_e", "shop", "disabled", 900, ""),
              new Subscription("secret_f", "shop", "retrying", 0, "secret host")),
          List.of(
              new Slot("secret_g", true, false, 1),
              new Slot("secret_h", false, false, 7_260),
              new Slot("secret_i", false, true, 300_000)));

  private static List<String> findings(Audience audience) {
    return ReplicationFindings.of(STATUS, audience).stream()
        .map(each -> each.severity() + " " + each.where() + ": " + each.what())
        .toList();
  }

  @Test
  void anOperatorLearnsWhichAndWhy() {
    assertThat(findings(Audience.OPERATOR))
        .containsExactly(
            "WARNING subscription secret_b in database shop: it is 2 min behind its source",
            "WARNING subscription secret_c in database shop: an error has stopped it: secret key",
            "WARNING subscription secret_d in database shop: an error has stopped it: secret key",
            "NOTICE subscription secret_e in database shop: it is disabled, and its slot holds history on the source",
            "WARNING subscription secret_f in database shop: it has been interrupted and is retrying: secret host",
            "WARNING replication slot secret_h: it holds 2 h 1 min of history on all nodes, and has no reader",
            "WARNING replication slot secret_i: it is lost, because its history has expired");
  }

  @Test
  void thePublicLearnsNoNamesAndNoErrors() {
    assertThat(findings(Audience.PUBLIC))
        .hasSize(7)
        .noneMatch(each -> each.contains("secret") || each.contains("shop"));
  }
}
