package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A time zone with daylight saving time, given as a POSIX rule such as
/// `CET-1CEST,M3.5.0,M10.5.0/3` (PostgreSQL's manual, B.5). The JDK creates a `ZoneId` only for
/// registered rules and never unregisters them, so their number is limited. Immutable.
public final class PosixZone extends ZoneRulesProvider {
  private static final String PREFIX = "Posix/";
  private static final int ZONES_MAX = 4_096;
  private static final int DAY_SECONDS = 86_400;
  private static final int COMMON_YEAR = 2001;

  /// Before all timestamps.
  private static final int FIRST_YEAR = -4_800;

  private static final String NAME = "([A-Z]{3,16}|<[A-Z0-9+-]{1,16}>)";
  private static final String TIME = "[+-]?\\d{1,3}(?::[0-5]?\\d){0,2}";
  private static final String CHANGE =
      ",((?:M\\d{1,2}\\.[1-5]\\.[0-6]|J?\\d{1,3})(?:/" + TIME + ")?)";
  private static final Pattern RULE =
      Pattern.compile(
          NAME + "(" + TIME + ")" + NAME + "(" + TIME + ")?(?:" + CHANGE + CHANGE + ")?");
  private static final Map<String, PosixZone> KNOWN = new ConcurrentHashMap<>();

  private final String id;
  private final String standardName;
  private final String daylightName;
  private final ZoneOffset standard;
  private final ZoneRules rules;

  private PosixZone(String id, Matcher rule) {
    this.id = id;
    standardName = rule.group(1).replaceAll("[<>]", "");
    daylightName = rule.group(3).replaceAll("[<>]", "");
    standard = ZoneOffset.ofTotalSeconds(-seconds(rule.group(2)));
    ZoneOffset daylight =
        ZoneOffset.ofTotalSeconds(
            rule.group(4) == null ? standard.getTotalSeconds() + 3600 : -seconds(rule.group(4)));
    if (daylight.equals(standard)) {
      rules = standard.getRules();
      return;
    }
    List<ZoneOffsetTransitionRule> yearly =
        Stream.of(
                change(Objects.requireNonNullElse(rule.group(5), "M3.2.0"), standard, daylight),
                change(Objects.requireNonNullElse(rule.group(6), "M11.1.0"), daylight, standard))
            .sorted(Comparator.comparing(each -> each.createTransition(FIRST_YEAR)))
            .toList();
    List<ZoneOffsetTransition> first = Lists.map(yearly, each -> each.createTransition(FIRST_YEAR));
    rules = ZoneRules.of(standard, first.getFirst().getOffsetBefore(), List.of(), first, yearly);
  }

  /// Returns the zone of a rule; null if the text is not a valid rule.
  static @Nullable ZoneId parse(String text) {
    Matcher rule = RULE.matcher(text.toUpperCase(Locale.ROOT));
    if (!rule.matches()) {
      return null;
    }
    String id = PREFIX + HexFormat.of().formatHex(rule.group().getBytes(StandardCharsets.US_ASCII));
    try {
      return ZoneId.of(KNOWN.computeIfAbsent(id, _ -> registered(new PosixZone(id, rule))).id);
    } catch (DateTimeException outOfRange) {
      return null;
    }
  }

  private static PosixZone registered(PosixZone zone) {
    if (KNOWN.size() >= ZONES_MAX) {
      throw new SqlError(
              SqlState.PROGRAM_LIMIT_EXCEEDED, "too many different POSIX time zone rules")
          .withHint("Use a named time zone.");
    }
    registerProvider(zone);
    return zone;
  }

  /// Returns the zone of an ID, which another process may have derived from a rule.
  public static ZoneId ofId(String id) {
    return id.startsWith(PREFIX)
        ? TimeZones.find(
            new String(
                HexFormat.of().parseHex(id.substring(PREFIX.length())), StandardCharsets.US_ASCII))
        : ZoneId.of(id);
  }

  /// Returns the abbreviation of an offset in a zone's rule; null if the zone has no POSIX rule.
  static @Nullable String abbreviation(ZoneId zone, int offsetSeconds) {
    PosixZone known = KNOWN.get(zone.getId());
    if (known == null) {
      return null;
    }
    return offsetSeconds == known.standard.getTotalSeconds()
        ? known.standardName
        : known.daylightName;
  }

  private static int seconds(String time) {
    int seconds = 0;
    int unit = 3600;
    for (String part : time.split(":", -1)) {
      seconds += Math.abs(Integer.parseInt(part)) * unit;
      unit /= 60;
    }
    return time.startsWith("-") ? -seconds : seconds;
  }

  /// The JDK describes a transition as a weekday on or after a day of a month, or on or before a
  /// day counted from the month's end. A time outside the day shifts both the weekday and the day.
  private ZoneOffsetTransitionRule change(String text, ZoneOffset before, ZoneOffset after) {
    String[] parts = text.split("/", -1);
    int time = parts.length == 1 ? 2 * 3600 : seconds(parts[1]);
    if (Math.abs(time) >= 7 * DAY_SECONDS) {
      throw new DateTimeException(text);
    }
    int days = Math.floorDiv(time, DAY_SECONDS);
    DayOfWeek weekday = null;
    boolean lastOfFebruary = false;
    LocalDate named;
    if (text.startsWith("M")) {
      int[] fields =
          Arrays.stream(parts[0].substring(1).split("\\.", -1))
              .mapToInt(Integer::parseInt)
              .toArray();
      Month month = Month.of(fields[0]);
      named =
          LocalDate.of(
              COMMON_YEAR, month, fields[1] == 5 ? month.minLength() - 6 : 7 * fields[1] - 6);
      weekday = DayOfWeek.SUNDAY.plus((long) fields[2] + days);
      lastOfFebruary = month == Month.FEBRUARY && fields[1] == 5;
    } else if (text.startsWith("J")) {
      named = LocalDate.ofYearDay(COMMON_YEAR, Integer.parseInt(parts[0].substring(1)));
    } else {
      named = LocalDate.ofYearDay(COMMON_YEAR, 1);
      days += Integer.parseInt(parts[0]);
    }
    LocalDate day = named.plusDays(days);
    boolean passesLeapDay =
        (named.getMonthValue() > 2) != (day.getMonthValue() > 2) || (lastOfFebruary && days > 0);
    if (passesLeapDay || day.getYear() != COMMON_YEAR) {
      throw SqlError.unsupported("the transition \"%s\" in a POSIX time zone".formatted(text));
    }
    return ZoneOffsetTransitionRule.of(
        day.getMonth(),
        lastOfFebruary ? days - 1 : day.getDayOfMonth(),
        weekday,
        LocalTime.ofSecondOfDay(Math.floorMod(time, DAY_SECONDS)),
        false,
        ZoneOffsetTransitionRule.TimeDefinition.WALL,
        standard,
        before,
        after);
  }

  @Override
  protected Set<String> provideZoneIds() {
    return Set.of(id);
  }

  @Override
  protected ZoneRules provideRules(String zoneId, boolean forCaching) {
    return rules;
  }

  @Override
  protected NavigableMap<String, ZoneRules> provideVersions(String zoneId) {
    return new TreeMap<>(Map.of("", rules));
  }
}
