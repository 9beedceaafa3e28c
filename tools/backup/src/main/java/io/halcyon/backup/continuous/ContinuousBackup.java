package io.halcyon.backup.continuous;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.parts.TokenExports;
import io.halcyon.backup.rpc.BackupRegistry;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.RecordBackupRequest;
import java.io.IOException;
import java.time.Duration;

/// Writes an {@link Archive}. Each round appends a segment with all changes since the previous
/// round.
///
/// All state is in the archive, so a new process resumes where the files end. The cluster protects
/// the MVCC history from that timestamp on. If the history is lost anyway, the gap is reported and
/// a full backup starts a new window.
///
/// Not thread-safe, except for {@link #release}.
public final class ContinuousBackup implements AutoCloseable {
  private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(20);

  /// Each report changes the cluster state, which is sent to every process.
  private static final Duration REPORT_EVERY = Duration.ofSeconds(25);

  /// @param interval the time between rounds
  /// @param keep how far back point-in-time restore remains possible
  public record Settings(Duration interval, Duration fullEvery, Duration keep) {}

  /// Receives progress events, on any thread.
  public interface Listener {
    void segment(Segment segment, long records);

    void fullBackup(Manifest manifest);

    void gap(String message);
  }

  private final Exports cluster;
  private final BackupRegistry registry;
  private final Archive archive;
  private final Duration interval;
  private final Listener listener;
  private final WriterLease lease;
  private final FullBackups fulls;
  private String clusterId = "";

  /// The end of the newest window; 0 if there is none.
  private long head;

  private long reported;

  /// @param execution runs the full backups
  public ContinuousBackup(
      Execution<? extends Exports> execution,
      BackupRegistry registry,
      Archive archive,
      Settings settings,
      Listener listener) {
    this.cluster = execution.cluster();
    this.interval = settings.interval();
    this.registry = registry;
    this.archive = archive;
    this.listener = listener;
    this.lease = new WriterLease(archive, LEASE_TIMEOUT);
    this.fulls = new FullBackups(execution, archive, settings, listener);
  }

  /// Acquires the archive's writer lease.
  ///
  /// @throws BackupException if the archive has another writer, uses another key, or belongs to
  ///   another cluster
  public void open() throws IOException, InterruptedException {
    BeginExportResponse now = cluster.begin(BeginExportRequest.getDefaultInstance());
    new TokenExports(cluster).awaitResolved(now);
    clusterId = now.getClusterId();
    if (!archive.exists()) {
      archive.requireOwn(clusterId, registry::wasRestored);
    }
    archive.create();
    lease.acquire();
    Timeline timeline = archive.timeline();
    if (!timeline.fulls().isEmpty()) {
      clusterId = timeline.fulls().getLast().manifest().clusterId();
      requireSameCluster(now);
      fulls.resumeFrom(timeline.fulls().getLast());
      head = timeline.windows().getLast().to();
    }
  }

  private void requireSameCluster(BeginExportResponse now) {
    if (!now.getClusterId().equals(clusterId)) {
      throw new BackupException(
          "%s is the backup of another cluster (%s, and this is %s); choose a new location"
              .formatted(archive.name(), clusterId, now.getClusterId()));
    }
  }

  /// Backs up every write that was acknowledged before the call. May be retried after a failure.
  ///
  /// @throws BackupException if this process must stop
  public void round() throws IOException, InterruptedException {
    lease.requireHeld();
    BeginExportResponse now = cluster.begin(BeginExportRequest.getDefaultInstance());
    requireSameCluster(now);
    if (now.getAtTimestamp() <= head) {
      return;
    }
    if (head == 0 || !append(now)) {
      head = fulls.takeNow(now.getAtTimestamp(), at -> registry.protect(archive.name(), at));
      reported = 0;
    } else {
      head = now.getAtTimestamp();
    }
    try {
      if (reported <= FullBackups.minus(head, REPORT_EVERY)) {
        report();
      }
    } finally {
      fulls.startIfDue(head);
    }
  }

  /// Returns false if the cluster no longer has the changes.
  private boolean append(BeginExportResponse now) throws IOException, InterruptedException {
    Segment segment = new Segment(head, now.getAtTimestamp());
    try {
      listener.segment(segment, SegmentExport.write(cluster, now, archive.log(), segment));
      return true;
    } catch (HalcyonException e) {
      if (!(e.failure() instanceof Failure.OutOfRange)) {
        throw e;
      }
      // A node whose clock is far behind rejects the segment's end with the same failure, which is
      // not a gap.
      new TokenExports(cluster).awaitResolved(now);
      listener.gap(
          "%s has a gap from %s to %s, because the cluster no longer has that history (%s); taking a full backup"
              .formatted(
                  archive.name(),
                  Timeline.time(head),
                  Timeline.time(segment.until()),
                  e.getMessage()));
      return false;
    }
  }

  private void report() {
    registry.protect(archive.name(), head);
    registry.record(
        RecordBackupRequest.newBuilder()
            .setPlace(archive.name())
            .setOldestTimestamp(fulls.oldest())
            .setTimestamp(head)
            .setContinuous(true)
            .setIntervalMillis(interval.toMillis())
            .build());
    reported = head;
  }

  /// Returns the timestamp up to which every change is backed up; 0 if there is none.
  public long head() {
    return head;
  }

  /// Waits for a running full backup, and reports the archive's end timestamp to the cluster.
  public void finish() throws IOException, InterruptedException {
    fulls.await();
    report();
  }

  /// Releases the lease so that the next writer can start immediately. Called before the process
  /// exits.
  public void release() throws IOException {
    lease.close();
  }

  @Override
  public void close() throws IOException {
    fulls.close();
    lease.close();
  }
}
