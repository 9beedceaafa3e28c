package io.halcyon.backup.restore;

import io.halcyon.backup.Tasks;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.RecordFileReader;
import io.halcyon.core.backup.RecordReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Merges the records of several shards of a backup in key order.
///
/// A store that receives its keys in order writes each key once, into non-overlapping files, and so
/// avoids repeated compaction. Each shard's next block is read, verified and decompressed on a
/// separate thread. Holds two blocks per shard in memory.
///
/// Used by one thread.
final class MergedRecords implements AutoCloseable {
  private final BackupDirectory directory;
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("halcyon-read-", 0).factory());
  private final List<Run> runs = new ArrayList<>();
  private final PriorityQueue<Run> ahead = new PriorityQueue<>(MergedRecords::compare);
  private final List<Run> behind = new ArrayList<>();

  /// @param shards the files of each shard, in key order
  MergedRecords(BackupDirectory directory, List<List<DataFile>> shards) {
    this.directory = directory;
    shards.forEach(files -> runs.add(new Run(files.iterator())));
    behind.addAll(runs);
  }

  /// Returns a reader positioned at the next record and valid until the next call; null at the end.
  ///
  /// @throws io.halcyon.backup.BackupException if a file is damaged
  @Nullable RecordReader next() throws IOException, InterruptedException {
    for (Run run : behind) {
      if (run.advance()) {
        ahead.add(run);
      }
    }
    behind.clear();
    Run least = ahead.poll();
    if (least == null) {
      return null;
    }
    behind.add(least);
    return least.record;
  }

  private static int compare(Run one, Run other) {
    RecordReader a = one.record;
    RecordReader b = other.record;
    return Arrays.compareUnsigned(
        a.buffer(), a.keyOffset(), a.valueOffset(), b.buffer(), b.keyOffset(), b.valueOffset());
  }

  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    threads.close();
    for (Run run : runs) {
      run.closeFile();
    }
  }

  /// A cursor over the files of one shard. While a prefetch task is running, that task owns the
  /// files.
  private final class Run {
    private final Iterator<DataFile> files;
    private @Nullable RecordFileReader file;
    private RecordReader record = new RecordReader(new byte[0]);
    private Future<byte[]> nextBlock;

    Run(Iterator<DataFile> files) {
      this.files = files;
      this.nextBlock = threads.submit(this::read);
    }

    boolean advance() throws IOException, InterruptedException {
      if (record.next()) {
        return true;
      }
      record = new RecordReader(Tasks.await(nextBlock, () -> {}));
      if (!record.next()) {
        return false;
      }
      nextBlock = threads.submit(this::read);
      return true;
    }

    /// Returns an empty block after the last file.
    private byte[] read() throws IOException {
      while (file != null || files.hasNext()) {
        if (file == null) {
          file = RecordFileReader.open(directory, files.next());
        }
        byte[] block = file.block();
        if (block.length > 0) {
          return block;
        }
        closeFile();
      }
      return new byte[0];
    }

    void closeFile() throws IOException {
      if (file != null) {
        file.close();
        file = null;
      }
    }
  }
}
