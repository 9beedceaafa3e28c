package io.halcyon.rpc.program;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotResult;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.proto.v1.OperationResult;
import io.halcyon.proto.v1.TxnCondition;
import io.halcyon.proto.v1.Write;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs a program once. Its steps see its earlier writes, which the caller takes from [#writes] at
/// the end. Keys may be user keys or stored keys.
///
/// The run pauses before each list of steps that needs stored values, so that a caller can fetch
/// them together. A program therefore takes one round of reads, plus one for each branch that needs
/// further keys.
///
/// Not thread-safe.
public final class Interpreter {
  /// The values of keys before the program.
  public interface Source {
    /// Returns the value of a key that [Interpreter#advance] has announced; null if it is absent.
    @Nullable ProgramValue get(ByteString key);
  }

  private final boolean results;
  private final int resultBytesMax;
  private final long nowMillis;
  private final Source source;

  // A null value is a deletion.
  private final Map<ByteString, @Nullable ProgramValue> written = new LinkedHashMap<>();
  private final Deque<Iterator<OneShotStep>> stack = new ArrayDeque<>();
  private final OneShotResponse.Builder response = OneShotResponse.newBuilder().setSucceeded(true);

  // The keys to announce before the next step runs.
  private Set<ByteString> missing;
  private int resultBytes;

  /// @param results whether the results of the steps are returned
  /// @param resultBytesMax the limit for the keys and values that gets return
  /// @param nowMillis the time from which TTLs are counted
  public Interpreter(
      List<OneShotStep> steps, boolean results, int resultBytesMax, long nowMillis, Source source) {
    this.results = results;
    this.resultBytesMax = resultBytesMax;
    this.nowMillis = nowMillis;
    this.source = source;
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
    if (!set.contains(key) && !written.containsKey(key)) {
      needed.add(key);
    }
  }

  /// Runs until the next steps need stored values.
  ///
  /// @return the keys that the source must have for the next call; empty if the program has
  ///   finished
  /// @throws HalcyonException if a value is invalid for a step; the program then has no effect
  public Set<ByteString> advance() {
    while (missing.isEmpty() && !stack.isEmpty()) {
      Iterator<OneShotStep> steps = stack.element();
      if (steps.hasNext()) {
        run(steps.next());
      } else {
        stack.pop();
      }
    }
    Set<ByteString> needed = missing;
    missing = Set.of();
    return needed;
  }

  /// Runs to the end, for a source that has every key. Fails as [#advance] does.
  public void finish() {
    while (!stack.isEmpty()) {
      advance();
    }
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
    return written.containsKey(key) ? written.get(key) : source.get(key);
  }

  private void get(ByteString key) {
    ProgramValue programValue = see(key);
    OperationResult.Builder result = OperationResult.newBuilder();
    if (programValue != null) {
      resultBytes += key.size() + programValue.value().size();
      if (resultBytes > resultBytesMax) {
        throw new HalcyonException(
            new Failure.Invalid(
                "the results exceed " + resultBytesMax + " bytes; get fewer keys at once"));
      }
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
        ProgramValue programValue =
            ProgramValue.incremented(see(key), write.getIncrement().getDelta());
        written.put(key, programValue);
        found(result, key, programValue);
      }
      case KIND_NOT_SET -> throw new IllegalStateException("a write without a kind");
    }
    add(result);
  }

  private void found(OperationResult.Builder result, ByteString key, ProgramValue programValue) {
    if (!results) {
      return;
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
  public OneShotResponse response() {
    return response.build();
  }

  /// Returns the last write of each key; null for a deletion, even of a key that is absent.
  public Map<ByteString, @Nullable ProgramValue> writes() {
    return Collections.unmodifiableMap(written);
  }
}
