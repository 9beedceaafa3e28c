package io.halcyon.backup.format;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.backup.KeyRange;
import io.halcyon.core.hlc.HlcTimestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes the contents of a backup. It is written last, so a location without a manifest has no
/// complete backup.
///
/// @param format the format version of the manifest and the files, {@link #FORMAT}
/// @param id the backup's random ID
/// @param clusterId the ID of the source cluster
/// @param createdAt the completion time in ISO 8601
/// @param timestamp the packed HLC timestamp of the snapshot
/// @param base the base of an incremental backup; null for a full backup
/// @param start the stored key at which the backed-up range starts
/// @param end the end of the range, exclusive
/// @param shards the cluster's shard count
/// @param files the record files, in no particular order
/// @param database null unless the backup has the rows of only one database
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
    List<DataFile> files,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Database database) {
  public static final int FORMAT = 2;

  /// The base of an incremental backup.
  ///
  /// @param id the base's ID
  /// @param location the base's location, either relative to the incremental backup or absolute
  /// @param timestamp the base's timestamp; the incremental backup contains the later writes
  public record Base(String id, String location, long timestamp) {}

  /// The only database whose rows a backup has. Releases that do not know this field refuse the
  /// backup.
  ///
  /// @param name as in SQL
  /// @param storageIds those of its keys, ascending
  /// @param ownCatalog whether the backup has all of this database's catalog, even if it is
  ///   incremental, and nothing of the others'. Before 0.6.0 it had the cluster's
  public record Database(
      String name,
      List<Integer> storageIds,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ownCatalog) {
    public Database {
      storageIds = List.copyOf(storageIds);
    }
  }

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

  /// Returns a copy with a completion time and files.
  public Manifest finished(String time, List<DataFile> written) {
    return new Manifest(
        format, id, clusterId, time, timestamp, base, start, end, shards, written, database);
  }

  /// Returns whether the backup has only one database or one prefix.
  public boolean partial() {
    return !new KeyRange(start, end).isAll();
  }

  /// See {@link Database#ownCatalog}.
  public boolean hasOwnCatalog() {
    return database != null && database.ownCatalog();
  }

  /// Returns the timestamp after which this backup contains all writes; 0 for a full backup.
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

  /// Returns the timestamp formatted as `millis.counter`.
  public String moment() {
    return new HlcTimestamp(timestamp).toString();
  }
}
