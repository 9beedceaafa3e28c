package io.halcyon.router.kv;

import com.google.protobuf.ByteString;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.v1.BatchRequest;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.proto.v1.Operation;
import io.halcyon.proto.v1.Write;
import io.halcyon.router.dispatch.Completion;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// An atomic multi-key write, with its request id.
sealed interface AtomicWrite {
  /// Returns all stored keys that it reads or writes.
  List<ByteString> keys();

  List<Write> writes();

  /// Returns the call to send if one shard owns all keys.
  Call call();

  /// Runs it over several shards.
  void run(
      MultiShardWriter multiShardWriter,
      RequestFingerprint fingerprint,
      int shards,
      long deadlineNanos,
      Completion completion);

  /// A batch of unconditional writes.
  record Batch(BatchRequest request) implements AtomicWrite {
    @Override
    public List<ByteString> keys() {
      return request.getWritesList().stream().map(Write::getKey).toList();
    }

    @Override
    public List<Write> writes() {
      return request.getWritesList();
    }

    @Override
    public Call call() {
      return Call.newBuilder().setBatch(request).build();
    }

    @Override
    public void run(
        MultiShardWriter multiShardWriter,
        RequestFingerprint fingerprint,
        int shards,
        long deadlineNanos,
        Completion completion) {
      multiShardWriter.batch(request, fingerprint, shards, deadlineNanos, completion);
    }
  }

  /// Comparisons that select one of two branches.
  record Conditional(ConditionalRequest request) implements AtomicWrite {
    private Stream<Operation> operations() {
      return Stream.concat(request.getThenList().stream(), request.getOtherwiseList().stream());
    }

    // An operation without a kind has an empty key, which validation rejects.
    private static ByteString keyOf(Operation operation) {
      return operation.hasWrite() ? operation.getWrite().getKey() : operation.getGet();
    }

    @Override
    public List<ByteString> keys() {
      List<ByteString> keys = new ArrayList<>();
      request.getComparesList().stream().map(Compare::getKey).forEach(keys::add);
      operations().map(Conditional::keyOf).forEach(keys::add);
      return keys;
    }

    @Override
    public List<Write> writes() {
      return operations().filter(Operation::hasWrite).map(Operation::getWrite).toList();
    }

    @Override
    public Call call() {
      return Call.newBuilder().setConditional(request).build();
    }

    @Override
    public void run(
        MultiShardWriter multiShardWriter,
        RequestFingerprint fingerprint,
        int shards,
        long deadlineNanos,
        Completion completion) {
      multiShardWriter.conditional(request, fingerprint, deadlineNanos, completion);
    }
  }
}
