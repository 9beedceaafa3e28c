package io.halcyon.node.replica.command;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.wire.MalformedFrameException;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.core.wire.PairReader;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardDropRequest;
import io.halcyon.proto.internal.v1.ShardLoadRequest;
import io.halcyon.proto.v1.BatchRequest;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.proto.v1.IncrementRequest;
import io.halcyon.proto.v1.Operation;
import io.halcyon.proto.v1.Write;
import io.halcyon.txn.movement.MoveSession;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A write in the evaluator's form: parsed, checked against the limits, and with stored keys.
public sealed interface Command {
  /// Largest number of writes, compares and reads in one command.
  int PARTS_MAX = 10_000;

  /// Largest call, in bytes. Such a call fits into one log entry together with its result and a
  /// full batch before it.
  int CALL_BYTES_MAX = 2 << 20;

  /// Returns the request id, which identifies retries.
  RequestId id();

  /// Returns every key that the command reads or writes.
  List<byte[]> keys();

  /// Returns the key with whose token the stored outcome moves. If the keys come to span several
  /// shards, a retry runs as a transaction that is anchored at this key and looks for the outcome
  /// there.
  default byte[] anchor() {
    return keys().getFirst();
  }

  /// Returns whether the result or effect depends on the current values of keys.
  boolean reads();

  /// Returns whether this is a client's request. Its response exposes data, so it obeys C2 and C4,
  /// and its request id is recorded. All other commands are the node's own housekeeping.
  default boolean isClientRequest() {
    return true;
  }

  /// A blind write whose value stays in the request's buffer.
  record Put(RequestId id, byte[] key, long ttlMillis, OpRequest request) implements Command {
    @Override
    public List<byte[]> keys() {
      return List.of(key);
    }

    @Override
    public boolean reads() {
      return false;
    }
  }

  record Delete(RequestId id, byte[] key) implements Command {
    @Override
    public List<byte[]> keys() {
      return List.of(key);
    }

    @Override
    public boolean reads() {
      return true;
    }
  }

  record Increment(RequestId id, byte[] key, long delta) implements Command {
    @Override
    public List<byte[]> keys() {
      return List.of(key);
    }

    @Override
    public boolean reads() {
      return true;
    }
  }

  record Batch(RequestId id, List<byte[]> keys, List<Write> writes) implements Command {
    @Override
    public boolean reads() {
      return writes.stream().anyMatch(write -> !write.hasPut());
    }
  }

  /// Writes the keys of a bulk load.
  ///
  /// @param pairs keys and values, in the layout of {@link PairWriter}
  /// @param keys all keys if the load is visible; otherwise only the first, which represents them
  ///   all
  /// @param notAfter the greatest timestamp at which the load may be written
  /// @param ingest whether to replicate the load as an SST file
  /// @param visible false if the keys have no version yet and only the sender knows of them
  record Load(
      RequestId id, byte[] pairs, List<byte[]> keys, long notAfter, boolean ingest, boolean visible)
      implements Command {
    @Override
    public boolean reads() {
      return false;
    }
  }

  /// A command that the node issues itself. It has no request id, and its response exposes no data.
  sealed interface Housekeeping extends Command {
    @Override
    default RequestId id() {
      throw new IllegalStateException(this + " has no id");
    }

    @Override
    default List<byte[]> keys() {
      return List.of();
    }

    @Override
    default boolean reads() {
      return false;
    }

    @Override
    default boolean isClientRequest() {
      return false;
    }
  }

  /// An internal command that latches no key and has no commit timestamp.
  sealed interface Keyless extends Housekeeping {}

  /// Sets a record of the shard's metadata.
  record Meta(byte[] name, byte[] value) implements Keyless {}

  /// A no-op. Its success proves that this replica was the leader when it committed.
  record Confirm() implements Keyless {}

  /// Changes the shard's ownership or its import session. Evaluated only when no entry is in
  /// flight.
  record ChangeOwnership(OwnershipChange change) implements Keyless {}

  /// Writes raw records of moving tokens, as copied from another store, or removes them.
  ///
  /// @param session the session in which the shard imports them; null to delete the leftovers of
  ///   tokens that have moved away
  /// @param effects an entry that contains only record effects
  /// @param purge whether the effects remove records regardless of ownership
  record Records(@Nullable MoveSession session, TokenSet tokens, byte[] effects, boolean purge)
      implements Keyless {}

  /// Removes a range of keys that are no longer read. Idempotent.
  ///
  /// @param readUntil the last timestamp at which a reader may need them
  record Drop(byte[] start, byte[] end, long readUntil) implements Keyless {}

  /// Deletes versions whose time to live has passed, unless they were overwritten meanwhile.
  ///
  /// @param timestamps of the expired versions, one for each key
  record Expire(List<byte[]> keys, List<Long> timestamps) implements Housekeeping {
    @Override
    public boolean reads() {
      return true;
    }
  }

  /// @param keys the keys of the compares, then of `then`, then of `otherwise`, in order
  record Conditional(
      RequestId id,
      List<byte[]> keys,
      List<Compare> compares,
      List<Operation> then,
      List<Operation> otherwise)
      implements Command {
    /// Returns the first written key or, if no key is written, the first key.
    @Override
    public byte[] anchor() {
      int at = compares.size();
      for (Operation operation : then) {
        if (operation.hasWrite()) {
          return keys.get(at);
        }
        at++;
      }
      for (Operation operation : otherwise) {
        if (operation.hasWrite()) {
          return keys.get(at);
        }
        at++;
      }
      return keys.getFirst();
    }

    @Override
    public boolean reads() {
      return true;
    }
  }

  /// Parses a write operation.
  ///
  /// @throws HalcyonException with `Invalid` if it is malformed or over a limit
  static Command parse(OpRequest request) {
    return switch (request.kind()) {
      case PUT -> {
        checkValue(request.valueLength());
        checkTtl(request.ttlMillis());
        yield new Put(request.requestId(), request.key(), request.ttlMillis(), request);
      }
      case DELETE -> new Delete(request.requestId(), request.key());
      case WRITE_CALL -> parseCall(request);
      case BOUND_WRITE -> parse(request.unbound());
      case GET, READ_CALL, TXN_CALL, FOLLOWER_READ ->
          throw invalid(request.kind() + " is not a write");
    };
  }

  private static Command parseCall(OpRequest request) {
    if (request.bodyLength() > CALL_BYTES_MAX) {
      throw invalid(
          "request of "
              + request.bodyLength()
              + " bytes exceeds the limit of "
              + CALL_BYTES_MAX
              + " bytes; split it");
    }
    Call call;
    try {
      // Values stay in the request's buffer, as that of a put does.
      CodedInputStream body =
          UnsafeByteOperations.unsafeWrap(
                  request.buffer(), request.bodyOffset(), request.bodyLength())
              .newCodedInput();
      body.enableAliasing(true);
      call = Call.parser().parseFrom(body);
    } catch (InvalidProtocolBufferException e) {
      throw invalid("malformed call: " + e.getMessage());
    }
    return switch (call.getKindCase()) {
      case INCREMENT -> increment(call.getIncrement());
      case BATCH -> batch(call.getBatch());
      case CONDITIONAL -> conditional(call.getConditional());
      case SHARD_LOAD -> load(call.getShardLoad());
      case SHARD_DROP -> drop(call.getShardDrop());
      case MULTI_GET,
          SCAN,
          SHARD_SCAN,
          SHARD_MULTI_GET,
          SHARD_EXPORT,
          SHARD_FRAGMENT,
          SHARD_SIZE,
          KIND_NOT_SET ->
          throw invalid("call " + call.getKindCase() + " is not a write of one shard");
    };
  }

  private static Command increment(IncrementRequest request) {
    return new Increment(
        id(request.hasRequestId(), request.getRequestId()),
        request.getKey().toByteArray(),
        request.getDelta());
  }

  private static Command batch(BatchRequest request) {
    checkParts(request.getWritesCount());
    List<byte[]> keys = new ArrayList<>(request.getWritesCount());
    for (Write write : request.getWritesList()) {
      checkWrite(write);
      keys.add(write.getKey().toByteArray());
    }
    return new Batch(
        id(request.hasRequestId(), request.getRequestId()), keys, request.getWritesList());
  }

  private static Command load(ShardLoadRequest request) {
    byte[] pairs = request.getPairs().toByteArray();
    PairReader reader = new PairReader(pairs);
    try {
      List<byte[]> keys = new ArrayList<>();
      while (reader.next()) {
        checkValue(reader.valueLength());
        if (keys.isEmpty() || request.getVisible()) {
          keys.add(reader.key());
        }
      }
      checkParts(keys.size());
      long notAfter = request.getNotAfter() == 0 ? Long.MAX_VALUE : request.getNotAfter();
      return new Load(
          id(request.hasRequestId(), request.getRequestId()),
          pairs,
          keys,
          notAfter,
          request.getIngest(),
          request.getVisible());
    } catch (MalformedFrameException e) {
      throw invalid("malformed pairs: " + e.getMessage());
    }
  }

  private static Command drop(ShardDropRequest request) {
    byte[] start = request.getStart().toByteArray();
    byte[] end = request.getEnd().toByteArray();
    // The range must lie within one table.
    boolean table =
        start.length > Integer.BYTES
            && start.length <= StoredKey.KEY_BYTES_MAX
            && start[0] == StoredKey.SQL
            && Arrays.equals(end, StoredKey.prefixEnd(start));
    if (!table) {
      throw invalid("only what begins like a table's keys can be dropped");
    }
    return new Drop(start, end, request.getReadUntil());
  }

  private static Command conditional(ConditionalRequest request) {
    checkParts(request.getComparesCount() + request.getThenCount() + request.getOtherwiseCount());
    List<byte[]> keys = new ArrayList<>();
    request.getComparesList().forEach(Command::checkCompare);
    request.getComparesList().forEach(c -> keys.add(c.getKey().toByteArray()));
    Stream.concat(request.getThenList().stream(), request.getOtherwiseList().stream())
        .forEach(operation -> keys.add(keyOf(operation)));
    return new Conditional(
        id(request.hasRequestId(), request.getRequestId()),
        keys,
        request.getComparesList(),
        request.getThenList(),
        request.getOtherwiseList());
  }

  private static byte[] keyOf(Operation operation) {
    return switch (operation.getKindCase()) {
      case GET -> operation.getGet().toByteArray();
      case WRITE -> {
        checkWrite(operation.getWrite());
        yield operation.getWrite().getKey().toByteArray();
      }
      case KIND_NOT_SET -> throw invalid("an operation must be a get or a write");
    };
  }

  private static void checkCompare(Compare compare) {
    switch (compare.getTarget()) {
      case EXISTS, VALUE, TIMESTAMP -> {}
      case TARGET_UNSPECIFIED, UNRECOGNIZED -> throw invalid("a compare needs a target");
    }
    switch (compare.getOperator()) {
      case EQUAL, NOT_EQUAL, LESS, GREATER -> {}
      case OPERATOR_UNSPECIFIED, UNRECOGNIZED -> throw invalid("a compare needs an operator");
    }
  }

  private static void checkWrite(Write write) {
    switch (write.getKindCase()) {
      case PUT -> {
        checkValue(write.getPut().getValue().size());
        checkTtl(write.getPut().getTtlMillis());
      }
      case DELETE, INCREMENT -> {}
      case KIND_NOT_SET -> throw invalid("a write must be a put, a delete or an increment");
    }
  }

  private static RequestId id(boolean present, io.halcyon.proto.v1.RequestId id) {
    if (!present) {
      throw invalid("a write needs a request id");
    }
    return new RequestId(id.getSession(), id.getSequence(), id.getCreatedMillis());
  }

  private static void checkValue(int length) {
    if (length > StoredKey.VALUE_BYTES_MAX) {
      throw invalid(
          "value of "
              + length
              + " bytes exceeds the limit of "
              + StoredKey.VALUE_BYTES_MAX
              + " bytes");
    }
  }

  private static void checkTtl(long ttlMillis) {
    if (ttlMillis < 0 || ttlMillis > 1L << 45) {
      throw invalid("time to live of " + ttlMillis + " ms is out of range");
    }
  }

  private static void checkParts(int count) {
    if (count == 0) {
      throw invalid("the request names no key");
    }
    if (count > PARTS_MAX) {
      throw invalid(count + " operations exceed the limit of " + PARTS_MAX + " in one request");
    }
  }

  private static HalcyonException invalid(String detail) {
    return new HalcyonException(new Failure.Invalid(detail));
  }
}
