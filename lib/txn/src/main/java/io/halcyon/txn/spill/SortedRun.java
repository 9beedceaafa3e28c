package io.halcyon.txn.spill;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An immutable file of writes in key order. A Bloom filter, the first key of each block and the
/// block that was read last are in memory.
final class SortedRun implements AutoCloseable {
  private static final int INDEX_ENTRY_BYTES = 80;

  /// A block's size limit grows by the target size for each multiple of this length in its first
  /// key, which keeps the index small.
  private static final int LONG_KEY_BYTES = 128;

  private record Block(Key first, long offset, int length) {}

  private final SpillStore.File file;
  private final KeyFilter filter;
  private final List<Block> blocks = new ArrayList<>();
  private int keys;
  private long indexBytes;
  private int blockBytesMax;
  private long oldestGeneration = Long.MAX_VALUE;
  private long rolledBackFrom = Long.MAX_VALUE;
  private int cachedBlock = -1;
  private List<BufferedWrite> cached = List.of();

  private SortedRun(SpillStore.File file, int keysMax) {
    this.file = file;
    this.filter = new KeyFilter(keysMax);
  }

  /// Writes a run; leaves no file if it fails.
  ///
  /// @param writes at least one, in key order
  /// @param savepoints the generations that the transaction can roll back to
  static SortedRun write(
      SpillStore store,
      int blockBytes,
      Iterator<BufferedWrite> writes,
      int keysMax,
      NavigableSet<Long> savepoints) {
    SortedRun run = new SortedRun(store.create(), keysMax);
    try {
      run.fill(blockBytes, writes, savepoints);
      return run;
    } catch (RuntimeException e) {
      run.close();
      throw e;
    }
  }

  private void fill(int blockBytes, Iterator<BufferedWrite> writes, NavigableSet<Long> savepoints) {
    BlockCodec codec = new BlockCodec();
    long offset = 0;
    Key first = null;
    while (writes.hasNext()) {
      BufferedWrite write = writes.next();
      first = first == null ? write.key() : first;
      codec.add(write, savepoints);
      filter.add(write.key());
      keys++;
      oldestGeneration = Math.min(oldestGeneration, write.history().getLast().generation());
      if (codec.bytes() >= blockBytes * (1L + first.bytes().length / LONG_KEY_BYTES)
          || !writes.hasNext()) {
        byte[] bytes = codec.finish();
        file.append(bytes);
        blocks.add(new Block(first, offset, bytes.length));
        offset += bytes.length;
        indexBytes += INDEX_ENTRY_BYTES + first.bytes().length;
        blockBytesMax = Math.max(blockBytesMax, bytes.length);
        first = null;
      }
    }
  }

  int keys() {
    return keys;
  }

  long memoryBytes() {
    return filter.bytes() + indexBytes + blockBytesMax;
  }

  /// Hides the writes of a generation and all later ones, and returns whether any writes remain.
  boolean rollbackTo(long savepoint) {
    rolledBackFrom = Math.min(rolledBackFrom, savepoint);
    return oldestGeneration < rolledBackFrom;
  }

  @Nullable BufferedWrite get(Key key) {
    if (!filter.mayContain(key)) {
      return null;
    }
    Iterator<BufferedWrite> found = within(Span.point(key), false);
    return found.hasNext() ? found.next() : null;
  }

  Iterator<BufferedWrite> within(Span span, boolean reverse) {
    return new Cursor(span, reverse);
  }

  private List<BufferedWrite> read(int index) {
    if (index != cachedBlock) {
      Block block = blocks.get(index);
      cached = BlockCodec.decode(file.read(block.offset, block.length));
      cachedBlock = index;
    }
    return cached;
  }

  /// Returns how many elements of a sorted list are below a key; all if it is null.
  private static <T> int countBelow(List<T> sorted, Function<T, Key> keyOf, @Nullable Key key) {
    if (key == null) {
      return sorted.size();
    }
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (keyOf.apply(sorted.get(middle)).compareTo(key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private final class Cursor implements Iterator<BufferedWrite> {
    private final Span span;
    private final boolean reverse;
    // The blocks that are still to be read.
    private int from;
    private int to;
    private Iterator<BufferedWrite> inBlock = Collections.emptyIterator();
    private @Nullable BufferedWrite next;

    Cursor(Span span, boolean reverse) {
      this.span = span;
      this.reverse = reverse;
      this.from = Math.max(0, countBelow(blocks, Block::first, span.start().next()) - 1);
      this.to = countBelow(blocks, Block::first, span.end());
    }

    @Override
    public boolean hasNext() {
      while (next == null) {
        if (inBlock.hasNext()) {
          next = inBlock.next().before(rolledBackFrom);
        } else if (from < to) {
          List<BufferedWrite> all = read(reverse ? --to : from++);
          List<BufferedWrite> wanted =
              all.subList(
                  countBelow(all, BufferedWrite::key, span.start()),
                  countBelow(all, BufferedWrite::key, span.end()));
          inBlock = (reverse ? wanted.reversed() : wanted).iterator();
        } else {
          return false;
        }
      }
      return true;
    }

    @Override
    public BufferedWrite next() {
      BufferedWrite write = hasNext() ? next : null;
      if (write == null) {
        throw new NoSuchElementException();
      }
      next = null;
      return write;
    }
  }

  @Override
  public void close() {
    file.close();
  }
}
