package io.halcyon.sql.catalog;

import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The trigger functions of `pg_catalog`, with PostgreSQL's OIDs. They have no body: the table's
/// writer runs them. Stateless.
public final class BuiltInTriggers {
  public static final int TSVECTOR_UPDATE = 3752;
  public static final int TSVECTOR_UPDATE_COLUMN = 3753;

  public static final int SUPPRESS_REDUNDANT_UPDATES = 1291;

  private static final List<FunctionDescriptor> ALL =
      List.of(
          function(TSVECTOR_UPDATE, "tsvector_update_trigger"),
          function(TSVECTOR_UPDATE_COLUMN, "tsvector_update_trigger_column"),
          function(SUPPRESS_REDUNDANT_UPDATES, "suppress_redundant_updates_trigger"));

  private BuiltInTriggers() {}

  private static FunctionDescriptor function(int id, String name) {
    return new FunctionDescriptor(
        id,
        0,
        name,
        List.of(),
        Types.TRIGGER.oid(),
        0,
        false,
        FunctionDescriptor.Language.SQL,
        "",
        Function.Volatility.VOLATILE,
        false,
        Map.of(),
        FunctionDescriptor.Reach.NONE,
        Set.of(),
        null,
        false,
        false,
        false,
        false,
        null,
        false,
        null);
  }

  public static boolean has(int id) {
    return updatesTsVector(id) || id == SUPPRESS_REDUNDANT_UPDATES;
  }

  public static boolean updatesTsVector(int id) {
    return id == TSVECTOR_UPDATE || id == TSVECTOR_UPDATE_COLUMN;
  }

  static FunctionDescriptor of(int id) {
    return ALL.stream().filter(each -> each.id() == id).findAny().orElseThrow();
  }

  /// Returns the trigger function with a name; null if there is none.
  public static @Nullable FunctionDescriptor named(List<String> name) {
    return ALL.stream()
        .filter(each ->
            name.equals(List.of(each.name())) || name.equals(List.of("pg_catalog", each.name())))
        .findAny()
        .orElse(null);
  }
}
