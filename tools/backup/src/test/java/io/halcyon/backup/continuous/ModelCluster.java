package io.halcyon.backup.continuous;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.halcyon.backup.rpc.BackupRegistry;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import io.halcyon.proto.v1.RecordBackupRequest;
import io.halcyon.proto.v1.RingRecord;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/// All versions of some key-value pairs, exported in small pages under a ring that keeps changing.
final class ModelCluster implements Exports, BackupRegistry {
  static final long SECOND = HlcTimestamp.packMillis(1_000);

  private static final List<Long> VNODES =
      LongStream.range(0, 8).mapToObj(each -> each << 61).toList();

  /// The empty value is a deletion.
  private final Map<String, NavigableMap<Long, String>> versions = new TreeMap<>();

  private final RandomGenerator random;
  private long epoch = 1;
  long now = 1_000_000 * SECOND;
  long horizon;
  long protectedAt;
  long recordedOldest;
  String id = "one";
  boolean ringMoves;
  boolean down;

  ModelCluster(RandomGenerator random) {
    this.random = random;
  }

  /// Writes a key each second.
  synchronized void write(int count) {
    for (int i = 0; i < count; i++) {
      now += SECOND;
      versions
          .computeIfAbsent("\1k" + random.nextInt(8), _ -> new TreeMap<>())
          .put(now, random.nextInt(4) == 0 ? "" : "v" + now);
    }
  }

  synchronized Map<String, String> at(long timestamp) {
    Map<String, String> pairs = new TreeMap<>();
    versions.forEach((key, all) ->
        all.headMap(timestamp, true).values().forEach(value -> pairs.put(key, value)));
    pairs.values().removeIf(String::isEmpty);
    return pairs;
  }

  @Override
  public synchronized BeginExportResponse begin(BeginExportRequest request) {
    return BeginExportResponse.newBuilder()
        .setAtTimestamp(request.getAtTimestamp() == 0 ? now : request.getAtTimestamp())
        .setClusterId(id)
        .setEpoch(epoch)
        .addAllShards(List.of(1, 2, 3))
        .setRing(
            RingRecord.newBuilder()
                .addAllTokens(VNODES)
                .addAllShards(VNODES.stream().map(this::ownerOf).toList()))
        .build();
  }

  @Override
  public synchronized ExportResponse export(ExportRequest request) {
    if (down) {
      throw new HalcyonException(new Failure.Unavailable("down"));
    }
    if (request.getAllVersions() && request.getSinceTimestamp() < horizon) {
      throw new HalcyonException(new Failure.OutOfRange("collected"));
    }
    epoch += ringMoves && random.nextInt(15) == 0 ? 1 : 0;
    ExportResponse.Builder page = ExportResponse.newBuilder();
    if (request.getEpoch() != epoch) {
      return page.setRingMoved(true).build();
    }
    RecordWriter records = new RecordWriter(0);
    fill(request, records, page);
    return page.setAllVersions(request.getAllVersions())
        .setCount(records.count())
        .setRecords(ByteString.copyFrom(records.buffer(), 0, records.size()))
        .build();
  }

  private int ownerOf(long token) {
    return 1 + (int) (((token >>> 61) * (epoch % 2 + 1) + epoch) % 3);
  }

  private void fill(ExportRequest request, RecordWriter records, ExportResponse.Builder page) {
    String start = request.getStart().toStringUtf8();
    long at = request.getAtTimestamp();
    for (var entry : versions.entrySet()) {
      String key = entry.getKey();
      if (key.compareTo(start) < 0
          || ownerOf(StoredKey.token(key.getBytes(UTF_8))) != request.getShard()) {
        continue;
      }
      if (!request.getAllVersions()) {
        Optional.ofNullable(at(at).get(key)).ifPresent(value -> add(records, key, at, value));
        continue;
      }
      long after =
          Math.max(
              request.getSinceTimestamp(), key.equals(start) ? request.getResumeTimestamp() : 0);
      for (var version : entry.getValue().subMap(after, false, at, true).entrySet()) {
        add(records, key, version.getKey(), version.getValue());
        if (records.count() == 3) {
          page.setResume(ByteString.copyFromUtf8(key)).setResumeTimestamp(version.getKey());
          return;
        }
      }
    }
  }

  private static void add(RecordWriter records, String key, long timestamp, String value) {
    if (value.isEmpty()) {
      records.deletion(key.getBytes(UTF_8), timestamp);
    } else {
      records.version(key.getBytes(UTF_8), timestamp, 0, value.getBytes(UTF_8));
    }
  }

  @Override
  public void protect(String schedule, long timestamp) {
    protectedAt = timestamp;
  }

  @Override
  public boolean wasRestored() {
    return false;
  }

  @Override
  public void record(RecordBackupRequest backup) {
    recordedOldest = backup.getOldestTimestamp();
  }
}
