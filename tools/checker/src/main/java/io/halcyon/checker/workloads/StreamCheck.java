package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Elements;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Streams that are opened "from now" on a source, to which clients write unique positive values.
///
/// - No stream delivers a value twice, one whose write failed, or one that was never written.
/// - No stream delivers a write after one that began after it had completed.
/// - A stream of changes delivers every acknowledged write that began after its opening returned. A
///   stream of states may skip values, but begins with none that had already been replaced.
/// - No stream stays behind an acknowledged write for longer than its bound, as measured by a
///   [ProgressClock].
///
/// Of each stream, only the first wrong delivery and the first excess of its bound are reported.
/// Polls must be recorded in their order.
///
/// @param witnessSource the source whose streams advance only while every shard does
public record StreamCheck(String witnessSource) implements WorkloadCheck {
  /// What a stream of states delivers when its source has no value.
  public static final long ABSENT = 0;

  private static final String CHANGES = "open changes ";
  private static final String STATES = "open states ";
  private static final String ENDED = "error ";
  private static final String OF = " of ";

  /// Returns the action that records a write.
  public static Action written(String source, long value) {
    return new Action.Append(source, value);
  }

  /// Returns the name by which the other actions refer to a stream.
  ///
  /// @param description unique in the history
  public static String name(String description, String source) {
    return description + OF + source;
  }

  /// Returns the action that records the opening of a stream of every change.
  public static Action openedChanges(String stream, Duration stalenessMax) {
    return new Action.Write(CHANGES + stream, stalenessMax.toMillis());
  }

  /// Returns the action that records the opening of a stream of the latest state.
  public static Action openedStates(String stream, Duration stalenessMax) {
    return new Action.Write(STATES + stream, stalenessMax.toMillis());
  }

  /// Returns the action that records all that a stream has delivered since its previous poll.
  public static Action polled(String stream, long... values) {
    return new Action.ReadList(stream, Elements.of(values));
  }

  /// Returns the action that records that a stream has ended with an error.
  public static Action ended(String stream) {
    return new Action.Read(ENDED + stream, null);
  }

  @Override
  public WorkloadVerdict check(TransactionHistory history) {
    ViolationCollector violations = new ViolationCollector("streams");
    Map<String, SourceWrites> sources = new TreeMap<>();
    Map<String, StreamHistory> streams = new LinkedHashMap<>();
    List<Transaction> committed = new ArrayList<>();
    for (Transaction transaction : history.transactions()) {
      for (Action action : transaction.actions()) {
        if (action instanceof Action.Append(String source, long value)) {
          sources.computeIfAbsent(source, _ -> new SourceWrites()).add(value, transaction);
        }
      }
      if (transaction.outcome() == ClientOutcome.COMMITTED) {
        committed.add(transaction);
      }
    }
    for (Transaction transaction : committed) {
      for (Action action : transaction.actions()) {
        switch (action) {
          case Action.Append _ -> violations.count("writes");
          case Action.Read _ -> violations.count("streams that ended with an error");
          case Action.Write opening -> {
            StreamHistory stream = opened(opening, transaction, sources);
            streams.put(stream.name(), stream);
            violations.count("streams");
          }
          case Action.ReadList(String name, Elements values) -> {
            StreamHistory stream = streams.get(name);
            if (stream == null) {
              throw new IllegalArgumentException(
                  transaction.name() + " polls " + name + ", which was not opened");
            }
            stream.add(only(action, transaction), values);
          }
        }
      }
    }
    ProgressClock clock =
        new ProgressClock(
            streams.values().stream()
                .filter(stream -> stream.name().endsWith(OF + witnessSource))
                .flatMapToLong(stream -> stream.promptDeliveries(ProgressClock.DELAY_MAX)));
    Duration worst = Duration.ZERO;
    for (StreamHistory stream : streams.values()) {
      Duration staleness = stream.check(clock, violations);
      worst = staleness.compareTo(worst) > 0 ? staleness : worst;
    }
    violations.figure("s of progress", clock.total().toSeconds());
    violations.figure("ms of staleness at most", worst.toMillis());
    return violations.verdict();
  }

  /// Leaves out what other streams delivered in the same poll, which would clutter an explanation.
  private static Transaction only(Action action, Transaction poll) {
    return new Transaction(
        poll.id(),
        poll.process(),
        poll.invokedNanos(),
        poll.completedNanos(),
        List.of(action),
        poll.outcome(),
        poll.stale());
  }

  private static StreamHistory opened(
      Action.Write opening, Transaction transaction, Map<String, SourceWrites> sources) {
    boolean states = opening.key().startsWith(STATES);
    int of = opening.key().lastIndexOf(OF);
    if (of < 0 || !(states || opening.key().startsWith(CHANGES))) {
      throw new IllegalArgumentException(transaction.name() + " opens no stream: " + opening.key());
    }
    return new StreamHistory(
        opening.key().substring((states ? STATES : CHANGES).length()),
        states,
        Duration.ofMillis(opening.value()),
        transaction,
        sources.computeIfAbsent(
            opening.key().substring(of + OF.length()), _ -> new SourceWrites()));
  }
}
