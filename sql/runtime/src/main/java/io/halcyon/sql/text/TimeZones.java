package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.text.scalar.Spaces;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Time zones by name, abbreviation or offset.
public final class TimeZones {
  private static final int HOURS_MAX = 15;
  private static final Pattern DIGITS = Pattern.compile("\\d{1,9}");
  private static final Pattern CLOCK = Pattern.compile("\\d{1,9}(:\\d{1,9}){1,2}");

  /// PostgreSQL's abbreviations that have a fixed offset, in seconds east of Greenwich. The list
  /// below gives quarter hours.
  private static final Map<String, Integer> ABBREVIATIONS = new HashMap<>();

  private static final Map<String, ZoneId> NAMES = new HashMap<>();

  static {
    abbreviations(-40, "hst taht");
    abbreviations(-38, "mart");
    abbreviations(-36, "akst gamt");
    abbreviations(-32, "akdt pst");
    abbreviations(-28, "mst pdt");
    abbreviations(-24, "cst galt mdt");
    abbreviations(-20, "act cdt cot est pet");
    abbreviations(-16, "amt ast bot edt");
    abbreviations(-14, "nft nst");
    abbreviations(-12, "adt bra brt clst gft pmst pyst");
    abbreviations(-12, "uyt wgt");
    abbreviations(-10, "ndt");
    abbreviations(-8, "brst fnt pmdt uyst wgst");
    abbreviations(-4, "azot egt fnst");
    abbreviations(0, "azost egst gmt uct ut utc wet z zulu");
    abbreviations(4, "bst cet met mez wat west wetdst");
    abbreviations(8, "bdst cat cest cetdst eet ist mest mesz metdst sast");
    abbreviations(12, "eat eest eetdst fet idt");
    abbreviations(14, "irst irt");
    abbreviations(16, "gst msd mut ret sct");
    abbreviations(18, "aft");
    abbreviations(20, "must mvt pkt tft tjt uzt");
    abbreviations(22, "slst");
    abbreviations(23, "npt");
    abbreviations(24, "almt bdt btt kgst pkst uzst xjt yekst");
    abbreviations(26, "mmt");
    abbreviations(28, "almst cxt ict wast wib");
    abbreviations(32, "awst bnt bort cct hkt myt pht wadt");
    abbreviations(35, "acwst");
    abbreviations(36, "awsst jayt jst kst pwt ulast wdt");
    abbreviations(38, "acst cast");
    abbreviations(40, "aest chst chut ddut kdt ligt mpt pgt trut yapt");
    abbreviations(42, "acdt acsst cadt lhst sadt");
    abbreviations(44, "aedt aesst pont vut");
    abbreviations(48, "fjt gilt idle mht nzst nzt tvt wakt");
    abbreviations(48, "wft");
    abbreviations(51, "chast");
    abbreviations(52, "fjst nzdt tot");
    abbreviations(55, "chadt");
    for (String id : ZoneId.getAvailableZoneIds()) {
      if (!id.startsWith("SystemV/")) {
        NAMES.put(id.toLowerCase(Locale.ROOT), ZoneId.of(id));
      }
    }
  }

  private TimeZones() {}

  private static void abbreviations(int quarters, String names) {
    for (String name : names.split(" ", -1)) {
      ABBREVIATIONS.put(name, quarters * 900);
    }
  }

  /// Returns all abbreviations, in lower case, with their seconds east of Greenwich at an instant.
  public static Map<String, Integer> allAbbreviations(long utcMicros) {
    Map<String, Integer> all = new TreeMap<>(ABBREVIATIONS);
    for (String name : DynamicAbbreviations.names()) {
      all.put(name, Calendar.offsetSeconds(utcMicros, find(name)));
    }
    return all;
  }

  /// Returns a fixed abbreviation's seconds east of Greenwich, or null.
  static @Nullable Integer abbreviation(String name) {
    return ABBREVIATIONS.get(name);
  }

  /// Returns the zone of a full name, in any case, or null.
  public static @Nullable ZoneId named(String name) {
    return NAMES.get(name.toLowerCase(Locale.ROOT));
  }

  /// Returns all zones that have a full name, sorted by name.
  public static List<ZoneId> all() {
    return NAMES.values().stream().sorted(Comparator.comparing(ZoneId::getId)).toList();
  }

  /// Resolves the zone argument of `AT TIME ZONE`.
  public static ZoneId find(String name) {
    @Nullable Integer seconds = abbreviation(name.toLowerCase(Locale.ROOT));
    if (seconds != null) {
      return ZoneOffset.ofTotalSeconds(seconds);
    }
    ZoneId dynamic = DynamicAbbreviations.offsetsOf(name.toLowerCase(Locale.ROOT));
    @Nullable ZoneId zone = dynamic == null ? named(name) : dynamic;
    if (zone != null) {
      return zone;
    }
    @Nullable ZoneId posix = posix(name);
    if (posix != null) {
      return posix;
    }
    throw unknown(name);
  }

  /// Resolves the zone argument of `date_trunc`, where a dynamic abbreviation stands for its zone.
  public static ZoneId ofTruncation(String name) {
    ZoneId zone = DynamicAbbreviations.zoneOf(name.toLowerCase(Locale.ROOT));
    return zone == null ? find(name) : zone;
  }

  /// Resolves the zone argument of `make_timestamptz`. As in a timestamp's text, and unlike in `AT
  /// TIME ZONE`, `+02` is east of Greenwich.
  public static ZoneId ofTimestamp(String name) {
    if (!name.isEmpty() && Spaces.isDigit(name.charAt(0))) {
      throw unknown(name)
          .withHint("Numeric time zones must have \"-\" or \"+\" as first character.");
    }
    Integer east = name.startsWith("+") || name.startsWith("-") ? offset(name, name) : null;
    return east == null ? find(name) : ZoneOffset.ofTotalSeconds(east);
  }

  static SqlError unknown(String name) {
    return new SqlError(
        SqlState.INVALID_PARAMETER_VALUE, "time zone \"" + name + "\" not recognized");
  }

  /// Parses letters and an offset west of Greenwich, as in `EST5`, or a {@link PosixZone} rule.
  /// Returns null for any other text.
  public static @Nullable ZoneId posix(String name) {
    java.util.regex.Matcher matcher =
        Pattern.compile(
                "(?:[A-Za-z]{3,}|<[A-Za-z0-9:+-]+>)?([+-]?)(\\d{1,3})(?::(\\d{1,2}))?(?::(\\d{1,2}))?")
            .matcher(name);
    if (!matcher.matches()) {
      return PosixZone.parse(name);
    }
    int seconds = Integer.parseInt(matcher.group(2)) * 3600;
    seconds += matcher.group(3) == null ? 0 : Integer.parseInt(matcher.group(3)) * 60;
    seconds += matcher.group(4) == null ? 0 : Integer.parseInt(matcher.group(4));
    try {
      return ZoneOffset.ofTotalSeconds("-".equals(matcher.group(1)) ? seconds : -seconds);
    } catch (DateTimeException tooFar) {
      return null;
    }
  }

  /// Reads `+hh`, `+hhmm`, `+hh:mm` or `+hh:mm:ss`, in seconds east of Greenwich.
  ///
  /// @return null if the text has none of these forms
  /// @throws SqlError if the offset is out of range
  static @Nullable Integer offset(String text, String whole) {
    String digits = text.substring(1);
    int hours;
    int minutes = 0;
    int seconds = 0;
    if (digits.indexOf(':') >= 0) {
      String[] parts = digits.split(":", -1);
      if (parts.length > 3 || !CLOCK.matcher(digits).matches()) {
        return null;
      }
      hours = Integer.parseInt(parts[0]);
      minutes = Integer.parseInt(parts[1]);
      seconds = parts.length > 2 ? Integer.parseInt(parts[2]) : 0;
    } else {
      if (!DIGITS.matcher(digits).matches()) {
        return null;
      }
      int number = Integer.parseInt(digits);
      boolean together = digits.length() > 2;
      hours = together ? number / 100 : number;
      minutes = together ? number % 100 : 0;
    }
    if (hours > HOURS_MAX || minutes >= 60 || seconds >= 60) {
      throw new SqlError(
          SqlState.INVALID_TIME_ZONE_DISPLACEMENT,
          "time zone displacement out of range: \"" + whole + "\"");
    }
    int total = hours * 3600 + minutes * 60 + seconds;
    return text.charAt(0) == '-' ? -total : total;
  }
}
