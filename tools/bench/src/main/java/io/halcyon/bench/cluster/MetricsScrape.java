package io.halcyon.bench.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The samples of a server's `/metrics`, in the order in which it printed them.
public record MetricsScrape(List<Sample> samples) {
  private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? (\\S+)");

  /// @param labels as printed, without the braces
  public record Sample(String name, String labels, double value) {
    /// Returns a label's value; empty if the sample has no such label.
    public String label(String label) {
      Matcher found = Pattern.compile("\\b" + label + "=\"([^\"]*)\"").matcher(labels);
      return found.find() ? found.group(1) : "";
    }

    private List<String> series() {
      return List.of(name, labels);
    }
  }

  public MetricsScrape {
    samples = List.copyOf(samples);
  }

  /// Parses Prometheus' text format.
  public static MetricsScrape parse(String text) {
    return new MetricsScrape(
        text.lines()
            .map(SAMPLE::matcher)
            .filter(Matcher::matches)
            .map(line ->
                new Sample(
                    line.group(1),
                    line.group(2) == null ? "" : line.group(2),
                    number(line.group(3))))
            .toList());
  }

  /// Parses a value or a bucket's bound, which may be `+Inf`.
  public static double number(String text) {
    return Double.parseDouble(text.replace("Inf", "Infinity"));
  }

  public Stream<Sample> named(String name) {
    return samples.stream().filter(sample -> sample.name().equals(name));
  }

  /// Returns the sum over all labels; 0 if there is no such metric.
  public double sum(String name) {
    return named(name).mapToDouble(Sample::value).sum();
  }

  /// Returns by how much each series has grown since an earlier scrape.
  public MetricsScrape since(MetricsScrape earlier) {
    Map<List<String>, Double> before = new LinkedHashMap<>();
    earlier.samples.forEach(sample -> before.put(sample.series(), sample.value()));
    return new MetricsScrape(
        samples.stream()
            .map(now ->
                new Sample(
                    now.name(), now.labels(), now.value() - before.getOrDefault(now.series(), 0.0)))
            .toList());
  }
}
