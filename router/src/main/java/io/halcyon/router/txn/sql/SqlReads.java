package io.halcyon.router.txn.sql;

import io.halcyon.core.command.Versioned;
import io.halcyon.core.runtime.Lists;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.storage.StorageReads.RowHint;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.storage.WritePage;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.participant.IndexJoin;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.spill.BufferedWrite;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts SQL reads into transaction commands, and their results back. Stateless.
final class SqlReads {
  private SqlReads() {}

  static @Nullable IndexJoin join(@Nullable RowHint hint) {
    return hint == null ? null : new IndexJoin(new Value(hint.mapping(), 0), hint.rowsMax());
  }

  static TxnCommand.Get get(
      List<byte[]> keys, TxnCommand.Validation validation, @Nullable RowHint hint) {
    return new TxnCommand.Get(
        Lists.map(keys, Key::new), TransactionDriver.READ_BYTES_MAX, validation, join(hint));
  }

  static List<byte @Nullable []> values(TxnResult.Rows rows) {
    List<byte @Nullable []> values = new ArrayList<>(rows.rows().size());
    for (Row row : rows.rows()) {
      Value value = row.version().value();
      values.add(value == null ? null : value.bytes());
    }
    return values;
  }

  /// Requests one extra row to detect whether there are more.
  static TxnCommand.Scan scan(ScanRequest request, boolean validated) {
    Span span = new Span(new Key(request.start()), new Key(request.end()));
    return new TxnCommand.Scan(
        span,
        request.limit() + 1,
        request.reverse(),
        TransactionDriver.READ_BYTES_MAX,
        validated,
        false,
        join(request.rows()),
        request.run());
  }

  static ScanPage page(ScanRequest request, TxnResult.Rows rows) {
    boolean more = rows.rows().size() > request.limit();
    List<byte[]> keys = new ArrayList<>(rows.rows().size());
    List<byte[]> values = new ArrayList<>(rows.rows().size());
    for (Row row : more ? rows.rows().subList(0, request.limit()) : rows.rows()) {
      Value value = row.version().value();
      if (value != null) {
        keys.add(row.key().bytes());
        values.add(value.bytes());
      }
    }
    return new ScanPage(keys, values, more || rows.truncated());
  }

  static TxnCommand.Ranges ranges(RangesRequest request, boolean validated) {
    return new TxnCommand.Ranges(
        Lists.map(
            request.ranges(), range -> new Span(new Key(range.start()), new Key(range.toBefore()))),
        request.limit(),
        request.limitEach(),
        request.reverse(),
        validated,
        join(request.rows()));
  }

  /// Returns a page of the writes that a read as of a command sees.
  static WritePage writes(
      Iterator<BufferedWrite> newest, long command, int countMax, long bytesMax) {
    return WritePage.of(
        newest,
        each -> {
          BufferedWrite write = Versioned.asOf(each, command);
          return write == null
              ? null
              : new WritePage.Write(
                  write.key().bytes(), write.value() == null ? null : write.value().bytes());
        },
        countMax,
        bytesMax);
  }

  static List<ReadObserver.Entry> entries(List<Row> rows) {
    List<ReadObserver.Entry> entries = new ArrayList<>();
    for (Row row : rows) {
      Value value = row.version().value();
      if (value != null) {
        entries.add(
            new ReadObserver.Entry(row.key().bytes(), value.bytes(), row.version().timestamp()));
      }
    }
    return entries;
  }

  /// Splits a result by range. Its rows and its unread spans are in the order of the ranges.
  static List<RangePart> parts(List<KeyRange> ranges, List<Span> spans, TxnResult.Rows answer) {
    List<RangePart> parts = new ArrayList<>(ranges.size());
    int row = 0;
    int left = 0;
    for (int i = 0; i < spans.size(); i++) {
      List<byte[]> keys = new ArrayList<>();
      List<byte[]> values = new ArrayList<>();
      while (row < answer.rows().size() && spans.get(i).contains(answer.rows().get(row).key())) {
        Row found = answer.rows().get(row++);
        keys.add(found.key().bytes());
        values.add(Objects.requireNonNull(value(found)));
      }
      KeyRange rest = null;
      if (left < answer.rest().size() && spans.get(i).contains(answer.rest().get(left).start())) {
        Span unread = answer.rest().get(left++);
        Key end = Objects.requireNonNull(unread.end());
        rest = ranges.get(i).between(unread.start().bytes(), end.bytes());
      }
      parts.add(new RangePart(keys, values, rest));
    }
    return parts;
  }

  static byte @Nullable [] value(Row row) {
    Value value = row.version().value();
    return value == null ? null : value.bytes();
  }
}
