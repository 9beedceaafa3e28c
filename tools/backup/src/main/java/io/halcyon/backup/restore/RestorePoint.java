package io.halcyon.backup.restore;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.CatalogKeys;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.LeasedKeys;
import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.continuous.Timeline;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.RecordFileReader;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.parts.Execution;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// The files needed to restore one point in time: a chain of backups, and the log of later changes.
/// Immutable.
public final class RestorePoint {
  /// {@link #catalog} holds it twice.
  private static final long CATALOG_BYTES_MAX =
      Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 4);

  private final Chain chain;
  private final LogReplay log;

  private RestorePoint(Chain chain, BackupDirectory folder, List<Segment> segments, long at) {
    this.chain = chain;
    this.log =
        new LogReplay(folder, chain.newest().clusterId(), segments, chain.newest().timestamp(), at);
  }

  /// @param from a continuous backup, or the newest backup of a chain
  /// @param at packed timestamp; 0 for the latest
  /// @throws BackupException if that moment cannot be restored
  public static RestorePoint of(BackupDirectory from, long at) throws IOException {
    Archive archive = new Archive(from);
    if (archive.exists()) {
      Timeline listed = archive.timeline();
      long moment = at == 0 ? listed.latest() : at;
      // A damaged full backup is the last resort, because the requested tables may still be intact
      // in it.
      Timeline checked = listed.withoutDamage();
      Timeline timeline = checked.restores(moment) ? checked : listed;
      Timeline.Full base = timeline.baseOf(moment);
      return of(archive, base, timeline.between(base.timestamp(), moment), moment);
    }
    Chain chain = at == 0 ? Chain.of(from) : Chain.of(from).upTo(at);
    return new RestorePoint(chain, from, List.of(), chain.newest().timestamp());
  }

  /// Returns the restore point for a full backup of an archive plus the changes in `segments` up to
  /// `at`.
  public static RestorePoint of(
      Archive archive, Timeline.Full base, List<Segment> segments, long at) {
    return new RestorePoint(
        new Chain(List.of(new Chain.Link(base.directory(), base.manifest()))),
        archive.log(),
        segments,
        at);
  }

  /// A restore point in the form that a job stores, so that later backups do not change it.
  ///
  /// @param backup the location of the chain's newest backup
  /// @param id that backup's
  record Stored(String backup, String id, String log, List<Segment> segments, long at) {
    RestorePoint open(BackupDirectory root) throws IOException {
      Chain chain = Chain.of(root.at(backup));
      if (!chain.newest().id().equals(id)) {
        throw new BackupException(
            root.at(backup).store().place() + " was replaced during the restore");
      }
      return new RestorePoint(chain, root.at(log), segments, at);
    }
  }

  Stored stored(Execution<?> execution) {
    return new Stored(
        execution.locate(chain.links().getLast().directory()),
        chain.newest().id(),
        execution.locate(log.log()),
        log.segments(),
        log.to());
  }

  LogReplay log() {
    return log;
  }

  public long timestamp() {
    return log.to();
  }

  public Chain chain() {
    return chain;
  }

  /// Reads and verifies the log.
  public void forEachChange(RecordVisitor visitor) throws IOException, InterruptedException {
    log.forEach(visitor);
  }

  /// Reads the records of a range from the chain and then from the log. A key's last record is its
  /// state at the restore timestamp.
  public void forEach(KeyRange range, RecordVisitor visitor)
      throws IOException, InterruptedException {
    RecordVisitor inRange =
        record -> {
          if (range.contains(record)) {
            visitor.visit(record);
          }
        };
    for (Chain.Link link : chain.links()) {
      boolean replaced = chain.newest().hasOwnCatalog() && !link.equals(chain.links().getLast());
      RecordVisitor current =
          record -> {
            if (!replaced || !CatalogKeys.RANGE.contains(record)) {
              inRange.visit(record);
            }
          };
      for (DataFile file : link.manifest().files()) {
        if (range.meets(file.firstKey(), file.lastKey())) {
          read(link, file, range, current);
        }
      }
    }
    log.forEach(inRange);
  }

  /// Stops at the end of the range, so only the checksums of the blocks may have been verified.
  private static void read(Chain.Link link, DataFile file, KeyRange range, RecordVisitor visitor)
      throws IOException, InterruptedException {
    try (RecordFileReader reader = RecordFileReader.open(link.directory(), file)) {
      for (byte[] block = reader.block(); block.length > 0; block = reader.block()) {
        for (RecordReader record = new RecordReader(block); record.next(); ) {
          if (range.precedes(record)) {
            return;
          }
          visitor.visit(record);
        }
      }
    }
  }

  /// Returns the pairs that have leases at the restore timestamp. Also verifies the whole log.
  public LeasedKeys leasedKeys() throws IOException, InterruptedException {
    var leased = new LeasedKeys.Builder();
    forEach(LeasedKeys.RANGE, leased::add);
    return leased.build();
  }

  /// Returns the SQL catalog rows at the restore timestamp, as records. Also verifies the whole
  /// log.
  public byte[] catalog() throws IOException, InterruptedException {
    LatestRecords rows = new LatestRecords();
    forEach(
        CatalogKeys.RANGE,
        record -> {
          if (CatalogKeys.contain(record)) {
            rows.put(record);
            requireRoomFor(rows);
          }
        });
    RecordWriter all = new RecordWriter(Math.toIntExact(rows.bytes()));
    rows.drain(record -> {
      if (!record.isDeletion()) {
        all.copy(record);
      }
    });
    return Arrays.copyOf(all.buffer(), all.size());
  }

  private static void requireRoomFor(LatestRecords catalog) {
    if (catalog.bytes() > CATALOG_BYTES_MAX) {
      throw new BackupException(
          ("the backup's catalog exceeds %d bytes: increase the heap of the halcyon command, or of"
                  + " the routers if the restore is a job")
              .formatted(CATALOG_BYTES_MAX));
    }
  }
}
