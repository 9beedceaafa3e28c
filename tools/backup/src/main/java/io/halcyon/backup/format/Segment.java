package io.halcyon.backup.format;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A file of a continuous backup's log: every change after `since` and up to `until`, both packed
/// timestamps.
public record Segment(long since, long until) {
  private static final Pattern NAME =
      Pattern.compile("([0-7][0-9a-f]{15})-([0-7][0-9a-f]{15})\\..+");

  /// Returns the segment that a segment file or marker file belongs to; null for any other file.
  public static @Nullable Segment of(String file) {
    Matcher name = NAME.matcher(file);
    return name.matches()
        ? new Segment(Long.parseLong(name.group(1), 16), Long.parseLong(name.group(2), 16))
        : null;
  }

  public String file() {
    return "%016x-%016x.changes".formatted(since, until);
  }

  /// Returns the name of an empty file that exists if the segment changes the SQL catalog.
  public String ddlMarker() {
    return "%016x-%016x.ddl".formatted(since, until);
  }
}
