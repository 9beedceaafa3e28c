package io.halcyon.sql.type;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The domains of `information_schema`, with the OIDs that they have beside its views in
/// PostgreSQL. A cast checks a value against one, and yields the base type, as the views' columns
/// do. No stored object has them as its type. Immutable.
public final class InformationDomains {
  public static final String SCHEMA = "information_schema";

  public static final List<SqlType> ALL =
      List.of(
          domain(
              13_221,
              "cardinal_number",
              Types.INT4,
              -1,
              null,
              check("cardinal_number_domain_check", "VALUE >= 0")),
          domain(
              13_224, "character_data", Types.VARCHAR.collated(Collation.C), -1, null, List.of()),
          domain(13_226, "sql_identifier", Types.NAME, -1, null, List.of()),
          domain(13_232, "time_stamp", Types.TIMESTAMPTZ, 2, "CURRENT_TIMESTAMP(2)", List.of()),
          // The modifier of varchar(3).
          domain(
              13_234,
              "yes_or_no",
              Types.VARCHAR.collated(Collation.C),
              7,
              null,
              check("yes_or_no_check", "VALUE IN ('YES', 'NO')")));

  private InformationDomains() {}

  private static List<Domain.Check> check(String name, String condition) {
    return List.of(new Domain.Check(name, condition));
  }

  private static SqlType domain(
      int oid,
      String name,
      SqlType base,
      int modifier,
      @Nullable String defaultText,
      List<Domain.Check> checks) {
    return base.declaredAs(
        new Domain(oid, SCHEMA, name, modifier, false, defaultText, checks, null));
  }

  /// Returns the domain with a schema-qualified name, or null.
  public static @Nullable SqlType find(List<String> name) {
    if (name.size() < 2 || !name.get(name.size() - 2).equals(SCHEMA)) {
      return null;
    }
    return ALL.stream()
        .filter(each -> Objects.requireNonNull(each.domain()).name().equals(name.getLast()))
        .findAny()
        .orElse(null);
  }

  /// Returns the domain with an OID, or null.
  public static @Nullable Domain find(long oid) {
    return ALL.stream()
        .filter(each -> each.declaredOid() == oid)
        .findAny()
        .map(SqlType::domain)
        .orElse(null);
  }
}
