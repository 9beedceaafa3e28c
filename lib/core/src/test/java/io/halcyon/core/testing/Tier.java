package io.halcyon.core.testing;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// How thorough a test run is. A test with many generated cases asks the tier how many to run. The
/// parent pom decides which classes run in which tier.
public enum Tier {
  /// `./halcyon test --fast`
  FAST(20),
  /// `./halcyon test`
  DEFAULT(10),
  /// `./halcyon test --all`
  ALL(4),
  /// `./halcyon test --release`
  RELEASE(1);

  private final int divisor;

  Tier(int divisor) {
    this.divisor = divisor;
  }

  /// Returns the tier that `-Dhalcyon.tier` names. Without it, as in an IDE, a test runs in full.
  public static Tier configured() {
    return valueOf(System.getProperty("halcyon.tier", "release").toUpperCase(Locale.ROOT));
  }

  /// Returns how many of `count` cases this tier runs, rounded up.
  public int scale(int count) {
    return Math.ceilDiv(count, divisor);
  }

  /// Returns the cases that this tier runs, evenly spaced from the first on.
  public <T> List<T> sample(List<T> cases) {
    return IntStream.range(0, scale(cases.size())).mapToObj(i -> cases.get(i * divisor)).toList();
  }
}
