package io.halcyon.router.bulk;

import com.google.protobuf.ByteString;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Scans the subranges into which a shard has divided a long range, several at a time. Their pages
/// are returned in key order, so the rows and errors of a scan do not depend on its division. Each
/// open subrange has at most one page in flight or waiting.
///
/// Owned by one thread, except {@link #cancel}.
final class Subranges implements AutoCloseable {
  private final List<ByteString> bounds;
  private final int parallelism;
  private final BiFunction<ByteString, ByteString, RunningScan> opener;
  private final Deque<RunningScan> open = new ConcurrentLinkedDeque<>();
  private int opened;
  private volatile boolean cancelled;

  /// @param bounds the start of each subrange, and then the end of the last
  /// @param opener starts the scan from one key to another
  Subranges(
      List<ByteString> bounds,
      int parallelism,
      BiFunction<ByteString, ByteString, RunningScan> opener) {
    this.bounds = bounds;
    this.parallelism = Math.max(1, parallelism);
    this.opener = opener;
  }

  /// Returns the output of the next page; null when there are no more.
  byte @Nullable [] next() {
    openMore();
    while (!open.isEmpty()) {
      RunningScan first = open.getFirst();
      if (cancelled) {
        throw RunningScan.cancellation();
      }
      byte[] page = first.next();
      if (first.isFinished()) {
        open.removeFirst().close();
        openMore();
      }
      if (page != null) {
        return page;
      }
    }
    return null;
  }

  private void openMore() {
    for (; open.size() < parallelism && opened + 1 < bounds.size(); opened++) {
      open.add(opener.apply(bounds.get(opened), bounds.get(opened + 1)));
    }
  }

  /// See {@link RunningScan#cancel}.
  void cancel() {
    cancelled = true;
    open.forEach(RunningScan::cancel);
  }

  @Override
  public void close() {
    opened = bounds.size();
    open.forEach(RunningScan::close);
    open.clear();
  }
}
