package io.halcyon.router.backup;

import io.halcyon.backup.restore.LatestRecords;
import io.halcyon.core.backup.MalformedRecordsException;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.v1.BatchRequest;
import io.halcyon.proto.v1.LoadRequest;
import io.halcyon.proto.v1.LoadResponse;
import io.halcyon.proto.v1.Write;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.kv.Admission;
import io.halcyon.router.shardmap.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/// Writes the records of a backup, in separate batches for each shard. SQL keys are accepted only
/// under storage ids that {@link TableRestores} has allocated.
///
/// Thread-safe. Blocks; call it from virtual threads.
public final class Loader {
  /// A ring with more virtual nodes is not worth sending.
  private static final int RING_TOKENS_MAX = 1 << 16;

  // A batch must fit into a log entry; see Command.CALL_BYTES_MAX and PARTS_MAX in the node.
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final int BATCH_WRITES_MAX = 5_000;
  private static final int WRITE_BYTES = 32;
  private static final int ROUNDS_MAX = 50;
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

  private final BlockingShardClient calls;
  private final Admission admission;
  private final BulkAccess bulk;
  private final PhysicalClock clock;
  private final long session = Randomness.identity();
  private final AtomicLong sequence = new AtomicLong();

  public Loader(Dispatcher dispatcher, Admission admission, BulkAccess bulk, PhysicalClock clock) {
    this.calls = new BlockingShardClient(dispatcher, CALL_TIMEOUT);
    this.admission = admission;
    this.bulk = bulk;
    this.clock = clock;
  }

  /// Writes all records. They are committed when this method returns.
  public LoadResponse load(LoadRequest request) {
    int size = request.getRecords().size();
    Failure refused = admission.admitBulk(size);
    if (refused != null) {
      throw new HalcyonException(refused);
    }
    try {
      RecordReader records = new RecordReader(request.getRecords().toByteArray());
      int written = load(records, request.getFirst());
      LoadResponse.Builder response = LoadResponse.newBuilder().setWritten(written);
      if (request.hasRingEpoch() && bulk.ingests()) {
        addRing(request.getRingEpoch(), response);
      }
      return response.build();
    } catch (MalformedRecordsException e) {
      throw new HalcyonException(new Failure.Invalid("malformed records: " + e.getMessage()), e);
    } finally {
      admission.release(size);
    }
  }

  private void addRing(long knownEpoch, LoadResponse.Builder response) {
    Ring ring = calls.map().ring();
    if (ring.epoch().value() != knownEpoch && ring.size() <= RING_TOKENS_MAX) {
      var told = response.getRingBuilder().setEpoch(ring.epoch().value());
      for (int entry = 0; entry < ring.size(); entry++) {
        told.addTokens(ring.token(entry)).addShards(ring.shard(entry).value());
      }
    }
  }

  private int load(RecordReader record, boolean first) {
    try (var load = new RecordLoad(bulk, clock, first, () -> Long.MAX_VALUE, this::write)) {
      if (first) {
        while (record.next()) {
          if (!record.isSql()) {
            throw new MalformedRecordsException("a record that is not one of a table's first");
          }
          load.add(record);
        }
      } else {
        LatestRecords latest = new LatestRecords();
        while (record.next()) {
          latest.put(record);
        }
        latest.drain(load::add);
      }
      return (int) load.finish();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("the router is shutting down"), e);
    }
  }

  private void write(List<Write> all) {
    List<Write> left = all;
    for (int round = 0; !left.isEmpty(); round++) {
      if (round == ROUNDS_MAX) {
        throw new HalcyonException(new Failure.Unavailable("the hash ring keeps changing"));
      }
      left = writeOnce(left, calls.mapAfter(round));
    }
  }

  /// Returns the writes that were rejected because the ring has changed.
  private List<Write> writeOnce(List<Write> writes, ShardMap map) {
    Map<Integer, List<Write>> byShard = new TreeMap<>();
    for (Write write : writes) {
      byShard
          .computeIfAbsent(map.locate(write.getKey().toByteArray()), _ -> new ArrayList<>())
          .add(write);
    }
    List<List<Write>> batches = new ArrayList<>();
    List<CompletableFuture<?>> answers = new ArrayList<>();
    byShard.forEach((shard, own) -> {
      for (List<Write> batch : batches(own)) {
        batches.add(batch);
        answers.add(calls.send(OpKind.WRITE_CALL, call(batch), shard, map.epoch()));
      }
    });
    List<Write> refused = new ArrayList<>();
    for (int i = 0; i < answers.size(); i++) {
      try {
        var _ = BlockingShardClient.await(answers.get(i));
      } catch (HalcyonException e) {
        if (!(e.failure() instanceof Failure.NotOwner)) {
          throw e;
        }
        refused.addAll(batches.get(i));
      }
    }
    return refused;
  }

  private static List<List<Write>> batches(List<Write> writes) {
    List<List<Write>> batches = new ArrayList<>();
    List<Write> batch = new ArrayList<>();
    int bytes = 0;
    for (Write write : writes) {
      int size = write.getKey().size() + write.getPut().getValue().size() + WRITE_BYTES;
      if (!batch.isEmpty()
          && (batch.size() == BATCH_WRITES_MAX || bytes + size > BATCH_BYTES_MAX)) {
        batches.add(batch);
        batch = new ArrayList<>();
        bytes = 0;
      }
      batch.add(write);
      bytes += size;
    }
    batches.add(batch);
    return batches;
  }

  private Call call(List<Write> batch) {
    RequestId id = new RequestId(session, sequence.incrementAndGet(), clock.millis());
    return Call.newBuilder()
        .setBatch(
            BatchRequest.newBuilder()
                .addAllWrites(batch)
                .setRequestId(
                    io.halcyon.proto.v1.RequestId.newBuilder()
                        .setSession(id.session())
                        .setSequence(id.sequence())
                        .setCreatedMillis(id.createdMillis())))
        .build();
  }
}
