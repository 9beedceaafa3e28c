package io.halcyon.router.txn.kv;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TxnFailures;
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
  private final Map<Key, @Nullable Value> writes = new LinkedHashMap<>();
  private final boolean locks;
  private long readTimestamp;

  /// @param locks false in a client's session, where a lock would choose the anchor: then [#lock]
  ///   only reads
  KvTransaction(TransactionDriver driver, BlockingTxnClient txnClient, boolean locks) {
    this.locks = locks;
    this.driver = driver;
    this.txnClient = txnClient;
  }

  /// Returns the snapshot; 0 before the first read.
  public long readTimestamp() {
    return readTimestamp;
  }

  /// Returns the router's time, in milliseconds since 1970.
  public long nowMillis() {
    return driver.nowMillis();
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
        execute(
            new TxnCommand.Lock(List.of(key), LockMode.EXCLUSIVE, WaitPolicy.WAIT),
            TxnResult.Locked.class);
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
        txnClient.colocated(rest, StoredKey.token(place.bytes()));
      }
      TxnResult.Rows page =
          rows(new TxnCommand.Scan(rest, PAGE_ROWS, false, TransactionDriver.READ_BYTES_MAX));
      page.rows().forEach(visitor);
      if (page.rows().size() < PAGE_ROWS && !page.truncated()) {
        return;
      }
      start = page.rows().getLast().key().next();
    }
  }

  /// Returns up to `count` of the first committed rows of a range; none only if it has none.
  public List<Row> first(Span range, int count) {
    return rows(new TxnCommand.Scan(range, count, false, TransactionDriver.READ_BYTES_MAX)).rows();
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
    for (TxnCommand.Get read = run.advance(); read != null; read = run.advance()) {
      run.supply(rows(read).rows());
    }
    for (TxnCommand.Put write : run.writes()) {
      write(write.key(), write.value());
      if (write.value() != null) {
        put.accept(write.key());
      }
    }
    return run.response();
  }

  void discardWrites() {
    writes.clear();
  }

  TxnResult.Committed commit(Value answer, boolean remember) {
    flush();
    return execute(new TxnCommand.Commit(answer, remember), TxnResult.Committed.class);
  }

  /// Hands the buffered writes to the coordinator.
  void flush() {
    writes.forEach((key, value) -> {
      long bytes = TransactionDriver.writeBytes(key, value);
      Optional<Failure> full =
          txnClient.callOnStrand(() -> Optional.ofNullable(driver.reserve(bytes)));
      if (full.isPresent()) {
        throw new HalcyonException(full.get());
      }
      var _ = execute(new TxnCommand.Put(key, value), TxnResult.Done.class);
    });
  }

  private TxnResult.Rows rows(TxnCommand read) {
    TxnResult.Rows rows = execute(read, TxnResult.Rows.class);
    readTimestamp = Math.max(readTimestamp, rows.readAt());
    return rows;
  }

  /// Begins the coordinator's next attempt, after a serialization failure.
  void restart() {
    var _ = execute(new TxnCommand.Restart(), TxnResult.Done.class);
  }

  private <R extends TxnResult> R execute(TxnCommand command, Class<R> type) {
    TxnResult result = txnClient.execute(command);
    return switch (result) {
      case TxnResult.Rows _, TxnResult.Locked _, TxnResult.Done _ -> type.cast(result);
      case TxnResult.Committed _ when command instanceof TxnCommand.Commit -> type.cast(result);
      case TxnResult.Committed _, TxnResult.MustRestart _ -> throw new Interrupted(result);
      case TxnResult.Failed _, TxnResult.Ambiguous _, TxnResult.Refused _, TxnResult.RolledBack _ ->
          throw new HalcyonException(
              TxnFailures.timeoutAsDeadline(
                  txnClient.failure(result), "the request was not done in time"));
    };
  }
}
