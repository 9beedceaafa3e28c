package io.halcyon.router.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.router.fake.TxnHarness;
import io.halcyon.router.transact.TransactionsConfig;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What the transactions of a router share, after one tenant has filled it.
class TenantTransactionsTest {
  private static final Tenant HEAVY = new Tenant(1, 1);
  private static final Tenant LIGHT = new Tenant(2, 2);

  private final TxnHarness harness = new TxnHarness(1);
  private final TxnHarness.VirtualRouter router =
      harness.router(
          ConfigLoader.of("txn", TransactionsConfig.DEFAULT)
              .file("test", "txn: {open-max: 40, sessions-max: 20, buffered-bytes-max: 100000000}")
              .load()
              .value());
  private final Transactions transactions = router.transactions;

  private TransactionDriver begin(Tenant tenant) {
    Isolation isolation = Isolation.SERIALIZABLE;
    try (var _ = CurrentTenant.enter(tenant)) {
      return transactions.begin(
          new Strand(),
          transactions.config().ofSession(0),
          new Coordinator.Start(
              transactions.nextRequestId(), Transactions.nextCoordinator(), null, isolation, 0),
          new TransactionMetadata("", "sql", isolation, false));
    }
  }

  private void rollBack(TransactionDriver driver) {
    driver.strand().execute(() -> driver.abandon(TxnFailures.rolledBack()));
  }

  private TransactionDriver write(Tenant tenant, int keys) {
    TransactionDriver driver = begin(tenant);
    for (int i = 0; i < keys; i++) {
      Key key = new Key(StoredKey.kv(TxnHarness.text("key" + i).toByteArray()));
      assertThat(driver.tryQueue(new TxnCommand.Put(key, Value.EMPTY))).isTrue();
    }
    driver.bufferQueued();
    return driver;
  }

  @Test
  void openTransactionsLeaveRoomForOthers() {
    List<TransactionDriver> heavy = IntStream.range(0, 36).mapToObj(_ -> begin(HEAVY)).toList();

    assertThatThrownBy(() -> begin(HEAVY)).hasMessageContaining("36 open transactions of 40");
    begin(LIGHT);

    heavy.forEach(this::rollBack);
    harness.loop.runUntil(() -> transactions.count() == 1);
    IntStream.range(0, 35).forEach(_ -> begin(HEAVY));
    assertThat(transactions.count()).isEqualTo(36);
  }

  @Test
  void sessionsLeaveRoomForOthers() {
    IntStream.range(0, 18).forEach(_ -> router.session());

    assertThatThrownBy(router::session).hasMessageContaining("18 sessions open of 20");
  }

  @Test
  void writeBuffersLeaveRoomForOthersAndAreReleased() {
    TransactionDriver heavy = begin(HEAVY);
    TransactionDriver light = begin(LIGHT);
    long taken = 0;
    while (heavy.reserve(100_000) == null) {
      taken += 100_000;
    }

    assertThat(heavy.reserve(100_000)).isInstanceOf(Failure.Overloaded.class);
    assertThat(light.reserve(taken / 20)).isNull();
    assertThat(transactions.accountOf(HEAVY).memory().bytes()).isEqualTo(taken);

    rollBack(heavy);
    harness.loop.runUntil(() -> transactions.count() == 1);
    assertThat(transactions.accountOf(HEAVY).memory().bytes()).isZero();
    assertThat(transactions.bufferedBytes()).isEqualTo(taken / 20);
  }

  @Test
  void aTenantWithManyKeysInSmallTransactionsIsBulkWorkForTheNodesUntilTheyEnd() {
    List<TransactionDriver> heavy =
        IntStream.range(0, 9).mapToObj(_ -> write(HEAVY, 4000)).toList();

    assertThat(heavy).filteredOn(TransactionDriver::isBulk).containsExactly(heavy.getLast());
    assertThat(write(LIGHT, 4000).isBulk()).isFalse();

    heavy.forEach(this::rollBack);
    harness.loop.runUntil(() -> transactions.count() == 1);
    assertThat(write(HEAVY, 4000).isBulk()).isFalse();
  }
}
