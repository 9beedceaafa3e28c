package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.SubscribedTable;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.copy.CopyFormat;
import io.halcyon.sql.copy.CopyReader;
import io.halcyon.sql.copy.ForceOptions;
import io.halcyon.sql.engine.dml.RowLoad;
import io.halcyon.sql.engine.dml.TableSink;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.statement.RowSink;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.subscription.Source;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies one table from the source's snapshot, as `COPY FROM` would, and so by a bulk load if the
/// local table is empty. One commit publishes the rows and marks the table as copied. Owned by the
/// job's thread.
final class TableCopy {
  private static final Logger log = LoggerFactory.getLogger(TableCopy.class);
  private static final CopyFormat FORMAT = CopyFormat.of(List.of(), true, Encoding.UTF8);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
  private static final int BATCH_BYTES_MAX = 4 << 20;

  private final CommitFence fence;
  private final ApplySession session;
  private final Source.Table published;
  private final Lsn snapshotLsn;
  private final PhysicalClock clock;

  private final List<List<@Nullable String>> batch = new ArrayList<>();
  private long batchBytes;
  private long rows;
  private long bytes;
  private long reportedNanos;

  TableCopy(
      CommitFence fence,
      ApplySession session,
      Source.Table published,
      Lsn snapshotLsn,
      PhysicalClock clock) {
    this.fence = fence;
    this.session = session;
    this.published = published;
    this.snapshotLsn = snapshotLsn;
    this.clock = clock;
  }

  /// @param local the local table, as of an earlier catalog
  void run(Source source, TableDescriptor local) {
    int id = local.id();
    boolean pinned = false;
    try {
      session.begin(
          mayBulkLoad(local)
              ? ApplySession.Isolation.SERIALIZABLE
              : ApplySession.Isolation.OPTIMISTIC);
      TableDescriptor table = session.lock(published.schema(), published.name());
      if (table.id() != id) {
        throw new CommitFence.Outdated();
      }
      pinned = session.isPinned(table);
      report(id);
      var _ = session.writing(table, context -> load(source, table, context));
      session.commit(storage -> markCopied(storage, id));
    } catch (SqlError | ApplyFailure e) {
      ApplyFailure failure = ApplyFailure.of(e);
      if (!failure.isTemporary()) {
        fence.recheck(storage -> requireUncopied(storage, id));
      }
      throw failure.in(published.schema() + "." + published.name(), null).pinnedIf(pinned);
    }
    fence.changeProgress(stored -> stored.copying(fence.subscription().revision(), null));
    fence.lease().forgetSetbacks();
  }

  private boolean mayBulkLoad(TableDescriptor table) {
    return !table.partitioned() && fence.storage().readSnapshot(now -> RowLoad.isEmpty(table, now));
  }

  /// Returns the number of rows.
  private long load(Source source, TableDescriptor table, EvaluationContext context) {
    ColumnMatch columns = new ColumnMatch(table, published.schema(), published.columns());
    RowSink sink =
        TableSink.openUnchecked(session.transaction(), table, List.of(), context.session());
    CopyReader reader =
        new CopyReader(
            FORMAT,
            new ForceOptions(Set.of(), Set.of(), Set.of()),
            (fields, _) -> {
              add(fields);
              if (batch.size() == Batch.ROWS || batchBytes >= BATCH_BYTES_MAX) {
                flush(table, columns, sink, context);
              }
            },
            (error, line) -> error.withContext(place(line)));
    // The reader would take the same character at the start of the first value for a byte-order
    // mark.
    reader.add(Encoding.UTF8.encode("\uFEFF"));
    source.copy(
        published,
        data -> {
          batchBytes += data.length;
          reader.add(data);
        });
    reader.finish();
    flush(table, columns, sink, context);
    return sink.finish();
  }

  private void add(List<@Nullable String> fields) {
    // A row without columns is an empty line.
    if (fields.size() != Math.max(1, published.columns().size())) {
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION,
          "the publisher has sent a row with the wrong number of columns");
    }
    batch.add(fields);
  }

  private void flush(
      TableDescriptor table, ColumnMatch columns, RowSink sink, EvaluationContext context) {
    if (batch.isEmpty()) {
      return;
    }
    Batch converted = convert(table, columns, context);
    long first = rows + 1;
    sink.add(converted, row -> place(first + row));
    rows += batch.size();
    bytes += batchBytes;
    batch.clear();
    batchBytes = 0;
    if (clock.monotonicNanos() - reportedNanos >= REPORT_INTERVAL.toNanos()) {
      report(table.id());
    }
  }

  private Batch convert(TableDescriptor table, ColumnMatch columns, EvaluationContext context) {
    Function<List<@Nullable String>, @Nullable Object[]> parser = columns.parser(context.session());
    List<@Nullable Object[]> parsed = new ArrayList<>();
    for (List<@Nullable String> fields : batch) {
      try {
        parsed.add(parser.apply(fields));
      } catch (SqlError e) {
        throw e.withContext(place(rows + parsed.size() + 1) + ", " + e.context());
      }
    }
    return columns.withDefaults(
        parsed, session.transaction().layout(table.id()), ColumnDescriptor::copied, context);
  }

  private String place(long line) {
    return "COPY " + published.name() + ", line " + line;
  }

  private SubscribedTable state(int table, boolean copied) {
    return new SubscribedTable(table, copied, snapshotLsn, rows, bytes, published.rowsEstimated());
  }

  /// The copy does not depend on its reports, and may have run for hours.
  private void report(int table) {
    try {
      fence.changeProgress(
          stored -> stored.copying(fence.subscription().revision(), state(table, false)));
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("problem", e.getMessage()).log("a copy's progress was not stored");
    }
    reportedNanos = clock.monotonicNanos();
  }

  private void markCopied(ReadsAndWrites storage, int table) {
    fence.require(storage);
    requireUncopied(storage, table);
    SubscriptionStore.putTable(storage, fence.subscription().id(), state(table, true));
  }

  /// An earlier attempt whose outcome was unknown may have committed after all.
  private void requireUncopied(StorageReads storage, int table) {
    SubscribedTable stored = SubscriptionStore.table(storage, fence.subscription().id(), table);
    if (stored == null || stored.copied()) {
      throw new CommitFence.Outdated();
    }
  }
}
