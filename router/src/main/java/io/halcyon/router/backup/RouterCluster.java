package io.halcyon.router.backup;

import io.halcyon.backup.rpc.BackupRegistry;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.backup.rpc.Retries;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.BeginTablesRequest;
import io.halcyon.proto.v1.BeginTablesResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import io.halcyon.proto.v1.FinishTablesRequest;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.KeepTablesRequest;
import io.halcyon.proto.v1.RecordBackupRequest;
import io.halcyon.proto.v1.Write;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.StorageWrites;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.snakeyaml.engine.v2.api.Load;

/// The cluster as a job sees it from within a router. It retries transient failures, as a command's
/// connection does. Thread-safe.
final class RouterCluster implements Loads, BackupRegistry {
  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration HISTORY_TIMEOUT = Duration.ofSeconds(20);

  /// Keeps a process that has lost its job or part from writing.
  interface Fence {
    /// Returns the highest timestamp at which a batch that is about to be sent may be written.
    long notAfter();

    /// Lets a transaction commit only if the process has the job or part.
    void require(StorageTransaction transaction);

    /// Like {@link #require}, for the transaction that publishes restored tables.
    default void publishIn(StorageTransaction transaction) {
      require(transaction);
    }
  }

  private final BackupServices services;
  private final Fence fence;

  RouterCluster(BackupServices services, Fence fence) {
    this.services = services;
    this.fence = fence;
  }

  @Override
  public BeginExportResponse begin(BeginExportRequest request) {
    return retried(() -> services.tables().beginExport(services.exporter(), request));
  }

  @Override
  public ExportResponse export(ExportRequest request) {
    return retried(() -> services.exporter().pageOfJob(request));
  }

  @Override
  public BeginTablesResponse beginTables(BeginTablesRequest request) {
    return retried(() -> services.tables().begin(request));
  }

  @Override
  public void keepTables(KeepTablesRequest request) {
    var _ = retried(() -> services.tables().keep(request));
  }

  @Override
  public void finishTables(FinishTablesRequest request) {
    var _ = retried(() -> services.tables().finish(request, fence::publishIn));
  }

  @Override
  public Load load(boolean first) {
    return new RecordLoad(services.bulk(), services.clock(), first, fence::notAfter, this::write);
  }

  /// Only a transaction can fence deletions and pairs with a time to live.
  private void write(List<Write> writes) {
    var _ =
        retried(() ->
            services
                .storage()
                .transact(transaction -> {
                  fence.require(transaction);
                  writes.forEach(write -> add(transaction, write));
                  return true;
                }));
  }

  private static void add(StorageWrites transaction, Write write) {
    byte[] key = write.getKey().toByteArray();
    Write.Put put = write.getPut();
    if (write.hasDelete()) {
      transaction.delete(key);
    } else if (put.getTtlMillis() == 0) {
      transaction.put(key, put.getValue().toByteArray());
    } else {
      transaction.putWithTtl(
          key, put.getValue().toByteArray(), Duration.ofMillis(put.getTtlMillis()));
    }
  }

  @Override
  public void protect(String schedule, long timestamp) {
    change(
        HistoryChange.newBuilder()
            .setProtect(
                HistoryProtection.newBuilder()
                    .setName(BackupRegistry.protectionOf(schedule))
                    .setTimestamp(timestamp)));
  }

  void release(String schedule) {
    change(HistoryChange.newBuilder().setRelease(BackupRegistry.protectionOf(schedule)));
  }

  @Override
  public void record(RecordBackupRequest backup) {
    change(HistoryChange.newBuilder().setBackup(backup));
  }

  @Override
  public boolean wasRestored() {
    return services.wasRestored();
  }

  /// The cluster state is no part of a transaction, so the fence is checked just before.
  private void change(HistoryChange.Builder change) {
    var _ =
        retried(() -> {
          services.storage().update(fence::require);
          return services.admin().changeHistory(change.build(), HISTORY_TIMEOUT);
        });
  }

  private static <T> T retried(Supplier<T> call) {
    return Retries.call(RETRY_TIMEOUT, call);
  }
}
