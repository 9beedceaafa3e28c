package io.halcyon.router.kv;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.wire.OpKind;
import io.halcyon.router.dispatch.Completion;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.Operation;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.trace.TraceSpan;
import java.util.Set;
import java.util.TreeSet;

/// Runs an atomic multi-key write: as one log entry if one shard owns all keys, otherwise as a
/// transaction. If the ring changes, it locates the keys again; the request id prevents a second
/// effect.
///
/// Immutable and thread-safe.
final class AtomicCall implements Completion {
  private final Dispatcher dispatcher;
  private final MultiShardWriter multiShardWriter;
  private final AtomicWrite atomicWrite;
  private final RequestFingerprint fingerprint;
  private final long deadlineNanos;
  private final Completion completion;
  private final int round;

  AtomicCall(
      Dispatcher dispatcher,
      MultiShardWriter multiShardWriter,
      AtomicWrite atomicWrite,
      RequestFingerprint fingerprint,
      long deadlineNanos,
      Completion completion) {
    this(dispatcher, multiShardWriter, atomicWrite, fingerprint, deadlineNanos, completion, 0);
  }

  private AtomicCall(
      Dispatcher dispatcher,
      MultiShardWriter multiShardWriter,
      AtomicWrite atomicWrite,
      RequestFingerprint fingerprint,
      long deadlineNanos,
      Completion completion,
      int round) {
    this.dispatcher = dispatcher;
    this.multiShardWriter = multiShardWriter;
    this.atomicWrite = atomicWrite;
    this.fingerprint = fingerprint;
    this.deadlineNanos = deadlineNanos;
    this.completion = completion;
    this.round = round;
  }

  void start() {
    dispatcher.withMap(round, deadlineNanos, this::send, completion::failed);
  }

  private void send(ShardMap map) {
    Set<Integer> shards = new TreeSet<>();
    for (ByteString key : atomicWrite.keys()) {
      shards.add(map.locate(key.toByteArray()));
    }
    if (shards.size() > 1) {
      atomicWrite.run(multiShardWriter, fingerprint, shards.size(), deadlineNanos, completion);
      return;
    }
    byte[] body = atomicWrite.call().toByteArray();
    dispatcher.sendToShard(
        new Operation(OpKind.WRITE_CALL, body, 0, body.length, deadlineNanos, this)
            .boundTo(fingerprint),
        shards.iterator().next(),
        map.epoch());
  }

  @Override
  public TraceSpan span() {
    return completion.span();
  }

  @Override
  public void ok(byte[] body) {
    completion.ok(body);
  }

  @Override
  public void failed(Failure failure) {
    if (failure instanceof Failure.NotOwner) {
      new AtomicCall(
              dispatcher,
              multiShardWriter,
              atomicWrite,
              fingerprint,
              deadlineNanos,
              completion,
              round + 1)
          .start();
    } else {
      completion.failed(failure);
    }
  }
}
