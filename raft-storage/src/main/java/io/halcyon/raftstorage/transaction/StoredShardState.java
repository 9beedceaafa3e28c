package io.halcyon.raftstorage.transaction;

import io.halcyon.core.id.RequestId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.change.ChangeCheck;
import io.halcyon.raftstorage.engine.read.KeyState;
import io.halcyon.raftstorage.engine.read.ScanPage;
import io.halcyon.raftstorage.engine.read.ScanRange;
import io.halcyon.raftstorage.engine.read.StoredRecord;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.txn.participant.AsyncRead;
import io.halcyon.txn.participant.ShardState;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The participant's view of its replica's store.
///
/// A key that has expired at the physical part of the read timestamp appears as deleted at the
/// expired version's timestamp. The deletion of an absent key changes nothing, so it counts for
/// neither {@link #lastWriteAfter} nor {@link #changed}.
///
/// **Costs**, in native calls: `at` and `lastWriteAfter` cost 1 for an existing key, and 2 and 1
/// for an absent one. `intent` costs 1, and 1 for each uncached batch around the key. `outcome`,
/// `resolved` and `record` cost 1 if the record exists, and otherwise usually none. An iterator is
/// opened only for a key that was overwritten after the read timestamp, for an absent key if any
/// key of the shard was deleted after it, and for an absent key that has an intent.
///
/// **Failures** are those of {@link ShardStore}. Reads below the GC horizon fail with `OutOfRange`,
/// and malformed records with `Corrupted`.
///
/// Thread-safe, but two calls are consistent only if no entry that affects their keys is applied in
/// between. The participant therefore waits for keys with changes in flight, or uses {@link #run}
/// to read on a snapshot.
public final class StoredShardState implements ShardState {
  /// A page of a scan ends once its keys and values reach this many bytes.
  private static final long PAGE_BYTES_MAX = 1L << 20;

  private static final byte[] FIRST_KEY = {0};
  private static final int INTENTS_PAGE_BYTES = 64 << 10;

  private final ShardStore store;
  private final RecordKeys keys;
  private final StoredBatches batches;
  private final Predicate<byte[]> owns;

  /// @param tokens maps a stored key to its token; must be the same function as that of {@link
  ///   ChangeWriter}
  /// @param owns whether the shard serves a key; range reads skip other keys (R1)
  public StoredShardState(ShardStore store, ToLongFunction<byte[]> tokens, Predicate<byte[]> owns) {
    this.store = store;
    this.keys = new RecordKeys(tokens);
    this.owns = owns;
    this.batches = new StoredBatches(store);
  }

  @Override
  public Version at(Key key, long readAt) {
    return at(key, readAt, true);
  }

  @Override
  public Version at(Key key, long readAt, boolean mayHaveIntent) {
    KeyState state = store.state(key.bytes(), readAt, KeyState.NEVER_EXACT);
    Intent intent =
        mayHaveIntent && state.version() == null && state.timestamp() > 0 ? intent(key) : null;
    if (intent != null) {
      // The reader compares the deletion's timestamp with the intent's commit timestamp, so it must
      // be exact.
      state = store.state(key.bytes(), readAt, intent.preparedAt());
    }
    var version = state.version();
    if (version == null) {
      return state.timestamp() == 0 ? Version.ABSENT : new Version(state.timestamp(), null);
    }
    return new Version(version.timestamp(), new Value(version.value(), version.expiresAtMillis()));
  }

  @Override
  public long lastWriteAfter(Key key, long after) {
    return store.lastWriteAfter(key.bytes(), after);
  }

  @Override
  public long firstDeletionAfter(Key key, long after) {
    return store.firstDeletionAfter(key.bytes(), after);
  }

  @Override
  public Changes changed(Span span, long after, long upTo, int keysMax) {
    ChangeCheck page =
        store.history().changed(span.start().bytes(), endOf(span), after, upTo, keysMax, owns);
    byte[] resume = page.resumeKey();
    return new Changes(page.changed(), resume == null ? null : rest(span, resume, false));
  }

  @Override
  public Version newest(Key key) {
    var version = store.newest(key.bytes());
    return version == null
        ? new Version(store.maxDeletion(), null)
        : new Version(version.timestamp(), new Value(version.value(), version.expiresAtMillis()));
  }

  @Override
  public <T> T blocking(Supplier<T> reads) {
    return ReadScope.blocking(reads);
  }

  /// Runs a participant's read on one snapshot. Blocks. A failure is stored in the read.
  public void run(AsyncRead read) {
    try {
      store.onSnapshot(() -> {
        read.run(this);
        return read;
      });
    } catch (RuntimeException e) {
      read.fail(e);
    }
  }

  /// Returns one page. If many keys were skipped or values are large, the page may be short or
  /// empty and still have a remaining span. This keeps a request from blocking the participant for
  /// long.
  @Override
  public Page scan(Span span, long readAt, int limit, boolean reverse) {
    ScanPage page =
        store.scan(
            new ScanRange(
                span.start().bytes(),
                endOf(span),
                reverse,
                readAt,
                limit,
                PAGE_BYTES_MAX,
                false,
                owns));
    List<Row> rows = new ArrayList<>(page.items().size());
    for (ScanPage.Item item : page.items()) {
      Value value = new Value(item.value(), item.expiresAtMillis());
      rows.add(new Row(new Key(item.key()), new Version(item.timestamp(), value)));
    }
    byte[] resume = page.resumeKey();
    return new Page(rows, page.shown(), resume == null ? null : rest(span, resume, reverse));
  }

  private static Span rest(Span span, byte[] resume, boolean reverse) {
    return reverse
        ? new Span(span.start(), new Key(resume))
        : new Span(new Key(resume), span.end());
  }

  @Override
  public @Nullable Intent intent(Key key) {
    byte[] record = store.intent(key.bytes());
    return record == null ? batches.intent(key) : RecordReader.intent(store.shard(), key, record);
  }

  @Override
  public List<BatchHeader> batches() {
    return batches.headers();
  }

  @Override
  public Stream<Intent> intents(Span span, boolean reverse) {
    List<Iterator<Intent>> runs = new ArrayList<>(batches.runs(span, reverse, owns));
    if (runs.isEmpty()) {
      return unbatched(span, reverse);
    }
    runs.add(unbatched(span, reverse).iterator());
    Comparator<Intent> order = Comparator.comparing(Intent::key);
    return MergedIntents.of(runs, reverse ? order.reversed() : order);
  }

  @Override
  public Stream<Intent> unbatchedIntents(Span span) {
    return unbatched(span, false);
  }

  private Stream<Intent> unbatched(Span span, boolean reverse) {
    return Stream.iterate(
            page(span, reverse),
            page -> !page.records().isEmpty(),
            page -> page.rest() == null ? IntentPage.NONE : page(page.rest(), reverse))
        .flatMap(page -> page.records().stream())
        .filter(record -> owns.test(record.key()))
        .map(record -> RecordReader.intent(store.shard(), new Key(record.key()), record.value()));
  }

  /// @param rest the remaining span; null if there is none
  private record IntentPage(List<StoredRecord> records, @Nullable Span rest) {
    static final IntentPage NONE = new IntentPage(List.of(), null);
  }

  private IntentPage page(Span span, boolean reverse) {
    Key end = span.end();
    if (end != null && span.start().compareTo(end) >= 0) {
      return IntentPage.NONE;
    }
    List<StoredRecord> records =
        store.intents(span.start().bytes(), endOf(span), reverse, INTENTS_PAGE_BYTES);
    if (records.stream().mapToLong(StoredRecord::bytes).sum() < INTENTS_PAGE_BYTES) {
      return new IntentPage(records, null);
    }
    Key last = new Key(records.getLast().key());
    return new IntentPage(records, rest(span, (reverse ? last : last.next()).bytes(), reverse));
  }

  /// Returns every intent of the keys that the shard serves, as {@link #intents} does.
  public Stream<Intent> allIntents() {
    return intents(new Span(new Key(FIRST_KEY), null), false);
  }

  @Override
  public @Nullable TxnOutcome record(TxnRef txn) {
    byte[] record = store.txn(keys.committed(txn));
    if (record == null) {
      record = remembered(txn.id().request(), keys.aborted(txn));
    }
    return record == null ? null : RecordReader.outcome(store.shard(), record);
  }

  @Override
  public @Nullable RequestOutcome outcome(RequestId request) {
    byte[] record = forgotten(request) ? null : store.outcome(request);
    if (record == null) {
      return null;
    }
    RequestOutcome outcome = RecordReader.requestOutcome(store.shard(), request, record);
    // The stored key contains only the bucket of the creation time, so compare the exact id.
    return outcome.winner().request().equals(request) ? outcome : null;
  }

  @Override
  public @Nullable TxnOutcome resolved(TxnId txn, Key key) {
    byte[] record = remembered(txn.request(), keys.resolved(txn, key));
    return record == null ? null : RecordReader.outcome(store.shard(), record);
  }

  @Override
  public @Nullable TxnOutcome ended(TxnId txn) {
    byte[] record = remembered(txn.request(), RecordKeys.ended(txn));
    return record == null ? null : RecordReader.outcome(store.shard(), record);
  }

  @Override
  public long deduplicationHorizonMillis() {
    return store.forgottenBeforeMillis();
  }

  private byte @Nullable [] remembered(RequestId request, byte[] key) {
    return forgotten(request) ? null : store.remembered(request.createdMillis(), key);
  }

  /// Returns whether a request is before the deduplication horizon. Its records may or may not have
  /// been dropped yet, and all replicas must behave the same either way.
  private boolean forgotten(RequestId request) {
    return request.createdMillis() < store.forgottenBeforeMillis();
  }

  private static byte @Nullable [] endOf(Span span) {
    Key end = span.end();
    return end == null ? null : end.bytes();
  }
}
