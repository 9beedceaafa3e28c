package io.halcyon.router.backup;

import com.google.protobuf.ByteString;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.load.Backoff;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardExportRequest;
import io.halcyon.proto.internal.v1.ShardExportResponse;
import io.halcyon.proto.internal.v1.ShardScanRequest;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import io.halcyon.router.access.Caller;
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.history.ProtectedTimestamps;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.sql.catalog.store.DatabaseRows;
import io.halcyon.sql.catalog.store.SavedCatalog;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Reads the pages of a backup from shards, all at one timestamp.
///
/// A page waits until its shard can accept no more writes at or below the timestamp. Keys with
/// blocking intents are read through the normal read path, which waits for their transactions or
/// aborts those whose coordinator is dead.
///
/// Thread-safe. Blocks; call it from virtual threads.
public final class Exporter {
  private static final ByteString FIRST = ByteString.copyFrom(new byte[] {StoredKey.KV});
  private static final ByteString END = ByteString.copyFrom(new byte[] {StoredKey.SQL + 1});
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RESOLVED_WITHIN = Duration.ofMinutes(1);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(5), Duration.ofMillis(200));

  private final Dispatcher dispatcher;
  private final BlockingShardClient calls;
  private final ProtectedTimestamps protectedTimestamps;

  public Exporter(Dispatcher dispatcher, ProtectedTimestamps protectedTimestamps) {
    this.protectedTimestamps = protectedTimestamps;
    this.dispatcher = dispatcher;
    this.calls = new BlockingShardClient(dispatcher, CALL_TIMEOUT);
  }

  /// Chooses a timestamp, unless the request has one, and lists the shards.
  public BeginExportResponse begin(BeginExportRequest request) {
    if (request.getAtTimestamp() < 0) {
      throw failed(new Failure.Invalid("a timestamp must not be negative"));
    }
    long at = request.getAtTimestamp();
    if (at == 0) {
      at = calls.retryOnRingChange(this::now);
    }
    ShardMap map = calls.map();
    return BeginExportResponse.newBuilder()
        .setAtTimestamp(at)
        .setClusterId(map.state().getClusterId())
        .setEpoch(map.epoch())
        .addAllShards(map.ringShards())
        .setRing(map.state().getRing())
        .build();
  }

  /// Has one leader assign the timestamp. It is above every acknowledged commit on any shard (C1 to
  /// C3).
  private long now(ShardMap map) {
    Call scan =
        Call.newBuilder()
            .setShardScan(
                ShardScanRequest.newBuilder()
                    .setStart(FIRST)
                    .setEnd(END)
                    .setLimit(1)
                    .setKeysOnly(true))
            .build();
    int shard = map.ringShards().getFirst();
    CallResult answer =
        BlockingShardClient.await(calls.send(OpKind.READ_CALL, scan, shard, map.epoch()));
    return answer.getShardScan().getReadTimestamp();
  }

  /// Returns one page, and protects its versions for some minutes.
  ///
  /// @throws HalcyonException with `OutOfRange` if the requested versions are no longer retained
  public ExportResponse page(ExportRequest request, Caller caller) {
    String place = request.getPlace().isEmpty() ? "" : " to " + request.getPlace();
    return page(
        request,
        () ->
            protectedTimestamps.protectBackup(
                request, () -> "a backup" + place + caller.attribution()));
  }

  /// Returns one page for a job, which has a protection of its own.
  ExportResponse pageOfJob(ExportRequest request) {
    return page(request, () -> {});
  }

  /// A change of other shards does not void a page: the dispatcher and the shard refuse it if this
  /// shard's tokens have changed since the request's epoch.
  private ExportResponse page(ExportRequest request, Runnable protect) {
    check(request);
    if (calls.map().epoch() < request.getEpoch()) {
      return moved();
    }
    long deadline = dispatcher.nowNanos() + RESOLVED_WITHIN.toNanos();
    for (int retry = 0; ; retry++) {
      ShardExportResponse page;
      try {
        page = ask(request);
        if (page.getResolved() || page.getBlockingCount() > 0) {
          // A large commit may keep the page waiting for longer than the GC window.
          protect.run();
        }
        unblock(request, page);
      } catch (HalcyonException e) {
        if (!(e.failure() instanceof Failure.NotOwner)) {
          throw e;
        }
        if (calls.map().epoch() != request.getEpoch()) {
          return moved();
        }
        // The shard does not yet own the tokens that the ring assigns to it, for example just after
        // the cluster starts, or it has already given up tokens that the next ring assigns to
        // another shard.
        page = ShardExportResponse.getDefaultInstance();
      }
      if (page.getResolved()) {
        return records(page, request.getObjectIdsList())
            .setResume(page.getResume())
            .setResumeTimestamp(page.getResumeTimestamp())
            .setAllVersions(request.getAllVersions())
            .build();
      }
      if (dispatcher.nowNanos() - deadline > 0) {
        throw failed(
            new Failure.DeadlineExceeded(
                "s%d has not been ready for the backup's timestamp for %d s"
                    .formatted(request.getShard(), RESOLVED_WITHIN.toSeconds())));
      }
      BlockingShardClient.pause(BACKOFF.delay(retry));
    }
  }

  /// @param objects limits the catalog's rows, unless it is empty
  private static ExportResponse.Builder records(ShardExportResponse page, List<Integer> objects) {
    if (objects.isEmpty() || page.getCount() == 0) {
      return ExportResponse.newBuilder().setRecords(page.getRecords()).setCount(page.getCount());
    }
    var rows = new DatabaseRows(Set.copyOf(objects));
    var kept = new RecordWriter(page.getRecords().size());
    for (var record = new RecordReader(page.getRecords().toByteArray()); record.next(); ) {
      byte[] key = record.key();
      if (record.isDeletion() || !SavedCatalog.contains(key)) {
        kept.copy(record);
        continue;
      }
      byte[] value = rows.saved(new SavedCatalog.Row(key, record.value()));
      if (value != null) {
        kept.version(key, record.timestamp(), record.expiresAtMillis(), value);
      }
    }
    return ExportResponse.newBuilder()
        .setRecords(ByteString.copyFrom(kept.buffer(), 0, kept.size()))
        .setCount(kept.count());
  }

  private static void check(ExportRequest request) {
    boolean within =
        !request.getStart().isEmpty()
            && !request.getEnd().isEmpty()
            && order(FIRST, request.getStart()) <= 0
            && order(request.getEnd(), END) <= 0;
    if (!within) {
      throw failed(new Failure.Invalid("an export's bounds must lie in the keyspaces 01 and 02"));
    }
    if (request.getAtTimestamp() <= 0) {
      throw failed(new Failure.Invalid("an export needs the timestamp that it began with"));
    }
  }

  private static int order(ByteString a, ByteString b) {
    return ByteString.unsignedLexicographicalComparator().compare(a, b);
  }

  private ShardExportResponse ask(ExportRequest request) {
    Call call =
        Call.newBuilder()
            .setShardExport(
                ShardExportRequest.newBuilder()
                    .setStart(request.getStart())
                    .setEnd(request.getEnd())
                    .setReadTimestamp(request.getAtTimestamp())
                    .setSinceTimestamp(request.getSinceTimestamp())
                    .setAllVersions(request.getAllVersions())
                    .setResumeTimestamp(request.getResumeTimestamp())
                    .setTokens(request.getTokens())
                    .setLimitBytes(request.getLimitBytes()))
            .build();
    return BlockingShardClient.await(
            calls.send(OpKind.READ_CALL, call, request.getShard(), request.getEpoch()))
        .getShardExport();
  }

  private void unblock(ExportRequest request, ShardExportResponse page) {
    if (page.getBlockingCount() > 0) {
      calls.pushIntents(
          page.getBlockingList(), request.getAtTimestamp(), request.getShard(), request.getEpoch());
    }
  }

  private static ExportResponse moved() {
    return ExportResponse.newBuilder().setRingMoved(true).build();
  }

  private static HalcyonException failed(Failure failure) {
    return new HalcyonException(failure);
  }
}
