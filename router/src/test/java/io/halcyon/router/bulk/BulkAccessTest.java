package io.halcyon.router.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.router.fake.Harness;
import java.util.concurrent.atomic.AtomicInteger;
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

  @Test
  void aDropThatIsTooEarlyAsksOneOfManyShards() {
    try (Harness harness = new Harness(3, 1_024)) {
      BulkAccess bulk = new BulkAccess(harness.dispatcher, SystemClock.INSTANCE, 0);
      byte[] start = {StoredKey.SQL, 0, 0, 1, 0};
      byte[] end = {StoredKey.SQL, 0, 0, 1, 1};
      AtomicInteger asked = new AtomicInteger();
      harness.cluster.beforeDrop =
          () -> {
            asked.incrementAndGet();
            throw new HalcyonException(new Failure.OutOfRange("still readable"));
          };
      assertThatThrownBy(() -> bulk.drop(start, end, 1)).hasMessageContaining("still readable");
      harness.get("behind the drops").body();
      assertThat(asked.getAndSet(0)).isOne();

      harness.cluster.beforeDrop = asked::incrementAndGet;
      bulk.drop(start, end, 1);
      assertThat(asked).hasValue(1_024);
    }
  }
}
