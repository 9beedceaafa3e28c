package io.halcyon.sql.type;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The collations of `pg_catalog`. Their OIDs are stored and follow from the line numbers of
/// `locales.tsv`, so that file may only be appended to. Immutable.
public final class PredefinedCollations {
  private static final int ICU_OIDS_FROM = 12_342;
  private static final int LIBC_OIDS_FROM = 8_000;
  private static final Pattern WITH_COUNTRY = Pattern.compile("([a-z]+)(?:-\\w{4})?-([A-Z]{2})");
  private static final Pattern ENCODING = Pattern.compile("(?i)\\.utf-?8$");
  private static final Pattern MARKED =
      Pattern.compile("(C|POSIX|ucs_basic)" + Pattern.quote(Collation.ASCII_MARK));

  private static final Map<String, Collation> BY_NAME = new HashMap<>();
  private static final SortedMap<Integer, String> NAMES = new TreeMap<>();

  static {
    add("default", Collation.DEFAULT);
    add("C", Collation.C);
    addLibc(951, "POSIX");
    add("ucs_basic", Collation.C.withOid(12_340));
    addLibc(12_341, "C.utf8");
    List<String[]> rows = CatalogResource.rows("locales");
    for (int i = 0; i < rows.size(); i++) {
      String tag = rows.get(i)[0];
      add(tag + "-x-icu", Collation.of(ICU_OIDS_FROM + i, Collation.Provider.ICU, tag, true));
      Matcher parts = WITH_COUNTRY.matcher(tag);
      if (parts.matches()) {
        String name = parts.group(1) + "_" + parts.group(2);
        addLibc(LIBC_OIDS_FROM + 2 * i, name);
        addLibc(LIBC_OIDS_FROM + 2 * i + 1, name + ".utf8");
      }
    }
  }

  private PredefinedCollations() {}

  private static void addLibc(int oid, String name) {
    add(name, Collation.of(oid, Collation.Provider.LIBC, name, true));
  }

  private static void add(String name, Collation collation) {
    if (BY_NAME.putIfAbsent(name, collation) == null) {
      NAMES.put(collation.oid(), name);
    }
  }

  /// Returns the collation with a name, accepting any spelling of its encoding; null if there is
  /// none.
  public static @Nullable Collation find(String name) {
    return BY_NAME.get(ENCODING.matcher(name).replaceFirst(".utf8"));
  }

  /// Returns the collation that stored SQL names with {@link Collation#ASCII_MARK}, or null.
  public static @Nullable Collation findMarked(String name) {
    Matcher marked = MARKED.matcher(name);
    return marked.matches()
        ? Objects.requireNonNull(find(marked.group(1))).withOwnCharacterClasses()
        : null;
  }

  public static @Nullable String name(int oid) {
    return NAMES.get(oid);
  }

  /// Returns all collations, sorted by OID.
  public static List<Collation> all() {
    return BY_NAME.values().stream().sorted(Comparator.comparingInt(Collation::oid)).toList();
  }
}
