package io.halcyon.router.txn.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.rpc.program.Interpreter;
import io.halcyon.rpc.program.ProgramValue;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Connects the [Interpreter] to one attempt of a transaction, without I/O. The caller sends each
/// command that [#advance] returns to the coordinator and hands the rows to [#supply]. When there
/// is no further command, it sends the [#writes].
///
/// Not thread-safe.
final class ProgramRun {
  private static final int RESULT_BYTES_MAX = 4 << 20;

  private final Interpreter interpreter;

  // A null value means that the key is known to be absent.
  private final Map<ByteString, @Nullable ProgramValue> read = new HashMap<>();

  // The user keys of the read in progress.
  private List<ByteString> missing = List.of();

  /// @param results whether the results of the steps are returned
  /// @param nowMillis the time from which TTLs are counted
  ProgramRun(List<OneShotStep> steps, boolean results, long nowMillis) {
    this.interpreter = new Interpreter(steps, results, RESULT_BYTES_MAX, nowMillis, this::stored);
  }

  private @Nullable ProgramValue stored(ByteString key) {
    if (!read.containsKey(key)) {
      throw new IllegalStateException("a step needs a key that was not read");
    }
    return read.get(key);
  }

  /// Accepts the rows of the read that [#advance] returned, in the order of its keys.
  void supply(List<Row> rows) {
    for (int i = 0; i < missing.size(); i++) {
      read.put(missing.get(i), valueOf(rows.get(i)));
    }
  }

  private static @Nullable ProgramValue valueOf(Row row) {
    Value value = row.version().value();
    return value == null
        ? null
        : new ProgramValue(
            UnsafeByteOperations.unsafeWrap(value.bytes()),
            row.version().timestamp(),
            value.expiresAtMillis());
  }

  /// Runs as far as the values read so far allow.
  ///
  /// @return the read that the program needs next; null if it has finished
  /// @throws HalcyonException if a value is invalid for a step; the program then has no effect
  TxnCommand.@Nullable Get advance() {
    do {
      Set<ByteString> needed = interpreter.advance();
      if (needed.isEmpty()) {
        return null;
      }
      missing = needed.stream().filter(key -> !read.containsKey(key)).toList();
    } while (missing.isEmpty());
    return new TxnCommand.Get(
        missing.stream().map(TxnCommands::key).toList(), TransactionDriver.READ_BYTES_MAX);
  }

  /// Returns the program's response, without its timestamp.
  OneShotResponse response() {
    return interpreter.response();
  }

  /// Returns the last write of each key. Deletions of keys that are known to be absent are omitted.
  List<TxnCommand.Put> writes() {
    List<TxnCommand.Put> writes = new ArrayList<>();
    interpreter
        .writes()
        .forEach((key, value) -> {
          if (value != null) {
            Value stored = new Value(value.value().toByteArray(), value.expiresAtMillis());
            writes.add(new TxnCommand.Put(TxnCommands.key(key), stored));
          } else if (!read.containsKey(key) || read.get(key) != null) {
            writes.add(new TxnCommand.Put(TxnCommands.key(key), null));
          }
        });
    return writes;
  }
}
