package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.function.Function;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// What the expressions of a schema change need of the session that runs it. That decides where it
/// may run, so that its outcome does not depend on the size of the table.
///
/// @param functions the ids of the user-defined functions that they call
/// @param needsSession whether they would behave differently in a job, which has the submitter's
///   role, settings and time, but nothing else of its session
/// @param usesTables whether they may read or modify tables, which no online backfill follows
record SessionUse(Set<Integer> functions, boolean needsSession, boolean usesTables) {
  /// The built-in functions that read or change more of a session than a job has.
  private static final Pattern OF_SESSION =
      Pattern.compile(
          "currval|lastval|setseed|set_config|set_limit|session_user|getpgusername|statement_timestamp"
              + "|current_query|current_schemas?|txid_.*|inet_(client|server)_.*|.*_to_xml.*"
              + "|pg_(backend_pid|my_temp_schema|notify|current_(xact_id.*|snapshot))");

  static SessionUse of(List<BoundExpression> expressions, CatalogSnapshot catalog) {
    List<BoundExpression> nodes = new ArrayList<>();
    expressions.forEach(whole -> UserCalls.visit(whole, nodes::add));
    Set<Integer> functions = UserCalls.in(expressions);
    return new SessionUse(
        functions,
        !functions.isEmpty() || Lists.any(nodes, SessionUse::isOfSession),
        Lists.any(functions, id -> catalog.routines().of(id).reach() != Reach.NONE));
  }

  private static boolean isOfSession(BoundExpression node) {
    return node instanceof BoundExpression.ContextValue value
        ? value.kind() == BoundExpression.ContextValue.ContextKind.SESSION_USER
        : BoundTrees.functions(node).stream()
            .map(Function::name)
            .anyMatch(OF_SESSION.asMatchPredicate());
  }
}
