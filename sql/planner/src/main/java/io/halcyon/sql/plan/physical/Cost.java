package io.halcyon.sql.plan.physical;

/// Estimated time, in units of one row that the router reads in sequence: about a microsecond.
///
/// @param startup until the first row
/// @param total until the last row, round trips included
/// @param roundTrips sequential requests to shards
public record Cost(double startup, double total, double roundTrips) {
  public static final Cost ZERO = new Cost(0, 0, 0);

  /// Adds work that is done as rows pass.
  public Cost plus(double work) {
    return new Cost(startup, total + work, roundTrips);
  }

  /// Adds an input that is opened before the first row.
  public Cost plus(Cost other) {
    return new Cost(startup + other.startup, total + other.total, roundTrips + other.roundTrips);
  }

  /// Returns the same work, all of it before the first row.
  public Cost blocking() {
    return new Cost(total, total, roundTrips);
  }

  /// Returns the cost of a fraction of the rows.
  public Cost fraction(double fraction) {
    double part = startup + (total - startup) * Math.min(1, fraction);
    return new Cost(
        startup, part, part == total ? roundTrips : Math.ceil(roundTrips * part / total));
  }
}
