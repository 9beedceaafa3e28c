package io.halcyon.simulation;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.PushResult;
import io.halcyon.txn.participant.Request.Check;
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
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The session of a program at its router. It issues the commands in order, restarts when
/// necessary, and reports the result to the client.
final class TxnDriver {
  /// The rows that a command of an attempt read, for the oracle.
  ///
  /// @param readAt the snapshot of the command
  record Seen(TxnCommand command, long readAt, List<Row> rows) {}

  private static final long LEEWAY = HlcTimestamp.packMillis(10);

  private final TxnSimulationContext context;
  private final TxnProgram program;
  private final Coordinator coordinator;
  private final TxnRouting routing;
  private final long bornNanos;
  private final LongSupplier routerHlc;
  private final List<Seen> seen = new ArrayList<>();
  private final Map<Key, Value> written = new HashMap<>();
  private Map<Key, Value> atSavepoint = Map.of();
  private final Set<Key> deleted = new HashSet<>();
  private final List<PushResult> learned = new ArrayList<>();
  private final Set<Key> prepared = new LinkedHashSet<>();
  private List<Key> presumed = List.of();
  private final Set<Key> inserted = new LinkedHashSet<>();
  // For each key that the last lock command has returned, whether it exists.
  private final Map<Key, Boolean> found = new HashMap<>();
  private TxnCommand.@Nullable Patch patch;
  private final List<TxnLocks.Granted> locks = new ArrayList<>();
  private int locksAtSavepoint;
  private int seenAtSavepoint;
  private long commitNanos;
  private int next;
  private int attempts;
  private boolean committing;
  private boolean inProgress;
  private long notBefore;
  private long notAfter = Long.MAX_VALUE;
  private @Nullable Check reliedOn;
  private @Nullable TxnResult end;

  TxnDriver(
      TxnSimulationContext context,
      TxnProgram program,
      Coordinator coordinator,
      TxnRouting routing,
      long bornNanos,
      LongSupplier routerHlc) {
    this.routerHlc = routerHlc;
    this.bornNanos = bornNanos;
    this.context = context;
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

  /// Returns whether the last command has asked to check the reads, as before an error.
  boolean checksReads() {
    return !committing
        && next > 0
        && program.steps().get(next - 1) instanceof TxnProgram.Step.Say(TxnCommand.CheckReads _);
  }

  /// Returns whether the last command is a {@link TxnCommand.LockFirst}.
  boolean locksFirst() {
    return !committing
        && next > 0
        && program.steps().get(next - 1) instanceof TxnProgram.Step.Say(TxnCommand.LockFirst _);
  }

  /// Returns the key whose new value is the commit's response, or null if the commit supplies its
  /// own response.
  @Nullable Key answeredKey() {
    return context.holding() && patch != null ? patch.key() : null;
  }

  Isolation isolation() {
    return program.isolation();
  }

  /// Returns the minimum commit timestamp of the last commit command.
  long notBefore() {
    return notBefore;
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

  /// Returns the keys that this attempt has written because their locks found them absent.
  Set<Key> inserted() {
    return inserted;
  }

  /// Returns this attempt's patch, if any.
  TxnCommand.@Nullable Patch patch() {
    return patch;
  }

  /// Returns the keys that this attempt writes or deletes.
  Set<Key> touched() {
    Set<Key> touched = new LinkedHashSet<>(deleted);
    touched.addAll(written.keySet());
    return touched;
  }

  /// Records push results, for a mutation.
  void learn(List<PushResult> verdicts) {
    learned.addAll(verdicts);
  }

  List<PushResult> learned() {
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
  @Nullable TxnResult end() {
    return end;
  }

  /// Records that a command was issued.
  void commandIssued() {
    inProgress = true;
  }

  /// Returns whether a command is in progress.
  boolean inProgress() {
    return inProgress;
  }

  /// Consumes the result of the previous command, if any. Returns the next command, or null at the
  /// end.
  @Nullable TxnCommand next(@Nullable TxnResult result) {
    inProgress = false;
    switch (result) {
      case null -> {}
      case TxnResult.Rows rows -> saw(rows.readAt(), rows.rows());
      case TxnResult.Locked locked -> locked(locked);
      case TxnResult.Done _ when checksReads() -> context.oracle().history().checkedReads(this);
      case TxnResult.Done _, TxnResult.Refused _ -> {}
      case TxnResult.MustRestart _ when program.isProbe() -> {
        end = result;
        return null;
      }
      case TxnResult.MustRestart _
          when (!presumed.isEmpty() || patch != null)
              && coordinator.id().coordinator() % 2 == 0 -> {
        // Roll back as SQL does, which does not retry a request id.
        presumed = List.of();
        patch = null;
        return new TxnCommand.Rollback();
      }
      case TxnResult.MustRestart _ -> {
        presumed = List.of();
        patch = null;
        attempts++;
        next = 0;
        committing = false;
        seen.clear();
        locks.clear();
        written.clear();
        deleted.clear();
        inserted.clear();
        prepared.clear();
        return new TxnCommand.Restart();
      }
      case TxnResult.Committed _,
          TxnResult.Failed _,
          TxnResult.Ambiguous _,
          TxnResult.RolledBack _ -> {
        end = result;
        return null;
      }
    }
    return command();
  }

  private void locked(TxnResult.Locked locked) {
    if (!context.locking()
        || !(program.steps().get(next - 1) instanceof TxnProgram.Step.Say(TxnCommand.Lock lock))) {
      saw(locked.readAt(), locked.rows());
      return;
    }
    for (Row row : locked.rows()) {
      found.put(row.key(), row.version().exists());
      boolean held = isVerified(lock, row);
      if (held) {
        locks.add(new TxnLocks.Granted(row, lock.mode(), context.nowNanos()));
      }
      if (lock.mode() != LockMode.KEY_SHARED
          && !touched().contains(row.key())
          && !isBesideTheSnapshot(lock, locked, row)) {
        seen.add(
            new Seen(held ? lock : new TxnCommand.Get(lock.keys()), locked.readAt(), List.of(row)));
      }
    }
  }

  /// Returns whether the session may rely on a row's lock. With a fixed snapshot, the lock of a new
  /// key only makes other inserters wait.
  private boolean isVerified(TxnCommand.Lock lock, Row row) {
    boolean exists = row.version().exists();
    boolean latest = isolation() == Isolation.READ_COMMITTED;
    return (latest || !inserted.contains(row.key()))
        && switch (lock.purpose()) {
          case KEYS -> true;
          case ROWS, REMOVAL -> exists;
          case INSERT ->
              latest
                  || (exists
                      && isolation() == Isolation.SERIALIZABLE
                      && !touched().contains(row.key()));
          // A key that the attempt has deleted is answered from its writes, without a new lock.
          case INSERT_IF_ABSENT -> latest && !exists && !touched().contains(row.key());
        };
  }

  /// Returns whether a row is newer than the snapshot, as it may be if an insert finds a duplicate.
  private boolean isBesideTheSnapshot(TxnCommand.Lock lock, TxnResult.Locked locked, Row row) {
    return isolation() == Isolation.SNAPSHOT
        && lock.purpose().inserts()
        && row.version().timestamp() > locked.readAt()
        && locked.rows().stream().anyMatch(each -> each.version().exists());
  }

  /// Releases the locks taken since the savepoint. Their rows count as plain reads from now on.
  private void unlock() {
    locks.subList(locksAtSavepoint, locks.size()).clear();
    seen.subList(seenAtSavepoint, seen.size())
        .replaceAll(each ->
            each.command() instanceof TxnCommand.Lock lock
                ? new Seen(new TxnCommand.Get(lock.keys()), each.readAt(), each.rows())
                : each);
  }

  private void saw(long readAt, List<Row> rows) {
    if (program.steps().get(next - 1) instanceof TxnProgram.Step.Say say) {
      // The oracle does not check reads of the transaction's own writes.
      List<Row> others =
          rows.stream()
              .filter(row -> !written.containsKey(row.key()) && !deleted.contains(row.key()))
              .toList();
      seen.add(new Seen(say.command(), readAt, others));
    }
  }

  private TxnCommand command() {
    while (next < program.steps().size()) {
      int step = next;
      next++;
      TxnProgram.Step taken = program.steps().get(step);
      if (taken instanceof TxnProgram.Step.IfFound(Key key, TxnProgram.Step then)
          && found.getOrDefault(key, false)) {
        taken = then;
      }
      switch (taken) {
        case TxnProgram.Step.IfFound _ -> {}
        case TxnProgram.Step.Insert(Key key) -> {
          if (!found.getOrDefault(key, true)) {
            if (!touched().contains(key)) {
              inserted.add(key);
            }
            return write(key, step);
          }
        }
        case TxnProgram.Step.Say say -> {
          track(say.command());
          return say.command();
        }
        case TxnProgram.Step.Write write -> {
          return write(write.key(), step);
        }
        case TxnProgram.Step.Update(Key key) -> {
          Value value = program.keyKeepingValue(coordinator.id(), step);
          written.put(key, value);
          return new TxnCommand.Put(key, value, false, true);
        }
        case TxnProgram.Step.Presume presume -> {
          if (attempts == 0) {
            presumed = presume.keys();
            return new TxnCommand.AssumeAbsent(presumed);
          }
        }
        case TxnProgram.Step.Patch(Key key) -> {
          if (attempts == 0) {
            Value value = program.value(coordinator.id(), step);
            written.put(key, value);
            patch = new TxnCommand.Patch(key, value);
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
    commitNanos = context.nowNanos();
    boolean remember = !context.hasMutation(TxnMutation.FORGET_REFUSED_REQUEST);
    if (program.isProbe()) {
      return new TxnCommand.Commit(report(), remember);
    }
    long snapshot = seen.stream().mapToLong(Seen::readAt).max().orElse(0);
    int hash = program.request().hashCode();
    // In a quarter of the programs, the first attempt must commit shortly after its snapshot. Some
    // others rely on a key that is known to be unchanged for as long.
    boolean bound = attempts == 0 && snapshot > 0 && hash % 4 == 0;
    notAfter = bound ? snapshot + LEEWAY : Long.MAX_VALUE;
    Key key = TxnSimulationContext.KEYS.get((hash >>> 3) % TxnSimulationContext.KEYS.size());
    boolean relies = snapshot > 0 && (hash & 7) == 1 && !touched().contains(key);
    reliedOn = relies ? new Check(Span.point(key), snapshot + LEEWAY) : null;
    // Some programs commit after all that their router has seen, as those with clock readings do.
    notBefore = context.lockingKeys() && (hash & 2) != 0 ? routerHlc.getAsLong() + 1 : 0;
    return new TxnCommand.Commit(
        report(),
        remember,
        context.hasMutation(TxnMutation.COMMIT_TOO_EARLY) ? 0 : notBefore,
        notAfter,
        reliedOn == null ? List.of() : List.of(reliedOn));
  }

  private TxnCommand write(Key key, int step) {
    Value value = program.value(coordinator.id(), step);
    written.put(key, value);
    deleted.remove(key);
    return new TxnCommand.Put(key, value);
  }

  private void track(TxnCommand command) {
    switch (command) {
      case TxnCommand.Lock _ -> found.clear();
      case TxnCommand.Put put -> {
        written.remove(put.key());
        deleted.add(put.key());
      }
      case TxnCommand.Savepoint _ -> {
        atSavepoint = Map.copyOf(written);
        locksAtSavepoint = locks.size();
        seenAtSavepoint = seen.size();
      }
      case TxnCommand.RollbackTo back -> {
        if (back.unlocks()) {
          unlock();
        }
        written.clear();
        written.putAll(atSavepoint);
        found.clear();
      }
      case TxnCommand.Get _,
          TxnCommand.Scan _,
          TxnCommand.Ranges _,
          TxnCommand.AssumeAbsent _,
          TxnCommand.LockFirst _,
          TxnCommand.Prefetch _,
          TxnCommand.EndPrefetch _,
          TxnCommand.LockRemoved _,
          TxnCommand.Patch _,
          TxnCommand.NewSnapshot _,
          TxnCommand.SwapSnapshot _,
          TxnCommand.EndSnapshot _,
          TxnCommand.KeepAlive _,
          TxnCommand.Advance _,
          TxnCommand.CheckReads _,
          TxnCommand.VerifyLocks _,
          TxnCommand.ReleaseSavepoint _,
          TxnCommand.Commit _,
          TxnCommand.Rollback _,
          TxnCommand.Restart _ -> {}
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
    String text = text(seen.stream().flatMap(each -> each.rows().stream()).toList());
    return new Value(text.getBytes(StandardCharsets.UTF_8), 0);
  }

  /// Returns the keys and values of rows.
  private static String text(List<Row> rows) {
    StringBuilder text = new StringBuilder();
    for (Row row : rows) {
      Value value = row.version().value();
      text.append(row.key())
          .append('=')
          .append(value == null ? "-" : new String(value.bytes(), StandardCharsets.UTF_8))
          .append(' ');
    }
    return text.toString();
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
