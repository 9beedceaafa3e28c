package io.halcyon.router.backup;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.core.backup.MalformedRecordsException;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.BeginTablesRequest;
import io.halcyon.proto.v1.BeginTablesResponse;
import io.halcyon.proto.v1.ExportedDatabase;
import io.halcyon.proto.v1.FinishTablesRequest;
import io.halcyon.proto.v1.FinishTablesResponse;
import io.halcyon.proto.v1.KeepTablesRequest;
import io.halcyon.proto.v1.KeepTablesResponse;
import io.halcyon.proto.v1.SavedTables;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.restore.DatabaseStorage;
import io.halcyon.sql.restore.RestoreScope;
import io.halcyon.sql.restore.TableRestore;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;

/// Begins and finishes the restore of tables; {@link Loader} writes their keys in between.
///
/// Thread-safe. Blocks; call it from virtual threads.
public final class TableRestores {
  private static final Duration HISTORY_TIMEOUT = Duration.ofSeconds(20);

  private final Storage storage;
  private final DistributedSqlEngine engine;
  private final ClusterAdmin admin;
  private final ClusterView view;

  public TableRestores(
      Storage storage, DistributedSqlEngine engine, ClusterAdmin admin, ClusterView view) {
    this.admin = admin;
    this.view = view;
    this.storage = storage;
    this.engine = engine;
  }

  public BeginTablesResponse begin(BeginTablesRequest request) {
    return answer(() -> {
      TableRestore restore = restore(request.getTables());
      BeginTablesResponse begun =
          BeginTablesResponse.newBuilder()
              .putAllNumbers(restore.begin(storage))
              .addAllNotes(restore.notes(storage))
              .setSelectionUnderstood(true)
              .build();
      restartHistory(request.getSourceClusterId());
      return begun;
    });
  }

  /// Refuses earlier timestamps to watches and feeds, because they may be the source cluster's.
  private void restartHistory(String sourceClusterId) {
    if (!sourceClusterId.isEmpty()
        && !sourceClusterId.equals(view.current().state().getClusterId())) {
      var _ =
          admin.changeHistory(
              HistoryChange.newBuilder().setStartTimestamp(engine.now()).build(), HISTORY_TIMEOUT);
    }
  }

  public KeepTablesResponse keep(KeepTablesRequest request) {
    return answer(() -> {
      TableRestore.renew(storage, request.getNumbersList());
      return KeepTablesResponse.getDefaultInstance();
    });
  }

  public FinishTablesResponse finish(FinishTablesRequest request) {
    return finish(request, _ -> {});
  }

  /// @param alongside runs in the transaction that publishes the tables
  FinishTablesResponse finish(FinishTablesRequest request, Consumer<StorageTransaction> alongside) {
    return answer(() -> {
      TableRestore restore = restore(request.getTables());
      TableRestore.Loaded loaded = restore.inspect(storage, request.getNumbersMap());
      engine.analyzeSoon(
          engine.changeCatalog(transaction -> {
            alongside.accept(transaction);
            return restore.finish(transaction, loaded);
          }));
      return FinishTablesResponse.getDefaultInstance();
    });
  }

  /// Adds to the plan of an export which storage ids a database had at its timestamp.
  ///
  /// @param name as in SQL; empty for no database
  public BeginExportResponse withDatabase(BeginExportResponse plan, String name) {
    if (name.isEmpty()) {
      return plan;
    }
    return answer(() -> {
      CatalogSnapshot catalog =
          storage.readSnapshotAt(
              plan.getAtTimestamp(),
              then -> CatalogStore.load(storage, then, engine.cachedCatalog()));
      var database = DatabaseStorage.of(catalog, name);
      return plan.toBuilder()
          .setDatabase(
              ExportedDatabase.newBuilder()
                  .setName(database.name())
                  .addAllStorageIds(database.storageIds()))
          .build();
    });
  }

  private TableRestore restore(SavedTables tables) {
    List<SavedCatalog.Row> rows = new ArrayList<>();
    RecordReader record = new RecordReader(catalog(tables));
    while (record.next()) {
      byte[] key = record.key();
      if (!SavedCatalog.contains(key)) {
        throw new MalformedRecordsException("a key that is not the catalog's");
      }
      if (!record.isDeletion()) {
        rows.add(new SavedCatalog.Row(key, record.value()));
      }
    }
    SavedCatalog saved = SavedCatalog.read(rows);
    return new TableRestore(
        tables.getIgnorePlacement() ? saved.withoutPlacement() : saved,
        new RestoreScope(tables.getNamesList(), tables.getDatabase(), tables.getNewName()));
  }

  private static byte[] catalog(SavedTables tables) {
    if (!tables.getGzip()) {
      return tables.getCatalog().toByteArray();
    }
    try (GZIPInputStream in = new GZIPInputStream(tables.getCatalog().newInput())) {
      byte[] records = in.readNBytes((int) ValueLimit.BYTES_MAX);
      if (in.read() >= 0) {
        throw new HalcyonException(
            new Failure.Invalid(
                "the backup's catalog exceeds %d bytes: increase the heap of all routers"
                    .formatted(records.length)));
      }
      return records;
    } catch (IOException e) {
      throw invalid("the backup's catalog is not valid gzip: " + e.getMessage(), e);
    }
  }

  private static <R> R answer(Supplier<R> work) {
    try {
      return work.get();
    } catch (MalformedRecordsException e) {
      throw invalid("malformed records: " + e.getMessage(), e);
    } catch (SqlError e) {
      if (e.sqlState().equals(SqlState.SERIALIZATION_FAILURE)) {
        throw new HalcyonException(new Failure.Unavailable(e.message()), e);
      }
      throw invalid(e.message(), e);
    }
  }

  private static HalcyonException invalid(String detail, Throwable cause) {
    return new HalcyonException(new Failure.Invalid(detail), cause);
  }
}
