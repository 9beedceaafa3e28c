package io.halcyon.sql.auth.audit;

import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.storage.Savepoints;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The audited statements that have succeeded in a transaction, until it or their savepoint ends.
/// Owned by the session's thread.
///
/// Statements beyond the bound on memory end at once as unknown, with their position in the
/// transaction. One further attempt stands for them all, and its outcome lists the positions that
/// were rolled back to a savepoint.
final class PendingOutcomes {
  static final long CHARS_MAX = 1 << 20;
  private static final int ENTRY_CHARS = 200;
  private static final int RANGES_MAX = 1_000;

  private record Entry(long position, AuditAttempt attempt, Map<String, String> late, long chars) {}

  /// Both ends are included.
  private record Range(long first, long last) {}

  private final List<Entry> entries = new ArrayList<>();
  private final Savepoints<Long> savepoints = new Savepoints<>();
  private final List<Range> rolledBack = new ArrayList<>();
  private long count;
  private long chars;
  private @Nullable AuditAttempt overflow;
  private long firstOverflowing;
  private boolean rangesLost;

  /// Begins the attempt that stands for further statements, once the bound is reached. Called
  /// before each statement, which may still fail then.
  void reserve(Supplier<AuditAttempt> forOverflow) {
    if (overflow == null && chars >= CHARS_MAX) {
      overflow = forOverflow.get();
      firstOverflowing = count + 1;
    }
  }

  /// @param late the details for the outcome
  /// @param eventChars the size of the texts that the attempt retains
  void add(AuditAttempt attempt, Map<String, String> late, long eventChars) {
    count++;
    if (overflow == null) {
      entries.add(new Entry(count, attempt, late, ENTRY_CHARS + eventChars));
      chars += entries.getLast().chars();
    } else {
      attempt.end(AuditOutcome.UNKNOWN, with(late, Map.of("position", Long.toString(count))));
    }
  }

  void savepoint(String name) {
    savepoints.add(name, count);
  }

  void release(String name) {
    savepoints.release(name);
  }

  void rollbackTo(String name) {
    long kept = savepoints.backTo(name);
    int from = entries.size();
    while (from > 0 && entries.get(from - 1).position() > kept) {
      from--;
    }
    endFrom(from, AuditOutcome.ROLLED_BACK, Map.of("cause", "savepoint"));
    long first = Math.max(kept + 1, firstOverflowing);
    if (overflow != null && first <= count) {
      while (!rolledBack.isEmpty() && rolledBack.getLast().first() >= first) {
        rolledBack.removeLast();
      }
      if (rolledBack.size() < RANGES_MAX) {
        rolledBack.add(new Range(first, count));
      } else {
        rangesLost = true;
      }
    }
  }

  /// Ends all statements with the transaction.
  void end(AuditOutcome outcome, Map<String, String> details) {
    savepoints.clear();
    if (count == 0) {
      return;
    }
    endFrom(0, outcome, details);
    if (overflow != null) {
      List<String> ranges = rolledBack.stream().map(each -> each.first + "-" + each.last).toList();
      overflow.end(
          rangesLost && outcome.equals(AuditOutcome.SUCCEEDED) ? AuditOutcome.UNKNOWN : outcome,
          with(
              details,
              Map.of(
                  "positions",
                  firstOverflowing + "-" + count,
                  "rolled_back",
                  String.join(",", ranges))));
    }
    overflow = null;
    rolledBack.clear();
    rangesLost = false;
    count = 0;
  }

  private void endFrom(int index, AuditOutcome outcome, Map<String, String> details) {
    List<Entry> ended = entries.subList(index, entries.size());
    for (Entry each : ended) {
      each.attempt().end(outcome, with(each.late(), details));
      chars -= each.chars();
    }
    ended.clear();
  }

  private static Map<String, String> with(Map<String, String> some, Map<String, String> more) {
    Map<String, String> all = new TreeMap<>(some);
    all.putAll(more);
    return all;
  }
}
