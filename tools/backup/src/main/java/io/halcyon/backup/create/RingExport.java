package io.halcyon.backup.create;

import com.google.protobuf.ByteString;
import io.halcyon.backup.LeasedKeys;
import io.halcyon.backup.Tasks;
import io.halcyon.backup.format.RecordFileWriter;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Exports the shards of one ring, file by file, until all are done or the ring changes.
///
/// The next file is always taken from the shard that is furthest behind. All shards therefore
/// progress evenly, and after a ring change little work is lost by resuming from the key that all
/// have reached.
///
/// Single-use; not thread-safe.
final class RingExport {
  private static final int SHARDS_AT_ONCE = 4;

  private final Exports cluster;
  private final WrittenFiles files;
  private final LeasedKeys leased;
  private final long fileBytes;
  private final AtomicLong records = new AtomicLong();

  /// The next page request of each unfinished shard that has no file in progress.
  private final Queue<ExportRequest> waiting =
      new PriorityBlockingQueue<>(
          SHARDS_AT_ONCE,
          Comparator.comparing(
              ExportRequest::getStart, ByteString.unsignedLexicographicalComparator()));

  /// Whether the ring has changed or writing a file has failed.
  private volatile boolean stopped;

  /// @param fileBytes a file ends with the page in which its records reach this size
  RingExport(Exports cluster, WrittenFiles files, LeasedKeys leased, long fileBytes) {
    this.cluster = cluster;
    this.files = files;
    this.leased = leased;
    this.fileBytes = fileBytes;
  }

  /// Runs the export.
  ///
  /// @param first the template of each shard's first page request
  /// @param progress periodically receives the number of records that this export has written
  /// @return if the ring has changed, the first key that some shard has not exported; the files may
  ///   contain later keys
  Optional<ByteString> run(ExportRequest first, List<Integer> shards, LongConsumer progress)
      throws IOException, InterruptedException {
    shards.forEach(shard -> waiting.add(first.toBuilder().setShard(shard).build()));
    Callable<Boolean> worker = this::work;
    var _ =
        Tasks.run(
            Collections.nCopies(SHARDS_AT_ONCE, worker),
            SHARDS_AT_ONCE,
            () -> progress.accept(records.get()));
    return Optional.ofNullable(waiting.peek()).map(ExportRequest::getStart);
  }

  private boolean work() throws IOException {
    try {
      for (ExportRequest next = take(); next != null; next = take()) {
        ExportRequest rest = writeFile(next);
        if (rest != null) {
          waiting.add(rest);
        }
      }
      return true;
    } catch (IOException | RuntimeException e) {
      stopped = true;
      throw e;
    }
  }

  private @Nullable ExportRequest take() {
    return stopped ? null : waiting.poll();
  }

  /// Writes one file and returns the shard's next page request; null if the shard is done.
  private @Nullable ExportRequest writeFile(ExportRequest first) throws IOException {
    ExportRequest next = first;
    try (RecordFileWriter writer = files.begin(first.getShard())) {
      while (next != null && writer.recordBytes() < fileBytes) {
        ExportResponse page = cluster.export(next);
        if (page.getRingMoved()) {
          stopped = true;
          break;
        }
        writer.block(leased.copy(page.getRecords().toByteArray()));
        records.addAndGet(page.getCount());
        next =
            page.getResume().isEmpty() ? null : next.toBuilder().setStart(page.getResume()).build();
      }
      files.finish(writer);
    }
    return next;
  }
}
