package io.halcyon.node.replica.read;

import com.google.protobuf.ByteString;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.raftstorage.engine.cache.DecodedBatch;
import io.halcyon.raftstorage.engine.read.BatchScanResult;
import io.halcyon.raftstorage.engine.read.KeyState;
import io.halcyon.raftstorage.engine.read.RowVisitor;
import io.halcyon.raftstorage.engine.read.ScanPage;
import io.halcyon.raftstorage.engine.read.ScanRange;
import io.halcyon.sql.encoding.EntryColumns;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.fragment.FragmentRun;
import io.halcyon.sql.fragment.LocalEntries;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the store for one page of a fragment, at an immutable snapshot; see {@link Fragments}.
/// Blocks. Single use.
final class PageReads implements LocalEntries {
  /// A page ends after about this many keys, so that no request holds its thread for long.
  private static final int EXAMINED_MAX = 100_000;

  /// A {@link #scan} ends early when its entries reach this size.
  private static final int SCANNED_BYTES_MAX = 256 << 10;

  private final ReplicaData data;
  private final CurrentParticipant participant;
  private final OwnedKeyFilter keyFilter;
  private final WriteOverlay.Writes writes;
  private final long readAt;
  private boolean mergesIntents;
  private long shown;

  /// @param blocking the keys of the intents that must be decided first
  /// @param merged the scan that merges in intent batches; null if there are none
  record Walk(
      byte[] start, byte[] end, List<ByteString> blocking, @Nullable IntentMergingScan merged) {}

  PageReads(
      ReplicaData data,
      CurrentParticipant participant,
      OwnedKeyFilter keyFilter,
      WriteOverlay.Writes writes,
      long readAt) {
    this.data = data;
    this.participant = participant;
    this.keyFilter = keyFilter;
    this.writes = writes;
    this.readAt = readAt;
  }

  /// Returns the greatest timestamp that the reads depend on.
  long shown() {
    return shown;
  }

  /// Prepares to read a range.
  Walk walk(byte[] start, byte[] end) {
    List<ByteString> blocking =
        Exports.blocking(data, participant.intentIndex(), start, end, readAt);
    Span span = new Span(new Key(start), new Key(end));
    IntentIndex index = participant.intentIndex();
    if (blocking.isEmpty() || index == null || !index.isResolving(span)) {
      return new Walk(start, end, blocking, null);
    }
    IntentMergingScan merged = new IntentMergingScan(data, index, span, readAt);
    return new Walk(
        start, end, Lists.map(merged.blocking(), key -> ByteString.copyFrom(key.bytes())), merged);
  }

  /// Returns the keys of the intents that block a range. Must be called for each range before
  /// {@link #read} or {@link #scan} reads a part of it.
  List<ByteString> blocking(byte[] start, byte[] end) {
    Walk walk = walk(start, end);
    mergesIntents |= walk.merged != null;
    return walk.blocking;
  }

  /// Prepares to read a part of a range that has no {@link #blocking} intents.
  private Walk walkPart(byte[] start, byte[] end) {
    return mergesIntents ? walk(start, end) : new Walk(start, end, List.of(), null);
  }

  /// Passes batches to `taker` until it returns false, and returns where to resume; null at the
  /// end.
  ///
  /// @param walk has no blocking intents
  /// @param ranges the parts of the walk's range that are needed
  byte @Nullable [] feed(
      Walk walk, List<KeyRange> ranges, FragmentRun decoder, Predicate<EntryColumns> taker) {
    WriteOverlay rows =
        new WriteOverlay(writes, walk.start, walk.end, new Rows(decoder, keyFilter, taker));
    BatchScanResult scanned =
        rows.finish(walk.merged == null ? stored(ranges, rows) : walk.merged.walk(rows));
    shown = Math.max(shown, scanned.shown());
    return scanned.resumeKey();
  }

  private BatchScanResult stored(List<KeyRange> ranges, WriteOverlay rows) {
    long newest = 0;
    for (KeyRange range : ranges) {
      if (rows.isFull()) {
        return new BatchScanResult(range.start(), newest);
      }
      BatchScanResult end =
          data.store().scanBatches(range.start(), range.toBefore(), readAt, EXAMINED_MAX, rows);
      newest = Math.max(newest, end.shown());
      if (end.resumeKey() != null) {
        return new BatchScanResult(end.resumeKey(), newest);
      }
    }
    return new BatchScanResult(null, newest);
  }

  @Override
  public byte[] read(byte[] start, byte[] end, FragmentRun decoder, Consumer<EntryColumns> taker) {
    Walk walk = walkPart(start, end);
    if (!walk.blocking.isEmpty()) {
      return start;
    }
    Predicate<EntryColumns> once =
        batch -> {
          taker.accept(batch);
          return false;
        };
    byte[] resume = feed(walk, List.of(new KeyRange(start, end, null)), decoder, once);
    return Objects.requireNonNullElse(resume, end);
  }

  @Override
  public @Nullable Page scan(KeyRange range, boolean reverse, int limit, boolean keysOnly) {
    Walk walk = walkPart(range.start(), range.toBefore());
    if (!walk.blocking.isEmpty() || (reverse && walk.merged != null)) {
      return null;
    }
    Entries entries = new Entries(keyFilter, limit);
    byte[] resume;
    if (walk.merged == null) {
      ScanPage page =
          data.store()
              .scan(
                  new ScanRange(
                      walk.start,
                      walk.end,
                      reverse,
                      readAt,
                      limit,
                      SCANNED_BYTES_MAX,
                      keysOnly,
                      key -> keyFilter.has(key, key.length)));
      for (ScanPage.Item item : page.items()) {
        entries.keys.add(item.key());
        entries.values.add(item.value());
      }
      shown = Math.max(shown, page.shown());
      resume = page.resumeKey();
    } else {
      BatchScanResult scanned = walk.merged.walk(entries);
      shown = Math.max(shown, scanned.shown());
      resume = scanned.resumeKey();
    }
    KeyRange rest =
        resume == null
            ? null
            : reverse ? range.between(walk.start, resume) : range.between(resume, walk.end);
    return new Page(entries.keys, entries.values, rest == null || rest.isEmpty() ? null : rest);
  }

  @Override
  public boolean hasIntents(KeyRange range) {
    return !Exports.blocking(
            data, participant.intentIndex(), range.start(), range.toBefore(), readAt)
        .isEmpty();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    KeyState state = data.store().state(key, readAt, KeyState.NEVER_EXACT);
    shown = Math.max(shown, state.timestamp());
    return state.version() == null ? null : state.version().value();
  }

  /// Collects a limited number of entries, undecoded.
  private static final class Entries implements RowVisitor, DecodedBatch {
    private final OwnedKeyFilter keyFilter;
    private final int limit;
    private final List<byte[]> keys = new ArrayList<>();
    private final List<byte[]> values = new ArrayList<>();
    private long bytes;

    Entries(OwnedKeyFilter keyFilter, int limit) {
      this.keyFilter = keyFilter;
      this.limit = limit;
    }

    @Override
    public boolean wants(byte[] key, int keyLength) {
      return keyFilter.has(key, keyLength);
    }

    @Override
    public boolean add(byte[] key, int keyLength, byte[] value, int valueOffset, int valueLength) {
      keys.add(Arrays.copyOf(key, keyLength));
      values.add(Arrays.copyOfRange(value, valueOffset, valueOffset + valueLength));
      bytes += keyLength + valueLength;
      return take(this);
    }

    @Override
    public DecodedBatch finishBatch() {
      return this;
    }

    @Override
    public boolean accepts(DecodedBatch decoded) {
      return false;
    }

    @Override
    public boolean take(DecodedBatch decoded) {
      return keys.size() < limit && bytes < SCANNED_BYTES_MAX;
    }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public DecodedBatch merge(DecodedBatch earlier) {
      return this;
    }
  }

  /// Selects the rows that the shard owns, optionally only those of some tokens.
  record OwnedKeyFilter(Ownership ownership, @Nullable TokenSet tokens) {
    boolean has(byte[] key, int keyLength) {
      return ownership.owns(key, keyLength)
          && (tokens == null || tokens.contains(StoredKey.token(key, 0, keyLength)));
    }
  }

  private record Rows(FragmentRun run, OwnedKeyFilter keyFilter, Predicate<EntryColumns> taker)
      implements RowVisitor {
    @Override
    public boolean wants(byte[] key, int keyLength) {
      return keyFilter.has(key, keyLength);
    }

    @Override
    public boolean add(byte[] key, int keyLength, byte[] value, int valueOffset, int valueLength) {
      return run.add(key, keyLength, value, valueOffset, valueLength);
    }

    @Override
    public DecodedBatch finishBatch() {
      return new FilteredColumns(keyFilter, run.batch());
    }

    @Override
    public boolean accepts(DecodedBatch decoded) {
      return decoded instanceof FilteredColumns owned
          && owned.keyFilter.equals(keyFilter)
          && run.accepts(owned.columns);
    }

    @Override
    public boolean take(DecodedBatch decoded) {
      return taker.test(((FilteredColumns) decoded).columns);
    }
  }

  /// The columns of the rows that a filter has selected.
  private record FilteredColumns(OwnedKeyFilter keyFilter, EntryColumns columns)
      implements DecodedBatch {
    @Override
    public long bytes() {
      return columns.bytes();
    }

    @Override
    public DecodedBatch merge(DecodedBatch earlier) {
      return earlier instanceof FilteredColumns owned && owned.keyFilter.equals(keyFilter)
          ? new FilteredColumns(keyFilter, columns.with(owned.columns))
          : this;
    }
  }
}
