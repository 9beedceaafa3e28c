package io.halcyon.node.replica.command;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.PairReader;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.v1.BatchResponse;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.ConditionalResponse;
import io.halcyon.proto.v1.IncrementResponse;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.Operation;
import io.halcyon.proto.v1.OperationResult;
import io.halcyon.proto.v1.Write;
import io.halcyon.raftstorage.engine.read.Version;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.txn.record.Key;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Evaluates commands at the leader: checks their conditions, and turns each command into a result
/// and effects at one commit timestamp. Replicas then apply the effects blindly (S2).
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

  /// A write inside a command, already evaluated, not yet in the entry.
  private record Effect(byte[] key, long expiresAtMillis, byte @Nullable [] value) {}

  private final WriteSink sink;
  private final Overlay overlay;

  public Evaluator(WriteSink sink, Overlay overlay) {
    this.sink = sink;
    this.overlay = overlay;
  }

  /// Returns a sink that adds effects to an entry.
  public static WriteSink into(EntryWriter entry) {
    return new WriteSink() {
      @Override
      public void put(
          byte[] key, long timestamp, long expiresAtMillis, byte[] buffer, int offset, int length) {
        entry.put(key, timestamp, expiresAtMillis, buffer, offset, length);
      }

      @Override
      public void delete(byte[] key, long timestamp) {
        entry.delete(key, timestamp);
      }

      @Override
      public void load(byte[] pairs, long timestamp) {
        entry.load(pairs, timestamp);
      }
    };
  }

  public Result evaluate(Command command, long timestamp) {
    return switch (command) {
      case Command.Put put -> put(put, timestamp);
      case Command.Delete delete -> delete(delete, timestamp);
      case Command.Increment increment -> increment(increment, timestamp);
      case Command.Batch batch -> batch(batch, timestamp);
      case Command.Conditional conditional -> conditional(conditional, timestamp);
      case Command.Expire expire -> expire(expire, timestamp);
      case Command.Load load -> load(load, timestamp);
      case Command.Meta _,
          Command.Confirm _,
          Command.Forget _,
          Command.Records _,
          Command.ChangeOwnership _,
          Command.Drop _ ->
          throw new IllegalStateException("touches no key: " + command);
    };
  }

  /// Adds the effects of a keyless command to an entry.
  public static Result keyless(Command.Keyless command, EntryWriter entry) {
    switch (command) {
      case Command.Meta meta -> entry.meta(meta.name(), meta.value());
      case Command.Confirm _ -> {}
      case Command.Forget forget -> entry.forgetBefore(forget.beforeMillis());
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

  private Result expire(Command.Expire expire, long timestamp) {
    for (int i = 0; i < expire.keys().size(); i++) {
      byte[] key = expire.keys().get(i);
      Version newest = overlay.stored(key);
      if (newest != null && newest.timestamp() == expire.timestamps().get(i)) {
        sink.delete(key, timestamp);
        overlay.delete(key);
      }
    }
    return NOTHING;
  }

  private Result load(Command.Load load, long timestamp) {
    if (timestamp > load.notAfter()) {
      return new Result(
          new byte[0],
          new Failure.DeadlineExceeded("the bulk load arrived after its sender's lease expired"));
    }
    if (load.visible()) {
      WriteBuffer buffer = new WriteBuffer(timestamp);
      for (PairReader pair = new PairReader(load.pairs()); pair.next(); ) {
        buffer.add(new Effect(pair.key(), 0, pair.value()));
      }
      buffer.commit();
    } else {
      sink.load(load.pairs(), timestamp);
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

  private Result put(Command.Put put, long timestamp) {
    long expiresAt = Expiry.at(timestamp, put.ttlMillis());
    var request = put.request();
    sink.put(
        put.key(),
        timestamp,
        expiresAt,
        request.buffer(),
        request.valueOffset(),
        request.valueLength());
    overlay.put(
        put.key(),
        timestamp,
        expiresAt,
        Arrays.copyOfRange(
            request.buffer(),
            request.valueOffset(),
            request.valueOffset() + request.valueLength()));
    return new Result(OpBodyCodec.putResult(timestamp), null);
  }

  private Result delete(Command.Delete delete, long timestamp) {
    boolean existed = overlay.current(delete.key(), timestamp) != null;
    if (existed) {
      sink.delete(delete.key(), timestamp);
      overlay.delete(delete.key());
    }
    return new Result(OpBodyCodec.deleteResult(timestamp, existed), null);
  }

  private Result increment(Command.Increment increment, long timestamp) {
    WriteBuffer buffer = new WriteBuffer(timestamp);
    Failure refused = buffer.increment(increment.key(), increment.delta());
    if (refused != null) {
      return new Result(new byte[0], refused);
    }
    buffer.commit();
    return new Result(
        CallResult.newBuilder()
            .setIncrement(
                IncrementResponse.newBuilder()
                    .setValue(buffer.lastIncrement)
                    .setTimestamp(timestamp))
            .build()
            .toByteArray(),
        null);
  }

  private Result batch(Command.Batch batch, long timestamp) {
    WriteBuffer buffer = new WriteBuffer(timestamp);
    for (int i = 0; i < batch.writes().size(); i++) {
      Failure refused = buffer.write(batch.keys().get(i), batch.writes().get(i), null);
      if (refused != null) {
        return new Result(new byte[0], refused);
      }
    }
    buffer.commit();
    return written(timestamp);
  }

  private Result conditional(Command.Conditional command, long timestamp) {
    int compares = command.compares().size();
    boolean holds = true;
    for (int i = 0; i < compares && holds; i++) {
      holds = Compares.holds(command.compares().get(i), current(command.keys().get(i), timestamp));
    }
    List<Operation> branch = holds ? command.then() : command.otherwise();
    int firstKey = compares + (holds ? 0 : command.then().size());
    WriteBuffer buffer = new WriteBuffer(timestamp);
    ConditionalResponse.Builder response =
        ConditionalResponse.newBuilder().setSucceeded(holds).setTimestamp(timestamp);
    for (int i = 0; i < branch.size(); i++) {
      byte[] key = command.keys().get(firstKey + i);
      OperationResult.Builder result = OperationResult.newBuilder();
      Operation operation = branch.get(i);
      Failure refused =
          operation.hasWrite()
              ? buffer.write(key, operation.getWrite(), result)
              : buffer.get(key, result);
      if (refused != null) {
        return new Result(new byte[0], refused);
      }
      response.addResults(result);
    }
    buffer.commit();
    return new Result(CallResult.newBuilder().setConditional(response).build().toByteArray(), null);
  }

  private @Nullable Version current(byte[] key, long timestamp) {
    return overlay.current(key, timestamp);
  }

  /// Buffers the writes of one command. Its later operations see them, and all are discarded if one
  /// operation fails.
  private final class WriteBuffer {
    private final long timestamp;

    /// The last write of each key: an entry has one effect per key and timestamp.
    private final Map<Key, Effect> effects = new LinkedHashMap<>();

    private long lastIncrement;
    private int resultBytes;

    WriteBuffer(long timestamp) {
      this.timestamp = timestamp;
    }

    @Nullable Failure get(byte[] key, OperationResult.Builder result) {
      Version version = read(key);
      if (version == null) {
        return null;
      }
      resultBytes += key.length + version.value().length;
      if (resultBytes > RESULT_BYTES_MAX) {
        return new Failure.Invalid(
            "the result exceeds " + RESULT_BYTES_MAX + " bytes; get fewer keys at once");
      }
      result.setFound(found(key, version));
      return null;
    }

    @Nullable Failure write(byte[] key, Write write, OperationResult.@Nullable Builder result) {
      return switch (write.getKindCase()) {
        case PUT -> {
          add(
              new Effect(
                  key,
                  Expiry.at(timestamp, write.getPut().getTtlMillis()),
                  write.getPut().getValue().toByteArray()));
          yield null;
        }
        case DELETE -> {
          boolean existed = read(key) != null;
          if (existed) {
            add(new Effect(key, 0, null));
          }
          if (result != null) {
            result.setExisted(existed);
          }
          yield null;
        }
        case INCREMENT -> {
          Failure refused = increment(key, write.getIncrement().getDelta());
          if (refused == null && result != null) {
            result.setFound(found(key, new Version(timestamp, 0, decimal(lastIncrement))));
          }
          yield refused;
        }
        case KIND_NOT_SET -> new Failure.Invalid("a write must be a put, a delete or an increment");
      };
    }

    @Nullable Failure increment(byte[] key, long delta) {
      Version version = read(key);
      long before = 0;
      if (version != null) {
        String text = new String(version.value(), StandardCharsets.UTF_8);
        try {
          before = Long.parseLong(text);
        } catch (NumberFormatException e) {
          return new Failure.WrongValue(
              "the value is not a decimal 64-bit integer, so it cannot be incremented");
        }
      }
      long after = before + delta;
      if (((before ^ after) & (delta ^ after)) < 0) {
        return new Failure.WrongValue(before + " + " + delta + " overflows 64 bits");
      }
      lastIncrement = after;
      long expiresAt = version == null ? 0 : version.expiresAtMillis();
      add(new Effect(key, expiresAt, decimal(after)));
      return null;
    }

    private @Nullable Version read(byte[] key) {
      Effect effect = effects.get(new Key(key));
      if (effect == null) {
        return current(key, timestamp);
      }
      byte[] value = effect.value();
      return value == null ? null : new Version(timestamp, effect.expiresAtMillis(), value);
    }

    private void add(Effect effect) {
      effects.put(new Key(effect.key()), effect);
    }

    /// Puts the final state of each written key into the entry.
    void commit() {
      for (Effect effect : effects.values()) {
        byte[] value = effect.value();
        if (value == null) {
          if (current(effect.key(), timestamp) != null) {
            sink.delete(effect.key(), timestamp);
          }
          overlay.delete(effect.key());
        } else {
          sink.put(effect.key(), timestamp, effect.expiresAtMillis(), value, 0, value.length);
          overlay.put(effect.key(), timestamp, effect.expiresAtMillis(), value);
        }
      }
    }
  }

  private static byte[] decimal(long number) {
    return Long.toString(number).getBytes(StandardCharsets.UTF_8);
  }

  private static KeyValue found(byte[] storedKey, Version version) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFrom(storedKey))
        .setValue(ByteString.copyFrom(version.value()))
        .setTimestamp(version.timestamp())
        .setExpiresAtMillis(version.expiresAtMillis())
        .build();
  }

  /// Evaluates a compare against the current version of its key.
  private static final class Compares {
    static boolean holds(Compare compare, @Nullable Version version) {
      int order =
          switch (compare.getTarget()) {
            case EXISTS -> Boolean.compare(version != null, compare.getExists());
            case VALUE ->
                version == null
                    ? -1
                    : Arrays.compareUnsigned(version.value(), compare.getValue().toByteArray());
            case TIMESTAMP ->
                Long.compare(version == null ? 0 : version.timestamp(), compare.getTimestamp());
            case TARGET_UNSPECIFIED, UNRECOGNIZED -> 0;
          };
      return switch (compare.getOperator()) {
        case EQUAL -> order == 0;
        case NOT_EQUAL -> order != 0;
        case LESS -> order < 0;
        case GREATER -> order > 0;
        case OPERATOR_UNSPECIFIED, UNRECOGNIZED -> false;
      };
    }
  }
}
