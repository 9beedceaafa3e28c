package io.halcyon.sql.ddl.subscription;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.SubscriptionStatement;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Lsn;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The options of one statement on a subscription. Immutable.
public final class SubscriptionOptions {
  private static final int SLOT_NAME_MAX = 63;
  private static final String LEVELS =
      "local|remote_write|remote_apply|on|off|true|false|yes|no|1|0";
  private static final Set<String> ALTERABLE =
      Set.of(
          "slot_name", "synchronous_commit", "binary", "streaming", "disable_on_error", "follow");
  private static final Set<String> ONLY_AT_CREATION =
      Set.of("connect", "enabled", "create_slot", "copy_data", "two_phase");
  private static final Set<String> NOT_BOOLEAN = Set.of("slot_name", "synchronous_commit", "lsn");

  private final Map<String, String> values = new HashMap<>();

  private SubscriptionOptions(List<Option> options, Predicate<String> known) {
    for (Option option : options) {
      String name = option.name();
      if (!known.test(name)) {
        throw syntax("unrecognized subscription parameter: \"%s\"".formatted(name));
      }
      if (option.value() == null && NOT_BOOLEAN.contains(name)) {
        throw syntax(name + " requires a parameter");
      }
      if (values.put(name, OptionText.of(option)) != null) {
        throw new SqlError(SqlState.SYNTAX_ERROR, "conflicting or redundant options", option.at());
      }
      boolean on = !NOT_BOOLEAN.contains(name) && flag(name, false);
      if (on && Set.of("binary", "streaming", "two_phase").contains(name)) {
        throw SqlError.unsupported("a subscription with %s = true".formatted(name), option.at());
      }
    }
  }

  /// @throws SqlError if an option is unknown, repeated, invalid or not supported
  public static SubscriptionOptions of(SubscriptionStatement statement) {
    return switch (statement) {
      case SubscriptionStatement.Create create ->
          new SubscriptionOptions(
              create.options(),
              name -> ALTERABLE.contains(name) || ONLY_AT_CREATION.contains(name));
      case SubscriptionStatement.SetOptions set ->
          new SubscriptionOptions(set.options(), ALTERABLE::contains);
      case SubscriptionStatement.Skip skip ->
          new SubscriptionOptions(skip.options(), "lsn"::equals);
      case SubscriptionStatement.Refresh refresh ->
          new SubscriptionOptions(refresh.options(), "copy_data"::equals);
      case SubscriptionStatement.ChangePublications change ->
          new SubscriptionOptions(change.options(), Set.of("refresh", "copy_data")::contains);
      case SubscriptionStatement.SetConnection _, SubscriptionStatement.SetEnabled _ ->
          new SubscriptionOptions(List.of(), _ -> false);
    };
  }

  private static SqlError syntax(String message) {
    return new SqlError(SqlState.SYNTAX_ERROR, message);
  }

  private boolean flag(String name, boolean otherwise) {
    String text = values.get(name);
    return text == null
        ? otherwise
        : switch (text.toLowerCase(Locale.ROOT)) {
          case "true", "on", "1" -> true;
          case "false", "off", "0" -> false;
          default -> throw syntax(name + " requires a Boolean value");
        };
  }

  public boolean connects() {
    return flag("connect", true);
  }

  boolean enabled() {
    return flag("enabled", connects());
  }

  public boolean createsSlot() {
    return flag("create_slot", connects());
  }

  public boolean copiesData() {
    return flag("copy_data", connects());
  }

  public boolean refreshes() {
    return flag("refresh", true);
  }

  /// Checks that the options of `CREATE SUBSCRIPTION` do not contradict each other.
  void requireConsistent() {
    for (String name : List.of("enabled", "create_slot", "copy_data")) {
      if (!connects() && flag(name, false)) {
        throw syntax(
            "connect = false and %s = true are mutually exclusive options".formatted(name));
      }
    }
    for (String name : List.of("enabled", "create_slot")) {
      if ("none".equals(values.get("slot_name")) && flag(name, connects())) {
        throw syntax(
            values.containsKey(name)
                ? "slot_name = NONE and %s = true are mutually exclusive options".formatted(name)
                : "subscription with slot_name = NONE must also set %s = false".formatted(name));
      }
    }
  }

  SubscriptionDescriptor.Slot applyTo(SubscriptionDescriptor.Slot old) {
    String name = values.get("slot_name");
    if (name == null) {
      return old;
    }
    if (name.length() > SLOT_NAME_MAX) {
      throw new SqlError(
          SqlState.NAME_TOO_LONG, "replication slot name \"%s\" is too long".formatted(name));
    }
    if (!name.matches("[a-z0-9_]+")) {
      throw new SqlError(
              SqlState.INVALID_NAME,
              "replication slot name \"%s\" %s"
                  .formatted(name, name.isEmpty() ? "is too short" : "contains invalid character"))
          .withHint(
              "Replication slot names may only contain lower case letters, numbers, and the"
                  + " underscore character.");
    }
    return old.renamed(name.equals("none") ? null : name);
  }

  SubscriptionDescriptor.Options applyTo(SubscriptionDescriptor.Options old) {
    String level = values.getOrDefault("synchronous_commit", old.synchronousCommit());
    if (!level.toLowerCase(Locale.ROOT).matches(LEVELS)) {
      throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE,
              "invalid value for parameter \"synchronous_commit\": \"%s\"".formatted(level))
          .withHint("Available values: local, remote_write, remote_apply, on, off.");
    }
    return new SubscriptionDescriptor.Options(
        flag("follow", old.follow()),
        flag("disable_on_error", old.disableOnError()),
        level,
        old.skipLsn());
  }

  /// Returns the LSN of `SKIP`, which may be `NONE`.
  Lsn skipLsn() {
    String text = values.getOrDefault("lsn", "none");
    if (text.equals("none")) {
      return Lsn.NONE;
    }
    Lsn lsn = Lsn.parse(text);
    if (lsn.isNone()) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "invalid WAL location (LSN): " + text);
    }
    return lsn;
  }
}
