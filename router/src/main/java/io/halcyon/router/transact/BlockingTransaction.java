package io.halcyon.router.transact;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.txn.coordinator.Answer;
import io.halcyon.txn.coordinator.Statement;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One attempt of a transaction over stored keys that the router runs for a request. Unlike an SQL
/// transaction, it exposes the timestamps of versions. Methods block, and throw [HalcyonException].
/// Owned by one thread.
public final class BlockingTransaction {
  private static final int WRITE_BYTES = 64;
  private static final int PAGE_ROWS = 1_000;

  /// The attempt cannot continue: it must restart after a conflict, or another attempt of its
  /// request has committed.
  static final class Interrupted extends RuntimeException {
    private static final long serialVersionUID = 1;
    final transient Answer answer;

    Interrupted(Answer answer) {
      super(null, null, false, false);
      this.answer = answer;
    }
  }

  private final TransactionDriver driver;
  private final Asker asker;
  private final PhysicalClock clock;
  private final Map<Key, @Nullable Value> writes = new LinkedHashMap<>();
  private final boolean locks;
  private long readTimestamp;

  /// @param locks false in a client's session, where a lock would choose the anchor: then [#lock]
  ///   only reads
  BlockingTransaction(TransactionDriver driver, Asker asker, PhysicalClock clock, boolean locks) {
    this.locks = locks;
    this.driver = driver;
    this.asker = asker;
    this.clock = clock;
  }

  /// Returns the snapshot; 0 before the first read.
  public long readTimestamp() {
    return readTimestamp;
  }

  /// Returns the router's time, in milliseconds since 1970.
  public long nowMillis() {
    return clock.millis();
  }

  /// Returns the committed versions of keys, in their order, without the attempt's own writes.
  public List<Row> committed(List<Key> keys) {
    return rows(new Statement.Get(keys)).rows();
  }

  /// Returns a key's value, including the attempt's own writes; null if it is absent.
  public @Nullable Value get(Key key) {
    return writes.containsKey(key)
        ? writes.get(key)
        : committed(List.of(key)).getFirst().version().value();
  }

  /// Locks a key exclusively, and returns its value as [#get] does.
  public @Nullable Value lock(Key key) {
    if (!locks || writes.containsKey(key)) {
      return get(key);
    }
    Answer.Locked locked =
        (Answer.Locked) ask(new Statement.Lock(List.of(key), LockMode.EXCLUSIVE, WaitPolicy.WAIT));
    readTimestamp = Math.max(readTimestamp, locked.readAt());
    return locked.rows().getFirst().version().value();
  }

  /// Visits the committed rows of a range in key order, without the attempt's own writes.
  ///
  /// @param place a key with the token that all keys of the range share; null if they may be on any
  ///   shard
  public void scan(Span range, @Nullable Key place, Consumer<Row> visitor) {
    Key start = range.start();
    while (range.contains(start)) {
      Span rest = new Span(start, range.end());
      if (place != null) {
        driver.strand().execute(() -> driver.colocated(rest, StoredKey.token(place.bytes())));
      }
      Answer.Rows page =
          rows(new Statement.Scan(rest, PAGE_ROWS, false, Statements.READ_BYTES_MAX));
      page.rows().forEach(visitor);
      if (page.rows().size() < PAGE_ROWS && !page.cut()) {
        return;
      }
      start = page.rows().getLast().key().next();
    }
  }

  /// Buffers a write; null deletes.
  public void write(Key key, @Nullable Value value) {
    writes.put(key, value);
  }

  /// Runs the steps of a client's program, and buffers its writes.
  ///
  /// @param put called with each key to which the program writes a value
  /// @return the response, without timestamps
  public OneShotResponse run(List<OneShotStep> steps, Consumer<Key> put) {
    ProgramRun run = new ProgramRun(steps, true, nowMillis());
    do {
      List<ByteString> users = List.copyOf(run.missing());
      List<Key> keys = users.stream().map(Statements::key).toList();
      List<Row> rows =
          keys.isEmpty()
              ? List.of()
              : rows(new Statement.Get(keys, Statements.READ_BYTES_MAX)).rows();
      for (int i = 0; i < rows.size(); i++) {
        run.read(users.get(i), OneShot.cell(rows.get(i)));
      }
    } while (!run.advance());
    run.writes()
        .forEach((user, cell) -> {
          Key key = Statements.key(user);
          write(
              key,
              cell == null ? null : new Value(cell.value().toByteArray(), cell.expiresAtMillis()));
          if (cell != null) {
            put.accept(key);
          }
        });
    return run.response();
  }

  void discardWrites() {
    writes.clear();
  }

  Answer.Committed commit(Value answer, boolean remember) {
    flush();
    return (Answer.Committed) ask(new Statement.Commit(answer, remember));
  }

  /// Hands the buffered writes to the coordinator.
  void flush() {
    writes.forEach((key, value) -> {
      long bytes = WRITE_BYTES + key.bytes().length + (value == null ? 0L : value.bytes().length);
      Optional<Failure> full = asker.onStrand(() -> Optional.ofNullable(driver.reserve(bytes)));
      if (full.isPresent()) {
        throw new HalcyonException(full.get());
      }
      var _ = ask(new Statement.Put(key, value));
    });
  }

  private Answer.Rows rows(Statement read) {
    Answer.Rows rows = (Answer.Rows) ask(read);
    readTimestamp = Math.max(readTimestamp, rows.readAt());
    return rows;
  }

  Answer ask(Statement statement) {
    Answer answer = asker.ask(statement);
    return switch (answer) {
      case Answer.Rows _, Answer.Locked _, Answer.Done _ -> answer;
      case Answer.Committed _ when statement instanceof Statement.Commit -> answer;
      case Answer.Committed _, Answer.MustRestart _ -> throw new Interrupted(answer);
      case Answer.Failed failed -> throw new HalcyonException(failure(failed));
      case Answer.Ambiguous lost ->
          throw new HalcyonException(new Failure.Ambiguous(Answers.lost(lost.txn())));
      case Answer.Refused refused -> throw new HalcyonException(Answers.failure(refused));
      case Answer.RolledBack _ -> throw new HalcyonException(Asker.rolledBack());
    };
  }

  private Failure failure(Answer.Failed failed) {
    Failure failure = Answers.failure(failed, asker.onStrand(() -> driver.coordinator().over()));
    return failure instanceof Failure.TxnEnded ended && ended.cause() == Failure.EndCause.TIMEOUT
        ? new Failure.DeadlineExceeded("the request was not done in time")
        : failure;
  }
}
