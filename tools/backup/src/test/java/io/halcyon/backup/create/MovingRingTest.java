package io.halcyon.backup.create;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.format.RecordFileReader;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.backup.store.Stores;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import io.halcyon.proto.v1.RingRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backups of a cluster whose tokens keep moving.
class MovingRingTest {
  private static final List<String> KEYS =
      IntStream.range(0, 1_000).mapToObj("%04d"::formatted).toList();
  private static final int PAGE_RECORDS = 5;
  private static final int FILE_BYTES = 600;
  private static final long AT = 77;
 private static final int VNODES = 16;

  /// A fake cluster that redistributes all keys to other shards after a fixed number of pages.
  private static final class Cluster implements Exports {
    private final RandomGenerator random;
    private final int pagesOfRing;
    private final int[] owners = new int[VNODES];
 
    private long epoch;
    private int pages;

    Cluster(RandomGenerator random, int pagesOfRing) {
      this.random = random;
      this.pagesOfRing = pagesOfRing;
      move();
    }

    private void move() {
      epoch++;
      pages = 0;
      int first = random.nextInt(1, 4);
      int end = first + random.nextInt(1, 8);
      Arrays.setAll(owners, _ -> random.nextInt(first, end));
    }

    /// Like a node of the previous release, it ignores the request's tokens unless the epoch is even.
    private boolean serves(ExportRequest request, long token) {
      return owners[(int) (token >>> 60)] == request.getShard()
          && (epoch % 2 == 1
              || request.getTokens().isEmpty()
              || TokenSet.decode(request.getTokens().asReadOnlyByteBuffer()).contains(token));
    }

    @Override
    public synchronized BeginExportResponse begin(BeginExportRequest request) {
      assertThat(request.getAtTimestamp()).isIn(0L, AT);
      RingRecord.Builder ring = RingRecord.newBuilder();
      for (int vnode = 0; vnode < VNODES; vnode++) {
        ring.addTokens((long) vnode << 60).addShards(owners[vnode]);
      }
      return BeginExportResponse.newBuilder()
          .setAtTimestamp(AT)
          .setEpoch(epoch)
          .setRing(ring)
          .build();
    }

    @Override
    public synchronized ExportResponse export(ExportRequest request) {
      if (request.getEpoch() == epoch && pages++ == pagesOfRing) {
        move();
      }
      if (request.getEpoch() != epoch) {
        return ExportResponse.newBuilder().setRingMoved(true).build();
      }
      if (request.getStart().equals(request.getEnd())) {
 return ExportResponse.getDefaultInstance();
 }
 String from = request.getStart().substring(1).toStringUtf8();
      ExportResponse.Builder page = ExportResponse.newBuilder();
      RecordWriter records = new RecordWriter(64);
      for (String key : KEYS) {
        byte[] stored = StoredKey.kv(key.getBytes(UTF_8));
        if (key.compareTo(from) < 0 || !serves(request, StoredKey.token(stored))) {
          continue;
        }
        if (records.count() == PAGE_RECORDS) {
          page.setResume(ByteString.copyFrom(stored));
          break;
        }
        records.version(stored, 1, 0, key.getBytes(UTF_8));
      }
      return page.setRecords(ByteString.copyFrom(records.buffer(), 0, records.size()))
          .setCount(records.count())
          .build();
    }
  }

  private static BackupDirectory directory(Path place) throws IOException {
    try (Stores stores = new Stores()) {
      return new BackupDirectory(stores.at(place.toString()), null);
    }
  }

  private static Manifest backUp(Exports cluster, BackupDirectory to) throws Exception {
    BackupRun.Request all = new BackupRun.Request(to, 0, null, KeyRange.ALL, "");
 return new BackupRun(new LocalExecution<>(cluster, to, (_, _) -> {}), all, FILE_BYTES).run();
  }

  @SeededTest(runs = 8)
  void everyKeyIsThereOnceThoughNoRingLastsForHalfOfThem(
      RandomGenerator random, @TempDir Path place) throws Exception {
    BackupDirectory directory = directory(place);
    Cluster cluster = new Cluster(random, random.nextInt(50, 100));

    Manifest manifest = backUp(cluster, directory);

    List<String> keys = new ArrayList<>();
    for (DataFile file : manifest.files()) {
      keys.addAll(values(directory, file));
    }
    assertThat(keys.stream().sorted()).isEqualTo(KEYS);
    try (Stream<Path> there = Files.list(place.resolve("data"))) {
      assertThat(there.map(file -> String.valueOf(file.getFileName())))
          .containsExactlyInAnyOrderElementsOf(
              manifest.files().stream().map(DataFile::name).toList());
    }
  }

  @SeededTest(runs = 1)
  void aRingThatNeverRestsEndsIt(RandomGenerator random, @TempDir Path place) throws Exception {
    BackupDirectory directory = directory(place);

    assertThatThrownBy(() -> backUp(new Cluster(random, 0), directory))
        .isInstanceOf(HalcyonException.class)
        .hasMessageContaining("rebalance pause");
    assertThat(directory.isBackup()).isFalse();
  }

  /// The first router has yet to hear of a placement group that has a row.
  private static final class LaggingRouter implements Exports {
    private final AtomicBoolean refused = new AtomicBoolean();

    @Override
    public BeginExportResponse begin(BeginExportRequest request) {
      RingRecord.Builder ring = RingRecord.newBuilder().addTokens(0).addShards(1);
      if (refused.get()) {
        ring.addTokens(PlacementGroups.tokens(1).first(0)).addShards(2);
      }
      return BeginExportResponse.newBuilder().setAtTimestamp(AT).setEpoch(ring.getShardsCount()).setRing(ring).build();
    }

    @Override
    public ExportResponse export(ExportRequest request) {
      if (request.getEpoch() == 1) {
        refused.set(true);
        return ExportResponse.newBuilder().setRingMoved(true).build();
      }
      RecordWriter records = new RecordWriter(64);
      if (request.getShard() == 2) {
        records.version(Arrays.copyOf(KeyRange.storage(StoredKey.firstStorageId(1)).start(), 12), 1, 0, new byte[1]);
      }
      return ExportResponse.newBuilder()
          .setRecords(ByteString.copyFrom(records.buffer(), 0, records.size()))
          .setCount(records.count())
          .build();
    }
  }

  @Test
  void aPlacementGroupThatTheFirstRingLacksIsExported(@TempDir Path place) throws Exception {
    assertThat(backUp(new LaggingRouter(), directory(place)).records()).isEqualTo(1);
  }

  private static List<String> values(BackupDirectory directory, DataFile file) throws IOException {
    List<String> values = new ArrayList<>();
    try (RecordFileReader reader = RecordFileReader.open(directory, file)) {
      for (byte[] block = reader.block(); block.length > 0; block = reader.block()) {
        RecordReader record = new RecordReader(block);
        while (record.next()) {
          values.add(new String(record.value(), UTF_8));
        }
      }
    }
    return values;
  }
}
