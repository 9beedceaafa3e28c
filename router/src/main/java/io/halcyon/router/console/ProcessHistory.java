package io.halcyon.router.console;

import io.halcyon.proto.internal.v1.MetricHistory;
import io.halcyon.proto.internal.v1.MetricSample;
import io.halcyon.rpc.monitor.MetricSampler;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The last hour of samples that this router has fetched from one process. Not thread-safe.
final class ProcessHistory {
  private static final long KEPT_MILLIS = MetricSampler.SAMPLES_MAX * MetricSampler.INTERVAL_MILLIS;

  private final long node;
  private final String address;
  private final NavigableMap<Long, MetricSample> byEnd = new TreeMap<>();
  private @Nullable MetricHistory response;

  /// @param node 0 for a router
  ProcessHistory(long node, String address) {
    this.node = node;
    this.address = address;
  }

  long node() {
    return node;
  }

  boolean isRouter() {
    return node == 0;
  }

  String address() {
    return address;
  }

  /// Discards the previous response and the expired samples.
  void beginRound(long nowMillis) {
    response = null;
    byEnd.headMap(nowMillis - KEPT_MILLIS).clear();
  }

  void onResponse(MetricHistory history) {
    response = history;
    history.getSamplesList().forEach(sample -> byEnd.put(sample.getEndMillis(), sample));
    while (byEnd.size() > MetricSampler.SAMPLES_MAX) {
      byEnd.pollFirstEntry();
    }
  }

  /// Returns the response of this round; null if the process has not responded.
  @Nullable MetricHistory response() {
    return response;
  }

  @Nullable MetricSample latest() {
    var last = byEnd.lastEntry();
    return last == null ? null : last.getValue();
  }

  /// Returns the sample that covers a moment. After a stall, one sample covers several intervals.
  @Nullable MetricSample at(long millis) {
    var next = byEnd.ceilingEntry(millis);
    return next != null && next.getValue().getStartMillis() < millis ? next.getValue() : null;
  }
}
