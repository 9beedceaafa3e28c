package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A read of the shard's state outside the turn. The shell runs it on any thread, and hands it back
/// with `Input.ReadDone`.
public final class AsyncRead {
  private final Function<ShardState, Consumer<Turn>> read;
  private final BiConsumer<Turn, Failure> refused;
  private volatile @Nullable Consumer<Turn> completion;

  private AsyncRead(Function<ShardState, Consumer<Turn>> read, BiConsumer<Turn, Failure> refused) {
    this.read = read;
    this.refused = refused;
  }

  /// @param read uses nothing that the turn changes
  /// @param done takes the result, in a later turn
  /// @param refused is called instead if the read lies below the garbage horizon
  static <T> void start(
      Turn turn,
      Function<ShardState, T> read,
      BiConsumer<Turn, T> done,
      BiConsumer<Turn, Failure> refused) {
    Function<ShardState, Consumer<Turn>> bound =
        state -> {
          T result = read.apply(state);
          return later -> done.accept(later, result);
        };
    turn.add(new Effect.Read(new AsyncRead(bound, refused)));
  }

  /// The same of a read that cannot be refused.
  static <T> void start(Turn turn, Function<ShardState, T> read, BiConsumer<Turn, T> done) {
    start(
        turn,
        read,
        done,
        (_, failure) -> {
          throw new HalcyonException(failure);
        });
  }

  /// Reads, and may block. The shell passes what this throws to {@link #fail}.
  ///
  /// @param snapshot one state, no older than the step that asked
  public void run(ShardState snapshot) {
    completion = read.apply(snapshot);
  }

  /// Has the failure take effect in the turn, as if the read had been made there.
  public void fail(RuntimeException failure) {
    completion =
        turn -> {
          if (!(failure instanceof HalcyonException e
              && e.failure() instanceof Failure.OutOfRange)) {
            throw failure;
          }
          refused.accept(turn, e.failure());
        };
  }

  void complete(Turn turn) {
    Objects.requireNonNull(completion, "the read has not run").accept(turn);
  }
}
