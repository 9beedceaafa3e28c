package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Cube;
import io.halcyon.sql.value.Point;

/// The functions of `earthdistance` (PostgreSQL's manual, F.16), for a spherical Earth. Indexes
/// store their results, so they use {@link StrictMath}, which is the same on every machine.
final class EarthFunctions {
  private static final double RADIUS_METRES = 6_378_168;
  private static final double RADIUS_MILES = 3958.747716;
  private static final double RADIANS_PER_DEGREE = Math.PI / 180;

  private EarthFunctions() {}

  static void define(KernelTable table) {
    table.any("earth", (_, _) -> RADIUS_METRES);
    table.one("sec_to_gc", EarthFunctions::arc);
    table.one("gc_to_sec", EarthFunctions::chord);
    table.two("ll_to_earth", EarthFunctions::location);
    table.one(
        "latitude",
        (Cube place) ->
            StrictMath.asin(Math.clamp(checked(place).low(2) / RADIUS_METRES, -1.0, 1.0))
                / RADIANS_PER_DEGREE);
    table.one(
        "longitude",
        (Cube place) -> StrictMath.atan2(checked(place).low(1), place.low(0)) / RADIANS_PER_DEGREE);
    table.two("geo_distance", EarthFunctions::miles);
    table.two("earth_distance", (Cube a, Cube b) -> arc(checked(a).distance(checked(b))));
    table.two(
        "earth_box",
        (Cube centre, Double metres) -> CubeFunctions.enlarged(checked(centre), chord(metres), 3));
  }

  /// Converts a straight distance between two places to their great circle distance.
  private static double arc(Double chord) {
    double sine = chord / (2 * RADIUS_METRES);
    return chord < 0
        ? 0
        : sine <= 1 ? 2 * RADIUS_METRES * StrictMath.asin(sine) : Math.PI * RADIUS_METRES;
  }

  private static double chord(Double arc) {
    double diameter = 2 * RADIUS_METRES;
    return arc < 0
        ? 0
        : arc / RADIUS_METRES <= Math.PI ? diameter * StrictMath.sin(arc / diameter) : diameter;
  }

  /// Applies the haversine formula to two points, each a longitude and a latitude.
  private static double miles(Point a, Point b) {
    double northA = radians(a.y());
    double northB = radians(b.y());
    double apart = Math.abs(radians(a.x()) - radians(b.x()));
    double north = StrictMath.sin(Math.abs(northA - northB) / 2);
    double east = StrictMath.sin((apart > Math.PI ? 2 * Math.PI - apart : apart) / 2);
    double sine =
        Math.sqrt(north * north + StrictMath.cos(northA) * StrictMath.cos(northB) * east * east);
    return 2 * RADIUS_MILES * StrictMath.asin(Math.min(1, sine));
  }

  /// Rounds as PostgreSQL's `<@>` does, which differs from its function `radians`.
  private static double radians(double degrees) {
    return degrees / 360 * (2 * Math.PI);
  }

  private static Cube location(Double latitude, Double longitude) {
    double north = Trigonometry.finite(latitude) * RADIANS_PER_DEGREE;
    double east = Trigonometry.finite(longitude) * RADIANS_PER_DEGREE;
    double fromAxis = RADIUS_METRES * StrictMath.cos(north);
    return checked(
        Cube.point(
            fromAxis * StrictMath.cos(east),
            fromAxis * StrictMath.sin(east),
            RADIUS_METRES * StrictMath.sin(north)));
  }

  /// Applies the checks of the domain `earth`, which the binder omits for built-in functions.
  private static Cube checked(Cube place) {
    require(place.dimensions() <= 3, "not_3d");
    require(place.isPoint(), "not_point");
    require(Math.abs(place.distance(Cube.point()) / RADIUS_METRES - 1) < 1e-6, "on_surface");
    return place;
  }

  private static void require(boolean met, String check) {
    if (!met) {
      throw new SqlError(
          SqlState.CHECK_VIOLATION,
          "value for domain earth violates check constraint \"%s\"".formatted(check));
    }
  }
}
