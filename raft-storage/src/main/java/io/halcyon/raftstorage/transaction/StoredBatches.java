package io.halcyon.raftstorage.transaction;

import io.halcyon.core.runtime.Lists;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.batch.BatchWrites;
import io.halcyon.raftstorage.engine.batch.StoredBatch;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads the intents in a store's batches. Threads and failures are as for {@link ShardStore}.
public final class StoredBatches {
  private final ShardStore store;

  public StoredBatches(ShardStore store) {
    this.store = store;
  }

  List<BatchHeader> headers() {
    return Lists.map(store.batches().values(), this::header);
  }

  private BatchHeader header(StoredBatch batch) {
    Intent common = RecordReader.intent(store.shard(), batch.first(), batch.transaction());
    return new BatchHeader(
        common.txn(),
        common.preparedAt(),
        batch.first(),
        batch.last(),
        batch.count(),
        batch.bytes());
  }

  private static Intent intent(BatchHeader header, BatchWrites writes, int index) {
    return new Intent(
        writes.key(index), header.txn(), header.preparedAt(), writes.value(index), header.first());
  }

  /// Returns the intent that a batch has on a key, or null.
  @Nullable Intent intent(Key key) {
    for (StoredBatch batch : store.batches().containing(key)) {
      BatchWrites writes = store.writesOf(batch);
      int index = writes == null ? 0 : writes.ceiling(key);
      if (writes != null && writes.key(index).equals(key)) {
        return intent(header(batch), writes, index);
      }
    }
    return null;
  }

  /// Returns the intents on selected keys of a span, as runs that are each in the order of the
  /// scan. A run reads a batch when it reaches it.
  List<Iterator<Intent>> runs(Span span, boolean reverse, Predicate<byte[]> selected) {
    return Lists.map(
        store.batches().runs(span),
        run -> new Run((reverse ? run.reversed() : run).iterator(), span, reverse, selected));
  }

  private final class Run implements Iterator<Intent> {
    private final Iterator<StoredBatch> batches;
    private final Span span;
    private final boolean reverse;
    private final Predicate<byte[]> selected;
    private Iterator<Intent> current = Collections.emptyIterator();

    Run(Iterator<StoredBatch> batches, Span span, boolean reverse, Predicate<byte[]> selected) {
      this.batches = batches;
      this.span = span;
      this.reverse = reverse;
      this.selected = selected;
    }

    @Override
    public boolean hasNext() {
      while (!current.hasNext() && batches.hasNext()) {
        current = intents(batches.next());
      }
      return current.hasNext();
    }

    @Override
    public Intent next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return current.next();
    }

    private Iterator<Intent> intents(StoredBatch batch) {
      BatchWrites writes = store.writesOf(batch);
      if (writes == null) {
        return Collections.emptyIterator();
      }
      BatchHeader header = header(batch);
      Key end = span.end();
      int from = writes.ceiling(span.start());
      int to = end == null ? writes.size() : writes.ceiling(end);
      return IntStream.range(from, to)
          .map(index -> reverse ? from + to - 1 - index : index)
          .filter(index -> selected.test(writes.key(index).bytes()))
          .mapToObj(index -> intent(header, writes, index))
          .iterator();
    }
  }

  /// Returns whether any batch has a matching key. Reads all batches.
  public boolean holdAny(Predicate<byte[]> selected) {
    return Lists.any(
        runs(new Span(new Key(new byte[0]), null), false, selected), Iterator::hasNext);
  }
}
