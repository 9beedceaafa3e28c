package io.halcyon.router.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.core.backup.MalformedRecordsException;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.v1.Write;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.storage.KeyLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Writes records with distinct keys. Puts are bulk-loaded; deletions and pairs with a time to live
/// are ordinary writes. Used by one thread.
final class RecordLoad implements Loads.Load {
  private static final int WRITES_MAX = 5_000;
  private static final int WRITE_BYTES_MAX = 2 << 20;

  private final BulkAccess bulk;
  private final PhysicalClock clock;
  private final boolean first;
  private final KeyLoad hidden;
  private final KeyLoad visible;
  private final Consumer<List<Write>> writer;
  private final List<Write> writes = new ArrayList<>();
  private long writeBytes;
  private long count;

  /// @param first whether the SQL keys are those of a new table, which need no locks
  ///   (docs/adr/0025)
  /// @param notAfter supplies the highest timestamp at which a bulk-loaded batch may be written
  /// @param writer commits ordinary writes
  RecordLoad(
      BulkAccess bulk,
      PhysicalClock clock,
      boolean first,
      LongSupplier notAfter,
      Consumer<List<Write>> writer) {
    this.bulk = bulk;
    this.clock = clock;
    this.first = first;
    this.hidden = bulk.load(notAfter);
    this.visible = bulk.loadVisible(notAfter);
    this.writer = writer;
  }

  @Override
  public void add(RecordReader record) {
    if (record.isSql() && !StorageIdAllocator.isShadow(record.number())) {
      throw new MalformedRecordsException("a key of a table that is not being restored");
    }
    count++;
    boolean lasting = !record.isDeletion() && record.expiresAtMillis() == 0;
    if (first && record.isSql()) {
      if (!lasting) {
        throw new MalformedRecordsException("a record that is not one of a table's first");
      }
      hidden.put(record.key(), record.value());
    } else if (lasting && bulk.ingests()) {
      visible.put(record.key(), record.value());
    } else {
      writes.add(write(UnsafeByteOperations.unsafeWrap(record.key()), record, clock.millis()));
      writeBytes += record.keyLength() + record.valueLength();
      if (writes.size() == WRITES_MAX || writeBytes >= WRITE_BYTES_MAX) {
        flush();
      }
    }
  }

  /// An expired version is written as a deletion, because an older version may already have been
  /// restored.
  private static Write write(ByteString key, RecordReader record, long now) {
    Write.Builder write = Write.newBuilder().setKey(key);
    long expiresAt = record.expiresAtMillis();
    if (record.isDeletion() || (expiresAt != 0 && expiresAt <= now)) {
      return write.setDelete(Write.Delete.getDefaultInstance()).build();
    }
    ByteString value =
        UnsafeByteOperations.unsafeWrap(record.value());
    return write
        .setPut(
            Write.Put.newBuilder()
                .setValue(value)
                .setTtlMillis(expiresAt == 0 ? 0 : expiresAt - now))
        .build();
  }

  private void flush() {
    if (!writes.isEmpty()) {
      writer.accept(List.copyOf(writes));
    }
    writes.clear();
    writeBytes = 0;
  }

  @Override
  public long finish() {
    flush();
    hidden.finish();
    visible.finish();
    return count;
  }

  @Override
  public void close() {
    hidden.close();
    visible.close();
  }
}
