package io.halcyon.integration.everything;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Reads the part of a catalog that a migration copies, and lists every way in which its lines may
/// differ after they have passed through Halcyon.
final class MigratedCatalog {
  /// A migration copies one database, and warns that it leaves its replication behind.
  private static final Aspect[] ASPECTS =
      EnumSet.complementOf(
              EnumSet.of(
                  Aspect.DATABASES, Aspect.TABLESPACES, Aspect.PUBLICATIONS, Aspect.SUBSCRIPTIONS))
          .toArray(Aspect[]::new);

  /// The beginnings of the lines that only one side has.
  private static final List<String> ONE_SIDED =
      List.of(
          "pg_publication \\|",
          // Built-in objects, unless a sample has granted something on them.
          "\\w+\\([^|]*\\|(?!.*sample_)",
          "(earth|pg_subscription|information_schema\\.\\w+) \\|",
          // Since version 18, NOT NULL is also a named constraint.
          ".* \\| t \\| NOT NULL \\w+$",
          // Halcyon has no arrays of domains over arrays.
          "(objects\\.contacts|typed\\.domain_bit_(int2|oid)vector)\\[] \\|");

  /// That version has row types for sequences, and no multiranges.
  private static final List<String> ONE_SIDED_IN_13 =
      List.of(".*_multirange", "objects\\.(\\w+_seq|ticket) \\| \\w+ \\| null$");

  /// Regular expressions with their replacements, in the order of their use.
  private static final List<Map.Entry<String, String>> EQUIVALENT =
      List.of(
          // What Halcyon does not keep: tablespaces, MAINTAIN, the method `hash`, the versions of
          // extensions, and the owner of a range's constructors.
          Map.entry("\\| sample_space \\|", "| null |"),
          Map.entry("=arwdDxtm/", "=arwdDxt/"),
          Map.entry("(document_body_idx ON .*) USING \\w+", "$1"),
          Map.entry("^([\\w-]+) \\| \\d+\\.\\d+ \\|", "$1 |"),
          Map.entry("^(objects\\.(moods|mood_set|span\\w*)\\(.*\\)) \\| \\w+ \\|", "$1 |"),
          // Built-in functions belong to the first superuser.
          Map.entry("^(pg_reload_conf.. \\|) (\\w+) \\| \\{\\2=X/\\2,(\\w+=X)/\\2}", "$1 $3"),
          // Spellings.
          Map.entry("CAST\\(('[^']*') AS ([\\w.]+)\\)", "$1::$2"),
          Map.entry("::(public|pg_catalog)\\.", "::"),
          Map.entry("\\(?1259\\)?::regclass", "'pg_class'::regclass"),
          Map.entry("(?<=[( ])'([12])'(?=[,)])", "$1"),
          Map.entry("(security_barrier=true),(check_option=cascaded)", "$2,$1"),
          Map.entry("TO 'objects'", "TO objects"),
          Map.entry("RETURN \\(a \\+ b\\)", "RETURN \\$1 + \\$2"));

  private static final Pattern VIEW = Pattern.compile("[\\w.]+ \\|  SELECT ");

  private MigratedCatalog() {}

  /// Leaves out the migration's own objects.
  static Contents read(Sql sql) {
    return Contents.ofCatalog(sql, ASPECTS).only(line -> !line.contains("halcyon_migration"));
  }

  /// Removes the permitted differences from a catalog whose source had this version.
  static Contents comparable(Contents catalog, int version) {
    Pattern oneSided =
        Pattern.compile(
            String.join("|", ONE_SIDED)
                + (version == 13 ? "|" + String.join("|", ONE_SIDED_IN_13) : ""));
    return catalog
        .only(line -> !oneSided.matcher(line).lookingAt())
        .map(MigratedCatalog::comparable);
  }

  private static String comparable(String line) {
    String result = line;
    for (Map.Entry<String, String> rule : EQUIVALENT) {
      result = result.replaceAll(rule.getKey(), rule.getValue());
    }
    // Halcyon prints a query in one line, with fewer parentheses. The views' rows are compared too.
    return VIEW.matcher(result).lookingAt() ? result.replaceAll("[\\s()\"]", "") : result;
  }
}
