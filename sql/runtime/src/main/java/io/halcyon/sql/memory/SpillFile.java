package io.halcyon.sql.memory;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.RowsCodec;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A temporary file of rows, which is written sequentially and can then be read any number of
/// times. Owned by the statement's thread; reads and writes check for cancellation.
///
/// Layout: pages of `length (4 B) | frames`, a frame being `for each column 0 if it is NULL
/// throughout, else 1 (1 B) | the other columns`, as {@link RowsCodec} writes them.
public final class SpillFile implements AutoCloseable {
  /// The approximate size of a page, and the maximum size of a frame unless a single row is larger.
  private static final int PAGE_BYTES = 32 << 10;

  private final MemoryBudget budget;
  private final SpillSpace space;
  private final List<SqlType> types;
  private final LongConsumer spilled;
  private final FileChannel channel;
  private ByteSink page = new ByteSink();
  private long end;
  private long taken;
  private boolean closed;

  SpillFile(MemoryBudget budget, SpillSpace space, List<SqlType> types, LongConsumer spilled) {
    this.budget = budget;
    this.space = space;
    this.types = List.copyOf(types);
    this.spilled = spilled;
    this.channel = space.open();
  }

  /// Appends rows.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53100 if the disk space is exhausted
  public void write(Batch rows) {
    write(rows, _ -> {});
  }

  /// Appends rows and reports the row count of each frame. A frame is read back as one batch.
  void write(Batch rows, IntConsumer framed) {
    long rowBytes = SizeEstimator.of(rows) / Math.max(1, rows.size()) + 1;
    int most = Math.clamp(PAGE_BYTES / rowBytes, 1, Batch.ROWS);
    if (rows.size() <= most) {
      frame(rows);
      framed.accept(rows.size());
      return;
    }
    for (int from = 0; from < rows.size(); from += most) {
      int[] chosen = new int[Math.min(most, rows.size() - from)];
      for (int i = 0; i < chosen.length; i++) {
        chosen[i] = from + i;
      }
      frame(rows.select(chosen, chosen.length));
      framed.accept(chosen.length);
    }
  }

  private void frame(Batch rows) {
    budget.checkNotCancelled();
    List<Vector> columns = new ArrayList<>();
    List<SqlType> present = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      Vector column = rows.columns().get(i);
      boolean absent = isNull(column);
      page.octet(absent ? 0 : 1);
      if (!absent) {
        columns.add(column);
        present.add(types.get(i));
      }
    }
    RowsCodec.write(new Batch(rows.size(), columns), present, page);
    if (page.length() >= PAGE_BYTES) {
      flushPage();
    }
  }

  /// Most unreferenced columns are NULL throughout.
  private static boolean isNull(Vector column) {
    if (column.nulls() == null) {
      return false;
    }
    for (int row = 0; row < column.size(); row++) {
      if (!column.isNull(row)) {
        return false;
      }
    }
    return true;
  }

  /// Flushes the page and begins a new one.
  private void flushPage() {
    if (page.length() == 0) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + page.length());
    bytes.putInt(page.length()).put(page.toBytes()).flip();
    if (page.length() > 4 * PAGE_BYTES) {
      // A join writes to dozens of files at once, so none may retain the buffer of a large row.
      page = new ByteSink();
    } else {
      page.reset();
    }
    int count = bytes.remaining();
    space.reserve(count);
    taken += count;
    try {
      while (bytes.hasRemaining()) {
        end += channel.write(bytes, end);
      }
    } catch (IOException e) {
      throw space.failed("write", e);
    }
    spilled.accept(count);
  }

  /// Returns where the next rows will begin.
  public long position() {
    flushPage();
    return end;
  }

  /// Returns all rows. No more may be written afterwards.
  public BatchSource read() {
    long all = position();
    // Release the write buffer, because there may be many files.
    page = new ByteSink();
    return read(0, all);
  }

  /// Returns the rows between two positions.
  public BatchSource read(long from, long to) {
    return new Reader(from, to);
  }

  /// Reads a range of the file, one page at a time.
  private final class Reader implements BatchSource {
    private final long to;
    private long next;
    private ByteSource frames = new ByteSource(new byte[0]);

    Reader(long from, long to) {
      this.next = from;
      this.to = to;
    }

    @Override
    public @Nullable Batch next() {
      budget.checkNotCancelled();
      if (frames.remaining() == 0) {
        if (next >= to) {
          return null;
        }
        byte[] bytes = load(next + Integer.BYTES, ByteBuffer.wrap(load(next, 4)).getInt());
        next += Integer.BYTES + bytes.length;
        frames = new ByteSource(bytes);
      }
      return frame(frames);
    }

    @Override
    public void close() {
      next = to;
      frames = new ByteSource(new byte[0]);
    }
  }

  private byte[] load(long from, int count) {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    try {
      while (bytes.hasRemaining()) {
        if (channel.read(bytes, from + bytes.position()) < 0) {
          throw ValueCodec.corrupted("temporary file");
        }
      }
    } catch (IOException e) {
      throw space.failed("read", e);
    }
    return bytes.array();
  }

  private Batch frame(ByteSource in) {
    boolean[] absent = new boolean[types.size()];
    List<SqlType> present = new ArrayList<>();
    for (int i = 0; i < absent.length; i++) {
      absent[i] = in.octet() == 0;
      if (!absent[i]) {
        present.add(types.get(i));
      }
    }
    Batch read = RowsCodec.read(present, in);
    List<Vector> columns = new ArrayList<>(absent.length);
    int at = 0;
    for (int i = 0; i < absent.length; i++) {
      columns.add(
          absent[i]
              ? Vector.repeat(types.get(i).physicalType(), null, read.size())
              : read.columns().get(at++));
    }
    return new Batch(read.size(), columns);
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    budget.closed(this);
    try {
      channel.close();
    } catch (IOException e) {
      throw space.failed("close", e);
    } finally {
      space.release(taken);
    }
  }
}
