package io.halcyon.router.txn;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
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
public final class KvTransaction {
  private static final int WRITE_BYTES = 64;
  private static final int PAGE_ROWS = 1_000;

  /// The attempt cannot continue: it must restart after a conflict, or another attempt of its
  /// request has committed.
  static final class Interrupted extends RuntimeException {
    private static final long serialVersionUID = 1;
    final transient TxnResult result;

    Interrupted(TxnResult result) {
      super(null, null, false, false);
      this.result = result;
    }
  }

  private final TransactionDriver driver;
  private final BlockingTxnClient txnClient;
  private final PhysicalClock clock;
  private final Map<Key, @Nullable Value> writes = new LinkedHashMap<>();
  private final boolean locks;
  private long readTimestamp;

  /// @param locks false in a client's session, where a lock would choose the anchor: then [#lock]
  ///   only reads
  KvTransaction(
      TransactionDriver driver, BlockingTxnClient txnClient, PhysicalClock clock, boolean locks) {
    this.locks = locks;
    this.driver = driver;
    this.txnClient = txnClient;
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
    return rows(new TxnCommand.Get(keys)).rows();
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
    TxnResult.Locked locked =
        (TxnResult.Locked)
            execute(new TxnCommand.Lock(List.of(key), LockMode.EXCLUSIVE, WaitPolicy.WAIT));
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
      TxnResult.Rows page =
          rows(new TxnCommand.Scan(rest, PAGE_ROWS, false, TxnCommands.READ_BYTES_MAX));
      page.rows().forEach(visitor);
      if (page.rows().size() < PAGE_ROWS && !page.truncated()) {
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
      List<Key> keys = users.stream().map(TxnCommands::key).toList();
      List<Row> rows =
          keys.isEmpty()
              ? List.of()
              : rows(new TxnCommand.Get(keys, TxnCommands.READ_BYTES_MAX)).rows();
      for (int i = 0; i < rows.size(); i++) {
        run.read(users.get(i), ProgramExecution.toProgramValue(rows.get(i)));
      }
    } while (!run.advance());
    run.writes()
        .forEach((user, programValue) -> {
          Key key = TxnCommands.key(user);
          write(
              key,
              programValue == null
                  ? null
                  : new Value(programValue.value().toByteArray(), programValue.expiresAtMillis()));
          if (programValue != null) {
            put.accept(key);
          }
        });
    return run.response();
  }

  void discardWrites() {
    writes.clear();
  }

  TxnResult.Committed commit(Value answer, boolean remember) {
    flush();
    return (TxnResult.Committed) execute(new TxnCommand.Commit(answer, remember));
  }

  /// Hands the buffered writes to the coordinator.
  void flush() {
    writes.forEach((key, value) -> {
      long bytes = WRITE_BYTES + key.bytes().length + (value == null ? 0L : value.bytes().length);
      Optional<Failure> full =
          txnClient.callOnStrand(() -> Optional.ofNullable(driver.reserve(bytes)));
      if (full.isPresent()) {
        throw new HalcyonException(full.get());
      }
      var _ = execute(new TxnCommand.Put(key, value));
    });
  }

  private TxnResult.Rows rows(TxnCommand read) {
    TxnResult.Rows rows = (TxnResult.Rows) execute(read);
    readTimestamp = Math.max(readTimestamp, rows.readAt());
    return rows;
  }

  TxnResult execute(TxnCommand command) {
    TxnResult result = txnClient.execute(command);
    return switch (result) {
      case TxnResult.Rows _, TxnResult.Locked _, TxnResult.Done _ -> result;
      case TxnResult.Committed _ when command instanceof TxnCommand.Commit -> result;
      case TxnResult.Committed _, TxnResult.MustRestart _ -> throw new Interrupted(result);
      case TxnResult.Failed failed -> throw new HalcyonException(failure(failed));
      case TxnResult.Ambiguous lost ->
          throw new HalcyonException(
              new Failure.Ambiguous(TxnResponses.ambiguousCommitMessage(lost.txn())));
      case TxnResult.Refused refused -> throw new HalcyonException(TxnResponses.failure(refused));
      case TxnResult.RolledBack _ -> throw new HalcyonException(BlockingTxnClient.rolledBack());
    };
  }

  private Failure failure(TxnResult.Failed failed) {
    Failure failure =
        TxnResponses.failure(failed, txnClient.callOnStrand(() -> driver.coordinator().hasEnded()));
    return failure instanceof Failure.TxnEnded ended && ended.cause() == Failure.EndCause.TIMEOUT
        ? new Failure.DeadlineExceeded("the request was not done in time")
        : failure;
  }
}
