package io.halcyon.router.txn.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotResult;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.proto.v1.OperationResult;
import io.halcyon.proto.v1.TxnCondition;
import io.halcyon.proto.v1.Write;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Drives one attempt of a program, without I/O. The caller sends each command that [#advance]
/// returns to the coordinator and hands the rows to [#supply]. When there is no further command, it
/// sends the [#writes].
///
/// All keys that a list of steps needs are requested together, before its first step runs. A
/// program therefore takes one round of reads, plus one for each branch that needs further keys.
///
/// Not thread-safe.
final class ProgramRun {
  private static final int RESULT_BYTES_MAX = 4 << 20;

  private final boolean results;
  private final long nowMillis;
  // A null value means that the key is known to be absent.
  private final Map<ByteString, @Nullable ProgramValue> read = new HashMap<>();
  private final Map<ByteString, @Nullable ProgramValue> written = new LinkedHashMap<>();
  private final Deque<Iterator<OneShotStep>> stack = new ArrayDeque<>();
  private final OneShotResponse.Builder response = OneShotResponse.newBuilder().setSucceeded(true);
  // The user keys that must be read before the next step runs.
  private Set<ByteString> missing;
  private int resultBytes;

  /// @param results whether the results of the steps are returned
  /// @param nowMillis the time from which TTLs are counted
  ProgramRun(List<OneShotStep> steps, boolean results, long nowMillis) {
    this.results = results;
    this.nowMillis = nowMillis;
    this.missing = enter(steps);
  }

  private Set<ByteString> enter(List<OneShotStep> steps) {
    stack.push(steps.iterator());
    Set<ByteString> needed = new LinkedHashSet<>();
    Set<ByteString> set = new HashSet<>();
    for (OneShotStep step : steps) {
      switch (step.getKindCase()) {
        case GET -> need(step.getGet(), set, needed);
        case WRITE -> {
          Write write = step.getWrite();
          if (write.hasIncrement() || (write.hasDelete() && results)) {
            need(write.getKey(), set, needed);
          }
          set.add(write.getKey());
        }
        case REQUIRE -> need(step.getRequire().getConditionsList(), set, needed);
        case BRANCH -> need(step.getBranch().getConditionsList(), set, needed);
        case KIND_NOT_SET -> {
          // Already rejected by validation.
        }
      }
    }
    return needed;
  }

  private void need(List<TxnCondition> conditions, Set<ByteString> set, Set<ByteString> needed) {
    conditions.forEach(condition -> need(Conditions.key(condition), set, needed));
  }

  private void need(ByteString key, Set<ByteString> set, Set<ByteString> needed) {
    if (!set.contains(key) && !written.containsKey(key) && !read.containsKey(key)) {
      needed.add(key);
    }
  }

  /// Accepts the rows of the read that [#advance] returned, in the order of its keys.
  void supply(List<Row> rows) {
    int index = 0;
    for (ByteString key : missing) {
      read.put(key, valueOf(rows.get(index++)));
    }
    missing = Set.of();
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
    while (missing.isEmpty()) {
      Iterator<OneShotStep> steps = stack.peek();
      if (steps == null) {
        return null;
      }
      if (steps.hasNext()) {
        run(steps.next());
      } else {
        stack.pop();
      }
    }
    return new TxnCommand.Get(
        missing.stream().map(TxnCommands::key).toList(), TransactionDriver.READ_BYTES_MAX);
  }

  private void run(OneShotStep step) {
    switch (step.getKindCase()) {
      case GET -> get(step.getGet());
      case WRITE -> write(step.getWrite());
      case BRANCH -> {
        boolean held = held(step.getBranch().getConditionsList());
        response.addResults(OneShotResult.newBuilder().setHeld(held));
        missing =
            enter(held ? step.getBranch().getThenList() : step.getBranch().getOtherwiseList());
      }
      case REQUIRE -> {
        boolean held = held(step.getRequire().getConditionsList());
        response.addResults(OneShotResult.newBuilder().setHeld(held));
        if (!held) {
          refuse(step.getRequire().getOtherwiseMessage());
        }
      }
      case KIND_NOT_SET -> throw new IllegalStateException("a step without a kind");
    }
  }

  private void refuse(String message) {
    written.clear();
    stack.clear();
    response.setSucceeded(false).setRefusal(message);
  }

  private boolean held(List<TxnCondition> conditions) {
    for (TxnCondition condition : conditions) {
      if (!Conditions.holds(condition, see(Conditions.key(condition)))) {
        return false;
      }
    }
    return true;
  }

  private @Nullable ProgramValue see(ByteString key) {
    if (written.containsKey(key)) {
      return written.get(key);
    }
    if (!read.containsKey(key)) {
      throw new IllegalStateException("a step needs a key that was not read");
    }
    return read.get(key);
  }

  private void get(ByteString key) {
    ProgramValue programValue = see(key);
    OperationResult.Builder result = OperationResult.newBuilder();
    if (programValue != null) {
      found(result, key, programValue);
    }
    add(result);
  }

  private void write(Write write) {
    ByteString key = write.getKey();
    OperationResult.Builder result = OperationResult.newBuilder();
    switch (write.getKindCase()) {
      case PUT -> {
        long ttl = write.getPut().getTtlMillis();
        written.put(
            key,
            new ProgramValue(
                write.getPut().getValue(), ProgramValue.OWN_WRITE, ttl == 0 ? 0 : nowMillis + ttl));
      }
      case DELETE -> {
        if (results) {
          result.setExisted(see(key) != null);
        }
        written.put(key, null);
      }
      case INCREMENT -> {
        ProgramValue programValue = incremented(see(key), write.getIncrement().getDelta());
        written.put(key, programValue);
        found(result, key, programValue);
      }
      case KIND_NOT_SET -> throw new IllegalStateException("a write without a kind");
    }
    add(result);
  }

  private static ProgramValue incremented(@Nullable ProgramValue before, long delta) {
    long number = Conditions.number(before);
    long after = number + delta;
    if (((number ^ after) & (delta ^ after)) < 0) {
      throw new HalcyonException(
          new Failure.WrongValue(number + " + " + delta + " overflows 64 bits"));
    }
    return new ProgramValue(
        ByteString.copyFromUtf8(Long.toString(after)),
        ProgramValue.OWN_WRITE,
        before == null ? 0 : before.expiresAtMillis());
  }

  private void found(OperationResult.Builder result, ByteString key, ProgramValue programValue) {
    if (!results) {
      return;
    }
    resultBytes += key.size() + programValue.value().size();
    if (resultBytes > RESULT_BYTES_MAX) {
      throw new HalcyonException(
          new Failure.Invalid(
              "the results exceed " + RESULT_BYTES_MAX + " bytes; get fewer keys at once"));
    }
    // The program's own writes get the commit timestamp once it is known.
    result.setFound(
        KeyValue.newBuilder()
            .setKey(key)
            .setValue(programValue.value())
            .setTimestamp(
                programValue.timestamp() == ProgramValue.OWN_WRITE ? 0 : programValue.timestamp())
            .setExpiresAtMillis(programValue.expiresAtMillis()));
  }

  private void add(OperationResult.Builder result) {
    if (results) {
      response.addResults(OneShotResult.newBuilder().setOperation(result));
    }
  }

  /// Returns the program's response, without its timestamp.
  OneShotResponse response() {
    return response.build();
  }

  /// Returns the last write of each key. Deletions of keys that are known to be absent are omitted.
  List<TxnCommand.Put> writes() {
    List<TxnCommand.Put> writes = new ArrayList<>(written.size());
    written.forEach((key, value) -> {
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
