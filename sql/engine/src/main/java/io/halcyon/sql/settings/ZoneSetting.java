package io.halcyon.sql.settings;

import io.halcyon.sql.text.TimeZones;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The setting `TimeZone`, as PostgreSQL reads it (section 8.5.3 of its documentation): a zone's
/// name, a bare number of hours *east* of Greenwich, or a POSIX offset such as `UTC+3` or `+03:00`,
/// which lies *west* of it. Stateless.
final class ZoneSetting {
  private static final Pattern HOURS = Pattern.compile("[+-]?\\d{1,2}(\\.\\d+)?");

  /// Names that are time zones in PostgreSQL but only abbreviations in Java.
  private static final Set<String> FIXED = Set.of("EST", "MST", "HST");

  private ZoneSetting() {}

  /// Returns the canonical text of a time zone, or null if the text is not one.
  static @Nullable String canonical(String text) {
    if (HOURS.matcher(text).matches()) {
      String east = east((int) Math.round(Double.parseDouble(text) * 3600));
      return TimeZones.posix(east) == null ? null : east;
    }
    ZoneId named = TimeZones.named(text);
    if (named != null) {
      return named.getId();
    }
    String upper = text.toUpperCase(Locale.ROOT);
    return FIXED.contains(upper) || TimeZones.posix(text) != null ? upper : null;
  }

  /// Returns the zone of a {@link #canonical} text.
  static ZoneId zone(String canonical) {
    if (canonical.equals("UTC")) {
      // Most sessions never need the zones to be loaded.
      return ZoneId.of(canonical);
    }
    ZoneId named = TimeZones.named(canonical);
    return named == null ? TimeZones.find(canonical) : named;
  }

  /// Returns the text of the zone with a fixed offset of `seconds` east of UTC.
  static String east(int seconds) {
    int whole = Math.abs(seconds);
    String distance =
        "%02d:%02d:%02d"
            .formatted(whole / 3600, whole / 60 % 60, whole % 60)
            .replaceAll("(:00)+$", "");
    return (seconds < 0 ? "<-%1$s>+%1$s" : "<+%1$s>-%1$s").formatted(distance);
  }
}
