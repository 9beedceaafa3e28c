package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.TransactionHistory;
import io.halcyon.checker.transactions.TransactionRecorder;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.verify.database.OpenTxn;
import io.halcyon.verify.database.WrongAnswerException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs and records transactions. A single operation is recorded as a transaction of one action.
/// Thread-safe.
///
/// If the transaction checker analyzes the history, a transaction's writes must not depend on its
/// reads, because only the last attempt's writes of an ambiguous transaction are known.
final class TxnLog {
  private final TransactionRecorder recorder;

  /// @param transactionsMax the capacity; recording more transactions throws IllegalStateException
  TxnLog(int transactionsMax) {
    recorder = new TransactionRecorder(transactionsMax);
  }

  TransactionHistory history() {
    return recorder.history();
  }

  /// Runs a transaction, half of the time with the client's retries and otherwise in a single
  /// attempt.
  OperationOutcome run(Client client, Consumer<LoggedTxn> body) {
    return run(client, body, _ -> List.of());
  }

  /// @param ifCommitted derives additional actions to record from the actions of the attempt that
  ///   committed
  OperationOutcome run(
      Client client, Consumer<LoggedTxn> body, Function<List<Action>, List<Action>> ifCommitted) {
    return client.chance(50)
        ? repeated(client, body, ifCommitted)
        : once(client, body, ifCommitted);
  }

  private OperationOutcome repeated(
      Client client, Consumer<LoggedTxn> body, Function<List<Action>, List<Action>> ifCommitted) {
    List<LoggedTxn> attempts = new ArrayList<>();
    TransactionRecorder.Open open = recorder.begin(client.process(), client.nowNanos());
    try {
      List<Action> actions =
          client
              .session()
              .transact(txn -> {
                LoggedTxn logged = new LoggedTxn(txn);
                attempts.add(logged);
                body.accept(logged);
                return logged.actions();
              });
      return committed(client, open, actions, ifCommitted);
    } catch (HalcyonException e) {
      return ended(client, open, writes(attempts), OperationOutcome.ofWrite(e.failure()));
    } catch (RuntimeException e) {
      ended(client, open, writes(attempts), ofCrash(e));
      throw e;
    }
  }

  /// Returns only the last attempt's writes. Any attempt may have taken effect, so no read is
  /// reliable.
  private static List<Action> writes(List<LoggedTxn> attempts) {
    return attempts.isEmpty()
        ? List.of()
        : attempts.getLast().actions().stream().filter(each -> !each.readOnly()).toList();
  }

  /// A transaction that read a corrupt value was rolled back. Any other exception is a bug, and
  /// leaves the outcome unknown.
  private static OperationOutcome ofCrash(RuntimeException e) {
    return e instanceof WrongAnswerException ? OperationOutcome.FAILED : OperationOutcome.AMBIGUOUS;
  }

  private OperationOutcome once(
      Client client, Consumer<LoggedTxn> body, Function<List<Action>, List<Action>> ifCommitted) {
    TransactionRecorder.Open open = recorder.begin(client.process(), client.nowNanos());
    LoggedTxn logged = null;
    boolean committing = false;
    try (OpenTxn txn = client.session().begin()) {
      logged = new LoggedTxn(txn);
      body.accept(logged);
      committing = true;
      txn.commit();
      return committed(client, open, logged.actions(), ifCommitted);
    } catch (HalcyonException e) {
      OperationOutcome outcome =
          committing ? OperationOutcome.ofWrite(e.failure()) : OperationOutcome.FAILED;
      return ended(client, open, logged == null ? List.of() : logged.actions(), outcome);
    } catch (RuntimeException e) {
      ended(client, open, logged == null ? List.of() : logged.actions(), ofCrash(e));
      throw e;
    }
  }

  private static OperationOutcome committed(
      Client client,
      TransactionRecorder.Open open,
      List<Action> actions,
      Function<List<Action>, List<Action>> ifCommitted) {
    note(open, actions);
    note(open, ifCommitted.apply(actions));
    open.committed(client.nowNanos());
    return OperationOutcome.OK;
  }

  private static OperationOutcome ended(
      Client client,
      TransactionRecorder.Open open,
      List<Action> actions,
      OperationOutcome outcome) {
    note(open, actions);
    if (outcome == OperationOutcome.AMBIGUOUS) {
      open.ambiguous();
    } else {
      open.aborted(client.nowNanos());
    }
    return outcome;
  }

  private static void note(TransactionRecorder.Open open, List<Action> actions) {
    actions.forEach(open::add);
  }

  /// Runs a read that is a single operation.
  OperationOutcome read(Client client, Consumer<SingleReads> body) {
    TransactionRecorder.Open open = recorder.begin(client.process(), client.nowNanos());
    SingleReads reads = new SingleReads(client.session());
    try {
      body.accept(reads);
    } catch (HalcyonException e) {
      open.aborted(client.nowNanos());
      return OperationOutcome.FAILED;
    } catch (RuntimeException e) {
      open.aborted(client.nowNanos());
      throw e;
    }
    note(open, reads.actions());
    open.committed(client.nowNanos());
    return OperationOutcome.OK;
  }

  /// Runs an operation that records its own actions. It must record a write before the write can
  /// take effect.
  OperationOutcome tell(Client client, Consumer<List<Action>> operation) {
    TransactionRecorder.Open open = recorder.begin(client.process(), client.nowNanos());
    List<Action> actions = new ArrayList<>();
    try {
      operation.accept(actions);
      return committed(client, open, actions, _ -> List.of());
    } catch (HalcyonException e) {
      return ended(client, open, actions, OperationOutcome.ofWrite(e.failure()));
    } catch (RuntimeException e) {
      ended(client, open, actions, ofCrash(e));
      throw e;
    }
  }

  /// Runs a write that is a single operation.
  ///
  /// @param known the write's action, if it is known before the response
  /// @param write returns the additional actions that the response reveals
  OperationOutcome write(
      Client client, @Nullable Action known, Function<Client, List<Action>> write) {
    TransactionRecorder.Open open = recorder.begin(client.process(), client.nowNanos());
    note(open, known == null ? List.of() : List.of(known));
    List<Action> told;
    try {
      told = write.apply(client);
    } catch (HalcyonException e) {
      return ended(client, open, List.of(), OperationOutcome.ofWrite(e.failure()));
    } catch (RuntimeException e) {
      open.ambiguous();
      throw e;
    }
    note(open, told);
    open.committed(client.nowNanos());
    return OperationOutcome.OK;
  }
}
