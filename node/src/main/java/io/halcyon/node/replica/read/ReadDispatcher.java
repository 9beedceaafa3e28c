package io.halcyon.node.replica.read;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.ownership.Purge;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;

/// Decodes a GET or READ_CALL, and passes it to the class that serves its kind. Thread-safe.
public final class ReadDispatcher {
  private final ReplicaRole role;
  private final ReplicaData data;
  private final Purge purge;
  private final Reads reads;
  private final Exports exports;
  private final Fragments fragments;
  private final ScanDivider divider;

  public ReadDispatcher(
      ReplicaRole role,
      ReplicaData data,
      Purge purge,
      Reads reads,
      Exports exports,
      Fragments fragments,
      ScanDivider divider) {
    this.role = role;
    this.data = data;
    this.purge = purge;
    this.reads = reads;
    this.exports = exports;
    this.fragments = fragments;
    this.divider = divider;
  }

  /// Records that a router still waits for the pushed-down pages of a snapshot.
  public void onProbe(long readAt) {
    fragments.onProbe(readAt);
  }

  public void read(OpRequest request, Reply reply, long deadlineNanos) {
    Query query;
    try {
      if (request.kind() == OpKind.READ_CALL) {
        Call call = parse(request);
        if (call.hasShardExport()) {
          exports.serve(call.getShardExport(), request.epoch(), reply);
          return;
        }
        if (call.hasShardFragment()) {
          ShardFragmentRequest page = call.getShardFragment();
          divider.divideOrEvaluate(
              page, reply, () -> fragments.serve(page, request.epoch(), reply, deadlineNanos));
          return;
        }
        if (call.hasShardSize()) {
          reply.ok(ShardSizes.respond(call.getShardSize(), role, data, purge));
          return;
        }
        query = query(call, request.epoch());
      } else {
        query = point(request);
      }
    } catch (HalcyonException e) {
      reply.fail(e.failure());
      return;
    }
    reads.serve(query, reply, deadlineNanos);
  }

  private static Call parse(OpRequest request) {
    try {
      return Call.parser().parseFrom(request.buffer(), request.bodyOffset(), request.bodyLength());
    } catch (InvalidProtocolBufferException e) {
      throw new HalcyonException(new Failure.Invalid("malformed call: " + e.getMessage()));
    }
  }

  private static Query point(OpRequest request) {
    if (request.kind() != OpKind.GET) {
      throw new HalcyonException(new Failure.Invalid(request.kind() + " is not a read"));
    }
    return new Queries.Get(request);
  }

  private Query query(Call call, long epoch) {
    return switch (call.getKindCase()) {
      case SHARD_SCAN -> Queries.scan(call.getShardScan(), epoch, data);
      case SHARD_MULTI_GET -> Queries.multiGet(call.getShardMultiGet());
      case INCREMENT,
          MULTI_GET,
          BATCH,
          CONDITIONAL,
          SCAN,
          SHARD_EXPORT,
          SHARD_LOAD,
          SHARD_DROP,
          SHARD_FRAGMENT,
          SHARD_SIZE,
          KIND_NOT_SET ->
          throw new HalcyonException(
              new Failure.Invalid("call " + call.getKindCase() + " is not a read of one shard"));
    };
  }
}
