package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.InvalidIndexes;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Stores a `REINDEX INDEX` job for each invalid index, as its table's owner
/// (docs/internals/catalog-and-ddl.md#indexes-of-earlier-releases). What is left to do follows from
/// the catalog and the jobs, so any process can continue. Thread-safe.
public final class IndexRebuilds {
  /// How many rebuilds the cluster runs at once.
  private static final int RUNNING_MAX = 8;

  private final Storage storage;
  private final CatalogCache catalogs;
  private final PhysicalClock clock;

  /// The version of the last catalog that had nothing to rebuild.
  private volatile long completeVersion;

  /// Whether the stored catalog may have invalid indexes that the cached one lacks.
  private volatile boolean expected;

  private record Rebuild(int table, String statement) {
    static Rebuild of(Job job) {
      Job.InvolvedTables reach = job.reach();
      return new Rebuild(reach == null ? 0 : reach.changed(), job.statement());
    }
  }

  public IndexRebuilds(Storage storage, CatalogCache catalogs, PhysicalClock clock) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.clock = clock;
  }

  /// Makes the next {@link #submit} read the catalog, which has changed outside any session.
  public void expect() {
    expected = true;
  }

  /// Stores the next jobs, without an owner, and returns whether there were any. It sends no
  /// request unless an index is invalid.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if another process was faster, for example
  public boolean submit() {
    if (expected) {
      expected = false;
      try {
        var _ = catalogs.current();
      } catch (HalcyonException e) {
        expected = true;
        throw e;
      }
    }
    CatalogSnapshot cached = catalogs.cached().whole();
    if (cached.version() == completeVersion || due(cached).isEmpty()) {
      completeVersion = cached.version();
      return false;
    }
    return storage.transact(this::submit);
  }

  /// The commit validates the scan of the jobs, so two processes do not store the same one.
  private boolean submit(StorageTransaction transaction) {
    CatalogSnapshot catalog = catalogs.snapshot(transaction).whole();
    // A job that has failed or was canceled is not repeated while its record is retained.
    List<Job> unsuccessful =
        Lists.filter(JobStore.jobs(transaction), job -> job.state() != Job.State.SUCCEEDED);
    Set<Rebuild> due = due(catalog);
    long running =
        unsuccessful.stream()
            .filter(job -> job.end() == null && due.contains(Rebuild.of(job)))
            .count();
    unsuccessful.forEach(job -> due.remove(Rebuild.of(job)));
    List<Rebuild> next = due.stream().limit(Math.max(0, RUNNING_MAX - running)).toList();
    for (Rebuild rebuild : next) {
      TableDescriptor table = catalog.table(rebuild.table());
      Job job =
          Job.ofSchemaChange(
              JobStore.allocateId(transaction),
              rebuild.statement(),
              table.name(),
              new Job.InvolvedTables(table.id(), Set.of(table.id())),
              Job.Submitter.ofOwner(
                  table, catalog.in(catalog.databaseOf(table)), clock.wallMillis()),
              null);
      JobStore.putUnowned(transaction, job);
    }
    return !next.isEmpty();
  }

  private static Set<Rebuild> due(CatalogSnapshot catalog) {
    Set<Rebuild> due = new LinkedHashSet<>();
    for (TableDescriptor table : catalog.lookups().tablesWithInvalidIndexes()) {
      for (IndexDescriptor index : InvalidIndexes.rebuildable(table, catalog)) {
        String name = QuotedName.joined(List.of(catalog.schemaName(table.schema()), index.name()));
        due.add(new Rebuild(table.id(), "REINDEX INDEX " + name));
      }
    }
    return due;
  }
}
