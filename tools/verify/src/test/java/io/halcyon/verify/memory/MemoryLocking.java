package io.halcyon.verify.memory;

import io.halcyon.verify.database.Locking;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Locks in memory. A lease expires when its lock has been asked for a few times.
record MemoryLocking(MemoryDatabase database) implements Locking {
  private static final int TRIES = 4;

  /// @param left tries until the lease expires; 0 if the lock is free
  private record State(long token, long left, long counter) {
    static State of(@Nullable String text) {
      long[] parts =
          Arrays.stream((text == null ? "0 0 0" : text).split(" ", -1))
              .mapToLong(Long::parseLong)
              .toArray();
      return new State(parts[0], parts[1], parts[2]);
    }

    boolean isHeldBy(Grant grant) {
      return left > 0 && token == grant.token();
    }
  }

  /// Returns the state before the change.
  private State change(String lock, Function<State, State> change) {
    List<State> before = new ArrayList<>();
    database.travel();
    database.update(
        lock,
        text -> {
          before.add(State.of(text));
          State after = change.apply(before.getFirst());
          return after.token + " " + after.left + " " + after.counter;
        });
    database.travel();
    return before.getFirst();
  }

  @Override
  public Optional<Grant> tryLock(String lock) {
    State before =
        change(
            lock,
            s ->
                s.left == 0
                    ? new State(s.token + 1, TRIES, s.counter)
                    : new State(s.token, s.left - 1, s.counter));
    return before.left == 0 ? Optional.of(new Grant(lock, 0, before.token + 1)) : Optional.empty();
  }

  @Override
  public void revoke(Grant grant) {
    var _ = change(grant.lock(), s -> s.isHeldBy(grant) ? new State(s.token, 0, s.counter) : s);
  }

  @Override
  public OptionalLong increment(Grant grant) {
    State before =
        change(
            grant.lock(), s -> s.isHeldBy(grant) ? new State(s.token, s.left, s.counter + 1) : s);
    return before.isHeldBy(grant) ? OptionalLong.of(before.counter + 1) : OptionalLong.empty();
  }
}
