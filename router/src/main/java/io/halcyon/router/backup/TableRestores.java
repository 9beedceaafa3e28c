package io.halcyon.router.backup;

import io.halcyon.core.backup.MalformedRecordsException;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.BeginExportRequest;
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
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.catalog.store.SavedRows;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.restore.DatabaseStorage;
import io.halcyon.sql.restore.RestoreScope;
import io.halcyon.sql.restore.TableRestore;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Set;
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
  private final SettingBackups settings;

  public TableRestores(
      Storage storage,
      DistributedSqlEngine engine,
      ClusterAdmin admin,
      ClusterView view,
      SettingBackups settings) {
    this.settings = settings;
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
      settings.restore(restore.settings());
      engine.analyzeSoon(
          engine.changeCatalog(transaction -> {
            alongside.accept(transaction);
            return restore.finish(transaction, loaded);
          }));
      return FinishTablesResponse.getDefaultInstance();
    });
  }

  /// Begins an export. A new timestamp is chosen after the settings have been saved.
  public BeginExportResponse beginExport(Exporter exporter, BeginExportRequest request) {
    if (request.getAtTimestamp() == 0) {
      settings.save();
    }
    return withDatabase(exporter.begin(request), request.getDatabase());
  }

  /// Adds to the plan of an export which storage ids and objects a database had at its timestamp.
  ///
  /// @param name as in SQL; empty for no database
  private BeginExportResponse withDatabase(BeginExportResponse plan, String name) {
    if (name.isEmpty()) {
      return plan;
    }
    return answer(() -> {
      var database =
          DatabaseStorage.of(storage.readSnapshotAt(plan.getAtTimestamp(), this::catalogOf), name);
      // The previous release would look for an incremental backup's catalog in its base too.
      boolean limited = Finalization.isDone(storage.clusterVersion());
      return plan.toBuilder()
          .setDatabase(
              ExportedDatabase.newBuilder()
                  .setName(database.name())
                  .addAllStorageIds(database.storageIds())
                  .addAllObjectIds(limited ? database.objectIds() : Set.of()))
          .build();
    });
  }

  private TableRestore restore(SavedTables tables) {
    var scope = new RestoreScope(tables.getNamesList(), tables.getDatabase(), tables.getNewName());
    SavedCatalog saved =
        scope.read(new SavedRows(each -> forEachRow(tables, each), ValueLimit.BYTES_MAX));
    return new TableRestore(
        tables.getIgnorePlacement() ? saved.forTrial() : saved, scope, this::catalogOf);
  }

  /// Reads only what differs from the router's catalog.
  private CatalogSnapshot catalogOf(StorageReads transaction) {
    return CatalogStore.load(storage, transaction, engine.cachedCatalog());
  }

  private static void forEachRow(SavedTables tables, Consumer<SavedCatalog.Row> each) {
    InputStream sent = tables.getCatalog().newInput();
    try (InputStream in =
        tables.getGzip() ? new BufferedInputStream(new GZIPInputStream(sent)) : sent) {
      for (RecordReader record = RecordReader.readFrom(in);
          record != null;
          record = RecordReader.readFrom(in)) {
        byte[] key = record.key();
        if (!SavedCatalog.contains(key)) {
          throw new MalformedRecordsException("a key that is not the catalog's");
        }
        if (!record.isDeletion()) {
          each.accept(new SavedCatalog.Row(key, record.value()));
        }
      }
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
