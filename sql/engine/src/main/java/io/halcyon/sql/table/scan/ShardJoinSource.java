package io.halcyon.sql.table.scan;

import io.halcyon.sql.access.JoinAccess;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.FragmentOutput;
import io.halcyon.sql.fragment.JoinPipeline;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the pages of a fragment with joins. The router joins the rows that the shards returned
/// unjoined. Owned by one thread.
final class ShardJoinSource implements BatchSource {
  private final Iterator<List<KeyRange>> segments;
  private final Function<List<KeyRange>, ShardScan> starter;
  private final ScanCounter counter;
  private final Fragment fragment;
  private final JoinAccess access;
  private final Function<List<byte[]>, BatchSource> rowsByKey;
  private final ExpressionMemory expressionMemory;
  private final Deque<Batch> joined = new ArrayDeque<>();
  private final Deque<Batch> unjoined = new ArrayDeque<>();
  private final List<byte[]> skippedKeys = new ArrayList<>();
  private @Nullable ShardScan scan;
  // Reads the rows with out-of-line values, for which the shards returned only keys.
  private @Nullable BatchSource skippedRows;
  private @Nullable BatchSource routerJoin;

  /// @param segments see {@link JoinSegments}
  ShardJoinSource(
      List<List<KeyRange>> segments,
      Function<List<KeyRange>, ShardScan> starter,
      ScanCounter counter,
      Fragment fragment,
      JoinAccess access,
      Function<List<byte[]>, BatchSource> rowsByKey,
      ExpressionMemory expressionMemory) {
    this.segments = segments.iterator();
    this.starter = starter;
    this.counter = counter;
    this.fragment = fragment;
    this.access = access;
    this.rowsByKey = rowsByKey;
    this.expressionMemory = expressionMemory;
  }

  @Override
  public @Nullable Batch next() {
    while (joined.isEmpty()) {
      expressionMemory.checkNotCancelled();
      if (scan != null && scan.isWithinPage()) {
        // The rows that are left to the router follow the whole page, as in the earlier attempt.
        var _ = readPage();
      } else if (routerJoin != null) {
        routerJoin = pull(routerJoin, joined::add);
      } else if (!unjoined.isEmpty()) {
        routerJoin = access.router().apply(unjoined.remove());
      } else if (skippedRows != null) {
        skippedRows =
            pull(skippedRows, rows -> leaveToRouter(rows, access.table().access().columns()));
      } else if (!skippedKeys.isEmpty()) {
        skippedRows = rowsByKey.apply(List.copyOf(skippedKeys));
        skippedKeys.clear();
      } else if (!readPage()) {
        return null;
      }
    }
    return joined.remove();
  }

  /// Passes one batch to the consumer and returns the source. At the end, closes the source and
  /// returns null.
  private static @Nullable BatchSource pull(BatchSource source, Consumer<Batch> taker) {
    Batch rows = source.next();
    if (rows == null) {
      source.close();
      return null;
    }
    taker.accept(rows);
    return source;
  }

  private byte @Nullable [] nextPage() {
    while (scan != null || segments.hasNext()) {
      ShardScan running = scan == null ? starter.apply(segments.next()) : scan;
      scan = running;
      byte[] page = running.next();
      if (page != null) {
        return page;
      }
      running.close();
      scan = null;
    }
    return null;
  }

  private boolean readPage() {
    byte[] page = nextPage();
    if (page == null) {
      return false;
    }
    expressionMemory.onPageRead(page.length);
    ByteSource in = FragmentOutput.open(page, skippedKeys::add);
    JoinPipeline.Header header = JoinPipeline.readHeader(fragment, in);
    access.counts().accept(header.counts());
    header.unjoined().forEach(rows -> leaveToRouter(rows, JoinPipeline.tableColumns(fragment)));
    if (fragment.groups() == null) {
      joined.addAll(FragmentOutput.rows(fragment, in));
    } else {
      FragmentOutput.groups(in, Objects.requireNonNull(access.groups()));
    }
    return true;
  }

  private void leaveToRouter(Batch rows, List<Integer> ordinals) {
    List<Vector> wide =
        new ArrayList<>(
            Batches.nulls(access.table().access().relation().outputs(), rows.size()).columns());
    for (int i = 0; i < ordinals.size(); i++) {
      wide.set(ordinals.get(i), rows.columns().get(i));
    }
    unjoined.add(new Batch(rows.size(), wide));
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
    }
    counter.ended();
    if (skippedRows != null) {
      skippedRows.close();
    }
    if (routerJoin != null) {
      routerJoin.close();
    }
  }
}
