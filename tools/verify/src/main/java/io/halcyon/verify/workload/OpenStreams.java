package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.workloads.StreamCheck;
import io.halcyon.core.failure.Failure;
import io.halcyon.verify.database.Streams;
import io.halcyon.verify.database.WrongAnswerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The streams that a [StreamsWorkload] has open. A stream is closed only after it has delivered a
/// write that began after its retirement, so that closing hides neither a gap nor a stall.
///
/// Thread-safe; the lock is this object, and also orders the recorded polls.
final class OpenStreams {
  /// Polls that deliver nothing are recorded only this often, to keep the history small.
  private static final long EMPTY_POLL_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long NOT_RETIRED = Long.MAX_VALUE;

  /// A kind of stream, and the way by which it reaches the routers.
  record Variant(Streams.Kind kind, boolean balanced) {}

  private static final class Entry {
    private final String name;
    private final Variant variant;
    private final Streams.Receiver receiver;
    private long retiredAtValue = NOT_RETIRED;
    private long recordedNanos;

    Entry(String name, Variant variant, Streams.Receiver receiver) {
      this.name = name;
      this.variant = variant;
      this.receiver = receiver;
    }
  }

  private final TxnLog log;

  /// The oldest first.
  private final List<Entry> open = new ArrayList<>();

  private final Set<Variant> completed = new HashSet<>();

  OpenStreams(TxnLog log) {
    this.log = log;
  }

  /// Adds a stream whose opening has been recorded.
  synchronized void add(String name, Variant variant, Streams.Receiver receiver) {
    open.add(new Entry(name, variant, receiver));
  }

  synchronized int count() {
    return open.size();
  }

  synchronized boolean has(Variant variant) {
    return open.stream().anyMatch(entry -> entry.variant.equals(variant));
  }

  /// Returns whether a stream of the variant has caught up after its retirement.
  synchronized boolean hasCompleted(Variant variant) {
    return completed.contains(variant);
  }

  /// Retires one stream of a variant if it has more than two, mostly the newer one of the others.
  /// Some streams thus live through many faults.
  ///
  /// @param lastValue the greatest value that a write has used
  synchronized void retireSurplus(Variant variant, Client client, long lastValue) {
    List<Entry> active =
        open.stream()
            .filter(entry -> entry.variant.equals(variant) && entry.retiredAtValue == NOT_RETIRED)
            .toList();
    if (active.size() > 2) {
      active.get(client.chance(10) ? 0 : 1).retiredAtValue = lastValue;
    }
  }

  synchronized void retireAll(long lastValue) {
    open.forEach(entry -> entry.retiredAtValue = Math.min(entry.retiredAtValue, lastValue));
  }

  /// Records what every stream has delivered, as one operation.
  ///
  /// @throws WrongAnswerException if a stream has ended with an error that no fault explains
  synchronized OperationOutcome poll(Client client) {
    List<String> unexplained = new ArrayList<>();
    OperationOutcome outcome =
        log.tell(
            client,
            actions -> {
              long now = client.nowNanos();
              List.copyOf(open).forEach(entry -> poll(entry, now, actions, unexplained));
            });
    if (!unexplained.isEmpty()) {
      throw new WrongAnswerException(String.join("; ", unexplained));
    }
    return outcome;
  }

  private void poll(Entry entry, long nowNanos, List<Action> actions, List<String> unexplained) {
    Streams.Delivery delivery = entry.receiver.poll();
    long[] values = delivery.values().stream().mapToLong(Long::longValue).toArray();
    if (values.length > 0 || nowNanos - entry.recordedNanos >= EMPTY_POLL_NANOS) {
      actions.add(StreamCheck.polled(entry.name, values));
      entry.recordedNanos = nowNanos;
    }
    if (delivery.failure().isPresent()) {
      Failure failure = delivery.failure().get();
      actions.add(StreamCheck.ended(entry.name));
      if (!isExplained(failure)) {
        unexplained.add(entry.name + " ended without cause: " + failure.message());
      }
      close(entry);
    } else if (delivery.values().stream().anyMatch(value -> value > entry.retiredAtValue)) {
      completed.add(entry.variant);
      close(entry);
    }
  }

  /// An erasure takes a stream's history, and other faults its routers or shards.
  private static boolean isExplained(Failure failure) {
    return failure instanceof Failure.OutOfRange
        || failure instanceof Failure.Unavailable
        || failure instanceof Failure.DeadlineExceeded
        || failure instanceof Failure.Overloaded;
  }

  private void close(Entry entry) {
    open.remove(entry);
    entry.receiver.close();
  }
}
