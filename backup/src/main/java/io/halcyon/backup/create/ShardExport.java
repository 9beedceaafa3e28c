package io.halcyon.backup.create;

import com.google.protobuf.ByteString;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.RecordFileWriter;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Exports one shard, page by page, into files of bounded size. Used by one thread.
final class ShardExport {
  private static final int PAGE_BYTES = 2 << 20;
  private static final long FILE_BYTES_MAX = 64L << 20;

  private final BackupConnection connection;
  private final BackupDirectory target;
  private final BeginExportResponse plan;
  private final int shard;
  private final long since;
  private final KeyRange range;
  private final AtomicLong records;
  private final List<DataFile> files = new ArrayList<>();
  private @Nullable RecordFileWriter writer;

  /// @param records counts those of all shards
  ShardExport(
      BackupConnection connection,
      BackupDirectory target,
      BeginExportResponse plan,
      int shard,
      long since,
      KeyRange range,
      AtomicLong records) {
    this.connection = connection;
    this.target = target;
    this.plan = plan;
    this.shard = shard;
    this.since = since;
    this.range = range;
    this.records = records;
  }

  /// Returns the files; empty if the ring has moved.
  Optional<List<DataFile>> run() throws IOException {
    try {
      ByteString from = ByteString.copyFrom(range.start());
      do {
        ExportResponse page = connection.export(request(from));
        if (page.getRingMoved()) {
          return Optional.empty();
        }
        write(page.getRecords().toByteArray());
        records.addAndGet(page.getCount());
        from = page.getResume();
      } while (!from.isEmpty());
      finish();
      return Optional.of(files);
    } finally {
      if (writer != null) {
        writer.close();
      }
    }
  }

  private ExportRequest request(ByteString from) {
    return ExportRequest.newBuilder()
        .setShard(shard)
        .setEpoch(plan.getEpoch())
        .setStart(from)
        .setEnd(ByteString.copyFrom(range.end()))
        .setAtTimestamp(plan.getAtTimestamp())
        .setSinceTimestamp(since)
        .setLimitBytes(PAGE_BYTES)
        .build();
  }

  private void write(byte[] block) throws IOException {
    if (block.length == 0) {
      return;
    }
    RecordFileWriter open = writer;
    if (open != null && open.recordBytes() + block.length > FILE_BYTES_MAX) {
      finish();
      open = null;
    }
    if (open == null) {
      open = target.write(name(), shard);
      writer = open;
    }
    open.block(block);
  }

  private String name() {
    return String.format(Locale.ROOT, "s%d-%05d.records", shard, files.size() + 1);
  }

  private void finish() throws IOException {
    RecordFileWriter open = writer;
    if (open != null) {
      files.add(open.finish());
      writer = null;
    }
  }
}
