package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A read of the shard's state that runs outside the participant's step. The host runs it on any
/// thread and returns it with `Input.ReadDone`.
public final class AsyncRead {
  private final Function<ShardState, Consumer<ParticipantStep>> read;
  private final BiConsumer<ParticipantStep, Failure> refused;
  private volatile @Nullable Consumer<ParticipantStep> completion;

  private AsyncRead(
      Function<ShardState, Consumer<ParticipantStep>> read,
      BiConsumer<ParticipantStep, Failure> refused) {
    this.read = read;
    this.refused = refused;
  }

  /// @param read must not use state that a step changes
  /// @param done receives the result in a later step
  /// @param refused is called instead if the read is below the GC horizon
  static <T> void start(
      ParticipantStep step,
      Function<ShardState, T> read,
      BiConsumer<ParticipantStep, T> done,
      BiConsumer<ParticipantStep, Failure> refused) {
    Function<ShardState, Consumer<ParticipantStep>> bound =
        state -> {
          T result = read.apply(state);
          return later -> done.accept(later, result);
        };
    step.add(new Effect.Read(new AsyncRead(bound, refused)));
  }

  /// Starts a read that cannot fall below the GC horizon.
  static <T> void start(
      ParticipantStep step, Function<ShardState, T> read, BiConsumer<ParticipantStep, T> done) {
    start(
        step,
        read,
        done,
        (_, failure) -> {
          throw new HalcyonException(failure);
        });
  }

  /// Performs the read, and may block. The host passes any exception to {@link #fail}.
  ///
  /// @param snapshot a consistent state, no older than the step that started the read
  public void run(ShardState snapshot) {
    completion = read.apply(snapshot);
  }

  /// Defers the failure to the completing step, as if the read had run there.
  public void fail(RuntimeException failure) {
    completion =
        step -> {
          if (!(failure instanceof HalcyonException e
              && e.failure() instanceof Failure.OutOfRange)) {
            throw failure;
          }
          refused.accept(step, e.failure());
        };
  }

  void complete(ParticipantStep step) {
    Objects.requireNonNull(completion, "the read has not run").accept(step);
  }
}
