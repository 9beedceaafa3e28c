package io.halcyon.txn.spill;

import io.halcyon.core.command.VersionLog;
import io.halcyon.core.command.Versioned;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An append-only file of writes in key order. A Bloom filter for each append, the first key of
/// each block and the block that was read last are in memory.
final class SortedRun implements AutoCloseable {
  private static final int INDEX_ENTRY_BYTES = 80;

  /// A block's size limit grows by the target size for each multiple of this length in its first
  /// key, which keeps the index small.
  private static final int LONG_KEY_BYTES = 128;

  private record Block(Key first, long offset, int length) {}

  /// The keys of one append.
  private record Part(Key last, KeyFilter filter) {}

  private final SpillStore.File file;
  private final List<Part> parts = new ArrayList<>();
  private final List<Block> blocks = new ArrayList<>();
  private int keys;
  private long fileBytes;
  private long indexBytes;
  private int blockBytesMax;
  private long oldestCommand = Long.MAX_VALUE;
  private long rolledBackFrom = Long.MAX_VALUE;
  private int cachedBlock = -1;
  private List<BufferedWrite> cached = List.of();

  private SortedRun(SpillStore.File file) {
    this.file = file;
  }

  /// Writes a run; leaves no file if it fails.
  ///
  /// @param writes at least one, in key order
  /// @param versions decides which older versions are written
  static SortedRun write(
      SpillStore store,
      int blockBytes,
      Iterator<BufferedWrite> writes,
      int keysMax,
      VersionLog<?> versions) {
    SortedRun run = new SortedRun(store.create());
    try {
      run.append(blockBytes, writes, keysMax, versions);
      return run;
    } catch (RuntimeException e) {
      run.close();
      throw e;
    }
  }

  /// Returns whether writes from this key on can be appended. After a savepoint they go to another
  /// run, whose file a rollback can delete.
  boolean canAppend(Key first, VersionLog<?> versions) {
    return rolledBackFrom == Long.MAX_VALUE
        && versions.latestSavepoint() <= oldestCommand
        && parts.getLast().last.compareTo(first) < 0;
  }

  /// Appends writes; adds none if it fails. See {@link #write} and {@link #canAppend}.
  void append(int blockBytes, Iterator<BufferedWrite> writes, int keysMax, VersionLog<?> versions) {
    BlockCodec codec = new BlockCodec();
    KeyFilter filter = new KeyFilter(keysMax);
    List<Block> added = new ArrayList<>();
    int count = 0;
    long oldest = oldestCommand;
    Key first = null;
    Key last = null;
    while (writes.hasNext()) {
      BufferedWrite write = versions.pruned(writes.next());
      last = write.key();
      first = first == null ? last : first;
      codec.add(write);
      filter.add(last);
      count++;
      oldest = Math.min(oldest, write.history().getLast().command());
      if (codec.bytes() >= blockBytes * (1L + first.bytes().length / LONG_KEY_BYTES)
          || !writes.hasNext()) {
        byte[] bytes = codec.finish();
        file.append(bytes);
        added.add(new Block(first, fileBytes, bytes.length));
        fileBytes += bytes.length;
        first = null;
      }
    }
    parts.add(new Part(Objects.requireNonNull(last), filter));
    blocks.addAll(added);
    keys += count;
    oldestCommand = oldest;
    indexBytes += filter.bytes();
    for (Block block : added) {
      indexBytes += INDEX_ENTRY_BYTES + block.first.bytes().length;
      blockBytesMax = Math.max(blockBytesMax, block.length);
    }
  }

  int keys() {
    return keys;
  }

  /// Returns how many appends the run has had.
  int parts() {
    return parts.size();
  }

  long memoryBytes() {
    return indexBytes + blockBytesMax;
  }

  /// Hides the writes of a command and all later ones, and returns whether any writes remain.
  boolean rollbackTo(long savepoint) {
    rolledBackFrom = Math.min(rolledBackFrom, savepoint);
    return oldestCommand < rolledBackFrom;
  }

  @Nullable BufferedWrite get(Key key) {
    int part = parts.size() == 1 ? 0 : countBelow(parts, Part::last, key);
    if (part == parts.size() || !parts.get(part).filter.mayContain(key)) {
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
          next = Versioned.asOf(inBlock.next(), rolledBackFrom);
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
