package io.halcyon.sql.monitor;

/// What a tenant has used and is using, at one router or summed over several.
///
/// @param total the work since the last reset
/// @param perMinute the rate of work in the last seconds
/// @param running the statements that are running
/// @param resetMillis when the total was last reset or lost, since 1970; 0 for never
public record Usage(Work total, Work perMinute, int running, Space space, long resetMillis) {
  public static final Usage NONE = new Usage(Work.NONE, Work.NONE, 0, Space.NONE, 0);

  /// The bytes that a tenant has in memory pools and in temporary files.
  public record Space(long memoryBytes, long temporaryBytes) {
    public static final Space NONE = new Space(0, 0);

    public Space plus(Space other) {
      return new Space(memoryBytes + other.memoryBytes, temporaryBytes + other.temporaryBytes);
    }
  }

  public Usage plus(Usage other) {
    return new Usage(
        total.plus(other.total),
        perMinute.plus(other.perMinute),
        running + other.running,
        space.plus(other.space),
        Math.max(resetMillis, other.resetMillis));
  }
}
