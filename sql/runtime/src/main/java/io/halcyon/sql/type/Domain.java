package io.halcyon.sql.type;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a domain adds to the type that it is over: values are held, stored, compared and converted
/// as that type's.
///
/// @param oid its own
/// @param schema name of its schema
/// @param modifier of the type that it is over
/// @param defaultText of columns that have none, as SQL; null for NULL
/// @param element if this stands for arrays of a domain, that domain; else null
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

  /// A condition on `VALUE`, as SQL.
  public record Check(String name, String condition) {}
}
