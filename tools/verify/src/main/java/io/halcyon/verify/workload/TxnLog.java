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

/// Runs transactions, and single operations as transactions of one action, and records them.
/// Thread-safe.
///
/// What a transaction writes must not depend on what it reads where the transaction checker judges
/// it: of one that is ambiguous only the last attempt's writes are known.
final class TxnLog {
  private final TransactionRecorder recorder;

  /// @param transactionsMax how many it holds; more are refused by an IllegalStateException
  TxnLog(int transactionsMax) {
    recorder = new TransactionRecorder(transactionsMax);
  }

  TransactionHistory history() {
    return recorder.history();
  }

  /// Runs a transaction, one time in two with the client's retries and else in a single attempt.
  OperationOutcome run(Client client, Consumer<LoggedTxn> body) {
    return run(client, body, _ -> List.of());
  }

  /// @param ifCommitted what is noted in addition, once it has committed, of the actions of the
  ///   attempt that did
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

  /// Which of the attempts may have taken effect is not known, so no read can be relied upon.
  private static List<Action> writes(List<LoggedTxn> attempts) {
    return attempts.isEmpty()
        ? List.of()
        : attempts.getLast().actions().stream().filter(each -> !each.readOnly()).toList();
  }

  /// A transaction in which a damaged value was read was rolled back. Of other exceptions, which
  /// are bugs, nothing can be said.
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

  /// Makes a read that is a single operation.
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

  /// Makes an operation that says itself what it does, a write at the latest before it may take
  /// effect.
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

  /// Makes a write that is a single operation.
  ///
  /// @param known what it does, as far as that is known before its answer
  /// @param write returns what the answer tells in addition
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
