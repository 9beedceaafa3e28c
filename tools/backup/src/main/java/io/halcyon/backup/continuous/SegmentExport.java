package io.halcyon.backup.continuous;

import com.google.protobuf.ByteString;
import io.halcyon.backup.BackupException;
import io.halcyon.backup.CatalogKeys;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.Tasks;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.format.SegmentWriter;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Exports one segment of the log, one page of each shard at a time.
///
/// If the ring changes, the export resumes from the key that all shards have reached. MVCC history
/// moves with its tokens, so the new owners export all changes of the later keys again.
///
/// Single-use; not thread-safe.
final class SegmentExport {
  private static final int PAGE_BYTES = 2 << 20;
  private static final int SHARDS_AT_ONCE = 8;
  private static final int RING_CHANGES_MAX = 100;

  /// The delay that lets a new ring propagate to all routers.
  private static final Duration RING_PAUSE = Duration.ofMillis(100);

  private final Exports cluster;
  private final BackupDirectory log;
  private final Segment segment;
  private final AtomicLong records = new AtomicLong();
  private volatile boolean ringMoved;
  private volatile boolean ddl;

  SegmentExport(Exports cluster, BackupDirectory log, Segment segment) {
    this.cluster = cluster;
    this.log = log;
    this.segment = segment;
  }

  /// Fails unless every shard can export all versions at a plan's timestamp; reads nothing.
  static void requireReadable(Exports cluster, BeginExportResponse now) {
    Segment empty = new Segment(now.getAtTimestamp(), now.getAtTimestamp());
    for (ExportRequest page : firstPages(now, empty, ByteString.copyFrom(KeyRange.ALL.start()))) {
      var _ = export(cluster, page);
    }
  }

  /// Writes the segment, and returns how many records it has.
  long run(BeginExportResponse plan) throws IOException, InterruptedException {
    try (SegmentWriter writer = new SegmentWriter(log, segment, plan.getClusterId())) {
      List<ExportRequest> pages =
          firstPages(plan, segment, ByteString.copyFrom(KeyRange.ALL.start()));
      for (int ringChanges = 0; !pages.isEmpty(); ) {
        List<Callable<Optional<ExportRequest>>> tasks = new ArrayList<>();
        pages.forEach(page -> tasks.add(() -> write(page, writer)));
        pages =
            Tasks.run(tasks, SHARDS_AT_ONCE, () -> {}).stream().flatMap(Optional::stream).toList();
        if (ringMoved) {
          if (++ringChanges > RING_CHANGES_MAX) {
            throw new HalcyonException(new Failure.Unavailable("the hash ring keeps changing"));
          }
          pages = underNewRing(pages);
        }
      }
      if (ddl) {
        log.store().write(segment.ddlMarker(), new byte[0]);
      }
      writer.finish();
    }
    return records.get();
  }

  private List<ExportRequest> underNewRing(List<ExportRequest> left) {
    ringMoved = false;
    LockSupport.parkNanos(RING_PAUSE.toNanos());
    ByteString reached =
        Collections.min(
            Lists.map(left, ExportRequest::getStart),
            ByteString.unsignedLexicographicalComparator());
    var request = BeginExportRequest.newBuilder().setAtTimestamp(segment.until()).build();
    return firstPages(cluster.begin(request), segment, reached);
  }

  private static List<ExportRequest> firstPages(
      BeginExportResponse plan, Segment segment, ByteString start) {
    ExportRequest.Builder page =
        ExportRequest.newBuilder()
            .setEpoch(plan.getEpoch())
            .setStart(start)
            .setEnd(ByteString.copyFrom(KeyRange.ALL.end()))
            .setSinceTimestamp(segment.since())
            .setAtTimestamp(segment.until())
            .setAllVersions(true)
            .setLimitBytes(PAGE_BYTES);
    return Lists.map(plan.getShardsList(), shard -> page.setShard(shard).build());
  }

  private static ExportResponse export(Exports cluster, ExportRequest request) {
    ExportResponse page = cluster.export(request);
    if (!page.getRingMoved() && !page.getAllVersions()) {
      throw new BackupException("a router is too old for continuous backups; upgrade all routers");
    }
    return page;
  }

  /// Returns the shard's next page, if it has one.
  private Optional<ExportRequest> write(ExportRequest request, SegmentWriter writer)
      throws IOException {
    ExportResponse page =
        export(cluster, request.toBuilder().setPlace(log.store().place()).build());
    if (page.getRingMoved()) {
      ringMoved = true;
      return Optional.of(request);
    }
    byte[] block = page.getRecords().toByteArray();
    for (RecordReader record = new RecordReader(block); record.next(); ) {
      if (CatalogKeys.OBJECTS.contains(record)) {
        ddl = true;
      }
    }
    writer.block(block);
    records.addAndGet(page.getCount());
    return page.getResume().isEmpty()
        ? Optional.empty()
        : Optional.of(
            request.toBuilder()
                .setStart(page.getResume())
                .setResumeTimestamp(page.getResumeTimestamp())
                .build());
  }
}
