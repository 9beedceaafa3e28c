package io.halcyon.node.replica.command;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.rpc.program.ProgramResults;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Adapts a write outside a transaction to the participant. The write runs as one `Apply`, which
/// waits for locks and intents and commits above earlier reads of its keys.
///
/// Immutable.
public record SingleWrite(
    Command command, @Nullable RequestFingerprint fingerprint, boolean needsOwnProposal)
    implements Request.Operation {
  /// The coordinator id in the transaction ids of single writes. It is the same on all nodes,
  /// because whichever replica leads decides their outcomes.
  private static final long COORDINATOR = 0;

  /// With others before it, a larger write could exceed the size of a log entry.
  private static final int SHARED_BYTES_MAX = 128 << 10;

  /// Returns the request for one attempt.
  public static Request.Apply request(PendingWrite write, RequestId request, int attempt) {
    Command command = write.command();
    Key anchor = new Key(command.anchor());
    // Sorted, so that single operations cannot deadlock on each other.
    List<Key> keys =
        command.keys().size() == 1
            ? List.of(anchor)
            : command.keys().stream().map(Key::new).distinct().sorted().toList();
    TxnId id = new TxnId(request, COORDINATOR, attempt);
    return new Request.Apply(
        new TxnRef(id, anchor),
        keys,
        new SingleWrite(
            command,
            write.fingerprint(),
            command instanceof Command.Load || write.bytes() > SHARED_BYTES_MAX));
  }

  @Override
  public Request.Evaluated evaluate(Function<Key, Version> newest, long at) {
    var evaluator = new Evaluator(newest, at);
    byte[] response = new StoredWriteOutcome(at, evaluator.evaluate(command)).encodeResponse();
    return new Request.Evaluated(
        evaluator.writes(),
        new Value(StoredResponse.encode(fingerprint, response), 0),
        evaluator.loaded());
  }

  @Override
  public boolean readsValues() {
    return command.reads();
  }

  /// Decodes the response that is stored under a write's request id. The result is a failure if the
  /// id belongs to another role or request.
  ///
  /// @param at the commit timestamp
  public static Evaluator.Result result(PendingWrite write, Value stored, long at) {
    Failure mismatch = StoredResponse.refusal(stored.bytes(), write.fingerprint());
    if (mismatch != null) {
      return new Evaluator.Result(new byte[0], mismatch);
    }
    Command command = write.command();
    try {
      Evaluator.Result result =
          StoredWriteOutcome.decodeResponse(StoredResponse.response(stored.bytes()));
      if (result.failure() != null) {
        return canFailWith(command, result.failure()) ? result : requestIdReused();
      }
      Evaluator.Result shardResult = fromProgramResult(command, result, at);
      return matchesKind(command, shardResult.body(), at) ? shardResult : requestIdReused();
    } catch (InvariantViolation | HalcyonException | InvalidProtocolBufferException _) {
      return requestIdReused();
    }
  }

  /// Converts the result of a first attempt that ran as a program, because its keys were on several
  /// shards.
  private static Evaluator.Result fromProgramResult(
      Command command, Evaluator.Result result, long at) {
    if (command instanceof Command.Conditional conditional) {
      return ProgramResults.in(result.body())
          .map(ran -> ProgramResults.conditional(ran, conditional.compares().isEmpty(), at))
          .map(converted -> new Evaluator.Result(converted.toByteArray(), null))
          .orElse(result);
    }
    boolean ranAtRouter =
        command instanceof Command.Batch && ProgramResults.in(result.body()).isPresent();
    return ranAtRouter ? Evaluator.written(at) : result;
  }

  /// Returns whether a result matches the command's kind. Nothing more can be checked of an outcome
  /// without a fingerprint.
  private static boolean matchesKind(Command command, byte[] body, long at)
      throws InvalidProtocolBufferException {
    return switch (command) {
      case Command.Put _ -> Arrays.equals(body, OpBodyCodec.putResult(at));
      case Command.Delete _ ->
          Arrays.equals(body, OpBodyCodec.deleteResult(at, true))
              || Arrays.equals(body, OpBodyCodec.deleteResult(at, false));
      case Command.Increment _ -> CallResult.parseFrom(body).hasIncrement();
      case Command.Batch _, Command.Load _ -> CallResult.parseFrom(body).hasBatch();
      case Command.Conditional _ -> CallResult.parseFrom(body).hasConditional();
      case Command.Housekeeping _ -> true;
    };
  }

  /// Returns whether a command can fail in this way. A transaction's stored response is bytes from
  /// its client. They must not pass for a failure that routers act on, such as a conflict or a
  /// leader change.
  private static boolean canFailWith(Command command, Failure failure) {
    return failure instanceof Failure.Invalid
        || failure instanceof Failure.WrongValue
        || (failure instanceof Failure.DeadlineExceeded && command instanceof Command.Load);
  }

  private static Evaluator.Result requestIdReused() {
    return new Evaluator.Result(new byte[0], RequestFingerprint.usedForAnotherRequest());
  }
}
