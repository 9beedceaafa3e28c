package io.halcyon.router.bulk;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.fake.Harness;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

class RunningScanTest {
  /// The fake shards ignore the tokens of a fragment. The session retries an autocommit statement
  /// that fails this way.
  @Test
  void rowsThatMoveToANodeOfAnEarlierReleaseEndTheStatementForARetry() {
    try (Harness harness = new Harness(3, 2)) {
      BulkAccess access = new BulkAccess(harness.dispatcher, SystemClock.INSTANCE, 0);
      harness.cluster.addShard(3);
      byte[] start = {StoredKey.SQL};
      byte[] end = {StoredKey.SQL + 1};
      try (RunningScan scan =
          access.scan(
              new BulkAccess.Range(start, end, null, harness.cluster.now(), false),
              new byte[0],
              new TrafficMeter(),
              () -> null,
              _ -> {})) {
        assertThatThrownBy(scan::next)
            .asInstanceOf(InstanceOfAssertFactories.type(SqlError.class))
            .extracting(SqlError::sqlState)
            .isEqualTo(SqlState.SERIALIZATION_FAILURE);
      }
    }
  }
}
