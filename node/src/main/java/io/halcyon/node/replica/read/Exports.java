package io.halcyon.node.replica.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.evaluation.ResolvedTimestamps;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardExportRequest;
import io.halcyon.proto.internal.v1.ShardExportResponse;
import io.halcyon.raftstorage.engine.export.ExportPage;
import io.halcyon.raftstorage.engine.export.ExportRange;
import io.halcyon.raftstorage.engine.export.VersionPage;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.nio.BufferUnderflowException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Serves pages of backups at a shard's leader. It reads the store directly, so writers are not
/// blocked.
///
/// A page is read only once the shard's resolved timestamp has reached the backup's timestamp.
/// Everything at or below it is then applied and visible, has no intent, and can no longer be
/// written by any leader. Until then the response lists the blocking intents. The caller reads
/// those keys normally, which waits for their transactions or decides them.
///
/// Calls block on the store. Thread-safe.
public final class Exports {
  private static final int PAGE_BYTES_DEFAULT = 1 << 20;
  private static final int PAGE_BYTES_MAX = 4 << 20;
  static final int BLOCKING_MAX = 64;

  private final ReplicaRole role;
  private final ReplicaData data;
  private final HlcClock clock;
  private final CurrentParticipant participant;
  private final ResolvedTimestamps resolvedTimestamps;

  public Exports(
      ReplicaRole role,
      ReplicaData data,
      HlcClock clock,
      CurrentParticipant participant,
      ResolvedTimestamps resolvedTimestamps) {
    this.role = role;
    this.data = data;
    this.clock = clock;
    this.participant = participant;
    this.resolvedTimestamps = resolvedTimestamps;
  }

  /// @param epoch see {@link Ownership#checkRange}
  void serve(ShardExportRequest request, long epoch, Reply reply) {
    byte[] body;
    try {
      body = CallResult.newBuilder().setShardExport(page(request, epoch)).build().toByteArray();
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.Corrupted) {
        role.onStoreFailure(e.failure());
        // Redirect the caller to a replica whose data is undamaged.
        reply.fail(role.notLeader());
      } else {
        reply.fail(e.failure());
      }
      return;
    }
    reply.ok(body);
  }

  private ShardExportResponse page(ShardExportRequest request, long epoch) {
    byte[] start = request.getStart().toByteArray();
    byte[] end = request.getEnd().toByteArray();
    long readAt = request.getReadTimestamp();
    check(request, start, end);
    Failure leaseFailure = role.checkLease();
    if (leaseFailure != null) {
      throw failed(leaseFailure);
    }
    Ownership ownership = data.ownership();
    Failure refused = ownership.checkRange(epoch);
    if (refused != null) {
      throw failed(refused);
    }
    if (!clock.merge(readAt)) {
      throw failed(
          new Failure.OutOfRange("timestamp " + readAt + " is too far in the future to be read"));
    }
    long resolved = role.servingTerm() == 0 ? -1 : resolvedTimestamps.ofShard();
    if (resolved < 0) {
      throw failed(role.notLeader());
    }
    long since = request.getSinceTimestamp();
    // Checks the whole shard: an intent outside the range also holds back the resolved timestamp.
    List<ByteString> blocking =
        blocking(
            data,
            participant.intentIndex(),
            new byte[] {StoredKey.KV},
            new byte[] {StoredKey.SQL + 1},
            readAt);
    if (resolved < readAt || !blocking.isEmpty()) {
      return ShardExportResponse.newBuilder().addAllBlocking(blocking).build();
    }
    Predicate<byte[]> wanted = wanted(request, ownership);
    ShardExportResponse page =
        read(request, new ExportRange(start, end, since, readAt, limit(request), wanted));
    if (data.ownership() != ownership) {
      throw failed(new Failure.NotOwner(role.shard(), data.ownership().epoch()));
    }
    return page;
  }

  private static Predicate<byte[]> wanted(ShardExportRequest request, Ownership ownership) {
    if (request.getTokens().isEmpty()) {
      return ownership::owns;
    }
    try {
      TokenSet tokens = TokenSet.decode(request.getTokens().asReadOnlyByteBuffer());
      return key -> ownership.owns(key) && tokens.contains(StoredKey.token(key));
    } catch (BufferUnderflowException _) {
      throw failed(new Failure.Invalid("an export's token ranges are cut off"));
    }
  }

  private ShardExportResponse read(ShardExportRequest request, ExportRange range) {
    if (!request.getAllVersions()) {
      return exported(data.store().history().export(range)).build();
    }
    VersionPage versions =
        data.store().history().exportVersions(range, request.getResumeTimestamp());
    return exported(versions.page()).setResumeTimestamp(versions.resumeTs()).build();
  }

  private static void check(ShardExportRequest request, byte[] start, byte[] end) {
    if (start.length == 0
        || end.length == 0
        || start.length > StoredKey.KEY_BYTES_MAX + 2
        || end.length > StoredKey.KEY_BYTES_MAX + 2) {
      throw failed(new Failure.Invalid("an export's bounds must be stored keys"));
    }
    if (request.getSinceTimestamp() < 0
        || request.getReadTimestamp() < 1
        || request.getReadTimestamp() < request.getSinceTimestamp()) {
      throw failed(
          new Failure.Invalid("an export needs a timestamp, not before the one it begins with"));
    }
  }

  private static int limit(ShardExportRequest request) {
    int requested = request.getLimitBytes();
    return requested <= 0 ? PAGE_BYTES_DEFAULT : Math.min(requested, PAGE_BYTES_MAX);
  }

  /// Returns a limited number of keys whose intents may commit at or below a timestamp.
  static List<ByteString> blocking(
      ReplicaData data, @Nullable IntentIndex index, byte[] start, byte[] end, long readAt) {
    Span range = new Span(new Key(start), new Key(end));

    // The index avoids a scan over the tombstones of resolved intents.
    Span span = index == null ? range : index.narrow(range, readAt, null);
    if (span == null || !data.mayHoldIntents()) {
      return List.of();
    }
    return data.shardState()
        .intents(span, false)
        .filter(intent -> intent.preparedAt() <= readAt)
        .filter(intent -> index == null || !index.isPushedAbove(intent.txn().id(), readAt))
        .limit(BLOCKING_MAX)
        .map(Intent::key)
        .map(key -> ByteString.copyFrom(key.bytes()))
        .toList();
  }

  private static ShardExportResponse.Builder exported(ExportPage page) {
    RecordWriter records = page.records();
    ShardExportResponse.Builder response =
        ShardExportResponse.newBuilder()
            .setResolved(true)
            .setRecords(UnsafeByteOperations.unsafeWrap(records.buffer(), 0, records.size()))
            .setCount(records.count());
    byte[] resume = page.resumeKey();
    if (resume != null) {
      response.setResume(ByteString.copyFrom(resume));
    }
    return response;
  }

  private static HalcyonException failed(Failure failure) {
    return new HalcyonException(failure);
  }
}
