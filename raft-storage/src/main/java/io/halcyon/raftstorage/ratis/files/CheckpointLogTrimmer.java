package io.halcyon.raftstorage.ratis.files;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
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

/// Trims a follower's log so that a checkpoint can be installed. See Ongaro and Ousterhout, "In
/// Search of an Understandable Consensus Algorithm" (2014), figure 13, steps 6 and 7.
///
/// Ratis assumes that the log ends no later than the checkpoint. With a longer log it loses track
/// of the flush index, and treats uncommitted entries as committed.
///
/// Without its workarounds for Ratis, these tests fail:
/// - `LongFetchIT#aReplicaThatIsElectedAfterAFetchFollowsAgain`
/// - `LongFetchIT#aCheckpointThatWasReadyAtACrashIsInstalledByTheNextStart`
public final class CheckpointLogTrimmer {
  private static final Logger logger = LoggerFactory.getLogger(CheckpointLogTrimmer.class);

  private CheckpointLogTrimmer() {}

  /// Ensures that the log ends before the checkpoint, unless the log already contains the
  /// checkpoint's last entry. Must be called while the fetch is still in progress, when the replica
  /// accepts no entries. May wait for the disk.
  ///
  /// The log stays that way until the install, because a follower that lacks a committed entry
  /// cannot be elected.
  ///
  /// @return whether to install the checkpoint
  public static boolean trimForCheckpoint(RaftServer.Division division, AppliedPosition checkpoint)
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
      // A different entry was committed at this index.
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

  /// Deletes a log that is not open if the store is ahead of it, as after a crash during an
  /// install. Ratis would keep the last segment, and reject every entry because of the gap. Also
  /// deletes purged segments that reappeared after a power loss without their successors.
  ///
  /// @param current the log's directory
  public static void deleteObsoleteSegments(Path current, AppliedPosition stored)
      throws IOException {
    if (LogSegments.endsBefore(current, stored.index())) {
      LogSegments.deleteAll(current);
      DurableFiles.force(current);
    }
    for (Path purged : LogSegments.obsoleteBeforeGap(current, stored)) {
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
