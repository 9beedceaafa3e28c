package io.halcyon.simulation;

import static io.halcyon.simulation.TxnOracle.check;

import io.halcyon.core.id.RequestId;
import io.halcyon.simulation.TxnProgram.Step;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.record.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Transactions that read a ledger and append an entry with a number from a sequence. A later
/// attempt keeps its number by the rule of a SQL session: only if it has read no greater one. The
/// numbers must then increase in commit order.
final class TxnLedger {
  private final TxnSimulationContext context;
  private final Map<TxnDriver, Long> drawn = new HashMap<>();
  private final Map<Value, Long> entries = new HashMap<>();
  private final NavigableMap<Long, Long> byCommitTimestamp = new TreeMap<>();
  private long sequence;

  TxnLedger(TxnSimulationContext context) {
    this.context = context;
  }

  static TxnProgram program(RequestId request, RandomGenerator random) {
    return new TxnProgram(
        request,
        TxnProgram.any(random),
        Isolation.SERIALIZABLE,
        List.of(TxnProgram.get(TxnSimulationContext.KEYS), new Step.Write(TxnProgram.any(random))));
  }

  /// Gives a number to the entry that an attempt writes.
  void onWrite(TxnDriver driver, Value entry) {
    long newest =
        driver.seen().stream()
            .flatMap(seen -> seen.rows().stream())
            .mapToLong(row -> entries.getOrDefault(row.version().value(), 0L))
            .max()
            .orElse(0);
    Long earlier = drawn.get(driver);
    if (earlier != null
        && (earlier > newest || context.hasMutation(TxnMutation.RETRY_KEEPS_SEQUENCE_VALUE))) {
      entries.put(entry, earlier);
    } else {
      sequence++;
      drawn.put(driver, sequence);
      entries.put(entry, sequence);
    }
  }

  void onCommit(TxnDriver driver, long at) {
    Long number = drawn.get(driver);
    if (number == null || driver.program().isProbe()) {
      return;
    }
    byCommitTimestamp.put(at, number);
    Map.Entry<Long, Long> before = byCommitTimestamp.lowerEntry(at);
    Map.Entry<Long, Long> after = byCommitTimestamp.higherEntry(at);
    check(
        (before == null || before.getValue() < number)
            && (after == null || after.getValue() > number),
        "entry " + number + " has committed between " + before + " and " + after,
        driver);
  }
}
