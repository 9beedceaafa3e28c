package io.halcyon.sql.engine;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Values of sequences that a statement has taken ahead, because it asks again and again: by a
/// trigger for each row, or in a loop. Each asking would be a commit
/// (docs/internals/sql-execution.md#sequences).
///
/// A reserve is used only as long as the statement cannot have learnt anything of others since it
/// was taken: so nobody can tell it from values that were all asked for at that moment. What is
/// left is given back, unless another has been at the sequence meanwhile: then it is a gap. Owned
/// by the session's thread.
final class SequenceReserves {
  private static final Logger log = LoggerFactory.getLogger(SequenceReserves.class);

  /// Giving back is a commit, too: it does not pay for fewer calls.
  private static final int CALLS_MIN = 4;

  private static final int RESERVE_MAX = 1_024;

  private final Sequences sequences;
  private final Map<SequenceDescriptor, Use> uses = new HashMap<>();
  private @Nullable Knowledge since;

  /// What a transaction knows of others: it learns by a later snapshot, and by getting a lock.
  record Knowledge(StorageTransaction transaction, long snapshot, long locks) {}

  /// Of one sequence.
  private static final class Use {
    private int calls;
    private Sequences.@Nullable Block reserve;
  }

  SequenceReserves(Sequences sequences) {
    this.sequences = sequences;
  }

  /// Returns the next values.
  ///
  /// @param now null if the caller may learn of others at any time
  /// @param waiting as of {@link Sequences#next}
  /// @param drawn as of {@link Sequences#next}
  long[] next(
      SequenceDescriptor sequence,
      int count,
      @Nullable Knowledge now,
      Runnable waiting,
      LongConsumer drawn) {
    if (count > 1 || !Objects.equals(now, since)) {
      giveBack();
      since = now;
    }
    if (now == null || count > 1 || sequence.cache() > 1) {
      return sequences.next(sequence, count, waiting, drawn);
    }
    Use use = uses.computeIfAbsent(sequence, _ -> new Use());
    if (++use.calls <= CALLS_MIN) {
      return sequences.next(sequence, count, waiting, drawn);
    }
    Sequences.Block reserve = use.reserve;
    if (reserve == null || reserve.isEmpty()) {
      reserve = sequences.reserve(sequence, Math.min(RESERVE_MAX, 2 * use.calls));
      use.reserve = reserve;
    }
    long value = reserve.take();
    drawn.accept(value);
    return new long[] {value};
  }

  /// Gives back what is left; the statement has ended, or is about to learn something.
  void giveBack() {
    try {
      for (Use use : uses.values()) {
        if (use.reserve != null && !use.reserve.isEmpty()) {
          sequences.giveBack(use.reserve);
        }
      }
    } catch (HalcyonException e) {
      // The statement has what it needs; a gap is no reason to fail it.
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("values of a sequence are left unused");
    } finally {
      forget();
    }
  }

  /// Leaves what is left as a gap.
  void forget() {
    uses.clear();
    since = null;
  }
}
