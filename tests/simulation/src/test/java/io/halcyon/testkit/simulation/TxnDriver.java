package io.halcyon.testkit.simulation;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.txn.coordinator.Answer;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.Statement;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Verdict;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The session of a program at its router. It issues the commands in order, restarts when
/// necessary, and reports the result to the client.
final class TxnDriver {
  /// The rows that a command of an attempt read, for the oracle.
  ///
  /// @param readAt the snapshot of the command
  record Seen(Statement statement, long readAt, List<Row> rows) {}

  private static final long LEEWAY = HlcTimestamp.packMillis(10);

  private final TxnScene scene;
  private final TxnProgram program;
  private final Coordinator coordinator;
  private final TxnRouting routing;
  private final long bornNanos;
  private final List<Seen> seen = new ArrayList<>();
  private final Map<Key, Value> written = new HashMap<>();
  private Map<Key, Value> atSavepoint = Map.of();
  private final Set<Key> deleted = new HashSet<>();
  private final List<Verdict> learned = new ArrayList<>();
  private final Set<Key> prepared = new LinkedHashSet<>();
  private List<Key> presumed = List.of();
  private Statement.@Nullable Patch patch;
  private final List<TxnLocks.Granted> locks = new ArrayList<>();
  private int locksAtSavepoint;
  private int seenAtSavepoint;
  private long commitNanos;
  private int next;
  private int attempts;
  private boolean committing;
  private boolean waits;
  private long notAfter = Long.MAX_VALUE;
  private @Nullable Check reliedOn;
  private @Nullable Answer end;

  TxnDriver(
      TxnScene scene,
      TxnProgram program,
      Coordinator coordinator,
      TxnRouting routing,
      long bornNanos) {
    this.bornNanos = bornNanos;
    this.scene = scene;
    this.program = program;
    this.coordinator = coordinator;
    this.routing = routing;
  }

  TxnProgram program() {
    return program;
  }

  TxnRouting routing() {
    return routing;
  }

  Coordinator coordinator() {
    return coordinator;
  }

  long bornNanos() {
    return bornNanos;
  }

  List<Seen> seen() {
    return seen;
  }

  /// Returns the locks that this attempt holds and its commit verifies.
  List<TxnLocks.Granted> locks() {
    return locks;
  }

  /// Returns the time of the last commit command.
  long commitNanos() {
    return commitNanos;
  }

  boolean committing() {
    return committing;
  }

  /// Returns the key whose new value is the commit's response, or null if the commit supplies its
  /// own response.
  @Nullable Key answeredKey() {
    return scene.holding() && patch != null ? patch.key() : null;
  }

  Isolation isolation() {
    return program.isolation();
  }

  /// Returns the maximum commit timestamp of the last commit command.
  long notAfter() {
    return notAfter;
  }

  /// Returns the check that the last commit command relied on without having read its key.
  @Nullable Check reliedOn() {
    return reliedOn;
  }

  /// Returns the keys that this attempt has presumed to be absent.
  List<Key> presumed() {
    return presumed;
  }

  /// Returns this attempt's patch, if any.
  Statement.@Nullable Patch patch() {
    return patch;
  }

  /// Returns the keys that this attempt writes or deletes.
  Set<Key> touched() {
    Set<Key> touched = new LinkedHashSet<>(deleted);
    touched.addAll(written.keySet());
    return touched;
  }

  /// Records push results, for a mutation.
  void learn(List<Verdict> verdicts) {
    learned.addAll(verdicts);
  }

  List<Verdict> learned() {
    return learned;
  }

  /// Records prepared keys, for a mutation.
  void prepared(List<Key> keys) {
    prepared.addAll(keys);
  }

  Set<Key> prepared() {
    return prepared;
  }

  /// Returns the final result, or null while the transaction is running.
  @Nullable Answer end() {
    return end;
  }

  /// Records that a command was issued.
  void asks() {
    waits = true;
  }

  /// Returns whether a command is in progress.
  boolean waits() {
    return waits;
  }

  /// Consumes the result of the previous command, if any. Returns the next command, or null at the
  /// end.
  @Nullable Statement next(@Nullable Answer answer) {
    waits = false;
    switch (answer) {
      case null -> {}
      case Answer.Rows rows -> saw(rows.readAt(), rows.rows());
      case Answer.Locked locked -> locked(locked);
      case Answer.Done _, Answer.Refused _ -> {}
      case Answer.MustRestart _
          when (!presumed.isEmpty() || patch != null)
              && coordinator.id().coordinator() % 2 == 0 -> {
        // Roll back as SQL does, which does not retry a request id.
        presumed = List.of();
        patch = null;
        return new Statement.Rollback();
      }
      case Answer.MustRestart _ -> {
        presumed = List.of();
        patch = null;
        attempts++;
        next = 0;
        committing = false;
        seen.clear();
        locks.clear();
        written.clear();
        deleted.clear();
        prepared.clear();
        return new Statement.Restart();
      }
      case Answer.Committed _, Answer.Failed _, Answer.Ambiguous _, Answer.RolledBack _ -> {
        end = answer;
        return null;
      }
    }
    return statement();
  }

  private void locked(Answer.Locked locked) {
    if (!scene.locking()
        || !(program.steps().get(next - 1) instanceof TxnProgram.Step.Say(Statement.Lock lock))) {
      saw(locked.readAt(), locked.rows());
      return;
    }
    for (Row row : locked.rows()) {
      boolean held = row.version().exists() || !lock.existingOnly();
      if (held) {
        locks.add(new TxnLocks.Granted(row, lock.mode(), scene.nowNanos()));
      }
      if (lock.mode() != LockMode.KEY_SHARED) {
        seen.add(
            new Seen(held ? lock : new Statement.Get(lock.keys()), locked.readAt(), List.of(row)));
      }
    }
  }

  /// Releases the locks taken since the savepoint. Their rows count as plain reads from now on.
  private void unlock() {
    locks.subList(locksAtSavepoint, locks.size()).clear();
    seen.subList(seenAtSavepoint, seen.size())
        .replaceAll(each ->
            each.statement() instanceof Statement.Lock lock
                ? new Seen(new Statement.Get(lock.keys()), each.readAt(), each.rows())
                : each);
  }

  private void saw(long readAt, List<Row> rows) {
    if (program.steps().get(next - 1) instanceof TxnProgram.Step.Say say) {
      // The oracle does not check reads of the transaction's own writes.
      List<Row> others =
          rows.stream()
              .filter(row -> !written.containsKey(row.key()) && !deleted.contains(row.key()))
              .toList();
      seen.add(new Seen(say.statement(), readAt, others));
    }
  }

  private Statement statement() {
    while (next < program.steps().size()) {
      int step = next;
      next++;
      switch (program.steps().get(step)) {
        case TxnProgram.Step.Say say -> {
          track(say.statement());
          return say.statement();
        }
        case TxnProgram.Step.Write write -> {
          Value value = program.value(coordinator.id(), step);
          written.put(write.key(), value);
          deleted.remove(write.key());
          return new Statement.Put(write.key(), value);
        }
        case TxnProgram.Step.Update(Key key) -> {
          Value value = program.keyKeepingValue(coordinator.id(), step);
          written.put(key, value);
          return new Statement.Put(key, value, false, true);
        }
        case TxnProgram.Step.Presume presume -> {
          if (attempts == 0) {
            presumed = presume.keys();
            return new Statement.Presume(presumed);
          }
        }
        case TxnProgram.Step.Patch(Key key) -> {
          if (attempts == 0) {
            Value value = program.value(coordinator.id(), step);
            written.put(key, value);
            patch = new Statement.Patch(key, value);
            return patch;
          }
        }
        case TxnProgram.Step.Apply _ ->
            throw new IllegalStateException("a single operation needs no coordinator");
        case TxnProgram.Step.OnlyIfEven _ -> {
          if (rowsThatExist() % 2 != 0) {
            next = program.steps().size();
          }
        }
      }
    }
    committing = true;
    commitNanos = scene.nowNanos();
    boolean remember = !scene.weak(TxnWeakening.FORGET_REFUSED_REQUEST);
    long snapshot = seen.stream().mapToLong(Seen::readAt).max().orElse(0);
    int hash = program.request().hashCode();
    // In a quarter of the programs, the first attempt must commit shortly after its snapshot. Some
    // others rely on a key that is known to be unchanged for as long.
    boolean bound = attempts == 0 && snapshot > 0 && hash % 4 == 0;
    notAfter = bound ? snapshot + LEEWAY : Long.MAX_VALUE;
    Key key = TxnScene.KEYS.get((hash >>> 3) % TxnScene.KEYS.size());
    boolean relies = snapshot > 0 && (hash & 7) == 1 && !touched().contains(key);
    reliedOn = relies ? new Check(Span.point(key), snapshot + LEEWAY) : null;
    return new Statement.Commit(
        report(), remember, notAfter, reliedOn == null ? List.of() : List.of(reliedOn));
  }

  private void track(Statement statement) {
    switch (statement) {
      case Statement.Put put -> {
        written.remove(put.key());
        deleted.add(put.key());
      }
      case Statement.Savepoint _ -> {
        atSavepoint = Map.copyOf(written);
        locksAtSavepoint = locks.size();
        seenAtSavepoint = seen.size();
      }
      case Statement.RollbackTo back -> {
        if (back.unlocks()) {
          unlock();
        }
        written.clear();
        written.putAll(atSavepoint);
      }
      case Statement.Get _,
          Statement.Scan _,
          Statement.Ranges _,
          Statement.Lock _,
          Statement.Presume _,
          Statement.Prefetch _,
          Statement.EndPrefetch _,
          Statement.Patch _,
          Statement.NewSnapshot _,
          Statement.SwapSnapshot _,
          Statement.Advance _,
          Statement.ReleaseSavepoint _,
          Statement.Commit _,
          Statement.Rollback _,
          Statement.Restart _ -> {}
    }
  }

  private long rowsThatExist() {
    return seen.stream()
        .flatMap(each -> each.rows().stream())
        .filter(row -> row.version().exists())
        .count();
  }

  /// Returns the client's response, which lists all rows read. It is the same from any router.
  private Value report() {
    StringBuilder text = new StringBuilder();
    for (Seen each : seen) {
      for (Row row : each.rows()) {
        Value value = row.version().value();
        text.append(row.key())
            .append('=')
            .append(value == null ? "-" : new String(value.bytes(), StandardCharsets.UTF_8))
            .append(' ');
      }
    }
    return new Value(text.toString().getBytes(StandardCharsets.UTF_8), 0);
  }

  @Override
  public String toString() {
    return program
        + " at step "
        + next
        + (committing ? ", committing" : "")
        + " as "
        + coordinator.id()
        + " restarts "
        + coordinator.restarts();
  }
}
