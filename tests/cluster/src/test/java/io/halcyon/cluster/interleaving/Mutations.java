package io.halcyon.cluster.interleaving;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.replay.ReplayLog;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.RowLocks.InsertLock;
import io.halcyon.sql.value.Batch;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Plants all [Mutant]s, of which a run enables at most one. It also counts deadlocks, because a
/// retry hides them from the client.
public final class Mutations {
  private static final String REPLAY_CLIENT = "sql.session.ReplayClient";
  private static final ThreadLocal<String> LAST_TAG = ThreadLocal.withInitial(() -> "");
  private static volatile Mutations current = new Mutations(null);

  private final @Nullable Mutant mutant;

  // By the statements' `ReplayClient`s: how many rows the client has received, and how many a
  // replay has repeated.
  private final IdentityHashMap<Object, Integer> received = new IdentityHashMap<>();
  private final IdentityHashMap<Object, Integer> repeated = new IdentityHashMap<>();
  private int deadlocks;

  private Mutations(@Nullable Mutant mutant) {
    this.mutant = mutant;
  }

  static Mutations enable(@Nullable Mutant mutant) {
    current = new Mutations(mutant);
    return current;
  }

  int deadlocks() {
    return deadlocks;
  }

  static List<Site> sites() {
    return List.of(
        instead(
            Mutant.REPLAY_NOT_COMPARED,
            "sql.session.ResultChecksum",
            "value",
            code -> code.lconst_0().lreturn()),
        instead(
            Mutant.RETRY_KEEPS_SEQUENCE_VALUE,
            "sql.engine.transaction.InputOrder",
            "onStale",
            CodeBuilder::return_),
        Site.in(
            "sql.session.TransactionReplay",
            "record",
            (code, element) -> {
              if (element instanceof InvokeInstruction call && call.name().equalsString("append")) {
                Site.call(code.aload(code.parameterSlot(2)), Mutations.class, "append");
              } else {
                code.with(element);
              }
            }),
        replacingResult("rows", 1),
        replacingResult("done", 0),
        Site.in(
            "router.txn.TxnFailures",
            "of",
            (code, element) -> {
              if (element instanceof ReturnInstruction) {
                Site.call(code, Mutations.class, "failure");
              }
              code.with(element);
            }),
        Site.in(
            "sql.table.dml.UniqueKeyLookup",
            "entries",
            (code, element) -> {
              code.with(element);
              if (element instanceof FieldInstruction field
                  && field.name().equalsString("ABSENT")) {
                Site.call(code, Mutations.class, "lockOfEntries");
              }
            }));
  }

  private static Site instead(
      Mutant mutant, String type, String method, Consumer<CodeBuilder> body) {
    return Site.atStartOf(
        type,
        method,
        code ->
            Site.call(code.ldc(mutant.name()), Mutations.class, "isEnabled").ifThen(body::accept));
  }

  /// Passes a parameter of a method of `ReplayClient` through the method of that name here.
  private static Site replacingResult(String method, int parameter) {
    return Site.atStartOf(
        REPLAY_CLIENT,
        method,
        code -> {
          code.aload(0)
              .dup()
              .getfield(
                  ClassDesc.of("io.halcyon." + REPLAY_CLIENT),
                  "client",
                  ClassDesc.of(Client.class.getName()))
              .aload(code.parameterSlot(parameter));
          Site.call(code, Mutations.class, method).astore(code.parameterSlot(parameter));
        });
  }

  public static boolean isEnabled(String name) {
    return current.mutant == Mutant.valueOf(name);
  }

  public static <S> void append(ReplayLog<S> log, S step, long checksum, @Nullable SqlError error) {
    boolean omitted =
        error == null
            ? current.mutant == Mutant.EMPTY_RESULT_NOT_RECORDED
                && LAST_TAG.get().equals("SELECT 0")
            : current.mutant == Mutant.FAILED_STATEMENT_NOT_REPLAYED;
    if (!omitted) {
      log.append(step, checksum);
    }
  }

  /// @param client null in the replay of a statement that has ended
  public static Batch rows(Object statement, @Nullable Client client, Batch rows) {
    Integer limit = current.received.get(statement);
    if (client != null || limit == null) {
      return rows;
    }
    int before = current.repeated.merge(statement, rows.size(), Integer::sum) - rows.size();
    return rows.between(0, Math.clamp((long) limit - before, 0, rows.size()));
  }

  /// @param client as in [#rows]
  public static String done(Object statement, @Nullable Client client, String tag) {
    LAST_TAG.set(tag);
    if (current.mutant != Mutant.END_OF_SCAN_NOT_RECORDED || !tag.matches("SELECT [1-9]\\d*")) {
      return tag;
    }
    int rows = Integer.parseInt(tag.substring("SELECT ".length()));
    if (client != null) {
      current.received.put(statement, rows);
    }
    current.repeated.remove(statement);
    return "SELECT " + Math.min(rows, current.received.getOrDefault(statement, rows));
  }

  public static Failure failure(Failure failure) {
    if (failure instanceof Failure.MustRestart(TxnConflict conflict)
        && conflict.cause() == TxnConflict.Cause.DEADLOCK) {
      current.deadlocks++;
    }
    return failure instanceof Failure.Ambiguous
            && current.mutant == Mutant.AMBIGUOUS_COMMIT_REPLAYED
        ? new Failure.MustRestart(
            new TxnConflict(TxnConflict.Cause.ABORTED_BY_OTHER, "", new byte[0], 0, ""))
        : failure;
  }

  public static InsertLock lockOfEntries(InsertLock lock) {
    return current.mutant == Mutant.UPSERT_LOCKS_ENTRY_FIRST ? InsertLock.ALL : lock;
  }
}
