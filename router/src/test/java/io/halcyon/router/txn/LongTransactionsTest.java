package io.halcyon.router.txn;

import static io.halcyon.router.fake.VirtualSession.commit;
import static io.halcyon.router.fake.VirtualSession.failure;
import static io.halcyon.router.fake.VirtualSession.get;
import static io.halcyon.router.fake.VirtualSession.lock;
import static io.halcyon.router.fake.VirtualSession.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.proto.v1.TxnLockKeys;
import io.halcyon.router.fake.TxnHarness;
import io.halcyon.router.fake.VirtualSession;
import io.halcyon.router.transact.TransactionsConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Transactions that hold locks for long, with the default settings and in virtual time.
@Tag("slow")
class LongTransactionsTest {
  // The fake shards have a short heartbeat timeout.
  private static final TransactionsConfig CONFIG =
      ConfigLoader.of("t", TransactionsConfig.DEFAULT)
          .file("test", "t: {heartbeat: 500ms}")
          .load()
          .value();

  private final TxnHarness harness = new TxnHarness(1);
  private final String key = "key";

  private VirtualSession hold(TxnHarness.VirtualRouter router, int minutes) {
    VirtualSession session = router.session();
    session.begin();
    session.say(lock(TxnLockKeys.Wait.WAIT, key));
    for (int i = 0; i < 2 * minutes; i++) {
      harness.loop.pass(30_000);
      session.say(get(key));
      // In place of the cluster's state.
      router
          .transactions
          .protectedTimestamps()
          .oldestRequest()
          .ifPresent(
              harness.shards.shard(harness.shards.shardOf(key)).participant()::protectRequestsFrom);
    }
    assertThat(harness.shards.lockHolders()).isOne();
    return session;
  }

  @Test
  void aLockHolderCommitsAfter59MinutesAndItsRequestIsProtected() {
    var router = harness.router(CONFIG);
    long begun = harness.loop.millis();
    VirtualSession session = hold(router, 59);

    assertThat(router.transactions.protectedTimestamps().oldestRequest().orElseThrow())
        .isBetween(begun, begun + 100);
    assertThat(router.transactions.protectedTimestamps().oldestSeconds())
        .isGreaterThanOrEqualTo(59 * 60);
    session.say(put(key, "1"));
    assertThat(session.say(commit()).hasCommitted()).isTrue();
  }

  @Test
  void atTheLimitTheLocksGoAndTheErrorNamesTheSetting() {
    VirtualSession session = hold(harness.router(CONFIG), 59);
    harness.loop.pass(30_000);
    assertThat(session.say(get(key)).hasRows()).isTrue();
    harness.loop.pass(31_000);

    assertThat(harness.shards.lockHolders()).isZero();
    assertThat(failure(session.say(commit())).message()).contains("router.transactions.lifetime");
  }

  @Test
  void aDeadRoutersLocksGoWithinSeconds() {
    var router = harness.router(CONFIG);
    hold(router, 15);
    router.kill();
    harness.loop.pass(2_000);
    assertThat(harness.shards.lockHolders()).isZero();
  }
}
