package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks for the causal reverse anomaly. Comments are only added, each as a write-once register or
/// a list element. If one comment was acknowledged before another began, a transaction that reads
/// both keys and sees the later comment must see the earlier one, even in a stale read.
/// Serializable systems that are not strict may violate this without breaking their own guarantees.
public record CausalReverseCheck() implements WorkloadCheck {
  private record Comment(Transaction writer, String key, long value) {}

  @Override
  public WorkloadVerdict check(TransactionHistory history) {
    ViolationCollector violations = new ViolationCollector("causal reverse");
    violations.figure("reads", 0);
    Map<String, List<Comment>> comments = new HashMap<>();
    for (Transaction transaction : history.transactions()) {
      for (Action action : transaction.actions()) {
        Comment comment = comment(transaction, action);
        if (comment != null && transaction.outcome() != ClientOutcome.ABORTED) {
          comments.computeIfAbsent(comment.key(), _ -> new ArrayList<>()).add(comment);
        }
      }
    }
    comments
        .values()
        .forEach(each ->
            each.sort(Comparator.comparingLong(comment -> comment.writer().completedNanos())));
    for (Transaction transaction : history.transactions()) {
      if (transaction.outcome() == ClientOutcome.COMMITTED) {
        check(transaction, comments, violations);
      }
    }
    return violations.verdict();
  }

  private static @Nullable Comment comment(Transaction writer, Action action) {
    return switch (action) {
      case Action.Append append -> new Comment(writer, append.key(), append.element());
      case Action.Write write -> new Comment(writer, write.key(), write.value());
      case Action.ReadList _, Action.Read _ -> null;
    };
  }

  private static void check(
      Transaction reader, Map<String, List<Comment>> comments, ViolationCollector violations) {
    Comment latestSeen = null;
    Comment firstMissed = null;
    for (Action action : reader.actions()) {
      if (!action.readOnly()) {
        continue;
      }
      violations.count("reads");
      for (Comment comment : comments.getOrDefault(action.key(), List.of())) {
        if (sees(action, comment)) {
          boolean later =
              latestSeen == null
                  || comment.writer().invokedNanos() > latestSeen.writer().invokedNanos();
          latestSeen = later ? comment : latestSeen;
        } else if (firstMissed == null
            || comment.writer().completedNanos() < firstMissed.writer().completedNanos()) {
          firstMissed = comment;
        }
      }
    }
    if (latestSeen != null
        && firstMissed != null
        && firstMissed.writer().precedes(latestSeen.writer())) {
      violations.add(
          "%s saw %s = %d of %s, but not %s = %d of %s, which had been answered before that began"
              .formatted(
                  reader.name(),
                  latestSeen.key(),
                  latestSeen.value(),
                  latestSeen.writer().name(),
                  firstMissed.key(),
                  firstMissed.value(),
                  firstMissed.writer().name()),
          firstMissed.writer(),
          latestSeen.writer(),
          reader);
    }
  }

  private static boolean sees(Action action, Comment comment) {
    return switch (action) {
      case Action.ReadList read -> read.elements().contains(comment.value());
      case Action.Read read -> read.value() != null && read.value() == comment.value();
      case Action.Append _, Action.Write _ -> false;
    };
  }
}
