package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.function.Function;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What the expressions of a schema change need of the session that runs it. That decides where it
/// may run, so that its outcome does not depend on the size of the table.
///
/// @param functions the ids of the user-defined functions that they call
/// @param needs what they may use beyond the role, the settings and the time, which a job has
/// @param usesTables whether they may read or modify tables, which no online backfill follows
record SessionUse(Set<Integer> functions, Set<Need> needs, boolean usesTables) {
  /// A part of a session's state.
  enum Need {
    /// State that no job can read or change.
    SESSION,
    /// The meaning of names, which may be those of temporary objects.
    NAMES,
    /// The generator of `random()`, which matters once it has a seed.
    SEED,
    /// Advisory locks of the transaction, which do not wait for the session's other locks.
    TRANSACTION_LOCKS
  }

  /// The built-in functions that use a session, apart from those named `pg_*`.
  private static final Pattern OF_SESSION =
      Pattern.compile(
          "currval|lastval|setval|setseed|set_config|set_limit|session_user|getpgusername"
              + "|statement_timestamp|current_query|current_schemas?|txid_.*"
              + "|inet_(client|server)_.*|.*_to_xml.*");

  static SessionUse of(List<BoundExpression> expressions, CatalogSnapshot catalog) {
    Set<Integer> functions = catalog.routines().calledBy(expressions);
    Set<Need> needs = EnumSet.noneOf(Need.class);
    if (!expressions.isEmpty()) {
      needs.add(Need.NAMES);
    }
    if (!functions.isEmpty()) {
      needs.add(Need.SESSION);
    }
    expressions.forEach(whole -> UserCalls.visit(whole, node -> addNeeds(node, needs)));
    return new SessionUse(
        functions,
        needs,
        Lists.any(functions, id -> catalog.routines().of(id).reach() != Reach.NONE));
  }

  private static void addNeeds(BoundExpression node, Set<Need> needs) {
    if (node instanceof BoundExpression.ContextValue value
        && value.kind() == BoundExpression.ContextValue.ContextKind.SESSION_USER) {
      needs.add(Need.SESSION);
    }
    BoundTrees.functions(node).stream()
        .map(SessionUse::needOf)
        .filter(Objects::nonNull)
        .forEach(needs::add);
  }

  /// A system function counts as needing the session unless it is known not to.
  private static @Nullable Need needOf(Function function) {
    String name = function.name();
    return switch (name) {
      case "random" -> Need.SEED;
      case "pg_advisory_xact_lock",
          "pg_advisory_xact_lock_shared",
          "pg_try_advisory_xact_lock",
          "pg_try_advisory_xact_lock_shared" ->
          Need.TRANSACTION_LOCKS;
      case "pg_sleep", "pg_sleep_for", "pg_sleep_until" -> null;
      default ->
          OF_SESSION.matcher(name).matches()
                  || (name.startsWith("pg_")
                      && function.volatility() != Function.Volatility.IMMUTABLE)
              ? Need.SESSION
              : null;
    };
  }
}
