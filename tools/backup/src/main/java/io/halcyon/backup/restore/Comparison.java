package io.halcyon.backup.restore;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.Manifest;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.key.Hashes;
import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/// Compares two backups at the same timestamp, key by key, using 64-bit hashes. The keys are
/// divided into hash partitions that fit in memory, and both backups are read once per partition.
/// Stateless.
public final class Comparison {
  private static final long KEYS_AT_ONCE = Runtime.getRuntime().maxMemory() / 800;

  private Comparison() {}

  /// @param compared selects the keys to compare; the data of dropped tables is removed without a
  ///   timestamp, so it may differ
  /// @return the number of keys compared
  /// @throws BackupException if the backups differ
  public static long requireEqual(
      RestorePoint point, RestorePoint reference, Predicate<RecordReader> compared)
      throws IOException, InterruptedException {
    Manifest manifest = reference.chain().newest();
    if (!manifest.clusterId().equals(point.chain().newest().clusterId())) {
      throw new BackupException("the two backups are of different clusters");
    }
    KeyRange range = new KeyRange(manifest.start(), manifest.end());
    long parts = 1 + Math.max(point.chain().records(), reference.chain().records()) / KEYS_AT_ONCE;
    long keys = 0;
    for (long part = 0; part < parts; part++) {
      long wanted = part;
      Predicate<RecordReader> inPart =
          compared.and(record -> Math.floorMod(Hashes.of(record.key()), parts) == wanted);
      Map<Long, Long> expected = hashes(reference, range, inPart);
      Map<Long, Long> found = hashes(point, range, inPart);
      if (!found.equals(expected)) {
        RecordVisitor naming = record -> requireEqual(record, found, expected, point.timestamp());
        reference.forEach(range, naming);
        point.forEach(range, naming);
        throw new BackupException("the backups have changed while they were compared");
      }
      keys += expected.size();
    }
    return keys;
  }

  private static void requireEqual(
      RecordReader record, Map<Long, Long> found, Map<Long, Long> expected, long at) {
    long key = Hashes.wide(record.key());
    if (!Objects.equals(found.get(key), expected.get(key))) {
      String how =
          !found.containsKey(key)
              ? "lacks the"
              : expected.containsKey(key) ? "has another value for the" : "has the extra";
      throw new BackupException(
          "the backups differ at %s: the first %s key %s"
              .formatted(new HlcTimestamp(at), how, HexFormat.of().formatHex(record.key())));
    }
  }

  private static Map<Long, Long> hashes(
      RestorePoint point, KeyRange range, Predicate<RecordReader> wanted)
      throws IOException, InterruptedException {
    long millis = HlcTimestamp.millisOf(point.timestamp());
    Map<Long, Long> hashes = new HashMap<>();
    point.forEach(
        range,
        record -> {
          if (!wanted.test(record)) {
            return;
          }
          long expiry = record.expiresAtMillis();
          if (record.isDeletion() || (expiry != 0 && expiry <= millis)) {
            hashes.remove(Hashes.wide(record.key()));
          } else {
            hashes.put(Hashes.wide(record.key()), Hashes.wide(record.value()) + expiry);
          }
        });
    return hashes;
  }
}
