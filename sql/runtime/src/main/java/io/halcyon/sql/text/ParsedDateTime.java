package io.halcyon.sql.text;

import io.halcyon.sql.context.SessionContext.DateOrder;
import io.halcyon.sql.text.DateTimeTokens.Kind;
import io.halcyon.sql.text.DateTimeTokens.Token;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.text.scalar.Spaces;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Classifies the tokens of a literal into a date, a time and a zone, each of which may be given
/// once (PostgreSQL manual, 8.5.1 and B.1). Not thread-safe.
final class ParsedDateTime {
  private static final long JULIAN_MAX = 2_147_483_494L;
  private static final Pattern COMPACT_TIME_WITH_OFFSET =
      Pattern.compile("\\d{4,6}(\\.\\d+)?-\\d{1,4}");

  final DateTimeErrors errors;
  final ParsedDate date;

  /// In seconds east of Greenwich. At most one of this and {@link #zone} is given.
  @Nullable Integer offset;

  @Nullable ZoneId zone;

  /// Whether {@link #zone} is that of an abbreviation, which a time may have without a date.
  boolean zoneAbbreviated;

  /// A word such as `today` that stands for the date.
  DateTimeWords.@Nullable Kind special;

  private final boolean timeOnly;
  private @Nullable ParsedTime time;
  private @Nullable Boolean afternoon;
  private final Set<DateTimeWords.Kind> modifiers = EnumSet.noneOf(DateTimeWords.Kind.class);

  /// @param timeOnly whether a date is not expected, so that a bare number is a time
  ParsedDateTime(String text, String typeName, DateOrder order, boolean timeOnly) {
    this.errors = new DateTimeErrors(text, typeName);
    this.date = new ParsedDate(errors, order);
    this.timeOnly = timeOnly;
    Iterator<Token> tokens = DateTimeTokens.of(text).iterator();
    errors.require(tokens.hasNext());
    while (tokens.hasNext()) {
      Token token = tokens.next();
      switch (token.kind()) {
        case CLOCK -> setTime(clock(token.text()));
        case SIGNED -> setOffset(token.text());
        case NUMBER -> number(token.text());
        case COMPOUND -> compound(token.text());
        case WORD -> word(token.text(), tokens);
      }
    }
  }

  boolean hasTime() {
    return time != null;
  }

  /// Returns whether some part of a date was written, but no whole date.
  boolean hasPartialDate() {
    return !date.isComplete()
        && (!date.isEmpty() || modifiers.contains(DateTimeWords.Kind.WEEKDAY));
  }

  /// Returns the microseconds since midnight.
  long timeOfDay() {
    ParsedTime parsed = time == null ? ParsedTime.MIDNIGHT : time;
    int hour = parsed.hour();
    if (afternoon != null) {
      if (hour > 12) {
        throw errors.fieldOutOfRange();
      }
      hour = hour % 12 + (afternoon ? 12 : 0);
    }
    return hour * Calendar.MICROS_PER_HOUR + parsed.micros();
  }

  /// A time without a date is checked last, when `AM` or `PM` is known.
  private ParsedTime clock(String text) {
    ParsedTime parsed = ParsedTime.clock(text, errors);
    if (!timeOnly && parsed.isPastMidnight()) {
      throw errors.fieldOutOfRange();
    }
    return parsed;
  }

  private boolean expectsDate() {
    return !timeOnly && !date.hasMonthAndDay();
  }

  private void number(String text) {
    boolean decimal = text.contains(".");
    if (expectsDate() && decimal) {
      dateFields(text);
    } else if (expectsDate() && text.length() >= 6) {
      date.setCompact(text);
    } else if (decimal || (time == null && isCompactTime(text.length()))) {
      setTime(ParsedTime.compact(text, errors));
    } else {
      errors.require(!timeOnly || text.length() < 6);
      date.addNumber(text);
    }
  }

  /// Four digits are a year as long as one is missing.
  private boolean isCompactTime(int digits) {
    return digits >= 6 || (digits == 4 && (timeOnly || date.isComplete()));
  }

  private void compound(String text) {
    boolean numeric = Spaces.isDigit(text.charAt(0));
    boolean pastDate =
        date.hasMonthAndDay()
            || (timeOnly && (!numeric || COMPACT_TIME_WITH_OFFSET.matcher(text).matches()));
    if (!pastDate) {
      dateFields(text);
    } else if (numeric) {
      setTime(ParsedTime.compact(beforeOffset(text), errors));
    } else {
      requireNoZone();
      ZoneId named = TimeZones.named(text);
      zone = named == null ? TimeZones.find(text) : named;
    }
  }

  /// Reads a whole date with delimiters, in which a month name may stand anywhere.
  private void dateFields(String text) {
    List<String> numbers = new ArrayList<>(3);
    int start = 0;
    for (int end = 0; end <= text.length(); end++) {
      if (end < text.length() && Character.isLetterOrDigit(text.charAt(end))) {
        continue;
      }
      String field = text.substring(start, end);
      DateTimeWords.Word word = DateTimeWords.find(field);
      if (word != null && word.kind() == DateTimeWords.Kind.MONTH) {
        date.addMonthName(word.value());
      } else if (!field.isEmpty() || end == text.length()) {
        numbers.add(field);
      }
      start = end + 1;
    }
    numbers.forEach(date::addNumber);
    errors.require(date.isComplete());
  }

  private void word(String text, Iterator<Token> following) {
    Integer abbreviated = TimeZones.abbreviation(text);
    DateTimeWords.Word word = DateTimeWords.find(text);
    if (abbreviated != null || word == null) {
      requireNoZone();
      offset = abbreviated;
      ZoneId dynamic = DynamicAbbreviations.offsetsOf(text);
      zoneAbbreviated = dynamic != null;
      zone = abbreviated == null && dynamic == null ? TimeZones.named(text) : dynamic;
      errors.require(offset != null || zone != null);
      return;
    }
    switch (word.kind()) {
      case MONTH -> date.addMonthName(word.value());
      case MERIDIEM -> {
        requireOnce(word);
        afternoon = word.value() == 1;
      }
      case ERA -> {
        requireOnce(word);
        date.setBeforeChrist(word.value() == 1);
      }
      case WEEKDAY -> requireOnce(word);
      case IGNORED -> {}
      case DAYLIGHT_SAVING -> {
        requireOnce(word);
        if (offset == null) {
          throw errors.invalid();
        }
        offset += 3600;
      }
      case JULIAN -> julianDay(operand(following));
      case ISO_TIME -> {
        errors.require(timeOnly || date.isComplete());
        String operand = operand(following);
        setTime(operand.contains(":") ? clock(operand) : ParsedTime.compact(operand, errors));
      }
      case ALL_BALLS -> {
        setTime(ParsedTime.MIDNIGHT);
        setOffset("+0");
      }
      case NOW, TODAY, TOMORROW, YESTERDAY, EPOCH, INFINITY, MINUS_INFINITY -> {
        errors.require(timeOnly || (special == null && date.isEmpty()));
        special = word.kind();
      }
    }
  }

  private void requireOnce(DateTimeWords.Word word) {
    errors.require(modifiers.add(word.kind()));
  }

  /// Returns the digits that follow `J` or `T`, and records a zone offset that is attached to them.
  private String operand(Iterator<Token> following) {
    errors.require(following.hasNext());
    Token token = following.next();
    errors.require(token.kind() != Kind.WORD && token.kind() != Kind.SIGNED);
    return token.kind() == Kind.COMPOUND ? beforeOffset(token.text()) : token.text();
  }

  private String beforeOffset(String text) {
    int minus = text.indexOf('-');
    errors.require(minus > 0);
    setOffset(text.substring(minus));
    return text.substring(0, minus);
  }

  private void julianDay(String text) {
    errors.require(text.matches("\\d+(\\.\\d*)?"));
    int point = text.indexOf('.');
    String whole = point < 0 ? text : text.substring(0, point);
    if (whole.length() > 10 || Long.parseLong(whole) > JULIAN_MAX) {
      throw errors.fieldOutOfRange();
    }
    date.setJulianDay(Long.parseLong(whole));
    if (point >= 0) {
      setTime(
          ParsedTime.ofMicros(ParsedTime.scaled(text.substring(point), Calendar.MICROS_PER_DAY)));
    }
  }

  private void setTime(ParsedTime parsed) {
    errors.require(time == null);
    time = parsed;
  }

  private void setOffset(String text) {
    Integer seconds = TimeZones.offset(text, errors.text());
    errors.require(seconds != null);
    requireNoZone();
    offset = seconds;
  }

  private void requireNoZone() {
    errors.require(offset == null && zone == null);
  }
}
