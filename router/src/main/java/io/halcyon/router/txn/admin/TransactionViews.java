package io.halcyon.router.txn.admin;

import io.halcyon.proto.v1.TxnInfo;
import io.halcyon.proto.v1.TxnIsolation;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TransactionMetadata;
import io.halcyon.router.txn.TransactionNames;
import io.halcyon.router.txn.kv.TxnResponses;
import io.halcyon.sql.encoding.DecodedKey;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Describes transactions for operators. Each transaction is read on its own strand.
public final class TransactionViews {
  private TransactionViews() {}

  static CompletableFuture<List<TxnInfo>> of(
      Collection<TransactionDriver> drivers, String router, Function<byte[], String> keys) {
    return each(drivers, driver -> view(driver, router, keys));
  }

  static <T> CompletableFuture<List<T>> each(
      Collection<TransactionDriver> drivers, Function<TransactionDriver, T> look) {
    List<CompletableFuture<T>> views =
        drivers.stream()
            .map(driver ->
                CompletableFuture.supplyAsync(() -> look.apply(driver), driver.strand()::execute))
            .toList();
    return CompletableFuture.allOf(views.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> views.stream().map(CompletableFuture::join).toList());
  }

  /// Describes a transaction to an operator, by a name that `halcyon admin txn abort` takes.
  public static String describe(TxnInfo txn) {
    return TransactionNames.describe(
        txn.getTransaction(), txn.getSession(), txn.getClientAddress());
  }

  private static TxnInfo view(
      TransactionDriver driver, String router, Function<byte[], String> keys) {
    Coordinator coordinator = driver.coordinator();
    TransactionMetadata metadata = driver.metadata();
    TxnInfo.Builder info =
        TxnInfo.newBuilder()
            .setTransaction(TransactionNames.of(coordinator))
            .setRequestId(TxnResponses.request(coordinator.id().request()))
            .setIsolation(
                switch (metadata.isolation()) {
                  case SERIALIZABLE -> TxnIsolation.SERIALIZABLE;
                  case SNAPSHOT -> TxnIsolation.SNAPSHOT;
                  case READ_COMMITTED -> TxnIsolation.READ_COMMITTED;
                })
            .setReadOnly(metadata.readOnly())
            .setState(state(driver))
            .setLabel(metadata.label())
            .setClientAddress(metadata.client())
            .setSession(metadata.session())
            .setRouterAddress(router)
            .setAgeMillis(driver.ageMillis())
            .setIdleMillis(driver.idleMillis())
            .setRestarts(coordinator.restarts())
            .setWrites(coordinator.writes())
            .setLocks(coordinator.locks());
    TxnRef txn = coordinator.ref();
    if (txn != null) {
      info.setAnchor(TxnResponses.user(txn.anchor())).setAnchorRow(row(txn.anchor(), keys));
    }
    coordinator.waitsFor().forEach(other -> info.addWaitsFor(TransactionNames.of(other)));
    Key key = coordinator.waitsOn();
    if (key != null) {
      info.setWaitsOnKey(TxnResponses.user(key)).setWaitsOnRow(row(key, keys));
    }
    return info.build();
  }

  private static TxnInfo.State state(TransactionDriver driver) {
    Coordinator coordinator = driver.coordinator();
    if (coordinator.hasEnded()) {
      return TxnInfo.State.RESOLVING;
    }
    if (!coordinator.waitsFor().isEmpty()) {
      return TxnInfo.State.WAITING;
    }
    if (coordinator.committing()) {
      return TxnInfo.State.COMMITTING;
    }
    return driver.isBusy() ? TxnInfo.State.RUNNING : TxnInfo.State.IDLE;
  }

  private static String row(Key key, Function<byte[], String> keys) {
    return DecodedKey.storageOf(key.bytes()) == 0 ? "" : keys.apply(key.bytes());
  }
}
