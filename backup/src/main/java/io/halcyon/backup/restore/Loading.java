package io.halcyon.backup.restore;

import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.proto.v1.LoadRequest;
import io.halcyon.proto.v1.LoadResponse;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Loads records in batches, a few at a time. Used by one thread.
final class Loading implements AutoCloseable {
  /// A batch is spread over all shards. With one more record it must fit into a message.
  private static final int BATCH_BYTES = 2 << 20;

  private static final int UNDER_WAY_MAX = 4;

  private final BackupConnection connection;
  private final boolean full;
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("halcyon-restore-", 0).factory());
  private final Deque<Future<LoadResponse>> underWay = new ArrayDeque<>();
  private final RecordWriter batch = new RecordWriter(BATCH_BYTES + (64 << 10));
  private boolean sql;
  private long written;

  /// @param full whether the backup is: then it has every key for the first time
  Loading(BackupConnection connection, boolean full) {
    this.connection = connection;
    this.full = full;
  }

  /// Takes a record if it is wanted; waits while too much is under way. Returns whether it has
  /// filled a batch.
  boolean add(RecordReader record, Wanted wanted) throws InterruptedException {
    if (record.isSql() != sql) {
      flush();
      sql = record.isSql();
    }
    boolean filled = wanted.copy(record, batch) && batch.size() >= BATCH_BYTES;
    if (filled) {
      flush();
    }
    return filled;
  }

  private void flush() throws InterruptedException {
    if (batch.count() == 0) {
      return;
    }
    settle(UNDER_WAY_MAX - 1);
    LoadRequest request =
        LoadRequest.newBuilder()
            .setRecords(
                UnsafeByteOperations.unsafeWrap(Arrays.copyOf(batch.buffer(), batch.size())))
            .setFirst(sql && full)
            .build();
    batch.clear();
    underWay.add(threads.submit(() -> connection.load(request)));
  }

  /// Waits until everything is committed; returns how many records were written.
  long finish() throws InterruptedException {
    flush();
    settle(0);
    return written;
  }

  private void settle(int left) throws InterruptedException {
    while (underWay.size() > left) {
      try {
        written += underWay.remove().get().getWritten();
      } catch (ExecutionException e) {
        switch (e.getCause()) {
          case RuntimeException failed -> throw failed;
          case Error failed -> throw failed;
          case null, default -> throw new IllegalStateException(e);
        }
      }
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
