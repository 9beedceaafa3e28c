package io.halcyon.backup.format;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a backup consists of. It is written last, so a place without one has no backup.
///
/// @param format of the manifest and of the files; {@link #FORMAT}
/// @param id of the backup, random
/// @param clusterId of the cluster that it was taken of
/// @param createdAt when it was finished, for people (ISO 8601)
/// @param timestamp packed HLC timestamp: the backup is what the cluster held then
/// @param base what it adds to; null for a full backup
/// @param start of the range that was backed up: a stored key
/// @param end of the range, exclusive
/// @param shards how many shards the cluster had
/// @param files in no particular order
public record Manifest(
    int format,
    String id,
    String clusterId,
    String createdAt,
    long timestamp,
    @Nullable Base base,
    byte[] start,
    byte[] end,
    int shards,
    List<DataFile> files) {
  public static final int FORMAT = 2;

  /// The backup that an incremental one adds to.
  ///
  /// @param id of that backup
  /// @param location of it, as seen from the incremental one; or its whole place
  /// @param timestamp of that backup: the incremental one has what was written after it
  public record Base(String id, String location, long timestamp) {}

  public Manifest {
    if (format != FORMAT) {
      throw new IllegalArgumentException(
          "format " + format + " of a backup is not known to this version");
    }
    if (timestamp < 1 || (base != null && (base.timestamp() < 1 || base.timestamp() > timestamp))) {
      throw new IllegalArgumentException("malformed timestamps");
    }
    files = List.copyOf(files);
  }

  /// Returns the timestamp after which it has what was written; 0 if it has everything.
  public long since() {
    return base == null ? 0 : base.timestamp();
  }

  public long records() {
    return files.stream().mapToLong(DataFile::records).sum();
  }

  public long deletions() {
    return files.stream().mapToLong(DataFile::deletions).sum();
  }

  public long bytes() {
    return files.stream().mapToLong(DataFile::bytes).sum();
  }

  public long recordBytes() {
    return files.stream().mapToLong(DataFile::recordBytes).sum();
  }

  /// Returns the timestamp as people write it.
  public String moment() {
    return new HlcTimestamp(timestamp).toString();
  }
}
