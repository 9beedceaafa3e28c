package io.halcyon.node.replica.read;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.read.BatchScanResult;
import io.halcyon.raftstorage.engine.read.RowVisitor;
import io.halcyon.raftstorage.transaction.StoredShardState;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.participant.MergedScan;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.ShardState;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Scans rows like `ShardStore.scanBatches`, but merges in the intent batches of ended
/// transactions, so that a pushed-down scan does not wait for their resolution. Blocks. Single use.
final class IntentMergingScan {
  private static final int PAGES_MAX = 16;

  private final ReplicaData data;
  private final IntentIndex index;
  private final long readAt;
  private Span span;
  private MergedScan.Page page;

  /// Reads the first page.
  IntentMergingScan(ReplicaData data, IntentIndex index, Span span, long readAt) {
    this.data = data;
    this.index = index;
    this.readAt = readAt;
    this.span = span;
    this.page = read(span);
  }

  private MergedScan.Page read(Span rest) {
    MergedScan scan = new MergedScan(index, rest, readAt);
    ShardStore store = data.store();
    ShardState state = new StoredShardState(store, StoredKey::token, data.ownership()::owns);
    return store.onSnapshot(() -> scan.read(state));
  }

  /// Returns the keys of the undecided intents that block the start of the scan.
  List<Key> blocking() {
    return page.response() instanceof Response.Blocked blocked
        ? Lists.map(blocked.by(), Response.Obstacle::key)
        : List.of();
  }

  /// Passes rows to the visitor, and stops at the latest before a page with undecided intents.
  BatchScanResult walk(RowVisitor visitor) {
    long shown = 0;
    for (int pages = 1; page.response() instanceof Response.Rows rows; pages++) {
      shown = Math.max(shown, page.shown());
      Key last = visit(rows.rows(), visitor);
      if (last != null || rows.rest().isEmpty()) {
        return new BatchScanResult(last == null ? null : last.next().bytes(), shown);
      }
      span = rows.rest().getFirst();
      if (pages == PAGES_MAX) {
        break;
      }
      page = read(span);
    }
    return new BatchScanResult(span.start().bytes(), shown);
  }

  /// Returns the last key that the visitor took if it stopped the scan; otherwise null.
  private static @Nullable Key visit(List<Row> found, RowVisitor visitor) {
    List<Row> rows =
        Lists.filter(
            found,
            row ->
                row.version().exists()
                    && visitor.wants(row.key().bytes(), row.key().bytes().length));
    for (int i = 0; i < rows.size(); i++) {
      Row row = rows.get(i);
      byte[] key = row.key().bytes();
      byte[] value = Objects.requireNonNull(row.version().value()).bytes();
      boolean batchFull = !visitor.add(key, key.length, value, 0, value.length);
      if ((batchFull || i == rows.size() - 1) && !visitor.take(visitor.finishBatch())) {
        return row.key();
      }
    }
    return null;
  }
}
