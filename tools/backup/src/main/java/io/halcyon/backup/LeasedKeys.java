package io.halcyon.backup;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.internal.v1.StoredLease;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The key-value pairs that are attached to leases at one timestamp. No lease outlives its cluster,
/// so a copy of such a pair expires at the lease's deadline instead. See
/// `io.halcyon.router.lease.LeaseKeys` for the records. Immutable.
public final class LeasedKeys {
  /// The records of the leases and of their attachments.
  public static final KeyRange RANGE =
      new KeyRange(
          new byte[] {StoredKey.SQL, 0, 0, 0, 2, 0, 1},
          new byte[] {StoredKey.SQL, 0, 0, 0, 2, 0, 3});

  public static final LeasedKeys NONE = new LeasedKeys(Map.of());

  private static final int LEASES = 1;

  /// A version of a key. It is attached if its attachment has the same timestamp.
  private record Version(ByteBuffer key, long timestamp) {}

  private record Attachment(long lease, Version version) {}

  /// In milliseconds since 1970.
  private final Map<Version, Long> deadlines;

  private LeasedKeys(Map<Version, Long> deadlines) {
    this.deadlines = Map.copyOf(deadlines);
  }

  /// An attached version, as a job stores it.
  record Stored(byte[] key, long timestamp, long deadline) {}

  @JsonValue
  List<Stored> stored() {
    List<Stored> all = new ArrayList<>();
    deadlines.forEach((version, deadline) ->
        all.add(new Stored(version.key().array(), version.timestamp(), deadline)));
    return all;
  }

  @JsonCreator
  static LeasedKeys of(List<Stored> stored) {
    return new LeasedKeys(
        stored.stream()
            .collect(
                Collectors.toMap(
                    each -> new Version(ByteBuffer.wrap(each.key()), each.timestamp()),
                    Stored::deadline)));
  }

  /// Collects the records of {@link #RANGE}. A key's last record counts. Not thread-safe.
  public static final class Builder {
    private final Map<Long, Long> deadlines = new HashMap<>();
    private final Map<Long, Long> renewals = new HashMap<>();
    private final Map<ByteBuffer, Attachment> attachments = new HashMap<>();

    public void add(RecordReader record) {
      byte[] key = record.key();
      long lease = ByteBuffer.wrap(key).getLong(StoredKey.SQL_PREFIX_BYTES);
      if (StoredKey.indexNumber(key) == LEASES) {
        deadlines.compute(lease, (_, _) -> record.isDeletion() ? null : deadline(record));
        renewals.put(lease, record.timestamp());
      } else if (record.isDeletion()) {
        attachments.remove(ByteBuffer.wrap(key));
      } else {
        var version = new Version(ByteBuffer.wrap(record.value()), record.timestamp());
        attachments.put(ByteBuffer.wrap(key), new Attachment(lease, version));
      }
    }

    private static Long deadline(RecordReader record) {
      try {
        return StoredLease.parseFrom(record.value()).getDeadlineMillis();
      } catch (InvalidProtocolBufferException e) {
        throw new BackupException("the record of a lease is malformed: " + e.getMessage());
      }
    }

    /// Returns whether the deadline of a pair may have moved since a timestamp, although the pair
    /// has not been written.
    public boolean hasRenewed(KeyRange range, long since) {
      return attachments.values().stream()
          .filter(each -> range.meets(each.version().key().array(), each.version().key().array()))
          .anyMatch(each ->
              each.version().timestamp() <= since
                  && renewals.getOrDefault(each.lease(), 0L) > since);
    }

    /// @throws BackupException if a key is attached to a lease that has no record
    public LeasedKeys build() {
      Map<Version, Long> byVersion = new HashMap<>();
      for (Attachment each : attachments.values()) {
        Long deadline = deadlines.get(each.lease());
        if (deadline == null) {
          throw new BackupException("lease " + each.lease() + " has keys, but no record");
        }
        byVersion.merge(each.version(), deadline, Math::min);
      }
      return new LeasedKeys(byVersion);
    }
  }

  /// Copies a pair's record. If it is attached, it expires no later than its lease.
  public void copy(RecordReader record, RecordWriter to) {
    Long deadline =
        deadlines.isEmpty() || record.isDeletion()
            ? null
            : deadlines.get(new Version(ByteBuffer.wrap(record.key()), record.timestamp()));
    long own = record.expiresAtMillis();
    if (deadline == null || (own != 0 && own <= deadline)) {
      to.copy(record);
    } else {
      to.version(record.key(), record.timestamp(), deadline, record.value());
    }
  }

  /// Applies {@link #copy} to a block of records.
  public byte[] copy(byte[] block) {
    if (deadlines.isEmpty()) {
      return block;
    }
    RecordWriter copies = new RecordWriter(block.length);
    for (RecordReader record = new RecordReader(block); record.next(); ) {
      copy(record, copies);
    }
    return Arrays.copyOf(copies.buffer(), copies.size());
  }
}
