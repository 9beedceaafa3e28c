package io.halcyon.sql.engine.sequence;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.engine.transaction.ObservedState;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sequence values that a statement reserves in advance because it calls `nextval` repeatedly, in a
/// row trigger or a loop. Each call would otherwise cost a commit
/// (docs/internals/sql-execution.md#sequences).
///
/// A reservation is used only while the statement cannot have observed other transactions since
/// making it. It is therefore indistinguishable from values that were all requested at that moment.
/// Unused values are returned, unless another session has used the sequence meanwhile; then they
/// become a gap. Owned by the session's thread.
public final class SequenceReservations {
  private static final Logger log = LoggerFactory.getLogger(SequenceReservations.class);

  /// Returning values costs a commit too, so a reservation does not pay for fewer calls.
  private static final int CALLS_MIN = 4;

  private static final int RESERVATION_MAX = 1_024;

  private final Sequences sequences;
  private final Map<SequenceDescriptor, Use> uses = new HashMap<>();
  private @Nullable ObservedState observedAtReservation;

  /// The statement's use of one sequence.
  private static final class Use {
    private int calls;
    private Sequences.@Nullable ValueRange reservation;
  }

  SequenceReservations(Sequences sequences) {
    this.sequences = sequences;
  }

  /// Returns the next values.
  ///
  /// @param observed null if the caller may observe other transactions at any time
  /// @param beforeRequest runs before a sequence without a cache advances; may throw
  /// @param waiting as in {@link Sequences#next}
  /// @param drawn as in {@link Sequences#next}
  long[] next(
      SequenceDescriptor sequence,
      int count,
      @Nullable ObservedState observed,
      Runnable beforeRequest,
      Runnable waiting,
      LongConsumer drawn) {
    if (count > 1 || !Objects.equals(observed, observedAtReservation)) {
      returnUnused();
      observedAtReservation = observed;
    }
    if (sequence.cache() > 1) {
      return sequences.next(sequence, count, waiting, drawn);
    }
    Use use = uses.computeIfAbsent(sequence, _ -> new Use());
    if (observed == null || count > 1 || ++use.calls <= CALLS_MIN) {
      beforeRequest.run();
      return sequences.next(sequence, count, waiting, drawn);
    }
    Sequences.ValueRange reservation = use.reservation;
    if (reservation == null || reservation.isEmpty()) {
      beforeRequest.run();
      reservation = sequences.reserve(sequence, Math.min(RESERVATION_MAX, 2 * use.calls));
      use.reservation = reservation;
    }
    long value = reservation.take();
    drawn.accept(value);
    return new long[] {value};
  }

  /// Returns the unused values to their sequences. Call it when the statement ends, or before it
  /// observes other transactions.
  public void returnUnused() {
    try {
      for (Use use : uses.values()) {
        if (use.reservation != null && !use.reservation.isEmpty()) {
          sequences.returnUnused(use.reservation);
        }
      }
    } catch (HalcyonException e) {
      // The statement has its values; a gap is no reason to fail it.
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("values of a sequence are left unused");
    } finally {
      discard();
    }
  }

  /// Discards the unused values, which leaves a gap.
  public void discard() {
    uses.clear();
    observedAtReservation = null;
  }
}
