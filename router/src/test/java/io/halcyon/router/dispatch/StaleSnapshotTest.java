package io.halcyon.router.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.admin.PlacementRules;
import io.halcyon.router.admin.SqlPlacement;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.fake.Harness;
import io.halcyon.router.fake.TxnHarness;
import io.halcyon.router.transact.TransactionsConfig;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.router.txn.sql.TransactionStorage;
import io.halcyon.router.watch.WatchConfig;
import io.halcyon.router.watch.Watches;
import org.junit.jupiter.api.Test;

class StaleSnapshotTest {

  @Test
  void aSnapshotIsStaleOnlyWithinABoundThatClocksCannotExceed() {
    try (Harness harness = new Harness(3, 1)) {
      var admin =
          new ClusterAdmin(
              harness.view,
              address -> {
                throw new AssertionError("asked " + address);
              },
              new GuardedClock(SystemClock.INSTANCE, ClockConfig.DEFAULT, GuardedClock.STEP_DELAY),
              RouterList::getDefaultInstance);
      var shards =
          new TxnShardClient(
              harness.dispatcher, harness.loop, TransactionsConfig.DEFAULT.callTimeout());
      var storage =
          new TransactionStorage(
              new Transactions(
                  shards,
                  harness.loop,
                  SystemClock.INSTANCE,
                  TransactionsConfig.DEFAULT,
                  new TxnHarness.Counting(),
                  new AdmissionGate()),
              shards,
              new BulkAccess(harness.dispatcher, SystemClock.INSTANCE, 0),
              new Watches(
                  harness.dispatcher,
                  (_, _, _) -> {
                    throw new AssertionError("nothing is watched");
                  },
                  () -> harness.loop,
                  Harness.RETRY,
                  WatchConfig.DEFAULT),
              new SqlPlacement(new PlacementRules(admin, harness.view)),
              () -> 0);

      assertThat(storage.beginStale(2_999, true)).as("a bound that clocks may exceed").isNull();
      assertThat(storage.beginStale(5_000, true)).isNotNull();
    }
  }
}
