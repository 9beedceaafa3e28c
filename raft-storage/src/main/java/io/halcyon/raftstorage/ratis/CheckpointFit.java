package io.halcyon.raftstorage.ratis;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.raftstorage.engine.AppliedPosition;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What becomes of a follower's log when a checkpoint comes: Ongaro and Ousterhout, "In Search of
/// an Understandable Consensus Algorithm" (2014), figure 13, steps 6 and 7.
///
/// Ratis takes it for granted that the log ends no later than the checkpoint. Of one that is longer
/// it forgets how much is on the disk, and keeps entries that were never committed as if they had
/// been.
final class CheckpointFit {
  private static final Logger logger = LoggerFactory.getLogger(CheckpointFit.class);

  private CheckpointFit() {}

  /// Sees to it that the log ends before a checkpoint does, unless it has all of that. To be called
  /// while the checkpoint counts as being fetched, when no entries are taken; may wait for the
  /// disk.
  ///
  /// It stays so until the install: a follower that lacks a committed entry cannot be elected.
  ///
  /// @return whether the checkpoint is to be installed
  static boolean makeWay(RaftServer.Division division, AppliedPosition checkpoint)
      throws IOException {
    RaftLog log = division.getRaftLog();
    CompletableFuture<Long> cut;
    synchronized (division) {
      if (division.getInfo().isLeader() || division.getInfo().isCandidate()) {
        return false;
      }
      TermIndex last = log.getLastEntryTermIndex();
      TermIndex own = log.getTermIndex(checkpoint.index());
      if (own == null || own.getTerm() == checkpoint.term()) {
        return last == null || last.getIndex() < checkpoint.index();
      }
      // Another entry has been committed in its place.
      cut = log.truncate(checkpoint.index());
    }
    try {
      cut.get();
      return true;
    } catch (ExecutionException e) {
      throw new IOException("the log cannot be cut off at " + checkpoint.index(), e.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the log was cut off");
    }
  }

  /// Deletes a log that nobody has open if the store has gone beyond it, as a crash during an
  /// install leaves it. Ratis would keep its last file, and refuse every entry for the gap. Also
  /// deletes files that were purged and have come back after a loss of power, without those that
  /// followed them.
  ///
  /// @param current the log's directory
  static void dropOvertaken(Path current, AppliedPosition stored) throws IOException {
    if (LogSegments.endsBefore(current, stored.index())) {
      LogSegments.deleteAll(current);
      DurableFiles.force(current);
    }
    for (Path purged : LogSegments.beforeNeedlessGap(current, stored)) {
      logger
          .atInfo()
          .addKeyValue("file", purged)
          .addKeyValue("stored", stored.index())
          .log("deleting a log file before a gap that the store has passed");
      Files.delete(purged);
      DurableFiles.force(current);
    }
  }
}
