package io.halcyon.backup.continuous;

import io.halcyon.backup.CatalogKeys;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.format.SegmentWriter;
import io.halcyon.backup.parts.TokenExports;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Exports one segment of the log. Stateless.
final class SegmentExport {
  private SegmentExport() {}

  /// Writes the segment, and returns how many records it has.
  static long write(Exports cluster, BeginExportResponse plan, BackupDirectory log, Segment segment)
      throws IOException, InterruptedException {
    ExportRequest changes =
        TokenExports.request(KeyRange.ALL, segment.until())
            .setSinceTimestamp(segment.since())
            .setAllVersions(true)
            .setPlace(log.store().place())
            .build();
    AtomicLong records = new AtomicLong();
    AtomicBoolean ddl = new AtomicBoolean();
    try (SegmentWriter writer = new SegmentWriter(log, segment, plan.getClusterId())) {
      new TokenExports(cluster)
          .forEachPage(
              plan,
              changes,
              page -> {
                for (var record = new RecordReader(page.records()); record.next(); ) {
                  if (CatalogKeys.OBJECTS.contains(record)) {
                    ddl.set(true);
                  }
                }
                writer.block(page.records());
                records.addAndGet(page.count());
              });
      if (ddl.get()) {
        log.store().write(segment.ddlMarker(), new byte[0]);
      }
      writer.finish();
    }
    return records.get();
  }
}
