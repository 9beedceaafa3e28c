package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Elements;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.workloads.SourceWrites.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The polls of one stream, and their check by the rules of [StreamCheck]. Not thread-safe.
final class StreamHistory {
  private record Poll(Transaction transaction, Elements values) {
    LongStream stream() {
      return LongStream.range(0, values.size()).map(i -> values.get((int) i));
    }
  }

  private final String name;
  private final boolean states;
  private final Duration stalenessMax;
  private final Transaction opening;
  private final SourceWrites writes;
  private final List<Poll> polls = new ArrayList<>();

  /// @param states whether it delivers the latest state, rather than every change
  StreamHistory(
      String name,
      boolean states,
      Duration stalenessMax,
      Transaction opening,
      SourceWrites writes) {
    this.name = name;
    this.states = states;
    this.stalenessMax = stalenessMax;
    this.opening = opening;
    this.writes = writes;
  }

  String name() {
    return name;
  }

  void add(Transaction transaction, Elements values) {
    Poll poll = new Poll(transaction, values);
    polls.add(poll);
    poll.stream().forEach(value -> writes.delivered(value, transaction.completedNanos()));
  }

  /// Returns the times of the polls that delivered a write begun at most `delay` before.
  LongStream promptDeliveries(Duration delay) {
    return polls.stream()
        .filter(poll -> poll.stream().anyMatch(value -> isWithin(delay, value, poll)))
        .mapToLong(poll -> poll.transaction().completedNanos());
  }

  private boolean isWithin(Duration delay, long value, Poll poll) {
    Write write = writes.of(value);
    return write != null
        && poll.transaction().completedNanos() - write.transaction().invokedNanos()
            <= delay.toNanos();
  }

  /// Reports the violations. Call it after the polls of all streams were added.
  ///
  /// @return the greatest staleness
  Duration check(ProgressClock clock, ViolationCollector violations) {
    Replay replay = new Replay(clock, violations);
    polls.forEach(replay::apply);
    return replay.worst;
  }

  /// The state of the stream after some of its polls.
  private final class Replay {
    private final ProgressClock clock;
    private final ViolationCollector violations;
    private final Set<Long> delivered = new HashSet<>();
    private final Iterator<Write> acknowledged;

    /// Of the writes that the stream has reached, the one that began last.
    private @Nullable Write newest;

    /// Of the writes that the stream still owes, the one that was acknowledged first.
    private @Nullable Write owed;

    /// A delivered state may be newer than any write that began up to this time.
    private long currentUntilNanos = Long.MIN_VALUE;

    private Duration worst = Duration.ZERO;
    private boolean wrong;

    Replay(ProgressClock clock, ViolationCollector violations) {
      this.clock = clock;
      this.violations = violations;
      newest = states ? writes.lastBefore(opening.invokedNanos()) : null;
      acknowledged =
          writes.acknowledgedFrom(
              newest == null ? opening.invokedNanos() : newest.transaction().completedNanos());
      owed = acknowledged.hasNext() ? acknowledged.next() : null;
    }

    void apply(Poll poll) {
      poll.stream().forEach(value -> deliver(value, poll.transaction()));
      while (owed != null && (!owes(owed) || reportsSkipped(owed))) {
        owed = acknowledged.hasNext() ? acknowledged.next() : null;
      }
      if (owed != null) {
        measure(owed, poll.transaction());
      }
    }

    private void deliver(long value, Transaction poll) {
      if (states && value == StreamCheck.ABSENT) {
        currentUntilNanos = Math.max(currentUntilNanos, poll.completedNanos());
        return;
      }
      Write write = writes.of(value);
      if (write == null || poll.precedes(write.transaction())) {
        wrong("delivered %d, which was not written".formatted(value), poll);
        return;
      }
      Transaction writer = write.transaction();
      long effective = writes.effectiveByNanos(write);
      if (writer.outcome() == ClientOutcome.ABORTED) {
        wrong("delivered %d, whose write failed".formatted(value), writer, poll);
      } else if (!delivered.add(value)) {
        wrong("delivered %d twice".formatted(value), writer, poll);
      } else if (newest != null && effective < newest.transaction().invokedNanos()) {
        wrong(
            "delivered %d, which is older than %d".formatted(value, newest.value()),
            writer,
            newest.transaction(),
            poll);
      }
      if (newest == null || writer.invokedNanos() > newest.transaction().invokedNanos()) {
        newest = write;
      }
      currentUntilNanos = Math.max(currentUntilNanos, effective);
    }

    private boolean owes(Write write) {
      return states
          ? write.transaction().invokedNanos() > currentUntilNanos
          : opening.precedes(write.transaction()) && !delivered.contains(write.value());
    }

    /// Returns whether the stream has passed a write that it owes, which is a violation.
    private boolean reportsSkipped(Write write) {
      if (states || newest == null || !write.transaction().precedes(newest.transaction())) {
        return false;
      }
      wrong(
          "missed %d, written after it was opened, and delivered the later %d"
              .formatted(write.value(), newest.value()),
          opening,
          write.transaction(),
          newest.transaction());
      return true;
    }

    private void measure(Write write, Transaction poll) {
      long since = Math.max(write.transaction().completedNanos(), opening.completedNanos());
      Duration staleness = clock.between(since, poll.invokedNanos());
      if (staleness.compareTo(stalenessMax) > 0 && worst.compareTo(stalenessMax) <= 0) {
        violations.add(
            "%s had neither %d nor an error after other streams had advanced for over %d s"
                .formatted(name, write.value(), stalenessMax.toSeconds()),
            opening,
            write.transaction(),
            poll);
      }
      worst = staleness.compareTo(worst) > 0 ? staleness : worst;
    }

    private void wrong(String problem, Transaction... evidence) {
      if (!wrong) {
        violations.add(name + " " + problem, evidence);
      }
      wrong = true;
    }
  }
}
