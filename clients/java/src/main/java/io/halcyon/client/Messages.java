package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.Operation;
import io.halcyon.proto.v1.RequestId;

/// Converts the parts of a call to protobuf messages, and user keys to stored keys.
final class Messages {
  private Messages() {}

  static RequestId requestId(io.halcyon.core.id.RequestId id) {
    return RequestId.newBuilder()
        .setSession(id.session())
        .setSequence(id.sequence())
        .setCreatedMillis(id.createdMillis())
        .build();
  }

  static io.halcyon.proto.v1.ReadOptions readOptions(ReadOptions options) {
    var message = io.halcyon.proto.v1.ReadOptions.newBuilder();
    if (options instanceof ReadOptions.Linearizable) {
      return message.build();
    }
    if (options instanceof ReadOptions.At at) {
      return message.setAtTimestamp(at.timestamp().packed()).build();
    }
    return message
        .setMaxStalenessMillis(((ReadOptions.MaxStaleness) options).staleness().toMillis())
        .build();
  }

  static io.halcyon.proto.v1.Write write(Write write) {
    return write(write, storedKey(write.key()));
  }

  /// @param key the stored key for a frame, or the user key for a program
  static io.halcyon.proto.v1.Write write(Write write, ByteString key) {
    var message = io.halcyon.proto.v1.Write.newBuilder().setKey(key);
    if (write instanceof Write.Put put) {
      message.setPut(
          io.halcyon.proto.v1.Write.Put.newBuilder()
              .setValue(ByteString.copyFrom(Limits.value(put.value())))
              .setTtlMillis(Limits.ttlMillis(put.ttl())));
    } else if (write instanceof Write.Delete) {
      message.setDelete(io.halcyon.proto.v1.Write.Delete.getDefaultInstance());
    } else {
      message.setIncrement(
          io.halcyon.proto.v1.Write.Increment.newBuilder()
              .setDelta(((Write.Increment) write).delta()));
    }
    return message.build();
  }

  static Operation operation(Action action) {
    if (action instanceof Action.Get get) {
      return Operation.newBuilder().setGet(storedKey(get.key())).build();
    }
    Write write = (Write) action;
    return Operation.newBuilder().setWrite(write(write)).build();
  }

  static Compare compare(Condition condition) {
    return compare(condition, storedKey(condition.key()));
  }

  /// @param key the stored key for a frame, or the user key for a program
  static Compare compare(Condition condition, ByteString key) {
    Compare.Builder message = Compare.newBuilder().setKey(key);
    if (condition instanceof Condition.Existence existence) {
      message
          .setTarget(Compare.Target.EXISTS)
          .setOperator(Compare.Operator.EQUAL)
          .setExists(existence.exists());
    } else if (condition instanceof Condition.Value value) {
      message
          .setTarget(Compare.Target.VALUE)
          .setOperator(operator(value.relation()))
          .setValue(ByteString.copyFrom(Limits.value(value.value())));
    } else {
      Condition.Timestamp timestamp = (Condition.Timestamp) condition;
      message
          .setTarget(Compare.Target.TIMESTAMP)
          .setOperator(operator(timestamp.relation()))
          .setTimestamp(timestamp.timestamp().packed());
    }
    return message.build();
  }

  private static Compare.Operator operator(Condition.Relation relation) {
    return switch (relation) {
      case EQUAL -> Compare.Operator.EQUAL;
      case NOT_EQUAL -> Compare.Operator.NOT_EQUAL;
      case LESS -> Compare.Operator.LESS;
      case GREATER -> Compare.Operator.GREATER;
    };
  }

  private static ByteString storedKey(byte[] key) {
    return ByteString.copyFrom(StoredKey.kv(Limits.key(key)));
  }
}
