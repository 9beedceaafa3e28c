package io.halcyon.node.replica.command;

import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.PairReader;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.v1.BatchResponse;
import io.halcyon.proto.v1.IncrementResponse;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.rpc.program.Interpreter;
import io.halcyon.rpc.program.ProgramResults;
import io.halcyon.rpc.program.ProgramValue;
import io.halcyon.rpc.program.Programs;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Evaluates one command at the leader: turns it into a result and writes at one commit timestamp,
/// which replicas apply blindly (S2). Batches and conditional operations run as programs in the
/// {@link Interpreter}.
///
/// A failure that depends on stored values is a result like any other: it is replicated and obeys
/// C2, and a retry gets the same failure.
public final class Evaluator {
  /// The result of a command.
  ///
  /// @param failure set if the command failed; it then has no effects
  public record Result(byte[] body, @Nullable Failure failure) {}

  /// Largest result in bytes: one value plus some overhead. Results are replicated.
  static final int RESULT_BYTES_MAX = StoredKey.VALUE_BYTES_MAX + (64 << 10);

  public static final Result NOTHING = new Result(new byte[0], null);

  private final Function<Key, Version> newest;
  private final long timestamp;
  private final List<Write> writes = new ArrayList<>(1);
  private @Nullable Value load;

  /// @param newest see {@link Request.Operation#evaluate}
  Evaluator(Function<Key, Version> newest, long timestamp) {
    this.newest = newest;
    this.timestamp = timestamp;
  }

  Result evaluate(Command command) {
    try {
      return switch (command) {
        case Command.Put put -> put(put);
        case Command.Delete delete ->
            new Result(OpBodyCodec.deleteResult(timestamp, delete(new Key(delete.key()))), null);
        case Command.Increment increment -> increment(increment);
        case Command.Batch batch -> batch(batch);
        case Command.Conditional conditional -> conditional(conditional);
        case Command.Expire expire -> expire(expire);
        case Command.Load bulk -> load(bulk);
        case Command.Keyless _ -> throw new IllegalStateException("touches no key: " + command);
      };
    } catch (HalcyonException e) {
      // Any other failure is the store's. These arise before the first write.
      if (e.failure() instanceof Failure.WrongValue || e.failure() instanceof Failure.Invalid) {
        return new Result(new byte[0], e.failure());
      }
      throw e;
    }
  }

  /// Returns the command's writes, at most one for each key.
  List<Write> writes() {
    return writes;
  }

  /// Returns the keys and values that the command loads without making them visible, or null.
  @Nullable Value loaded() {
    return load;
  }

  /// Adds the effects of a keyless command to an entry.
  public static Result keyless(Command.Keyless command, EntryWriter entry) {
    switch (command) {
      case Command.Meta meta -> entry.meta(meta.name(), meta.value());
      case Command.Confirm _ -> {}

      case Command.Records records ->
          entry.append(new EntryReader(records.effects(), 0, records.effects().length));
      case Command.ChangeOwnership _ ->
          throw new IllegalStateException("a rule is evaluated alone");
      case Command.Drop drop -> {
        entry.drop(drop.start(), drop.end());
        if (drop.readUntil() > 0) {
          // Only the leader's GC horizon is known to be past this timestamp.
          GcHorizonRecord.write(drop.readUntil() + 1, entry);
        }
      }
    }
    return NOTHING;
  }

  private Result expire(Command.Expire expire) {
    for (int i = 0; i < expire.keys().size(); i++) {
      Key key = new Key(expire.keys().get(i));
      Version version = newest.apply(key);
      if (version.exists() && version.timestamp() == expire.timestamps().get(i)) {
        write(key, null);
      }
    }
    return NOTHING;
  }

  private Result load(Command.Load bulk) {
    if (timestamp > bulk.notAfter()) {
      return new Result(
          new byte[0],
          new Failure.DeadlineExceeded("the bulk load arrived after its sender's lease expired"));
    }
    if (bulk.visible()) {
      Map<Key, Value> last = new LinkedHashMap<>();
      for (PairReader pair = new PairReader(bulk.pairs()); pair.next(); ) {
        last.put(new Key(pair.key()), new Value(pair.value(), 0));
      }
      last.forEach(this::write);
    } else {
      load = new Value(bulk.pairs(), 0);
    }
    return written(timestamp);
  }

  static Result written(long timestamp) {
    return new Result(
        CallResult.newBuilder()
            .setBatch(BatchResponse.newBuilder().setTimestamp(timestamp).setShards(1))
            .build()
            .toByteArray(),
        null);
  }

  private Result put(Command.Put put) {
    var request = put.request();
    int from = request.valueOffset();
    byte[] value = Arrays.copyOfRange(request.buffer(), from, from + request.valueLength());
    write(new Key(put.key()), new Value(value, Expiry.at(timestamp, put.ttlMillis())));
    return new Result(OpBodyCodec.putResult(timestamp), null);
  }

  /// Returns whether the key existed; otherwise nothing is written.
  private boolean delete(Key key) {
    boolean existed = current(key) != null;
    if (existed) {
      write(key, null);
    }
    return existed;
  }

  private Result increment(Command.Increment increment) {
    Key key = new Key(increment.key());
    ProgramValue after = ProgramValue.incremented(current(key), increment.delta());
    set(key, after);
    var response = IncrementResponse.newBuilder().setValue(after.number()).setTimestamp(timestamp);
    return new Result(CallResult.newBuilder().setIncrement(response).build().toByteArray(), null);
  }

  private Result batch(Command.Batch batch) {
    var _ = run(Programs.ofBatch(batch.writes(), UnaryOperator.identity()), false);
    return written(timestamp);
  }

  private Result conditional(Command.Conditional command) {
    List<OneShotStep> steps =
        Programs.ofConditional(
            command.compares(), command.then(), command.otherwise(), UnaryOperator.identity());
    OneShotResponse response = run(steps, true);
    boolean always = command.compares().isEmpty();
    return new Result(
        ProgramResults.conditional(response, always, timestamp, UnaryOperator.identity())
            .toByteArray(),
        null);
  }

  /// Runs a program on stored keys, and takes its writes.
  private OneShotResponse run(List<OneShotStep> steps, boolean results) {
    var program =
        new Interpreter(
            steps,
            results,
            RESULT_BYTES_MAX,
            HlcTimestamp.millisOf(timestamp),
            key -> current(new Key(key.toByteArray())));
    program.finish();
    program.writes().forEach((key, value) -> set(new Key(key.toByteArray()), value));
    return program.response();
  }

  /// Returns a key's value before the command; null if it is absent, deleted or expired.
  private @Nullable ProgramValue current(Key key) {
    Version version = newest.apply(key);
    Value value = version.value();
    return value == null || Expiry.expired(value.expiresAtMillis(), timestamp)
        ? null
        : new ProgramValue(
            UnsafeByteOperations.unsafeWrap(value.bytes()),
            version.timestamp(),
            value.expiresAtMillis());
  }

  private void set(Key key, @Nullable ProgramValue value) {
    if (value == null) {
      var _ = delete(key);
    } else {
      write(key, new Value(value.value().toByteArray(), value.expiresAtMillis()));
    }
  }

  private void write(Key key, @Nullable Value value) {
    writes.add(new Write(key, value, Write.BLIND));
  }
}
