package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The limits of one database or role. Immutable.
public final class Limits {
  public static final Limits NONE = new Limits("", "", List.of());

  private final String kind;
  private final String name;
  private final long[] values = new long[Limit.ALL.size()];

  /// @param stored settings, of which the lowest value holds
  private Limits(String kind, String name, List<Map<String, String>> stored) {
    this.kind = kind;
    this.name = name;
    Arrays.fill(values, Limit.NONE);
    for (Limit limit : Limit.ALL) {
      int at = Limit.ALL.indexOf(limit);
      stored.forEach(settings -> values[at] = Math.min(values[at], limit.in(settings)));
    }
  }

  /// Returns the limits of a database or a role; {@link #NONE} for anything else.
  public static Limits of(@Nullable Descriptor holder) {
    return switch (holder) {
      case DatabaseDescriptor database when !database.settings().isEmpty() ->
          new Limits(
              "database", database.name(), List.of(database.settingsOf(RoleDescriptor.PUBLIC)));
      case RoleDescriptor role when !role.settings().isEmpty() ->
          new Limits("role", role.name(), List.of(role.settings()));
      case null, default -> NONE;
    };
  }

  /// Returns the limits of a role's sessions in a database. `temp_file_limit` can also be stored
  /// for all roles, and for a role in one database.
  static Limits ofSessions(
      RoleDescriptor role, RoleDescriptor all, @Nullable DatabaseDescriptor database) {
    Map<String, String> inDatabase = database == null ? Map.of() : database.settingsOf(role);
    long temporary =
        Math.min(Limit.TEMPORARY_BYTES.in(all.settings()), Limit.TEMPORARY_BYTES.in(inDatabase));
    return temporary == Limit.NONE
        ? of(role)
        : new Limits(
            "role",
            role.name(),
            List.of(
                role.settings(),
                Map.of(Limit.TEMPORARY_BYTES.setting(), Limit.TEMPORARY_BYTES.plain(temporary))));
  }

  /// Returns a limit in bytes, milliseconds or a count; {@link Limit#NONE} if it is not set.
  @SuppressWarnings("EnumOrdinal")
  public long get(Limit limit) {
    return values[limit.ordinal()];
  }

  public boolean has(Limit limit) {
    return get(limit) != Limit.NONE;
  }

  /// Returns the weight, from 1 to 10,000.
  public int weight() {
    return has(Limit.WEIGHT) ? (int) get(Limit.WEIGHT) : Limit.DEFAULT_WEIGHT;
  }

  /// Returns whose limits these are, such as `database "shop"`.
  public String holder() {
    return "%s \"%s\"".formatted(kind, name);
  }

  /// Names a limit, its value and its holder, such as `temp_file_limit (1GB) of role "ann"`.
  public String describe(Limit limit) {
    return "%s (%s) of %s".formatted(limit.setting(), limit.format(get(limit)), holder());
  }

  /// Returns the error 53400 for passing a limit.
  ///
  /// @param subject what has passed it, such as `temporary file size`
  public SqlError exceeded(Limit limit, String subject) {
    return new SqlError(
        SqlState.CONFIGURATION_LIMIT_EXCEEDED, subject + " exceeds " + describe(limit));
  }
}
