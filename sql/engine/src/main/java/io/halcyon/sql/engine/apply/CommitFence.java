package io.halcyon.sql.engine.apply;

import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.store.SubscriptionProgress;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.engine.job.JobLease;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Lets a transaction of a subscription's job commit only while this process owns the job and the
/// definition is the one that it has read. Both are validated reads, so no clock is involved.
record CommitFence(Storage storage, JobLease lease, SubscriptionDescriptor subscription) {
  /// Signals that the job has to read its definition and its state again.
  static final class Outdated extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Outdated() {
      super("the subscription has changed", null, false, false);
    }
  }

  /// Adds the fence to a transaction.
  ///
  /// @throws JobLease.Lost if the job has another owner
  /// @throws Outdated if the definition has changed
  void require(StorageReads transaction) {
    var _ = lease.readOwnedJob(transaction);
    if (!isCurrent(transaction)) {
      throw new Outdated();
    }
  }

  boolean isCurrent(StorageReads transaction) {
    return subscription.equals(SubscriptionStore.definition(transaction, subscription.id()));
  }

  /// Runs a check of the current state, before a failure is reported. Rows that seem to conflict
  /// may be those of an earlier attempt, whose commit had an unknown outcome and has succeeded
  /// since.
  void recheck(Consumer<StorageTransaction> check) {
    var _ =
        storage.readSnapshot(now -> {
          check.accept(now);
          return true;
        });
  }

  /// Adds the fence and a change of the progress to a transaction.
  void changeProgress(ReadsAndWrites transaction, UnaryOperator<SubscriptionProgress> change) {
    require(transaction);
    SubscriptionProgress stored = SubscriptionStore.progress(transaction, subscription.id());
    SubscriptionStore.putProgress(transaction, subscription.id(), change.apply(stored));
  }

  /// Changes the progress in a transaction of its own.
  void changeProgress(UnaryOperator<SubscriptionProgress> change) {
    storage.update(transaction -> changeProgress(transaction, change));
  }
}
