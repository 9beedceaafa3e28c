package io.halcyon.simulation;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A client's transaction: a list of steps, some of which depend on earlier reads.
///
/// @param anchor the anchor key, which all attempts share
/// @param isProbe whether it must not have a conflict, and so ends at one instead of running again
record TxnProgram(
    RequestId request, Key anchor, Isolation isolation, List<Step> steps, boolean isProbe) {
  /// One step of a program.
  sealed interface Step {
    /// Issues a command unchanged.
    record Say(TxnCommand command) implements Step {}

    /// Writes a value that no other attempt writes.
    record Write(Key key) implements Step {}

    /// Like `Write`, but leaves the row's key columns unchanged.
    record Update(Key key) implements Step {}

    /// Like `Write`, but only if the last lock command has found the key absent.
    record Insert(Key key) implements Step {}

    /// Takes a step only if the last lock command has found the key's row.
    record IfFound(Key key, Step then) implements Step {}

    /// Assumes that keys are absent. Only the first attempt does so, because they may never be
    /// absent.
    record Presume(List<Key> keys) implements Step {}

    /// Patches a key with a value that no other attempt writes; in the first attempt only.
    record Patch(Key key) implements Step {}

    /// A single operation, and the only step of its program. It writes the key unless its value has
    /// an odd length.
    record Apply(Key key) implements Step {}

    /// Continues only if an even number of the rows read so far exist.
    record OnlyIfEven() implements Step {}
  }

  TxnProgram {
    steps = List.copyOf(steps);
  }

  TxnProgram(RequestId request, Key anchor, Isolation isolation, List<Step> steps) {
    this(request, anchor, isolation, steps, false);
  }

  /// Returns the key of a program that is a single operation; null if it is a transaction.
  @Nullable Key single() {
    return steps.getFirst() instanceof Step.Apply apply ? apply.key() : null;
  }

  /// Returns the value that an attempt writes at one of its steps.
  Value value(TxnId attempt, int step) {
    String text = attempt + ":" + step;
    return new Value(text.getBytes(StandardCharsets.UTF_8), 0);
  }

  /// Returns the value for a write that leaves the row's key columns unchanged.
  Value keyKeepingValue(TxnId attempt, int step) {
    return new Value((attempt + ":" + step + "~").getBytes(StandardCharsets.UTF_8), 0);
  }

  /// Returns whether a value comes from a write that left the row's key columns unchanged, as
  /// patches do.
  static boolean keptKey(Value value) {
    String text = new String(value.bytes(), StandardCharsets.UTF_8);
    return text.endsWith("~") || text.lastIndexOf('/') > text.lastIndexOf(':');
  }

  /// Returns the result of a patch. It depends on both inputs, and does not grow with the stored
  /// value.
  static Value patched(Value stored, Value patch) {
    String text = new String(patch.bytes(), StandardCharsets.UTF_8) + "/" + stored.hashCode();
    return new Value(text.getBytes(StandardCharsets.UTF_8), 0);
  }

  static TxnProgram random(RequestId request, RandomGenerator random) {
    List<Key> keys = new ArrayList<>();
    int count = random.nextInt(1, 4);
    while (keys.size() < count) {
      Key key = any(random);
      if (!keys.contains(key)) {
        keys.add(key);
      }
    }
    double dice = random.nextDouble();
    Isolation isolation =
        dice < 0.65
            ? Isolation.SERIALIZABLE
            : dice < 0.8 ? Isolation.SNAPSHOT : Isolation.READ_COMMITTED;
    // Without locks, a read-committed transaction guarantees almost nothing.
    boolean locks = isolation == Isolation.READ_COMMITTED && random.nextBoolean();
    List<Step> steps = locks ? locking(keys, random) : steps(keys, random);
    return new TxnProgram(request, keys.getFirst(), isolation, steps);
  }

  static TxnProgram singleOnHotKey(RequestId request) {
    Key key = TxnSimulationContext.KEYS.getFirst();
    return new TxnProgram(request, key, Isolation.SERIALIZABLE, List.of(new Step.Apply(key)));
  }

  /// Returns a program that writes or deletes most of the given keys, possibly after a scan or a
  /// lock.
  static TxnProgram large(RequestId request, List<Key> keys, RandomGenerator random) {
    List<Step> steps = new ArrayList<>();
    switch (random.nextInt(4)) {
      case 0 -> steps.add(scan(random));
      case 1 ->
          steps.add(
              new Step.Say(
                  new TxnCommand.Lock(List.of(any(random)), LockMode.EXCLUSIVE, WaitPolicy.WAIT)));
      default -> {}
    }
    for (Key key : keys) {
      int dice = random.nextInt(8);
      if (dice == 0) {
        steps.add(new Step.Say(new TxnCommand.Put(key, null)));
      } else if (dice < 6 || steps.isEmpty()) {
        steps.add(new Step.Write(key));
      }
    }
    return new TxnProgram(request, any(random), any(List.of(Isolation.values()), random), steps);
  }

  /// Returns a program that inserts, patches or deletes its keys, possibly after a read.
  static TxnProgram inserting(RequestId request, RandomGenerator random) {
    TxnProgram like = random(request, random);
    if (random.nextInt(4) == 0) {
      return like;
    }
    List<Key> keys =
        Stream.of(like.anchor(), any(random)).limit(random.nextInt(1, 3)).distinct().toList();
    List<Step> steps = new ArrayList<>();
    if (random.nextInt(3) == 0) {
      steps.add(get(List.of(any(random))));
    }
    switch (random.nextInt(3)) {
      case 0 -> {
        steps.add(new Step.Presume(keys));
        keys.forEach(key -> steps.add(new Step.Write(key)));
      }
      case 1 -> {
        keys.stream().limit(keys.size() - 1L).forEach(key -> steps.add(new Step.Write(key)));
        steps.add(new Step.Patch(keys.getLast()));
      }
      default -> keys.forEach(key -> steps.add(new Step.Say(new TxnCommand.Put(key, null))));
    }
    return new TxnProgram(request, like.anchor(), like.isolation(), steps);
  }

  /// Returns a program that locks keys in random modes, upgrades locks, rolls back to a savepoint,
  /// and may write.
  static TxnProgram withLockModes(RequestId request, RandomGenerator random) {
    List<Step> steps = new ArrayList<>();
    Key own = any(random);
    steps.add(lock(own, random));
    if (random.nextInt(3) == 0) {
      steps.add(new Step.Say(new TxnCommand.Savepoint("s")));
      steps.add(lock(own, random));
      steps.add(lock(any(random), random));
      steps.add(new Step.Say(new TxnCommand.RollbackTo("s", true)));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      steps.add(lock(any(random), random));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      Key key = random.nextBoolean() ? own : any(random);
      steps.add(random.nextBoolean() ? new Step.Update(key) : new Step.Write(key));
    }
    Isolation isolation = any(List.of(Isolation.values()), random);
    return new TxnProgram(request, any(random), isolation, steps);
  }

  static Step lock(Key key, RandomGenerator random) {
    LockMode mode =
        random.nextInt(3) == 0 ? LockMode.KEY_SHARED : any(List.of(LockMode.values()), random);
    return new Step.Say(
        new TxnCommand.Lock(List.of(key), mode, policy(random), random.nextBoolean()));
  }

  static Key any(RandomGenerator random) {
    return any(TxnSimulationContext.KEYS, random);
  }

  static <T> T any(List<T> among, RandomGenerator random) {
    return among.get(random.nextInt(among.size()));
  }

  private static List<Step> locking(List<Key> keys, RandomGenerator random) {
    LockMode mode = random.nextBoolean() ? LockMode.EXCLUSIVE : LockMode.SHARED;
    List<Step> steps = new ArrayList<>();
    keys.forEach(
        key -> steps.add(new Step.Say(new TxnCommand.Lock(List.of(key), mode, policy(random)))));
    steps.add(new Step.Write(keys.getFirst()));
    steps.add(new Step.Write(keys.getLast()));
    return steps;
  }

  private static List<Step> steps(List<Key> keys, RandomGenerator random) {
    List<Step> steps = new ArrayList<>();
    switch (random.nextInt(11)) {
      case 0 -> steps.add(get(keys));
      case 1 -> steps.add(scan(random));
      case 2 -> keys.forEach(key -> steps.add(new Step.Write(key)));
      case 3, 4 -> {
        steps.add(get(keys));
        keys.forEach(key -> steps.add(new Step.Write(key)));
      }
      case 5 -> {
        // Write skew: read all, write one.
        steps.add(get(TxnSimulationContext.KEYS));
        steps.add(new Step.Write(keys.getFirst()));
      }
      case 6 -> {
        steps.add(scan(random));
        steps.add(new Step.OnlyIfEven());
        steps.add(new Step.Say(new TxnCommand.Put(keys.getFirst(), null)));
        steps.add(new Step.Write(keys.getLast()));
      }
      case 7, 8 -> steps.addAll(locking(keys, random));
      case 9 -> steps.add(new Step.Apply(keys.getFirst()));
      default -> {
        steps.add(new Step.Write(keys.getFirst()));
        steps.add(new Step.Say(new TxnCommand.Savepoint("s")));
        steps.add(new Step.Write(keys.getLast()));
        steps.add(new Step.Say(new TxnCommand.RollbackTo("s")));
        steps.add(get(keys));
        steps.add(scan(random));
      }
    }
    return steps;
  }

  static Step get(List<Key> keys) {
    return new Step.Say(new TxnCommand.Get(keys));
  }

  private static Step scan(RandomGenerator random) {
    int limit = random.nextBoolean() ? 100 : random.nextInt(1, 4);
    boolean reverse = random.nextBoolean();
    // Derived instead of drawn, because another random draw would change what existing seeds
    // replay.
    boolean several = reverse == (limit == 100);
    return new Step.Say(
        several
            ? new TxnCommand.Ranges(both(limit % 5 + 1, reverse), 100, limit, reverse, false)
            : new TxnCommand.Scan(TxnSimulationContext.ALL, limit, reverse));
  }

  /// Returns the two ranges that result from splitting all keys at the given key.
  private static List<Span> both(int key, boolean reverse) {
    Key middle = TxnSimulationContext.KEYS.get(key);
    List<Span> both =
        List.of(
            new Span(TxnSimulationContext.ALL.start(), middle),
            new Span(middle, TxnSimulationContext.ALL.end()));
    return reverse ? both.reversed() : both;
  }

  private static WaitPolicy policy(RandomGenerator random) {
    double dice = random.nextDouble();
    return dice < 0.8 ? WaitPolicy.WAIT : dice < 0.9 ? WaitPolicy.NOWAIT : WaitPolicy.SKIP_LOCKED;
  }
}
