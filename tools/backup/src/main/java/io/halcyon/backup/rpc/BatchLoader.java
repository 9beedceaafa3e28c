package io.halcyon.backup.rpc;

import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.Ring;
import io.halcyon.proto.v1.LoadRequest;
import io.halcyon.proto.v1.LoadResponse;
import io.halcyon.proto.v1.LoadRing;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Loads records into the cluster in batches, with a few requests in flight. Once the cluster has
/// reported its ring, a batch has the records of one shard, which ingests it as one file. Used by
/// one thread.
final class BatchLoader implements Loads.Load {
  /// With one more record a batch must fit into a message, and should fit into a file.
  private static final int BATCH_BYTES = (2 << 20) - (64 << 10);

  /// The limit on the buffered batches of all shards together. Several loaders run at a time.
  private static final long BUFFERED_BYTES_MAX =
      Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 16);

  /// Smaller batches are not worth a request for each shard.
  private static final int SHARD_BATCH_BYTES_MIN = 512 << 10;

  private static final int ANY_SHARD = 0;
  private static final int IN_FLIGHT_MAX = 3;

  private final Function<LoadRequest, LoadResponse> cluster;
  private final boolean full;
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("halcyon-restore-", 0).factory());
  private final Deque<Future<LoadResponse>> inFlight = new ArrayDeque<>();
  private final Map<Integer, RecordWriter> batches = new HashMap<>();
  private LoadRing reportedRing;
  private long ringEpoch;
  private @Nullable Ring ring;
  private int batchBytes = BATCH_BYTES;
  private boolean sql;
  private long written;

  /// @param full whether the records come from a full backup, so that no key has been loaded before
  BatchLoader(Function<LoadRequest, LoadResponse> cluster, boolean full) {
    this.cluster = cluster;
    this.full = full;
    this.reportedRing = cluster.apply(LoadRequest.newBuilder().setRingEpoch(0).build()).getRing();
  }

  @Override
  public void add(RecordReader record) throws InterruptedException {
    if (record.isSql() != sql) {
      flush();
      sql = record.isSql();
    }
    if (reportedRing.getEpoch() > ringEpoch) {
      flush();
      adoptRing();
    }
    int shard =
        ring == null
            ? ANY_SHARD
            : ring.ownerIdOf(
                StoredKey.token(record.buffer(), record.keyOffset(), record.keyLength()));
    RecordWriter batch =
        batches.computeIfAbsent(shard, _ -> new RecordWriter(batchBytes + (64 << 10)));
    batch.copy(record);
    if (batch.size() >= batchBytes) {
      send(batch);
    }
  }

  private void adoptRing() {
    ringEpoch = reportedRing.getEpoch();
    Ring next =
        Ring.of(
            new Epoch(ringEpoch),
            reportedRing.getTokensList().stream().mapToLong(Long::longValue).toArray(),
            reportedRing.getShardsList().stream().mapToInt(Integer::intValue).toArray());
    long share = Math.min(BATCH_BYTES, BUFFERED_BYTES_MAX / next.shards().size());
    ring = share < SHARD_BATCH_BYTES_MIN ? null : next;
    batchBytes = ring == null ? BATCH_BYTES : (int) share;
  }

  private void flush() throws InterruptedException {
    for (RecordWriter batch : batches.values()) {
      send(batch);
    }
    batches.clear();
  }

  private void send(RecordWriter batch) throws InterruptedException {
    if (batch.count() == 0) {
      return;
    }
    awaitInFlightAtMost(IN_FLIGHT_MAX - 1);
    LoadRequest request =
        LoadRequest.newBuilder()
            .setRecords(
                UnsafeByteOperations.unsafeWrap(Arrays.copyOf(batch.buffer(), batch.size())))
            .setFirst(sql && full)
            .setRingEpoch(reportedRing.getEpoch())
            .build();
    batch.clear();
    inFlight.add(threads.submit(() -> cluster.apply(request)));
  }

  @Override
  public long finish() throws InterruptedException {
    flush();
    awaitInFlightAtMost(0);
    return written;
  }

  private void awaitInFlightAtMost(int left) throws InterruptedException {
    while (inFlight.size() > left) {
      try {
        LoadResponse response = inFlight.remove().get();
        written += response.getWritten();
        reportedRing =
            response.getRing().getEpoch() > reportedRing.getEpoch()
                ? response.getRing()
                : reportedRing;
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
