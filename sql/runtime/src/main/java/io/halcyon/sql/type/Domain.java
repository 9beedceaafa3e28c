package io.halcyon.sql.type;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The properties that a domain adds to its base type. Values are represented, stored, compared and
/// cast as the base type's.
///
/// @param oid the domain's own OID
/// @param schema name of its schema
/// @param modifier of the base type
/// @param defaultText the default for columns without their own, as SQL; null for NULL
/// @param notNull whether it or a domain that it is over has that constraint
/// @param checks those of the domains that it is over, then its own
/// @param element the element domain if this is a domain's array type; otherwise null
public record Domain(
    int oid,
    String schema,
    String name,
    int modifier,
    boolean notNull,
    @Nullable String defaultText,
    List<Check> checks,
    @Nullable Domain element) {
  public Domain {
    checks = List.copyOf(checks);
  }

  /// A `CHECK` constraint on `VALUE`, as SQL.
  ///
  /// @param value the type of `VALUE` if that is a domain or an array of one; otherwise null
  public record Check(String name, String condition, @Nullable SqlType value) {
    public Check(String name, String condition) {
      this(name, condition, null);
    }
  }
}
