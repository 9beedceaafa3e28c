package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Splits a request to a shard into chunks that each fit in one message. A few thousand long keys
/// can exceed the message limit.
final class RequestChunker {
  private RequestChunker() {}

  /// Splits the parts into chunks, preserving their order. A chunk has at most `bytesMax` bytes,
  /// unless a single part is larger.
  static <T> List<List<T>> split(List<T> parts, ToLongFunction<T> size, long bytesMax) {
    return split(parts, size, bytesMax, Integer.MAX_VALUE);
  }

  /// Splits the parts into chunks that also have at most `partsMax` parts.
  static <T> List<List<T>> split(
      List<T> parts, ToLongFunction<T> size, long bytesMax, int partsMax) {
    List<List<T>> chunks = new ArrayList<>();
    List<T> chunk = new ArrayList<>();
    long bytes = 0;
    for (T part : parts) {
      long more = size.applyAsLong(part);
      if (!chunk.isEmpty() && (bytes + more > bytesMax || chunk.size() == partsMax)) {
        chunks.add(chunk);
        chunk = new ArrayList<>();
        bytes = 0;
      }
      chunk.add(part);
      bytes += more;
    }
    if (!chunk.isEmpty()) {
      chunks.add(chunk);
    }
    return chunks;
  }

  /// Groups the parts by the current shard of their keys.
  static <T> Collection<List<T>> byShard(Routing routing, List<T> parts, Function<T, Key> keyOf) {
    Map<ShardId, List<T>> byShard = new LinkedHashMap<>();
    for (T part : parts) {
      byShard.computeIfAbsent(routing.shardOf(keyOf.apply(part)), _ -> new ArrayList<>()).add(part);
    }
    return byShard.values();
  }

  static long size(Key key) {
    return key.bytes().length;
  }

  static long size(Write write) {
    Value value = write.value();
    return size(write.key()) + (value == null ? 0 : value.bytes().length);
  }

  static long size(Span span) {
    Key end = span.end();
    return size(span.start()) + (end == null ? 0 : size(end));
  }

  static long size(Check check) {
    return size(check.span());
  }

  static long size(List<Check> checks) {
    return checks.stream().mapToLong(RequestChunker::size).sum();
  }
}
