package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.storage.LockingAccess;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Stores the state of subscriptions next to the catalog, on its shard, as JSON. Backups omit it.
///
/// | Key | Value | Written by |
/// |---|---|---|
/// | `table 1, index 31, id` | {@link SubscriptionProgress} | each commit of the job |
/// | `table 1, index 32, id, table` | {@link SubscribedTable} | DDL, and the commit of a copy |
/// | `table 1, index 33, id` | the id of the latest job | DDL |
///
/// DDL must not read the progress in its transaction, which could then never commit beside a busy
/// job. Stateless.
public final class SubscriptionStore {
  private SubscriptionStore() {}

  /// Returns a subscription's definition, or null. The transaction commits only if it is unchanged.
  public static @Nullable SubscriptionDescriptor definition(StorageReads transaction, int id) {
    byte[] value = transaction.getValidated(CatalogStore.objectKey(id));
    return value != null && DescriptorCodec.parse(value) instanceof SubscriptionDescriptor found
        ? found
        : null;
  }

  public static SubscriptionProgress progress(StorageReads transaction, int id) {
    byte[] value = transaction.getValidated(key(CatalogIndex.SUBSCRIPTION_PROGRESS, id));
    return value == null
        ? SubscriptionProgress.NONE
        : DescriptorCodec.parse(value, 0, SubscriptionProgress.class);
  }

  public static void putProgress(StorageWrites transaction, int id, SubscriptionProgress progress) {
    transaction.put(key(CatalogIndex.SUBSCRIPTION_PROGRESS, id), JobStore.format(progress));
  }

  /// Changes the errors of a subscription from outside its job, which waits or retries.
  private static void changeErrors(
      LockingAccess transaction, int id, UnaryOperator<SubscriptionProgress> change) {
    List<byte[]> key = List.of(key(CatalogIndex.SUBSCRIPTION_PROGRESS, id));
    byte[] value = transaction.lock(key, LockStrength.UPDATE, LockWait.WAIT).values().getFirst();
    if (value != null) {
      putProgress(
          transaction,
          id,
          change.apply(DescriptorCodec.parse(value, 0, SubscriptionProgress.class)));
    }
  }

  /// Resets the error counts of a subscription, or with null those of all.
  public static void resetErrorCounts(
      Storage storage, CatalogSnapshot catalog, @Nullable Long oid, long micros) {
    for (SubscriptionDescriptor each : catalog.whole().ofKind(SubscriptionDescriptor.class)) {
      if (oid == null || oid == each.id()) {
        storage.update(transaction ->
            changeErrors(
                transaction,
                each.id(),
                old ->
                    old.with(
                        new SubscriptionProgress.Errors(old.errors().current(), 0, 0, micros))));
      }
    }
  }

  /// Removes the values of rows from a subscription's error.
  public static void eraseError(LockingAccess transaction, int id) {
    changeErrors(
        transaction,
        id,
        progress -> {
          SubscriptionProgress.Problem problem = progress.errors().current();
          return progress.withProblem(problem == null ? null : problem.withoutValues());
        });
  }

  /// Returns a subscription's tables by id, including any that have been dropped.
  public static List<SubscribedTable> tables(StorageReads transaction, int id) {
    List<SubscribedTable> tables = new ArrayList<>();
    PrefixScan.forEach(
        transaction,
        prefix(CatalogIndex.SUBSCRIPTION_TABLES, id).toBytes(),
        (_, value) -> tables.add(DescriptorCodec.parse(value, 0, SubscribedTable.class)));
    return tables;
  }

  /// Returns one table of a subscription, or null.
  public static @Nullable SubscribedTable table(StorageReads transaction, int id, int table) {
    byte[] value = transaction.getValidated(tableKey(id, table));
    return value == null ? null : DescriptorCodec.parse(value, 0, SubscribedTable.class);
  }

  public static void putTable(StorageWrites transaction, int id, SubscribedTable table) {
    transaction.put(tableKey(id, table.table()), JobStore.format(table));
  }

  public static void removeTable(StorageWrites transaction, int id, int table) {
    transaction.delete(tableKey(id, table));
  }

  /// Returns a subscription's latest job, which may have ended; null if there is none.
  public static @Nullable Job job(StorageReads transaction, int id) {
    byte[] value = transaction.getValidated(key(CatalogIndex.SUBSCRIPTION_JOBS, id));
    return value == null
        ? null
        : JobStore.job(transaction, DescriptorCodec.parse(value, 0, Integer.class));
  }

  /// Stores a job for a subscription, unless it has one that has not ended. No process owns a new
  /// job, so the first to find it takes it over.
  public static void ensureJob(
      LockingAccess transaction, SubscriptionDescriptor subscription, Job.Submitter submitter) {
    Job latest = job(transaction, subscription.id());
    if (latest == null || latest.end() != null) {
      Job job = Job.ofSubscription(JobStore.allocateId(transaction), subscription, submitter);
      JobStore.putUnowned(transaction, job);
      transaction.put(
          key(CatalogIndex.SUBSCRIPTION_JOBS, subscription.id()), JobStore.format(job.id()));
    }
  }

  /// Ends a subscription's job, and removes its state.
  public static void remove(ReadsAndWrites transaction, int id) {
    Job job = job(transaction, id);
    if (job != null && job.end() == null) {
      JobStore.end(transaction, job, 0, null);
    }
    tables(transaction, id).forEach(each -> removeTable(transaction, id, each.table()));
    transaction.delete(key(CatalogIndex.SUBSCRIPTION_JOBS, id));
    transaction.delete(key(CatalogIndex.SUBSCRIPTION_PROGRESS, id));
  }

  private static KeyEncoder prefix(CatalogIndex index, int id) {
    return index.key().appendInt4(id, KeyOrder.ASC_NULLS_LAST);
  }

  private static byte[] key(CatalogIndex index, int id) {
    return prefix(index, id).distributedBy(0, 0).toBytes();
  }

  private static byte[] tableKey(int id, int table) {
    return prefix(CatalogIndex.SUBSCRIPTION_TABLES, id)
        .appendInt4(table, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
