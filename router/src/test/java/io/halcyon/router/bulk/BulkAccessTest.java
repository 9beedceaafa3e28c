package io.halcyon.router.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.router.fake.Harness;
import org.junit.jupiter.api.Test;

class BulkAccessTest {
  /// A shard that is being filled is not on the ring yet, and would keep the keys for ever.
  @Test
  void aDropHasToBeRepeatedIfTokensMove() {
    try (Harness harness = new Harness(3, 2)) {
      BulkAccess bulk = new BulkAccess(harness.dispatcher, SystemClock.INSTANCE, 0);
      byte[] start = {StoredKey.SQL, 0, 0, 1, 0};
      byte[] end = {StoredKey.SQL, 0, 0, 1, 1};
      bulk.drop(start, end, 0);

      var moving = harness.cluster.state().toBuilder();
      moving.setVersion(moving.getVersion() + 1).getTokenMoveBuilder().setFrom(1).setTo(3);
      harness.view.accept(moving.build());

      assertThatThrownBy(() -> bulk.drop(start, end, 0))
          .isInstanceOfSatisfying(
              HalcyonException.class,
              e -> assertThat(e.failure()).isInstanceOf(Failure.OutOfRange.class));
    }
  }
}
