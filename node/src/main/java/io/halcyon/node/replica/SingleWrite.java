package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.RequestId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.rpc.ProgramResults;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.ShardState;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A single operation as the participant takes it: as one `Apply`, which waits for locks and
/// intents and comes above what others have read.
///
/// Immutable. The keys are locked while it is evaluated, so the store's newest versions are what it
/// sees.
record SingleWrite(Command command, ShardStore store) implements Request.Operation {
  /// Names this coordinator: outcomes of single operations are the leader's own, whichever it is.
  private static final long COORDINATOR = 0;

  /// Returns the request for one attempt.
  static Request.Apply request(Command command, RequestId request, int attempt, ShardStore store) {
    List<Key> keys = command.keys().stream().map(Key::new).distinct().toList();
    TxnId id = new TxnId(request, COORDINATOR, attempt);
    return new Request.Apply(
        new TxnRef(id, new Key(command.anchor())), keys, new SingleWrite(command, store));
  }

  @Override
  public Request.Evaluated evaluate(ShardState state, long at) {
    Sink sink = new Sink();
    Evaluator.Result result = new Evaluator(sink, new Overlay(store)).evaluate(command, at);
    return new Request.Evaluated(
        new ArrayList<>(sink.writes.values()),
        new Value(new RememberedOutcome(at, result).answer(), 0),
        sink.load);
  }

  /// Takes the answer apart that is remembered of a command. It is a refusal if the request id
  /// belongs to a transaction, whose answer is something else.
  ///
  /// @param at when it was committed
  static Evaluator.Result result(Command command, Value answer, long at) {
    try {
      Evaluator.Result result = RememberedOutcome.result(answer.bytes());
      if (!canEndIn(command, result.failure())) {
        return usedBefore();
      }
      if (command instanceof Command.Conditional conditional) {
        return ProgramResults.in(result.body())
            .map(ran -> ProgramResults.conditional(ran, conditional.compares().isEmpty(), at))
            .map(told -> new Evaluator.Result(told.toByteArray(), null))
            .orElse(result);
      }
      boolean ranAtRouter =
          command instanceof Command.Batch && ProgramResults.in(result.body()).isPresent();
      return ranAtRouter ? Evaluator.written(at) : result;
    } catch (InvariantViolation | HalcyonException _) {
      return usedBefore();
    }
  }

  /// A transaction's answer is its client's bytes. They must not pass for a failure that routers
  /// act on, such as a conflict or a change of leader.
  private static boolean canEndIn(Command command, @Nullable Failure failure) {
    return failure == null
        || failure instanceof Failure.Invalid
        || failure instanceof Failure.WrongValue
        || (failure instanceof Failure.DeadlineExceeded && command instanceof Command.Load);
  }

  private static Evaluator.Result usedBefore() {
    return new Evaluator.Result(
        new byte[0], new Failure.Invalid("the request id was used by a transaction before"));
  }

  /// The last write of each key counts.
  private static final class Sink implements WriteSink {
    private final Map<Key, Write> writes = new LinkedHashMap<>();
    private @Nullable Value load;

    @Override
    public void put(
        byte[] key, long timestamp, long expiresAtMillis, byte[] buffer, int offset, int length) {
      Value value = new Value(Arrays.copyOfRange(buffer, offset, offset + length), expiresAtMillis);
      set(new Key(key), new Write(new Key(key), value, Write.BLIND));
    }

    @Override
    public void delete(byte[] key, long timestamp) {
      set(new Key(key), new Write(new Key(key), null, Write.BLIND));
    }

    @Override
    public void load(byte[] pairs, long timestamp) {
      load = new Value(pairs, 0);
    }

    private void set(Key key, Write write) {
      writes.put(key, write);
    }
  }
}
