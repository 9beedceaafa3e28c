package io.halcyon.router.txn.sql;

import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.storage.StorageReads.RowHint;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnCommand.Validation;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reads of a {@link DistributedTransaction} that go through its coordinator, and the snapshot
/// at which they were made. The methods have the contracts of {@link StorageTransaction}. Owned by
/// the session's thread.
final class CoordinatedReads {
  private final BlockingTxnClient txnClient;
  private long readTimestamp;
  private boolean validating;
  private @Nullable ReadObserver observer;

  CoordinatedReads(BlockingTxnClient txnClient) {
    this.txnClient = txnClient;
  }

  long readTimestamp() {
    return readTimestamp;
  }

  /// Records the snapshot of a command.
  ///
  /// @param readAt 0 if it took none, as when `READ COMMITTED` serves it from cached rows
  void onReadAt(long readAt) {
    readTimestamp = readAt == 0 ? readTimestamp : readAt;
  }

  @Nullable ReadObserver observer() {
    return observer;
  }

  /// @param rows null unless the keys are index entries whose rows are read next
  List<byte @Nullable []> get(List<byte[]> keys, @Nullable RowHint rows) {
    Validation validation = validating ? Validation.ALWAYS : Validation.BY_ISOLATION;
    return ChunkedKeyReader.read(keys, part -> get(part, validation, rows));
  }

  byte @Nullable [] getValidated(byte[] key) {
    return ChunkedKeyReader.read(List.of(key), part -> get(part, Validation.ALWAYS, null))
        .getFirst();
  }

  List<byte @Nullable []> peek(List<byte[]> keys) {
    return ChunkedKeyReader.read(keys, part -> get(part, Validation.NEVER, null));
  }

  /// Returns null if the values are too large for one command.
  private @Nullable List<byte @Nullable []> get(
      List<byte[]> keys, Validation validation, @Nullable RowHint hint) {
    TxnResult result = txnClient.execute(SqlReads.get(keys, validation, hint));
    if (isTooLarge(result, keys)) {
      return null;
    }
    TxnResult.Rows rows = txnClient.expect(result, TxnResult.Rows.class);
    onReadAt(rows.readAt());
    report(rows.rows());
    return SqlReads.values(rows);
  }

  ScanPage scan(ScanRequest request) {
    TxnCommand.Scan scan = SqlReads.scan(request, validating);
    colocated(scan.span(), request.range());
    TxnResult.Rows rows = txnClient.read(scan);
    readTimestamp = rows.readAt();
    report(rows.rows());
    return SqlReads.page(request, rows);
  }

  List<RangePart> scanAll(RangesRequest request) {
    TxnCommand.Ranges ranges = SqlReads.ranges(request, validating);
    for (int i = 0; i < ranges.spans().size(); i++) {
      colocated(ranges.spans().get(i), request.ranges().get(i));
    }
    TxnResult.Rows answer = txnClient.read(ranges);
    readTimestamp = answer.readAt();
    report(answer.rows());
    return SqlReads.parts(request.ranges(), ranges.spans(), answer);
  }

  /// Makes a range count as read, without returning its rows.
  void markRead(KeyRange range) {
    Span span = new Span(new Key(range.start()), new Key(range.toBefore()));
    colocated(span, range);
    // Every shard records the range in its timestamp cache, so no later write lands there at or
    // below the snapshot.
    TxnResult.Rows rows =
        txnClient.read(
            new TxnCommand.Scan(
                span, 1, false, TransactionDriver.READ_BYTES_MAX, validating, true));
    readTimestamp = rows.readAt();
  }

  private void colocated(Span span, KeyRange range) {
    long[] tokens = range.tokens();
    if (tokens != null) {
      txnClient.colocated(span, tokens);
    }
  }

  boolean validateReads(boolean always) {
    boolean before = validating;
    validating = always;
    return before;
  }

  void observeReads(ReadObserver newObserver) {
    observer = newObserver;
  }

  void report(List<Row> rows) {
    if (observer != null) {
      observer.onRead(SqlReads.entries(rows));
    }
  }

  boolean isTooLarge(TxnResult result, List<?> keys) {
    return txnClient.isRejection(result) && keys.size() > 1;
  }
}
