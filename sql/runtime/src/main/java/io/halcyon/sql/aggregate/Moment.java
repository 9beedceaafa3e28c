package io.halcyon.sql.aggregate;

/// The statistic that a mean or variance aggregate returns.
enum Moment {
  AVERAGE,
  VARIANCE_POPULATION,
  VARIANCE_SAMPLE,
  DEVIATION_POPULATION,
  DEVIATION_SAMPLE;

  /// Returns whether this is a sample statistic, which needs at least two rows.
  boolean isSample() {
    return this == VARIANCE_SAMPLE || this == DEVIATION_SAMPLE;
  }

  boolean isDeviation() {
    return this == DEVIATION_POPULATION || this == DEVIATION_SAMPLE;
  }
}
