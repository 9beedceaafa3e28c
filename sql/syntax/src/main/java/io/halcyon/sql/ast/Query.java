package io.halcyon.sql.ast;

import io.halcyon.sql.error.Position;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `SELECT`, `VALUES`, `TABLE` or a set operation, with its surrounding clauses. Parentheses are
/// not represented.
///
/// @param limit null if neither limit nor offset is given
public record Query(
    Position at,
    @Nullable With with,
    Body body,
    List<SortItem> orderBy,
    @Nullable Limit limit,
    List<Locking> locking)
    implements Statement {
  /// Returns whether the query has a `WITH`, `ORDER BY`, limit or locking clause.
  public boolean hasClauses() {
    return with != null || !orderBy.isEmpty() || limit != null || !locking.isEmpty();
  }

  /// Returns whether the query has data-modifying CTEs.
  public boolean changesRows() {
    return with != null
        && with.tables().stream().anyMatch(table -> table.statement() instanceof DataStatement);
  }

  /// Returns the `AS OF SYSTEM TIME` expression, or null if there is none.
  public @Nullable Expression asOf() {
    return body instanceof Select select ? select.asOf() : null;
  }

  /// Returns the same query without `AS OF SYSTEM TIME`.
  public Query ofNow() {
    return body instanceof Select select && select.asOf() != null
        ? new Query(at, with, select.ofNow(), orderBy, limit, locking)
        : this;
  }

  /// Returns the query with a default limit, unless it already has a limit or an offset.
  public Query limitedByDefault(int rows) {
    Limit first = new Limit(new Expression.IntegerLiteral(at, rows), null, false);
    return limit == null ? new Query(at, with, body, orderBy, first, locking) : this;
  }

  /// Returns the `CREATE TABLE … AS` equivalent of a `SELECT … INTO`, or null for any other query.
  public TableStatement.@Nullable CreateTableAs intoTable() {
    if (!(body instanceof Select select) || select.into() == null) {
      return null;
    }
    return new TableStatement.CreateTableAs(
        at,
        select.into().persistence(),
        false,
        false,
        select.into().name(),
        List.of(),
        new TableStatement.TableParameters(
            null, List.of(), false, TableStatement.OnCommit.UNSPECIFIED, null, List.of()),
        new Query(at, with, select.withoutInto(), orderBy, limit, locking),
        true);
  }

  /// The body of a query, without its surrounding clauses.
  public sealed interface Body {}

  /// `SELECT …`.
  ///
  /// @param items may be empty
  /// @param asOf `AS OF SYSTEM TIME …`, an extension; null if absent
  public record Select(
      Position at,
      Distinct distinct,
      List<Item> items,
      @Nullable Into into,
      List<TableRef> from,
      @Nullable Expression asOf,
      @Nullable Expression where,
      @Nullable Grouping groupBy,
      @Nullable Expression having,
      List<Window.Definition> windows)
      implements Body {
    Select withoutInto() {
      return new Select(at, distinct, items, null, from, asOf, where, groupBy, having, windows);
    }

    Select ofNow() {
      return new Select(at, distinct, items, into, from, null, where, groupBy, having, windows);
    }
  }

  /// `VALUES (…), …`.
  public record Values(Position at, List<List<Expression>> rows) implements Body {}

  /// `TABLE name`.
  public record Table(Position at, TableRef.Relation relation) implements Body {
    /// Returns the equivalent `SELECT * FROM name`.
    public Select asSelect() {
      Item all = new Item(at, new Expression.ColumnRef(at, List.of(), true), null);
      return new Select(
          at,
          Distinct.NONE,
          List.of(all),
          null,
          List.of(relation),
          null,
          null,
          null,
          null,
          List.of());
    }
  }

  /// `left UNION right`.
  public record SetOperation(
      Position at, SetOperator operator, boolean all, Query left, Query right) implements Body {
    /// Returns the left-deep chain of operations that ends with this one, leftmost first. The chain
    /// stops at an operand that has its own clauses. It may be too long for a recursive traversal.
    public List<SetOperation> chain() {
      List<SetOperation> links = new ArrayList<>(List.of(this));
      while (!links.getLast().left.hasClauses()
          && links.getLast().left.body instanceof SetOperation link) {
        links.add(link);
      }
      return links.reversed();
    }

    /// Returns whether this operation and its left operand `before` can be treated as one n-ary
    /// operation.
    public boolean continues(SetOperation before) {
      return operator == before.operator && (all == before.all || operator == SetOperator.UNION);
    }
  }

  /// The set operators.
  public enum SetOperator {
    UNION,
    INTERSECT,
    EXCEPT
  }

  /// `DISTINCT`, with its expressions if it is `DISTINCT ON`.
  public record Distinct(boolean distinct, List<Expression> on) {
    public static final Distinct NONE = new Distinct(false, List.of());
  }

  /// An item of a select list or of `RETURNING`.
  ///
  /// @param label null if none is given
  public record Item(Position at, Expression expression, @Nullable String label) {}

  /// `INTO [TEMP] [TABLE] name`.
  public record Into(Position at, Persistence persistence, QualifiedName name) {}

  /// `GROUP BY [DISTINCT] …`.
  public record Grouping(boolean distinct, List<GroupingItem> items) {}

  /// An item of `GROUP BY`.
  public sealed interface GroupingItem {}

  /// A plain expression; rows of several are a `Row`.
  public record GroupingKey(Expression expression) implements GroupingItem {}

  /// `()`.
  public record EmptyGrouping(Position at) implements GroupingItem {}

  /// `ROLLUP (…)` or `CUBE (…)`.
  public record GroupingCube(Position at, boolean rollup, List<Expression> keys)
      implements GroupingItem {}

  /// `GROUPING SETS (…)`.
  public record GroupingSets(Position at, List<GroupingItem> sets) implements GroupingItem {}

  /// `LIMIT`, `OFFSET`, `FETCH FIRST`.
  ///
  /// @param count null if there is no limit, `Null` for `LIMIT ALL`
  public record Limit(@Nullable Expression count, @Nullable Expression offset, boolean withTies) {}

  /// `FOR UPDATE OF … NOWAIT` and the weaker locking clauses.
  ///
  /// @param tables empty if the clause applies to all tables
  public record Locking(Position at, Strength strength, List<QualifiedName> tables, Wait waiting) {}

  /// How strong a row lock is.
  public enum Strength {
    UPDATE,
    NO_KEY_UPDATE,
    SHARE,
    KEY_SHARE
  }

  /// The wait policy for a row that is already locked.
  public enum Wait {
    BLOCK,
    NOWAIT,
    SKIP_LOCKED
  }

  /// `WITH …`.
  public record With(Position at, boolean recursive, List<CommonTable> tables) {}

  /// A CTE of a `WITH` clause.
  ///
  /// @param materialized null if unspecified
  public record CommonTable(
      Position at,
      String name,
      List<String> columns,
      @Nullable Boolean materialized,
      Statement statement,
      @Nullable Search search,
      @Nullable Cycle cycle) {}

  /// `SEARCH DEPTH FIRST BY … SET …`.
  public record Search(Position at, boolean breadthFirst, List<String> by, String sequenceColumn) {}

  /// `CYCLE … SET … TO … DEFAULT … USING …`.
  ///
  /// @param mark the value for rows that close a cycle; null, as is `other`, if not given
  public record Cycle(
      Position at,
      List<String> columns,
      String markColumn,
      @Nullable Expression mark,
      @Nullable Expression other,
      String pathColumn) {}
}
