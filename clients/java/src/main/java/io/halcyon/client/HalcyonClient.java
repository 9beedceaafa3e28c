package io.halcyon.client;

import io.halcyon.client.rpc.UnaryMethod;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.RequestId;
import io.halcyon.proto.v1.CountRequest;
import io.halcyon.proto.v1.ProtectFeedRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client of a Halcyon cluster.
///
/// ```java
/// try (HalcyonClient client = HalcyonClient.connect("127.0.0.1:7400", "127.0.0.1:7401")) {
///   client.put("greeting", "hello");
///   String text = client.get("greeting").map(Entry::text).orElse("not found");
/// }
/// ```
///
/// Single operations are linearizable unless {@link ReadOptions} select a weaker guarantee. Keys
/// are 1 byte to 8 KiB, and values are at most 1 MiB. Strings are encoded as UTF-8. The client
/// retries each call within its timeout. All attempts of a write share one request ID, so the write
/// is applied at most once.
///
/// Every method that contacts the cluster may throw {@link HalcyonException}. Its `failure()` is
/// one of the kinds of {@link Failure}. After `Ambiguous`, a write may or may not have been
/// applied.
///
/// Thread-safe. One instance is enough for a process: all threads share its connections.
public final class HalcyonClient implements AutoCloseable {
  private final Session session;
  private final AsyncClient async;
  private final SqlClient sql;
  private final RetriedCalls calls;

  private HalcyonClient(Session session, AsyncClient async, SqlClient sql, RetriedCalls calls) {
    this.calls = calls;
    this.session = session;
    this.async = async;
    this.sql = sql;
  }

  /// Creates a client with default settings, which connects in the background.
  ///
  /// @param addresses the routers, each as `host:port`
  public static HalcyonClient connect(String... addresses) {
    return builder().addresses(addresses).build();
  }

  /// Creates a client, which connects in the background. The configured timeout applies to SQL
  /// statements only if it differs from the default.
  public static HalcyonClient connect(ClientConfig config) {
    boolean timeoutWasSet = !config.timeout().equals(ClientConfig.DEFAULT.timeout());
    return connect(config, timeoutWasSet, SqlPoolConfig.DEFAULT, () -> "");
  }

  static HalcyonClient connect(
      ClientConfig config,
      boolean timeoutWasSet,
      SqlPoolConfig sqlPool,
      Supplier<String> traceparent) {
    Session session = new Session(config, traceparent);
    return new HalcyonClient(
        session,
        new AsyncClient(session, config.timeout()),
        new SqlClient(session, config.timeout(), timeoutWasSet, sqlPool),
        new RetriedCalls(session, config.timeout()));
  }

  public static ClientBuilder builder() {
    return new ClientBuilder();
  }

  /// Returns a view of this client with a different timeout per call. Closing either closes both.
  ///
  /// @throws IllegalArgumentException unless the timeout is 1 ms to 1 hour
  public HalcyonClient withTimeout(Duration timeout) {
    return new HalcyonClient(
        session, async.withTimeout(timeout), sql.withTimeout(timeout), calls.withTimeout(timeout));
  }

  CallObservers observers() {
    return session.observers();
  }

  /// Returns the asynchronous API, with this client's timeout.
  public AsyncClient async() {
    return async;
  }

  public Optional<Entry> get(byte[] key) {
    return async.awaitRead(async.get(key));
  }

  public Optional<Entry> get(String key) {
    return async.awaitRead(async.get(key));
  }

  /// Reads a key. The result includes the snapshot timestamp.
  public GetResult get(byte[] key, ReadOptions options) {
    return async.awaitRead(async.get(key, options));
  }

  public GetResult get(String key, ReadOptions options) {
    return get(Text.utf8(key), options);
  }

  /// Reads several keys in one snapshot.
  public MultiGetResult multiGet(List<byte[]> keys, ReadOptions options) {
    return async.awaitRead(async.multiGet(keys, options));
  }

  public MultiGetResult multiGet(List<byte[]> keys) {
    return async.awaitRead(async.multiGet(keys));
  }

  public MultiGetResult multiGet(String... keys) {
    return multiGet(List.of(keys).stream().map(Text::utf8).toList());
  }

  /// Writes a key.
  ///
  /// @return the commit timestamp
  public HlcTimestamp put(byte[] key, byte[] value) {
    return async.await(async.put(key, value));
  }

  public HlcTimestamp put(String key, String value) {
    return async.await(async.put(key, value));
  }

  /// Writes a key that expires.
  ///
  /// @param ttl the time to live; zero means that the key never expires
  public HlcTimestamp put(byte[] key, byte[] value, Duration ttl) {
    return async.await(async.put(key, value, ttl));
  }

  public HlcTimestamp put(String key, String value, Duration ttl) {
    return put(Text.utf8(key), Text.utf8(value), ttl);
  }

  /// Writes a key. The options can attach it to a lease, fence the write, or request the previous
  /// value.
  ///
  /// @throws HalcyonException with `WrongValue` if the lease has ended or the fencing token is
  ///   stale
  public PutResult put(byte[] key, byte[] value, WriteOptions options) {
    return calls.write(KeyWrites.put(key, value, options, session.nextRequestId()));
  }

  public PutResult put(String key, String value, WriteOptions options) {
    return put(Text.utf8(key), Text.utf8(value), options);
  }

  /// Deletes a key. The options can fence the delete or request the previous value; a lease is
  /// `Invalid`.
  public DeleteRangeResult delete(byte[] key, WriteOptions options) {
    return calls.write(KeyWrites.delete(key, options, session.nextRequestId()));
  }

  public DeleteRangeResult delete(String key, WriteOptions options) {
    return delete(Text.utf8(key), options);
  }

  /// Deletes all keys of a range atomically. The range may contain at most 100,000 keys.
  public DeleteRangeResult deleteRange(KeyRange range, WriteOptions options) {
    return calls.write(KeyWrites.deleteRange(range, options, session.nextRequestId()));
  }

  public DeleteRangeResult deleteRange(KeyRange range) {
    return deleteRange(range, WriteOptions.DEFAULT);
  }

  /// Counts the keys of a range, in one snapshot.
  public long count(KeyRange range) {
    CountRequest request =
        CountRequest.newBuilder()
            .setStart(KeyWrites.bound(range.start()))
            .setEnd(KeyWrites.bound(range.end()))
            .build();
    return calls.bulk(UnaryMethod.COUNT, request, false).getCount();
  }

  public DeleteResult delete(byte[] key) {
    return async.await(async.delete(key));
  }

  public DeleteResult delete(String key) {
    return async.await(async.delete(key));
  }

  /// Adds to a decimal integer value; an absent key counts as zero.
  public IncrementResult increment(byte[] key, long delta) {
    return async.await(async.increment(key, delta));
  }

  public IncrementResult increment(String key, long delta) {
    return async.await(async.increment(key, delta));
  }

  /// Writes several keys atomically. The keys may be on different shards.
  public BatchResult batch(List<? extends Write> writes) {
    return async.await(async.batch(writes));
  }

  public BatchResult batch(Write... writes) {
    return batch(List.of(writes));
  }

  /// Runs a conditional operation, atomically.
  public ConditionalResult conditional(Conditional conditional) {
    return async.await(async.conditional(conditional));
  }

  /// Sets a key's value if its current value equals `expected`.
  ///
  /// @param expected the expected value, or null to require that the key is absent
  /// @return whether the value was written
  public boolean compareAndSet(byte[] key, byte @Nullable [] expected, byte[] value) {
    return async.await(async.compareAndSet(key, expected, value));
  }

  public boolean compareAndSet(String key, @Nullable String expected, String value) {
    return async.await(async.compareAndSet(key, expected, value));
  }

  /// Returns the entries of a scan. They are fetched lazily during iteration.
  public ScanResult scan(Scan scan) {
    return new ScanResult(async, scan);
  }

  /// Reads one page of a scan. The page's token continues the scan, also later or from another
  /// client.
  ///
  /// @param pageToken the token of the previous page; empty for the first page
  public ScanPage scanPage(Scan scan, byte[] pageToken) {
    return async.awaitRead(async.scanPage(scan, pageToken));
  }

  /// Runs a serializable transaction over any keys, with automatic retries.
  ///
  /// ```java
  /// long left = client.transact(txn -> {
  ///   long balance = Long.parseLong(txn.lock("alice").orElseThrow().text());
  ///   txn.put("alice", Long.toString(balance - 10));
  ///   return balance - 10;
  /// });
  /// ```
  ///
  /// The client runs the body again after a conflict, or if the router becomes unavailable. It
  /// retries with jittered backoff, within this client's timeout. The body must therefore have no
  /// side effects outside the transaction, and must let `HalcyonException` propagate. If the body
  /// throws any other exception, the client rolls back and rethrows it. All attempts share one
  /// request ID, so at most one commits.
  ///
  /// @return the body's result in the attempt that committed
  /// @throws HalcyonException with the last failure if no attempt committed in time, `Ambiguous` if
  ///   an attempt may have committed, or `Unsupported` if the cluster does not support transactions
  public <T> T transact(Function<TransactionContext, T> body) {
    return transact(TransactionOptions.DEFAULT, body);
  }

  public <T> T transact(TransactionOptions options, Function<TransactionContext, T> body) {
    return new TransactRun<>(session, async, options, body).run();
  }

  /// Sends a whole transaction in one request. The router runs it with serializable isolation, over
  /// any keys.
  ///
  /// @throws HalcyonException with `WrongValue` or `Invalid` if a step cannot be evaluated, in
  ///   which case nothing was applied; with `Ambiguous` if the program may have committed
  public ProgramResult execute(Program program) {
    CompletableFuture<ProgramResult> result = async.execute(program);
    return program.writes() ? async.await(result) : async.awaitRead(result);
  }

  /// Runs a program. The options can fence it, or attach every key that it puts to a lease.
  /// Requesting previous values is `Invalid`.
  ///
  /// @throws HalcyonException with `WrongValue` if the lease has ended or the fencing token is
  ///   stale
  public ProgramResult execute(Program program, WriteOptions options) {
    return calls.write(KeyWrites.execute(program, options, session.nextRequestId()));
  }

  /// Returns the lease API, with this client's timeout.
  public Leases leases() {
    return new Leases(calls);
  }

  /// Returns the lock and election API, with this client's timeout.
  public Locks locks() {
    return new Locks(calls);
  }

  /// Watches a range of keys. Changes include the previous value. The caller must close the watch.
  ///
  /// @param after the watch delivers only changes with a greater timestamp; [HlcTimestamp#ZERO]
  ///   starts at the current time, as for [#watch(WatchSpec)]
  public RangeWatch watchRange(KeyRange range, HlcTimestamp after) {
    return RangeWatch.open(session, range, after, calls.timeout());
  }

  /// Begins an explicit transaction. The caller must close it.
  public Transaction begin(TransactionOptions options) {
    return new Transaction(async, async.awaitRead(async.begin(options)));
  }

  /// Looks up whether a transaction committed; see {@link CommitOutcome.Ambiguous}.
  ///
  /// @return empty if no attempt has committed yet; an attempt in flight may still commit
  public Optional<CommitOutcome.Committed> transactionStatus(RequestId request, byte[] anchor) {
    return async.awaitRead(async.transactionStatus(request, anchor));
  }

  /// Returns the SQL API, with default session options.
  public SqlClient sql() {
    return sql;
  }

  /// Watches a key or a prefix. The caller polls the watch for changes, and must close it.
  ///
  /// For a watch from the current time, this method blocks until the start is fixed. The watch
  /// delivers every write that begins after it returns.
  ///
  /// @throws HalcyonException with `Invalid` if the key is invalid, or with `DeadlineExceeded` or
  ///   `Overloaded` if the start is not fixed within the timeout
  public Watch watch(WatchSpec spec) {
    Watch watch = new Watch(session, spec);
    watch.open(calls.timeout());
    return watch;
  }

  /// Watches a key or a prefix, and calls the listener on a dedicated thread until the watch is
  /// closed.
  public Watch watch(WatchSpec spec, WatchListener listener) {
    Watch watch = watch(spec);
    session.listen(() -> watch.run(listener));
    return watch;
  }

  /// Opens a change feed of tables or keys. The caller polls the feed for changes, and must close
  /// it. A feed without a position or timestamp starts at the current time, as for
  /// [#watch(WatchSpec)].
  public Feed feed(FeedSpec spec) {
    Feed feed = new Feed(session, spec);
    feed.open(calls.timeout());
    return feed;
  }

  /// Protects the history after a feed position from garbage collection. The feed can then resume
  /// from the position until it is older than `node.replica.protection-max` (72 h). Call this
  /// method about once a minute, with a position that the application has stored.
  ///
  /// @param name identifies the protection within the caller's role; a later call with the same
  ///   name moves it
  /// @throws HalcyonException with `OutOfRange` if the history is no longer available
  public void protectFeed(String name, String position) {
    protect(name, position, false);
  }

  /// Like [#protectFeed], for a feed that has reached its end and may never continue. The
  /// protection counts towards no limit on feeds, but can give way to those of later exports.
  public void protectFinishedExport(String name, String position) {
    protect(name, position, true);
  }

  private void protect(String name, String position, boolean finishedExport) {
    if (position.isEmpty()) {
      throw new IllegalArgumentException("the position to protect is empty");
    }
    calls.read(
        UnaryMethod.PROTECT_FEED,
        ProtectFeedRequest.newBuilder()
            .setName(Text.wellFormed(name))
            .setPosition(position)
            .setFinishedExport(finishedExport)
            .build());
  }

  /// Releases a protection of [#protectFeed], if it exists.
  public void releaseFeed(String name) {
    calls.read(
        UnaryMethod.PROTECT_FEED,
        ProtectFeedRequest.newBuilder().setName(Text.wellFormed(name)).build());
  }

  /// Closes the client and its watches, feeds and SQL sessions. Calls in flight fail with
  /// `Unavailable`, or with `Ambiguous` if they are writes that were already sent.
  ///
  /// The leases that the client renews are revoked, which releases their locks. [Lease#lost] and
  /// [WatchListener#failed] report the close. This method waits up to two seconds for the
  /// revocations, and up to two more for listeners to return.
  @Override
  public void close() {
    sql.close();
    session.close();
  }
}
