package io.halcyon.bench.cluster;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The samples of a server's `/metrics`, in the order in which it printed them.
public record MetricsScrape(List<Sample> samples) {
  private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{.*})? (\\S+)");

  public record Sample(String name, double value) {}

  public MetricsScrape {
    samples = List.copyOf(samples);
  }

  /// Parses Prometheus' text format.
  public static MetricsScrape parse(String text) {
    return new MetricsScrape(
        text.lines()
            .map(SAMPLE::matcher)
            .filter(Matcher::matches)
            .map(line -> new Sample(line.group(1), number(line.group(2))))
            .toList());
  }

  /// Parses a value, which may be `+Inf`.
  private static double number(String text) {
    return Double.parseDouble(text.replace("Inf", "Infinity"));
  }

  public Stream<Sample> named(String name) {
    return samples.stream().filter(sample -> sample.name().equals(name));
  }

  /// Returns the sum over all labels; 0 if there is no such metric.
  public double sum(String name) {
    return named(name).mapToDouble(Sample::value).sum();
  }
}
