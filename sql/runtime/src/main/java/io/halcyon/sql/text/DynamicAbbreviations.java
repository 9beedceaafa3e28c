package io.halcyon.sql.text;

import io.halcyon.sql.text.scalar.Calendar;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The time zone abbreviations whose offset depends on the date (PostgreSQL's manual, B.4). Each
/// belongs to a zone, and means what it last meant there. The IANA database has dropped all of them
/// but `MSK`, so the others simply follow their zone. Immutable.
final class DynamicAbbreviations {
  private static final Map<String, ZoneId> ZONES = new HashMap<>();
  private static final ZoneId MOSCOW_STANDARD_TIME = MoscowStandardTime.register();

  static {
    add("America/Argentina/Buenos_Aires", "art arst");
    add("America/Asuncion", "pyt");
    add("America/Caracas", "vet");
    add("America/Guyana", "gyt");
    add("America/Santiago", "clt");
    add("Antarctica/Davis", "davt");
    add("Antarctica/Mawson", "mawt");
    add("Asia/Anadyr", "anast anat");
    add("Asia/Ashgabat", "tmt");
    add("Asia/Baku", "azst azt");
    add("Asia/Bishkek", "kgt");
    add("Asia/Colombo", "lkt");
    add("Asia/Irkutsk", "irkst irkt");
    add("Asia/Kamchatka", "petst pett");
    add("Asia/Krasnoyarsk", "krast krat");
    add("Asia/Magadan", "magst magt");
    add("Asia/Novosibirsk", "novst novt");
    add("Asia/Omsk", "omsst omst");
    add("Asia/Singapore", "sgt");
    add("Asia/Tbilisi", "gest get");
    add("Asia/Ulaanbaatar", "ulat");
    add("Asia/Vladivostok", "vlast vlat");
    add("Asia/Yakutsk", "yakst yakt");
    add("Asia/Yekaterinburg", "yekt");
    add("Asia/Yerevan", "amst");
    add("Atlantic/Stanley", "fkst fkt");
    add("Australia/Lord_Howe", "lhdt");
    add("Europe/Moscow", "msk");
    add("Europe/Volgograd", "volt");
    add("Indian/Chagos", "iot");
    add("Pacific/Easter", "easst east");
    add("Pacific/Fakaofo", "tkt");
    add("Pacific/Kiritimati", "lint");
    add("Pacific/Kosrae", "kost");
    add("Pacific/Niue", "nut");
    add("Pacific/Rarotonga", "ckt");
  }

  private DynamicAbbreviations() {}

  private static void add(String zone, String names) {
    for (String name : names.split(" ", -1)) {
      ZONES.put(name, ZoneId.of(zone));
    }
  }

  /// Returns the abbreviations, in lower case.
  static Set<String> names() {
    return Set.copyOf(ZONES.keySet());
  }

  /// Returns the zone that an abbreviation belongs to, or null.
  static @Nullable ZoneId zoneOf(String name) {
    return ZONES.get(name);
  }

  /// Returns a zone with the offsets of an abbreviation, or null.
  static @Nullable ZoneId offsetsOf(String name) {
    return name.equals("msk") ? MOSCOW_STANDARD_TIME : ZONES.get(name);
  }

  /// Moscow's time without its summers. The JDK creates a `ZoneId` only for registered rules.
  private static final class MoscowStandardTime extends ZoneRulesProvider {
    private static final String ID = Calendar.ABBREVIATION_PREFIX + "MSK";

    @SuppressWarnings("InvalidZoneId") // valid once registered
    static ZoneId register() {
      registerProvider(new MoscowStandardTime());
      return ZoneId.of(ID);
    }

    @Override
    protected Set<String> provideZoneIds() {
      return Set.of(ID);
    }

    @Override
    protected ZoneRules provideRules(String zoneId, boolean forCaching) {
      ZoneOffset three = ZoneOffset.ofHours(3);
      ZoneOffset four = ZoneOffset.ofHours(4);
      List<ZoneOffsetTransition> changes =
          List.of(
              ZoneOffsetTransition.of(LocalDateTime.of(2011, 3, 27, 2, 0), three, four),
              ZoneOffsetTransition.of(LocalDateTime.of(2014, 10, 26, 2, 0), four, three));
      return ZoneRules.of(three, three, changes, changes, List.of());
    }

    @Override
    protected NavigableMap<String, ZoneRules> provideVersions(String zoneId) {
      return new TreeMap<>(Map.of("", provideRules(zoneId, false)));
    }
  }
}
