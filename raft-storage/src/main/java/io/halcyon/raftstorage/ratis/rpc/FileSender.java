package io.halcyon.raftstorage.ratis.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.entry.SstFile;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends staged files to one follower before their entries, during one term of its leader. The
/// follower enforces that order (S3), so this class's state only avoids redundant transfers.
///
/// Any thread may call {@link #sendAhead}. The other methods belong to the follower's event loop.
final class FileSender {
  private static final Logger log = LoggerFactory.getLogger(FileSender.class);

  /// A follower with this many pending transfers gets further files only when it reaches their
  /// entries.
  private static final int PENDING_MAX = 16;

  private static final int REMEMBERED_MAX = 1024;

  private record AwaitedFile(TermIndex entry, CompletableFuture<Void> transfer) {}

  private final RaftServer.Division division;
  private final NodeId follower;
  private final FileReplication files;
  private final Runnable arrived;
  private final AtomicInteger pending = new AtomicInteger();

  /// The transfers of files whose entries have not been sent yet.
  @GuardedBy("this")
  private final SequencedMap<SstFile, CompletableFuture<Void>> transfers = new LinkedHashMap<>();

  private @Nullable AwaitedFile awaited;

  /// @param arrived called on any thread when the wait for a file has ended
  FileSender(
      RaftServer.Division division, NodeId follower, FileReplication files, Runnable arrived) {
    this.division = division;
    this.follower = follower;
    this.files = files;
    this.arrived = arrived;
  }

  RaftServer.Division division() {
    return division;
  }

  NodeId follower() {
    return follower;
  }

  /// Sends a file that has no entry yet.
  CompletableFuture<Void> sendAhead(SstFile file) {
    return pending.get() < PENDING_MAX
        ? transfer(file)
        : CompletableFuture.failedFuture(new IOException(follower + " has too many files pending"));
  }

  private synchronized CompletableFuture<Void> transfer(SstFile file) {
    CompletableFuture<Void> transfer = transfers.get(file);
    if (transfer == null || transfer.isCompletedExceptionally()) {
      pending.incrementAndGet();
      transfer = files.send(this, file).whenComplete((_, _) -> pending.decrementAndGet());
      var _ = transfers.putLast(file, transfer);
      if (transfers.size() > REMEMBERED_MAX) {
        transfers.pollFirstEntry();
      }
    }
    return transfer;
  }

  /// If the append fails, the file is sent again: the follower may have deleted it.
  private synchronized void forget(SstFile file) {
    var _ = transfers.remove(file);
  }

  /// Returns how many leading entries may be sent now, and starts sending the files of the
  /// following ones.
  int sendable(List<LogEntryProto> entries) {
    int count = entries.size();
    if (!(division.getStateMachine() instanceof StagedFileOwner)) {
      return count;
    }
    int ahead = 0;
    for (int i = 0; i < entries.size() && ahead < FileReplication.TRANSFERS_PER_PEER; i++) {
      SstFile file = FileReplication.fileOf(entries.get(i));
      if (file == null) {
        continue;
      }
      CompletableFuture<Void> transfer = transfer(file);
      if (ahead == 0 && transfer.state() == Future.State.SUCCESS) {
        forget(file);
      } else if (ahead++ == 0) {
        count = i;
        awaited = new AwaitedFile(TermIndex.valueOf(entries.get(i)), transfer);
        var _ = transfer.whenComplete((_, _) -> arrived.run());
      }
    }
    return count;
  }

  /// Returns whether entries must wait for a file. Starts a backoff if its transfer has failed.
  boolean checkAwaitedFile(AppendBackoff backoff) {
    AwaitedFile last = awaited;
    if (last == null || !last.transfer.isDone()) {
      return last != null;
    }
    awaited = null;
    if (!last.transfer.isCompletedExceptionally()) {
      return false;
    }
    Throwable cause = last.transfer.exceptionNow();
    if (cause instanceof HalcyonException e
        && e.failure() instanceof Failure.Corrupted damage
        && division.getRaftLog().contains(last.entry)) {
      ((StagedFileOwner) division.getStateMachine()).stagedFileDamaged(damage);
    }
    log.atWarn()
        .addKeyValue("replica", division.getMemberId())
        .addKeyValue("node", follower)
        .addKeyValue("failure", cause.toString())
        .log("a follower did not get a staged file");
    backoff.backOffLongest();
    return true;
  }
}
