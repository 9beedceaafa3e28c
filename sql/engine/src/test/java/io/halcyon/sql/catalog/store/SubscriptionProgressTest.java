package io.halcyon.sql.catalog.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.value.Lsn;
import org.junit.jupiter.api.Test;

class SubscriptionProgressTest {
  @Test
  void positionIsStoredAsASignedNumber() {
    var applied = new SubscriptionProgress.Applied(Lsn.parse("FFFFFFFF/FFFFFFFE"), 1, 2, 3, 4, 5);

    byte[] stored = JobStore.format(applied);

    assertThat(new String(stored, UTF_8)).startsWith("{\"position\":-2,");
    assertThat(JobStore.parse(stored, SubscriptionProgress.Applied.class)).isEqualTo(applied);
  }
}
