package io.halcyon.raftstorage.ratis.files;

import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.ratis.internal.LogWriter;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records how far a replica's log has been synced, in a file next to the log.
///
/// A bad frame at or below the mark may have been acknowledged, so it is damage, whatever it looks
/// like. A bad frame above the mark can be a torn write. The log's bytes alone cannot tell the two
/// apart.
///
/// The mark is written after each sync of the log, but is itself synced only once a second, so a
/// commit needs no additional sync. It survives a process crash. After a power loss it can be a
/// second behind. Releases that do not know the file ignore it.
///
/// On disk: `term (8) | index (8) | crc32c (4)`. Thread-safe.
///
/// Without its workaround for Ratis, this test fails:
/// - `RatisFailureIT#anAcknowledgedEntryThatLooksTornIsDamageUntilItIsCut`
public final class SyncMark implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SyncMark.class);
  private static final String NAME = "synced";
  private static final int CHECKED_BYTES = 2 * Long.BYTES;
  private static final int BYTES = CHECKED_BYTES + Integer.BYTES;

  /// @param term Raft's current term when the mark was written; the leader of a later term may have
  ///   truncated the log without the mark being updated
  /// @param index the last entry that was synced
  public record Position(long term, long index) {}

  private final Path path;

  /// Not a channel, because interrupting any thread that uses a channel closes it.
  private final RandomAccessFile file;

  private final AtomicBoolean dirty = new AtomicBoolean();
  private final AtomicBoolean failing = new AtomicBoolean();

  /// A separate lock for syncing, so that the log writer thread never waits for the mark's sync.
  private final Object syncLock = new Object();

  private Position written = new Position(0, -1); // guarded by this
  private volatile boolean closed;

  /// @param current the log's directory
  public SyncMark(Path current) throws IOException {
    this.path = current.resolve(NAME);
    this.file = new RandomAccessFile(path.toFile(), "rw");
  }

  /// Returns the mark of a log, or empty if it is missing or damaged.
  public static Optional<Position> read(Path current) throws IOException {
    Path path = current.resolve(NAME);
    if (!ReadErrors.exists(path)) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.wrap(ReadErrors.readAllBytes(path));
    return bytes.capacity() == BYTES && bytes.getInt(CHECKED_BYTES) == checksum(bytes)
        ? Optional.of(new Position(bytes.getLong(), bytes.getLong()))
        : Optional.empty();
  }

  /// Deletes the mark of a log that is not open. Does not sync the directory.
  public static void delete(Path current) throws IOException {
    Files.deleteIfExists(current.resolve(NAME));
  }

  /// Tracks the flush index of a running division.
  public void follow(RaftServer.Division division) {
    RaftLog raftLog = division.getRaftLog();
    Runnable update =
        () -> {
          synchronized (this) {
            write(new Position(division.getInfo().getCurrentTerm(), raftLog.getFlushIndex()));
          }
        };
    new LogWriter(raftLog).onFlush(update);
    update.run();
  }

  /// Lowers the mark before Raft removes the entries from `index` on.
  public synchronized void truncating(long index) {
    write(new Position(written.term(), Math.min(written.index(), index - 1)));
  }

  synchronized void write(Position position) {
    if (closed || position.equals(written)) {
      return;
    }
    ByteBuffer bytes =
        ByteBuffer.allocate(BYTES).putLong(position.term()).putLong(position.index());
    bytes.putInt(checksum(bytes));
    try {
      file.seek(0);
      file.write(bytes.array());
      written = position;
      dirty.set(true);
    } catch (IOException e) {
      failed(e);
    }
  }

  public boolean isDirty() {
    return dirty.get();
  }

  /// Syncs the mark if it has changed.
  public void sync() {
    synchronized (syncLock) {
      if (!closed && dirty.getAndSet(false)) {
        try {
          file.getFD().sync();
          failing.set(false);
        } catch (IOException e) {
          failed(e);
        }
      }
    }
  }

  /// Only logs the failure. The log does not depend on its mark, and reports a failing disk itself.
  private void failed(IOException e) {
    if (failing.compareAndSet(false, true)) {
      log.atWarn()
          .addKeyValue("file", path)
          .addKeyValue("failure", e.toString())
          .log("the log's sync mark cannot be written");
    }
  }

  private static int checksum(ByteBuffer bytes) {
    var checksum = new CRC32C();
    checksum.update(bytes.slice(0, CHECKED_BYTES));
    return (int) checksum.getValue();
  }

  @Override
  public void close() {
    synchronized (syncLock) {
      sync();
      synchronized (this) {
        closed = true;
        try {
          file.close();
        } catch (IOException e) {
          failed(e);
        }
      }
    }
  }
}
