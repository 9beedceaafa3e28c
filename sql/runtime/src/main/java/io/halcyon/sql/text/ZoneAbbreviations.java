package io.halcyon.sql.text;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.scalar.Calendar;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The IANA database's time zone abbreviations, which the JDK omits.
///
/// A name is looked up by the offset that the JDK computes. An offset without a name is written in
/// digits, so a JDK with newer rules never gets the name of another offset.
public final class ZoneAbbreviations {
  private static final Pattern POSIX_NAME = Pattern.compile("<([^>]*)>|[A-Za-z]*");
  private static final Map<String, List<Name>> NAMES = load();

  private ZoneAbbreviations() {}

  /// The name of an offset, valid from a local day onward.
  private record Name(int offset, String text, long sinceDay) {}

  /// Returns the abbreviation of the session's zone. A zone set as `EST5` or `<+03>-03` contains
  /// its own abbreviation.
  public static String ofSession(SessionContext session, long utcMicros) {
    String setting = session.services().settings().find("TimeZone");
    if (setting != null && session.zone() instanceof ZoneOffset) {
      Matcher name = POSIX_NAME.matcher(setting);
      if (name.lookingAt()) {
        return Objects.requireNonNullElse(name.group(1), name.group());
      }
    }
    return of(session.zone(), utcMicros);
  }

  /// Returns the abbreviation of a zone at an instant.
  public static String of(ZoneId zone, long utcMicros) {
    int offset = Calendar.offsetSeconds(utcMicros, zone);
    int day = Calendar.day(utcMicros + offset * Calendar.MICROS_PER_SECOND);
    String id = zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
    for (Name name : NAMES.getOrDefault(id, List.of()).reversed()) {
      if (name.offset() == offset && name.sinceDay() <= day) {
        return name.text().isEmpty() ? digits(offset) : name.text();
      }
    }
    return Objects.requireNonNullElse(PosixZone.abbreviation(zone, offset), digits(offset));
  }

  private static String digits(int offset) {
    String text = ZoneOffset.ofTotalSeconds(offset).getId().replace(":", "");
    return offset == 0 ? "+00" : offset % 3600 == 0 ? text.substring(0, 3) : text;
  }

  private static Map<String, List<Name>> load() {
    try (InputStream in = ZoneAbbreviations.class.getResourceAsStream("zone-abbreviations.tsv")) {
      String all = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      Map<String, List<Name>> names = new HashMap<>();
      all.lines().filter(line -> !line.startsWith("#")).forEach(line -> add(line, names));
      return names;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static void add(String line, Map<String, List<Name>> names) {
    String[] cells = line.split("\t", -1);
    List<Name> ofZone = new ArrayList<>();
    for (int i = 1; i < cells.length; i++) {
      String[] parts = cells[i].split("[=@]", -1);
      long since = parts.length > 2 ? Calendar.days(LocalDate.parse(parts[2])) : Long.MIN_VALUE;
      ofZone.add(new Name(ZoneOffset.of(parts[0]).getTotalSeconds(), parts[1], since));
    }
    names.put(cells[0], List.copyOf(ofZone));
  }
}
