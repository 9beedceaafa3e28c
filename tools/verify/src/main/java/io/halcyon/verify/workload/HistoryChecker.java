package io.halcyon.verify.workload;

import io.halcyon.checker.linearizability.LinearizabilityChecker;
import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.IsolationModel;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionChecker;
import io.halcyon.checker.transactions.TransactionHistory;
import io.halcyon.checker.workloads.BankCheck;
import io.halcyon.checker.workloads.CausalReverseCheck;
import io.halcyon.checker.workloads.EmptyListCheck;
import io.halcyon.checker.workloads.FencingCheck;
import io.halcyon.checker.workloads.LongForkCheck;
import io.halcyon.checker.workloads.MonotonicCheck;
import io.halcyon.checker.workloads.QueueCheck;
import io.halcyon.checker.workloads.RunningBalanceCheck;
import io.halcyon.checker.workloads.SequenceCheck;
import io.halcyon.checker.workloads.SetCheck;
import io.halcyon.checker.workloads.StreamCheck;
import io.halcyon.checker.workloads.SubscriberCheck;
import io.halcyon.checker.workloads.WorkloadCheck;
import io.halcyon.checker.workloads.WorkloadVerdict;
import io.halcyon.checker.workloads.WriteSkewCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Checks a workload's history. The result depends on the history alone, so a history file can be
/// checked again.
public final class HistoryChecker {
  private final long memoryBytesMax;

  /// @param memoryBytesMax the memory limit of one search
  public HistoryChecker(long memoryBytesMax) {
    this.memoryBytesMax = memoryBytesMax;
  }

  /// @throws IllegalArgumentException if the history is not of this workload
  public List<Finding> check(WorkloadKind kind, WorkloadHistory history) {
    return switch (history) {
      case WorkloadHistory.Calls calls -> {
        if (!kind.recordsCalls()) {
          throw new IllegalArgumentException(kind.title() + " records transactions, not calls");
        }
        yield List.of(
            new Finding.Linearizability(
                calls.history(),
                new LinearizabilityChecker(memoryBytesMax).check(calls.history())));
      }
      case WorkloadHistory.Transactions transactions -> check(kind, transactions.history());
    };
  }

  private static List<Finding> check(WorkloadKind kind, TransactionHistory history) {
    return switch (kind) {
      case BANK, SQL_BANK -> List.of(promise(history, bank(history)));
      case LIST_APPEND, SQL_LIST_APPEND, JOBS, SCANS, PINNED -> List.of(isolation(history));
      case REGISTER, SQL_REGISTER ->
          throw new IllegalArgumentException(kind.title() + " records calls, not transactions");
      case LONG_FORK, SQL_LONG_FORK ->
          List.of(promise(history, new LongForkCheck()), isolation(history));
      case WRITE_SKEW, SQL_WRITE_SKEW ->
          List.of(
              promise(history, new WriteSkewCheck(WriteSkewWorkload::pairOf)), isolation(history));
      case MONOTONIC, SQL_MONOTONIC, BULK, STALE_READS, CACHED -> List.of(monotonic(history));
      case SETS, SQL_SETS -> List.of(sets(history));
      case CAUSAL_REVERSE, SQL_CAUSAL_REVERSE ->
          List.of(promise(history, new CausalReverseCheck()), isolation(history));
      case QUEUE ->
          List.of(promise(history, new QueueCheck(QueueWorkload.QUEUE, QueueWorkload.TAKEN, true)));
      case SEQUENCE -> List.of(promise(history, new SequenceCheck(SequenceWorkload.GIVEN, true)));
      case LEDGER -> List.of(ledger(history));
      case FEED, SQL_FEED -> List.of(promise(history, new EmptyListCheck(FeedWorkload.WRONG)));
      case SUBSCRIPTION -> List.of(promise(history, new SubscriberCheck()));
      case FENCING -> List.of(promise(history, new FencingCheck()));
      case STREAMS -> List.of(promise(history, new StreamCheck(StreamsWorkload.WITNESS_SOURCE)));
      case BOOKINGS -> List.of(promise(history, new EmptyListCheck(BookingsWorkload.WRONG)));
      case CONSTRAINTS, TRIGGERS ->
          List.of(promise(history, new EmptyListCheck(ConstraintsWorkload.WRONG)));
    };
  }

  private static Finding promise(TransactionHistory history, WorkloadCheck check) {
    return new Finding.WorkloadInvariant(history, check.check(history));
  }

  private static Finding isolation(TransactionHistory history) {
    return new Finding.Isolation(
        history, new TransactionChecker().check(history, IsolationModel.STRICT_SERIALIZABLE));
  }

  /// The transaction with the most writes has set up the accounts; no transfer writes as many.
  private static BankCheck bank(TransactionHistory history) {
    Map<String, Long> balances = new HashMap<>();
    for (Transaction transaction : history.transactions()) {
      Map<String, Long> written = new HashMap<>();
      for (Action action : transaction.actions()) {
        if (action instanceof Action.Write write) {
          written.put(write.key(), write.value());
        }
      }
      balances = written.size() > balances.size() ? written : balances;
    }
    if (balances.isEmpty()) {
      throw new IllegalArgumentException("no transaction sets up the accounts");
    }
    long total = balances.values().stream().mapToLong(Long::longValue).sum();
    return new BankCheck(balances.keySet(), total);
  }

  private static Finding monotonic(TransactionHistory history) {
    List<WorkloadVerdict> verdicts = new ArrayList<>();
    verdicts.add(new MonotonicCheck().check(history));
    for (String counter : MonotonicWorkload.COUNTERS) {
      verdicts.add(new SequenceCheck(MonotonicWorkload.givenOut(counter), true).check(history));
    }
    return new Finding.WorkloadInvariant(history, merged(WorkloadKind.MONOTONIC, verdicts));
  }

  private static Finding ledger(TransactionHistory history) {
    List<WorkloadVerdict> verdicts =
        List.of(
            new RunningBalanceCheck(LedgerWorkload.BALANCES).check(history),
            new SetCheck(LedgerWorkload.DEPOSITS, true).check(history));
    return new Finding.WorkloadInvariant(history, merged(WorkloadKind.LEDGER, verdicts));
  }

  /// Splits the history by set, so that each check scans only its own transactions.
  private static Finding sets(TransactionHistory history) {
    Map<String, List<Transaction>> bySet = new LinkedHashMap<>();
    for (Transaction transaction : history.transactions()) {
      Set<String> sets = new TreeSet<>();
      transaction.actions().forEach(action -> sets.add(action.key()));
      sets.forEach(set -> bySet.computeIfAbsent(set, _ -> new ArrayList<>()).add(transaction));
    }
    List<WorkloadVerdict> verdicts = new ArrayList<>();
    bySet.forEach(
        (set, own) -> verdicts.add(new SetCheck(set, true).check(new TransactionHistory(own))));
    return new Finding.WorkloadInvariant(history, merged(WorkloadKind.SETS, verdicts));
  }

  private static WorkloadVerdict merged(WorkloadKind kind, List<WorkloadVerdict> verdicts) {
    List<WorkloadVerdict.Problem> problems = new ArrayList<>();
    Map<String, Long> figures = new LinkedHashMap<>();
    long count = 0;
    for (WorkloadVerdict verdict : verdicts) {
      count += verdict.problemCount();
      for (WorkloadVerdict.Problem problem : verdict.problems()) {
        if (problems.size() < WorkloadVerdict.EXAMPLES_MAX) {
          problems.add(problem);
        }
      }
      verdict.figures().forEach((name, value) -> figures.merge(name, value, Long::sum));
    }
    return new WorkloadVerdict(kind.title(), problems, count, figures);
  }
}
