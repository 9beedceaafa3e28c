package io.halcyon.cli.transfer;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.output.Progress;
import io.halcyon.client.AsyncClient;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Writes a source's pairs, with many puts in flight. Each pair is a separate put, which the
/// client, the router and the shards batch. An explicit batch over several shards would be a
/// transaction.
///
/// Puts are acknowledged in order, so everything before a reported line is in the cluster, and an
/// interrupted import can resume from there. Of two pairs with the same key, the later one wins.
/// Memory is bounded by the pairs in flight. Not thread-safe.
public final class Importer {
  private static final int IN_FLIGHT_MAX = 2048;
  private static final int IN_FLIGHT_BYTES_MAX = 8 << 20;

  /// The result of an import.
  ///
  /// @param pairs the acknowledged pairs, excluding skipped ones
  /// @param expired the pairs that were left out because their expiry has passed
  /// @param failedLine everything before this line is in the cluster; 0 if the import is complete
  /// @param problem the error at that line; null if there was none
  public record Result(
      long pairs, long bytes, long expired, long failedLine, @Nullable String problem) {}

  private record Sent(long line, int bytes, CompletableFuture<?> answer) {}

  private final AsyncClient client;
  private final Duration ttl;
  private final Progress progress;
  private final SequencedMap<ByteBuffer, Sent> inFlight = new LinkedHashMap<>();
  private long bytesInFlight;
  private long pairs;
  private long bytes;
  private long expired;

  /// @param ttl the longest time to live of a pair; zero for no limit
  public Importer(AsyncClient client, Duration ttl, Progress progress) {
    this.client = client;
    this.ttl = ttl;
    this.progress = progress;
  }

  /// Imports all pairs.
  ///
  /// @param fromLine records that begin before this line are skipped
  /// @throws InterruptedException if the thread is interrupted, which aborts the import
  public Result run(PairSource source, long fromLine) throws IOException, InterruptedException {
    try {
      for (Pair pair = source.next(); pair != null; pair = source.next()) {
        Result failed = source.line() < fromLine ? null : send(source.line(), pair);
        if (failed != null) {
          return failed;
        }
        progress.at(pairs, source.fraction());
      }
    } catch (InvalidInputException e) {
      return end(source.line(), e.getMessage());
    }
    return end(0, null);
  }

  private Result end(long line, @Nullable String problem) throws InterruptedException {
    Result failed = settleWhile(() -> true);
    return failed == null ? new Result(pairs, bytes, expired, line, problem) : failed;
  }

  private @Nullable Result send(long line, Pair pair) throws InterruptedException {
    ByteBuffer key = ByteBuffer.wrap(pair.key());
    Result failed =
        settleWhile(() ->
            inFlight.size() >= IN_FLIGHT_MAX
                || bytesInFlight + pair.bytes() > IN_FLIGHT_BYTES_MAX
                || inFlight.containsKey(key));
    if (failed != null) {
      return failed;
    }
    Duration life = ttl;
    if (pair.expiresAt() != null) {
      Instant now = Instant.ofEpochMilli(SystemClock.INSTANCE.wallMillis());
      Duration left = Duration.between(now, pair.expiresAt()).truncatedTo(ChronoUnit.MILLIS);
      if (!left.isPositive()) {
        expired++;
        return null;
      }
      life = ttl.isZero() || left.compareTo(ttl) < 0 ? left : ttl;
    }
    inFlight.put(key, new Sent(line, pair.bytes(), client.put(pair.key(), pair.value(), life)));
    bytesInFlight += pair.bytes();
    return null;
  }

  /// Waits for the oldest pairs while there are some and a condition holds; returns null unless one
  /// has failed.
  private @Nullable Result settleWhile(BooleanSupplier condition) throws InterruptedException {
    while (!inFlight.isEmpty() && condition.getAsBoolean()) {
      Sent oldest = inFlight.pollFirstEntry().getValue();
      try {
        oldest.answer().get();
      } catch (ExecutionException e) {
        inFlight.values().forEach(later -> later.answer().cancel(false));
        return new Result(pairs, bytes, expired, oldest.line(), message(e));
      }
      bytesInFlight -= oldest.bytes();
      pairs++;
      bytes += oldest.bytes();
    }
    return null;
  }

  private static String message(ExecutionException failed) {
    return failed.getCause() instanceof HalcyonException halcyon
        ? halcyon.failure().message()
        : String.valueOf(failed.getCause());
  }
}
