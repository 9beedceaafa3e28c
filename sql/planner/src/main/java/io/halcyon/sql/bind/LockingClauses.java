package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `FOR UPDATE`, `FOR SHARE` and related clauses of one query: which `FROM` items they lock,
/// and how. Immutable.
record LockingClauses(List<Query.Locking> clauses) {

  /// Returns how the rows of an item are locked; null if they are not.
  @Nullable RowLock of(String item) {
    RowLock found = null;
    for (Query.Locking clause : clauses) {
      if (means(clause, item)) {
        found = found == null ? rowLock(clause) : both(found, rowLock(clause));
      }
    }
    return found;
  }

  /// Returns the names by which the clauses refer to an item.
  List<QualifiedName> naming(String item) {
    return clauses.stream()
        .flatMap(clause -> clause.tables().stream())
        .filter(name -> name.last().equals(item))
        .toList();
  }

  /// Merges two clauses. The stronger lock wins; `NOWAIT` takes precedence over `SKIP LOCKED`, and
  /// that over waiting.
  private static RowLock both(RowLock one, RowLock other) {
    LockStrength strength = Collections.max(List.of(one.strength(), other.strength()));
    boolean first = one.policy() == LockWait.NOWAIT || other.policy() == LockWait.WAIT;
    return new RowLock(strength, first ? one.policy() : other.policy(), false);
  }

  /// Pushes the clauses that apply to an item into its subquery or view query, so that they lock
  /// all of that query's items.
  Query pushInto(Query query, String item) {
    if (of(item) == null || query.body() instanceof Query.Values) {
      return query;
    }
    List<Query.Locking> all = new ArrayList<>(query.locking());
    for (Query.Locking clause : clauses) {
      if (means(clause, item)) {
        all.add(new Query.Locking(clause.at(), clause.strength(), List.of(), clause.waiting()));
      }
    }
    return new Query(query.at(), query.with(), query.body(), query.orderBy(), query.limit(), all);
  }

  /// Throws if a clause names an item whose rows are not stored.
  ///
  /// @param kind the kind of item, for the error message
  void refuse(String item, String kind) {
    for (Query.Locking clause : clauses) {
      for (QualifiedName table : clause.tables()) {
        if (table.last().equals(item)) {
          throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "%s cannot be applied to %s".formatted(words(clause), kind),
              table.at());
        }
      }
    }
  }

  static String words(Query.Locking clause) {
    return "FOR " + clause.strength().name().replace('_', ' ');
  }

  /// Checks that every item named in a clause exists.
  void requireItemsOf(Scope scope) {
    for (Query.Locking clause : clauses) {
      for (QualifiedName table : clause.tables()) {
        if (!scope.hasSource(table.last())) {
          throw new SqlError(
              SqlState.UNDEFINED_TABLE,
              "relation \"%s\" in %s clause not found in FROM clause"
                  .formatted(table.last(), words(clause)),
              table.at());
        }
      }
    }
  }

  private static boolean means(Query.Locking clause, String item) {
    return clause.tables().isEmpty()
        || Lists.any(clause.tables(), each -> each.last().equals(item));
  }

  private static RowLock rowLock(Query.Locking lock) {
    LockStrength strength =
        switch (lock.strength()) {
          case UPDATE -> LockStrength.UPDATE;
          case NO_KEY_UPDATE -> LockStrength.NO_KEY_UPDATE;
          case SHARE -> LockStrength.SHARE;
          case KEY_SHARE -> LockStrength.KEY_SHARE;
        };
    LockWait policy =
        switch (lock.waiting()) {
          case BLOCK -> LockWait.WAIT;
          case NOWAIT -> LockWait.NOWAIT;
          case SKIP_LOCKED -> LockWait.SKIP;
        };
    return new RowLock(strength, policy, false);
  }
}
