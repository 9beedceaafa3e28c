package io.halcyon.router.console;

import static io.halcyon.rpc.monitor.MetricSampler.INTERVAL_MILLIS;
import static io.halcyon.rpc.monitor.MetricSampler.SAMPLES_MAX;

import com.fasterxml.jackson.core.JsonGenerator;
import io.halcyon.proto.internal.v1.MetricHistory;
import io.halcyon.proto.internal.v1.MetricSample;
import io.halcyon.router.metrics.LatencyHistogram;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongToDoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Writes the last hour: the `load` of all routers together, and the resource use of each of the
/// `processes`. Every series has a value each `stepMillis` up to `endMillis`, null where none is
/// known. The document is public, so it holds only numbers and server addresses.
final class HistoryJson {
  private final JsonGenerator json;
  private final List<ProcessHistory> routers;
  private final long endMillis;

  private HistoryJson(JsonGenerator json, List<ProcessHistory> processes, long nowMillis) {
    this.json = json;
    this.routers = processes.stream().filter(ProcessHistory::isRouter).toList();
    // Ends where every live process has a sample; otherwise the last total would dip.
    long sampled =
        processes.stream()
            .filter(process -> process.response() != null)
            .flatMap(process -> Stream.ofNullable(process.latest()))
            .mapToLong(MetricSample::getEndMillis)
            .filter(end -> end > nowMillis - 3 * INTERVAL_MILLIS)
            .reduce(nowMillis, Math::min);
    this.endMillis = sampled - Math.floorMod(sampled, INTERVAL_MILLIS);
  }

  /// @param listed the processes whose resource use is shown
  static String of(
      List<ProcessHistory> processes,
      List<ProcessHistory> listed,
      List<String> warnings,
      long nowMillis) {
    var order =
        Comparator.comparing(ProcessHistory::isRouter)
            .thenComparingLong(ProcessHistory::node)
            .thenComparing(ProcessHistory::address);
    return Json.object(json -> {
      HistoryJson writer = new HistoryJson(json, processes, nowMillis);
      json.writeNumberField("endMillis", writer.endMillis);
      json.writeNumberField("stepMillis", INTERVAL_MILLIS);
      Json.strings(json, "warnings", warnings);
      writer.load();
      Json.objects(json, "processes", listed.stream().sorted(order).toList(), writer::process);
    });
  }

  private void load() throws IOException {
    json.writeObjectFieldStart("load");
    total("requests", all -> Arrays.stream(latencies(all)).sum());
    total("p50Millis", all -> LatencyHistogram.quantileMillis(latencies(all), 0.5));
    total("p99Millis", all -> LatencyHistogram.quantileMillis(latencies(all), 0.99));
    total("errors", all -> all.stream().mapToDouble(one -> rate(one.getErrors(), one)).sum());
    total("connections", all -> all.stream().mapToInt(MetricSample::getConnections).sum());
    json.writeEndObject();
  }

  /// Returns requests per second, by latency bucket.
  private static double[] latencies(List<MetricSample> samples) {
    double[] rates = new double[LatencyHistogram.BUCKETS];
    for (MetricSample sample : samples) {
      for (int bucket = 0; bucket < sample.getLatencyCountsCount(); bucket++) {
        rates[bucket] += rate(sample.getLatencyCounts(bucket), sample);
      }
    }
    return rates;
  }

  private static double rate(long count, MetricSample sample) {
    return count * 1e9 / sample.getElapsedNanos();
  }

  private void process(ProcessHistory process) throws IOException {
    json.writeStringField("name", process.isRouter() ? "router" : "n" + process.node());
    json.writeStringField("address", process.address());
    MetricHistory answer = process.response();
    json.writeBooleanField("answered", answer != null);
    if (answer != null) {
      json.writeNumberField("uptimeMillis", answer.getUptimeMillis());
      json.writeNumberField("cores", answer.getCores());
      json.writeNumberField("heapMaxMiB", mebibytes(answer.getHeapBytesMax()));
      json.writeNumberField("diskCapacityMiB", mebibytes(answer.getDiskCapacityBytes()));
    }
    single("cpuCores", process, sample -> rate(sample.getCpuNanos(), sample) / 1e9);
    single("heapMiB", process, sample -> mebibytes(sample.getHeapBytes()));
    single(
        "residentMiB",
        process,
        sample ->
            sample.getResidentBytes() == 0 ? Double.NaN : mebibytes(sample.getResidentBytes()));
    single("diskFreeMiB", process, sample -> mebibytes(sample.getDiskFreeBytes()));
  }

  private static double mebibytes(long bytes) {
    return (double) (bytes >> 20);
  }

  private void total(String name, ToDoubleFunction<List<MetricSample>> value) throws IOException {
    series(
        name,
        millis -> {
          List<MetricSample> samples =
              routers.stream().flatMap(router -> Stream.ofNullable(router.at(millis))).toList();
          return samples.isEmpty() ? Double.NaN : value.applyAsDouble(samples);
        });
  }

  private void single(String name, ProcessHistory process, ToDoubleFunction<MetricSample> value)
      throws IOException {
    series(
        name,
        millis -> {
          MetricSample sample = process.at(millis);
          return sample == null ? Double.NaN : value.applyAsDouble(sample);
        });
  }

  private void series(String name, LongToDoubleFunction valueAt) throws IOException {
    json.writeArrayFieldStart(name);
    for (int age = SAMPLES_MAX - 1; age >= 0; age--) {
      double value = valueAt.applyAsDouble(endMillis - age * INTERVAL_MILLIS);
      if (Double.isFinite(value)) {
        json.writeNumber(Math.rint(value * 1e3) / 1e3);
      } else {
        json.writeNull();
      }
    }
    json.writeEndArray();
  }
}
