package io.halcyon.raftstorage.engine.export;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.change.Change;
import io.halcyon.raftstorage.engine.export.SpanLog.Span;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.entry.Ingestion;
import io.halcyon.raftstorage.entry.SstFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class VersionExportTest {
  private static ExportRange range(byte[] from, long since, long at, int limitBytes) {
    return new ExportRange(from, bytes("\2"), since, at, limitBytes, _ -> true);
  }

  public static List<Change> export(StoreFixture db, long since, long at, int limitBytes) {
    List<Change> found = new ArrayList<>();
    long resumeTs = 0;
    for (byte[] from = bytes("\1"); from != null; ) {
      VersionPage versions =
          db.store.history().exportVersions(range(from, since, at, limitBytes), resumeTs);
      RecordWriter records = versions.page().records();
      RecordReader record = new RecordReader(records.buffer(), 0, records.size());
      while (record.next()) {
        found.add(
            new Change(
                record.key(),
                record.timestamp(),
                record.isDeletion(),
                record.expiresAtMillis(),
                record.value()));
      }
      from = versions.page().resumeKey();
      resumeTs = versions.resumeTs();
    }
    return found;
  }

  @Test
  void onlyWrittenKeysAreReadUnlessTheStoreWasReopenedSince(@TempDir Path directory) {
    try (StoreFixture db = new StoreFixture(directory)) {
      db.apply(entry ->
          IntStream.range(0, 5_000).forEach(i -> StoreFixture.put(entry, "\1k" + i, 10, "old")));
      db.put("\1k1", 11, "new");
      db.delete("\1k4000", 12);
      db.put("\1z", 13, "new");
      List<String> expected = List.of("\1k1@11=new", "\1k4000@12 deleted", "\1z@13=new");
      ExportRange all = range(bytes("\1"), 10, 13, 1 << 20);

      assertThat(StoreFixture.describe(export(db, 10, 13, 1))).isEqualTo(expected);
      assertThat(db.store.history().exportVersions(all, 0).examined()).isEqualTo(4);

      db.reopen();
      assertThat(StoreFixture.describe(export(db, 10, 13, 1))).isEqualTo(expected);
      assertThat(db.store.history().exportVersions(all, 0).examined()).isEqualTo(5_002);
      assertThat(db.store.history().exportVersions(range(bytes("\1"), 13, 14, 1), 0).examined())
          .isEqualTo(2);
    }
  }

  @Test
  void collectedHistoryIsAnError(@TempDir Path directory) {
    try (StoreFixture db = new StoreFixture(directory)) {
      db.store.gc().raiseHorizon(11);

      assertThatThrownBy(() -> export(db, 10, 20, 1)).hasMessageContaining("GC threshold");
    }
  }

  @Test
  void loadedIngestedAndMovedKeysAreIndexed() {
    RecentWrites recent = new RecentWrites.Budget(1 << 20).open(0);
    PairWriter pairs = new PairWriter();
    pairs.add(bytes("\1c"), bytes("v"));
    byte[] moved = ByteBuffer.allocate(Layout.NEWEST_HEADER).putLong(7).array();
    recent.add(
        StoreFixture.entry(
            1,
            entry -> {
              entry.ingest(new Ingestion(new SstFile(1, 1, 1), 5, bytes("\1a"), bytes("\1b")));
              entry.load(pairs.toBytes(), 6);
              entry.putRecord(ColumnFamily.NEWEST.code(), bytes("\1d"), 2, moved);
            }));

    assertThat(recent.after(4, bytes("\1aa")))
        .map(span ->
            StoreFixture.text(span.first()) + StoreFixture.text(span.last()) + span.timestamp())
        .containsExactlyInAnyOrder("\1a\1b5", "\1c\1c6", "\1d\1d7");
  }

  @SeededTest(runs = 3)
  void anIndexThatIsShortOfMemoryMissesNoKey(RandomGenerator random) {
    RecentWrites recent = new RecentWrites.Budget(4 * SpanLog.CHUNK_BYTES).open(0);
    List<byte[]> keys = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      String key = "\2table" + random.nextInt(3) + random.nextLong() + "x".repeat(200);
      keys.add(bytes(key));
      recent.add(StoreFixture.entry(1, entry -> StoreFixture.put(entry, key, keys.size(), "")));
    }

    assertThat(recent.after(0, new byte[0])).isNull();
    assertThat(recent.after(2_900, new byte[0])).hasSize(100);
    assertThat(recent.after(2_400, new byte[0])).hasSizeLessThan(500);
    for (int since = 0; since < keys.size(); since += 1 + random.nextInt(200)) {
      Queue<Span> spans = recent.after(since, new byte[0]);
      if (spans != null) {
        assertThat(keys.subList(since, keys.size()))
            .allMatch(key ->
                spans.stream()
                    .anyMatch(span ->
                        Arrays.compareUnsigned(span.first(), key) <= 0
                            && Arrays.compareUnsigned(key, span.last()) <= 0));
      }
    }
  }
}
