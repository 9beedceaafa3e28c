package io.halcyon.backup.continuous;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.Tasks;
import io.halcyon.backup.create.BackupRun;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.backup.rpc.Retries;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Takes the full backups of an archive and deletes expired files, concurrently with the log
/// writer. It uses the cluster's timestamps, so a wrong local clock cannot cause deletions.
///
/// Used by one thread, which runs at most one background task at a time.
final class FullBackups implements AutoCloseable {
  /// The interval between expiry runs, and the delay before a failed backup is retried.
  private static final Duration CHECK_EVERY = Duration.ofMinutes(10);

  private static final String BEGUN = "full backup";

  private final Execution<? extends Exports> execution;
  private final Archive archive;
  private final ContinuousBackup.Settings retention;
  private final ContinuousBackup.Listener listener;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("halcyon-backup-full").factory());
  private @Nullable Future<Boolean> running;
  private long checked;
  private volatile long newest;
  private volatile long oldest;

  FullBackups(
      Execution<? extends Exports> execution,
      Archive archive,
      ContinuousBackup.Settings retention,
      ContinuousBackup.Listener listener) {
    this.execution = execution;
    this.archive = archive;
    this.retention = retention;
    this.listener = listener;
  }

  static long minus(long timestamp, Duration time) {
    return time.toMillis() >= HlcTimestamp.millisOf(timestamp)
        ? 0
        : timestamp - HlcTimestamp.packMillis(time.toMillis());
  }

  void resumeFrom(Timeline.Full last) {
    newest = last.timestamp();
  }

  /// Returns the timestamp of the oldest backup; 0 until it is known.
  long oldest() {
    return oldest;
  }

  /// Takes a full backup on this thread, or finishes an interrupted one, and returns its timestamp.
  ///
  /// @param finished gets that timestamp while the execution still protects it
  long takeNow(long now, LongConsumer finished) throws IOException, InterruptedException {
    await();
    return take(now, finished);
  }

  private long take(long now, LongConsumer finished) throws IOException, InterruptedException {
    long at = execution.once(BEGUN, Long.class, () -> now);
    archive.deleteUnfinished(at);
    var request = new BackupRun.Request(archive.full(at), at, null, KeyRange.ALL, "");
    try {
      listener.fullBackup(new BackupRun(execution, request).run());
    } catch (HalcyonException e) {
      if (!execution.isResumable() || !Retries.isTransient(e.failure())) {
        discard();
      }
      throw e;
    } catch (IOException | BackupException e) {
      discard();
      // Such a failure must not stop the log.
      throw new IOException("a full backup failed: " + e.getMessage(), e);
    }
    finished.accept(at);
    execution.reset();
    newest = at;
    return at;
  }

  private void discard() throws IOException, InterruptedException {
    try {
      BackupRun.discard(execution);
    } finally {
      execution.reset();
    }
  }

  /// Starts a backup or expiry run if one is due, or rethrows the failure of the previous run.
  ///
  /// @param head the end timestamp of the log
  void startIfDue(long head) throws IOException, InterruptedException {
    if (running != null && !running.isDone()) {
      return;
    }
    await();
    boolean due = newest <= minus(head, retention.fullEvery());
    boolean tried = newest <= minus(checked, retention.fullEvery());
    if ((due && !tried) || checked <= minus(head, CHECK_EVERY)) {
      checked = head;
      running =
          thread.submit(() -> {
            // Also expire before the backup, to free space on a full disk.
            archive.expire(minus(head, retention.keep()), head);
            if (due || execution.recall(BEGUN, Long.class) != null) {
              var _ = take(head, _ -> {});
              archive.expire(minus(head, retention.keep()), head);
            }
            oldest = archive.oldest();
            return true;
          });
    }
  }

  /// Waits for the background task, and rethrows its failure.
  void await() throws IOException, InterruptedException {
    Future<Boolean> last = running;
    running = null;
    if (last != null) {
      var _ = Tasks.await(last, () -> {});
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    thread.close();
  }
}
