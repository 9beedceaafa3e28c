package io.halcyon.raftstorage.ratis;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import io.halcyon.raftstorage.ratis.files.SegmentScan;
import io.halcyon.raftstorage.ratis.files.SyncMark;
import io.halcyon.raftstorage.ratis.files.TermFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/// Truncates the damaged log of a stopped replica after its last good entry, for a shard that has
/// no other replica to repair it from.
///
/// The entries that the store has applied are not needed, so damage among them loses nothing. The
/// new log holds the contiguous entries that follow the store's position. The caller holds the lock
/// of the node's directory. Not thread-safe.
public final class LogCut {
  private static final int PAGE = 4096;

  private final Path current;
  private final String damage;
  private final List<LogEntryProto> kept = new ArrayList<>();
  private final long lastKept;
  private final long lastKnown;

  private LogCut(Path current, String damage, AppliedPosition stored) throws IOException {
    this.current = current;
    this.damage = damage;
    long next = stored.term() == 0 ? 0 : stored.index() + 1;
    Optional<SyncMark.Position> synced = syncMark(current);
    long known = synced.map(SyncMark.Position::index).orElse(-1L);
    Map<Long, LogEntryProto> unapplied = new HashMap<>();
    boolean endsClean = true;
    for (Path file : LogSegments.inOrder(current)) {
      SegmentScan scan = new SegmentScan(readablePart(file));
      endsClean = scan.clean() && scan.goodBytes() > 0;
      for (LogEntryProto entry : scan.salvage()) {
        known = Math.max(known, entry.getIndex());
        if (entry.getIndex() >= next) {
          unapplied.put(entry.getIndex(), entry);
        }
      }
    }
    for (; unapplied.containsKey(next); next++) {
      kept.add(unapplied.get(next));
    }
    this.lastKept = next - 1;
    // Without a sync mark, a damaged tail may hide one more entry.
    this.lastKnown = Math.max(known, synced.isEmpty() && !endsClean ? next : lastKept);
  }

  /// Plans the truncation of a replica's log, without changing anything.
  ///
  /// @param directory the directory of {@link RatisHost.Setup}
  /// @param stored the applied position of the replica's store
  /// @return empty if the log is not damaged; a torn tail does not count as damage
  /// @throws HalcyonException with `Corrupted` if the log, or its term and vote, are missing
  public static Optional<LogCut> plan(
      Path directory, String clusterId, ShardId shard, AppliedPosition stored) throws IOException {
    Path current = StoppedLog.group(directory, clusterId, shard).resolve("current");
    if (!StrictFiles.isDirectory(current) || TermFile.damaged(current)) {
      throw new HalcyonException(
          new Failure.Corrupted(
              shard, "its log, or the file of term and vote, is missing or damaged"));
    }
    try {
      var _ = StoppedLog.read(directory, clusterId, shard, stored, _ -> {});
      return Optional.empty();
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.Corrupted found) {
        return Optional.of(new LogCut(current, found.detail(), stored));
      }
      throw e;
    }
  }

  private static Optional<SyncMark.Position> syncMark(Path current) throws IOException {
    try {
      return SyncMark.read(current);
    } catch (ReadErrors.UnreadableFileException _) {
      return Optional.empty(); // reported as the damage, and deleted by the cut
    }
  }

  /// Returns a file's content, with zeros in place of the pages that cannot be read.
  private static byte[] readablePart(Path file) throws IOException {
    try (var in = new RandomAccessFile(file.toFile(), "r")) {
      byte[] bytes = new byte[Math.toIntExact(in.length())];
      for (int at = 0; at < bytes.length; at += PAGE) {
        int length = Math.min(PAGE, bytes.length - at);
        try {
          in.seek(at);
          in.readFully(bytes, at, length);
        } catch (IOException _) {
          Arrays.fill(bytes, at, at + length, (byte) 0);
        }
      }
      return bytes;
    }
  }

  /// Returns a description of the damage.
  public String damage() {
    return damage;
  }

  /// Returns the index of the last entry that the replica has after the cut.
  public long lastKept() {
    return lastKept;
  }

  /// Returns how many entries are known to be dropped; any of them may have been acknowledged.
  public long dropped() {
    return lastKnown - lastKept;
  }

  /// Truncates the log. After a crash midway, planning and applying again gives the same log.
  ///
  /// @param originals an empty directory on the same file system, which receives hard links to the
  ///   original files
  public void apply(Path originals) throws IOException {
    List<Path> files = LogSegments.files(current);
    for (Path file : files) {
      Files.createLink(originals.resolve(file.getFileName()), file);
    }
    DurableFiles.force(originals);
    Path written = kept.isEmpty() ? null : LogSegments.writeOpen(current, kept);
    for (Path file : files) {
      if (!file.equals(written)) {
        Files.delete(file);
      }
    }
    SyncMark.delete(current);
    DurableFiles.force(current);
  }
}
