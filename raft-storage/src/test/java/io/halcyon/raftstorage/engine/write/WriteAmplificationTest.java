package io.halcyon.raftstorage.engine.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.Eventually;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.transaction.ChangeWriter;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.IntentBatch;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.TickerType;

/// Counts the bytes that a replica writes for transactions that append to a table: its log,
/// flushes, linked files and compactions. Other clients write a table on each side meanwhile.
@Tag("slow")
class WriteAmplificationTest {
  /// Few open files, so that small files are merged within the test.
  private static final StorageConfig CONFIG =
      new StorageConfig(32 << 20, 16 << 20, 2 << 20, 0, 0, 0, 2, 64, true);

  private static final int BATCH_ROWS = 1000;
  private static final int ROW_BYTES = 500;
  private static final int TABLE = 20;

  @TempDir Path directory;
  private final RandomGenerator random = Randomness.seeded(1);
  private final ChangeWriter changes =
      new ChangeWriter(StoredKey::token, () -> TokenSet.of(new long[] {0}, new long[] {-1}));
  private StorageEnvironment environment;
  private ShardStore store;
  private long index;
  private long logBytes;
  private long rows;

  @BeforeEach
  void open() {
    environment = StorageEnvironment.open(CONFIG);
    store = ShardStore.open(StoreFixture.SHARD, directory.resolve("store"), environment);
  }

  @AfterEach
  void close() {
    store.close();
    environment.close();
  }

  @Test
  void anAppendedByteIsWrittenAtMostFiveTimesWhateverTheSizeOfTheTable() {
    // The store outgrows its first level, which every compaction of level 0 rewrites.
    resolve(prepare(List.of(TABLE), 140, false), false);

    for (int round = 0; round < 2; round++) {
      long before = written();
      int batches = 48;
      resolve(prepare(List.of(TABLE), batches, true), true);

      assertThat((double) (written() - before) / (batches * BATCH_ROWS * ROW_BYTES))
          .as("round " + round)
          .isBetween(3.0, 5.0);
    }
    assertThat(store.newest(key(TABLE, rows - 1).bytes())).isNotNull();
    assertThat(store.measurements().filesAtLevel(6)).isLessThan(CONFIG.openFilesMax());
  }

  @Test
  void tinyFilesAreMergedBeforeTheStoreHasManyFiles() {
    close();
    environment =
        StorageEnvironment.open(
            new StorageConfig(32 << 20, 16 << 20, 2 << 20, 0, 0, 0, 2, 2048, true));
    store = ShardStore.open(StoreFixture.SHARD, directory.resolve("roomy"), environment);

    resolve(prepare(List.of(TABLE), 40, false), false);

    assertThat(store.measurements().filesAtLevel(6)).isBetween(2L, 10L);
  }

  @Test
  void theBatchesOfConcurrentTransactionsAreFlushedOnceAndDeletedWithoutARewrite() {
    List<BatchHeader> batches = prepare(List.of(TABLE, TABLE + 1), 24, false);
    for (BatchHeader batch : batches) {
      apply(
          new Change.ResolveBatch(
              batch, new TxnOutcome.Aborted(TxnOutcome.Cause.COORDINATOR), false));
    }
    settle();

    assertThat(ticker(TickerType.FLUSH_WRITE_BYTES)).isLessThan(logBytes * 21 / 20);
    assertThat(ticker(TickerType.COMPACT_WRITE_BYTES)).isLessThan(logBytes / 20);
    assertThat(store.measurements().property("rocksdb.live-blob-file-size")).isZero();
  }

  /// Prepares one transaction for each table, with their batches interleaved.
  private List<BatchHeader> prepare(List<Integer> tables, int batches, boolean withOthers) {
    long created = index;
    List<BatchHeader> headers = new ArrayList<>();
    for (int i = 0; i < batches; i++) {
      for (int table : tables) {
        List<Write> writes = new ArrayList<>();
        for (int row = 0; row < BATCH_ROWS; row++) {
          writes.add(new Write(key(table, rows++), value(ROW_BYTES), Write.BLIND));
        }
        var txn = new TxnRef(new TxnId(new RequestId(table, 1, created), 1, 1), key(table, 0));
        var batch = new IntentBatch(txn, index + 1, writes);
        apply(new Change.PutBatch(batch));
        headers.add(batch.header());
      }
      if (withOthers) {
        writeOtherTables();
      }
    }
    return headers;
  }

  private void resolve(List<BatchHeader> batches, boolean withOthers) {
    // A compaction that is still running would make the levels of the first files depend on timing.
    settle();
    var committed = new TxnOutcome.Committed(index + 1);
    for (BatchHeader batch : batches) {
      apply(new Change.ResolveBatch(batch, committed, false));
      var _ = store.compactSmallFiles();
      if (withOthers) {
        writeOtherTables();
      }
    }
    settle();
  }

  /// Also takes a snapshot as their readers do, because its release can start compactions.
  private void writeOtherTables() {
    apply(new Change.PutVersion(key(TABLE - 10, 1), index + 1, value(20)));
    apply(new Change.PutVersion(key(TABLE + 10, 1), index + 1, value(20)));
    var _ = store.onSnapshot(store::appliedIndex);
  }

  private void apply(Change change) {
    EntryWriter entry = new EntryWriter().begin(1);
    changes.write(List.of(change), entry);
    byte[] bytes = entry.finish(0, 0);
    logBytes += bytes.length;
    store.apply(1, ++index, new EntryReader(bytes, 0, bytes.length));
  }

  private void settle() {
    store.flush();
    Eventually.holds(
        "the compactions end",
        () ->
            store.measurements().property("rocksdb.compaction-pending") == 0
                && store.measurements().property("rocksdb.num-running-compactions") == 0);
  }

  private long written() {
    return logBytes
        + ticker(TickerType.FLUSH_WRITE_BYTES)
        + store.measurements().linkedBytes()
        + ticker(TickerType.COMPACT_WRITE_BYTES);
  }

  private long ticker(TickerType type) {
    return environment.rocks().ticker(type);
  }

  private static Key key(int table, long row) {
    ByteBuffer key = ByteBuffer.allocate(19).put(StoredKey.SQL).putInt(table).putShort((short) 1);
    return new Key(key.putLong(row).putShort((short) 0).putShort((short) Long.BYTES).array());
  }

  private Value value(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return new Value(bytes, 0);
  }
}
