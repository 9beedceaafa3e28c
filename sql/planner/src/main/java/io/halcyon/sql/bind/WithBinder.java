package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.CommonTables.Enclosure;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.CommonTable;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.type.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Binds one `WITH` clause. With `RECURSIVE`, every CTE can reference all the others, so each is
/// bound on its first reference. A CTE is recursive if it is referenced while it is being bound.
final class WithBinder {
  private final QueryBinder queries;
  private final BindContext context;
  private final @Nullable Scope outer;
  // The CTEs currently being bound, innermost first.
  private final Deque<Member> binding = new ArrayDeque<>();

  WithBinder(QueryBinder queries, BindContext context, @Nullable Scope outer) {
    this.queries = queries;
    this.context = context;
    this.outer = outer;
  }

  /// Returns the CTEs that are in scope after the clause.
  ///
  /// @param outermost whether the clause belongs to the top-level statement
  CommonTables bind(Query.With with, CommonTables around, boolean outermost) {
    CommonTables known = around;
    Map<String, Member> members = new LinkedHashMap<>();
    for (Query.CommonTable table : with.tables()) {
      Member member = new Member(table, with.recursive(), known);
      if (members.put(table.name(), member) != null) {
        throw new SqlError(
            SqlState.DUPLICATE_ALIAS,
            "WITH query name \"%s\" specified more than once".formatted(table.name()),
            table.at());
      }
      if (table.statement() instanceof DataStatement) {
        requireOutermost(outermost, table);
      }
      known = known.with(table.name(), member);
    }
    if (with.recursive()) {
      for (Member member : members.values()) {
        member.known = known;
      }
    }
    members.values().forEach(Member::definition);
    return known;
  }

  /// One query of the clause.
  private final class Member implements CommonTables.Table {
    private final Query.CommonTable table;
    // Null unless the CTE has the form of a recursive query.
    private final Query.@Nullable SetOperation union;
    private CommonTables known;
    private CommonTable.@Nullable Definition definition;
    private List<OutputColumn> columns = List.of();
    // Set once the non-recursive term is bound.
    private BoundQuery.@Nullable WorkTable working;
    private boolean inTerms;
    private boolean recursive;

    Member(Query.CommonTable table, boolean mayRecurse, CommonTables known) {
      this.table = table;
      this.known = known;
      this.union =
          mayRecurse
                  && table.statement() instanceof Query query
                  && query.body() instanceof Query.SetOperation operation
                  && operation.operator() == Query.SetOperator.UNION
              ? operation
              : null;
    }

    CommonTable.Definition definition() {
      if (definition == null) {
        binding.push(this);
        CommonTable.Definition bound =
            table.statement() instanceof DataStatement change
                ? new CommonTable.Definition(changed(table, change, known), null)
                : context.expansion.define(
                    table.materialized(),
                    () ->
                        context.catalog.inCommonTable(
                            this, () -> queries.withCommonTables(known, this::query)));
        binding.pop();
        if (!recursive && SearchAndCycle.areIn(table)) {
          throw new SqlError(SqlState.SYNTAX_ERROR, "WITH query is not recursive", table.at());
        }
        columns = named(bound.query().columns(), table);
        definition = bound;
      }
      return definition;
    }

    private BoundQuery query() {
      Query query = (Query) table.statement();

      Query.SetOperation terms = union;
      return terms == null
          ? queries.query(query, outer)
          : queries.with(query.with(), outer, () -> union(query, terms));
    }

    private BoundQuery union(Query query, Query.SetOperation terms) {
      SetBinder sets = new SetBinder(queries, context, outer);
      inTerms = true;
      BoundQuery start = sets.side(terms.left());
      List<OutputColumn> first = Lists.map(named(start.columns(), table), WithBinder.this::decided);
      int declared = first.size();
      SearchAndCycle added =
          SearchAndCycle.areIn(table) ? new SearchAndCycle(context, queries, table, first) : null;
      if (added != null) {
        start = added.start(sets.typed(start, first));
        first = added.columns();
      }
      BoundQuery.WorkTable last = new BoundQuery.WorkTable(first, declared);
      working = last;
      BoundQuery step = sets.side(added == null ? terms.right() : added.passingOn(terms.right()));
      if (!recursive) {
        return queries.ordered(query, sets.combined(terms, start, step), outer);
      }
      requireNoTail(query);
      start = sets.typed(start, first);
      requireSame(table.name(), first, sets.common(terms, start, step), start);
      BoundQuery converted = sets.converted(step, first, query.at());
      return new BoundQuery.Recursion(
          start, added == null ? converted : added.step(converted), terms.all(), last, first);
    }

    @Override
    public @Nullable BoundQuery read(Position at, Scope scope, @Nullable Enclosure enclosure) {
      if (equals(binding.peek())) {
        return itself(at, enclosure);
      }
      if (binding.contains(this)) {
        throw new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED,
            "mutual recursion between WITH items is not implemented",
            table.at());
      }
      CommonTable.Definition found = definition();
      if (found.query() instanceof BoundQuery.DmlCte changed
          && !changed.dml().returning().given()) {
        throw new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED,
            "WITH query \"%s\" does not have a RETURNING clause".formatted(table.name()),
            at);
      }
      int levels = scope.depth() - (outer == null ? 0 : outer.depth() + 1);
      if (levels > 0 && OuterReferences.in(found.query())) {
        if (DeterminismAnalyzer.hasEffects(found.query())) {
          throw SqlError.unsupported(
              "a correlated WITH query that is volatile or locks, read from a subquery", at);
        }
        context.expansion.countCopy(found.query());
        found = new CommonTable.Definition(BoundTrees.raise(found.query(), levels), null);
      }
      found.refer();
      context.catalog.readsCommonTable(this);
      return new CommonTable(found, columns);
    }

    /// Returns the rows of the previous iteration. A stored view is not validated again.
    private @Nullable BoundQuery itself(Position at, @Nullable Enclosure enclosure) {
      if (!at.stored()) {
        requireRecursiveTerm(at, enclosure);
      }
      recursive |= working != null;
      return working;
    }

    private void requireRecursiveTerm(Position at, @Nullable Enclosure enclosure) {
      if (union == null) {
        String fault =
            table.statement() instanceof DataStatement
                ? "must not contain data-modifying statements"
                : "does not have the form non-recursive-term UNION [ALL] recursive-term";
        throw new SqlError(
            SqlState.INVALID_RECURSION,
            "recursive query \"%s\" %s".formatted(table.name(), fault),
            table.at());
      }
      String where = null;
      if (!inTerms || enclosure == Enclosure.SUBQUERY) {
        where = "within " + Enclosure.SUBQUERY.words;
      } else if (working == null) {
        where = "within its non-recursive term";
      } else if (enclosure != null) {
        where = "within " + enclosure.words;
      } else if (recursive) {
        where = "more than once";
      }
      if (where != null) {
        throw new SqlError(
            SqlState.INVALID_RECURSION,
            "recursive reference to query \"%s\" must not appear %s".formatted(table.name(), where),
            at);
      }
    }
  }

  /// An untyped literal in the non-recursive term becomes text, because binding the recursive term
  /// needs the type.
  private OutputColumn decided(OutputColumn column) {
    return column.type().equals(Types.UNKNOWN)
        ? new OutputColumn(
            column.name(),
            context.coercion.collations.orDefault(Types.TEXT.collated(column.type().collation())),
            -1)
        : column;
  }

  private static void requireNoTail(Query query) {
    Query.Limit limit = query.limit();
    if (!query.orderBy().isEmpty()) {
      throw notInRecursion("ORDER BY", query.orderBy().getFirst().expression().at());
    }
    if (limit != null && limit.offset() != null) {
      throw notInRecursion("OFFSET", limit.offset().at());
    }
    if (limit != null && limit.count() != null) {
      throw notInRecursion("LIMIT", limit.count().at());
    }
    if (!query.locking().isEmpty()) {
      throw notInRecursion("FOR UPDATE/SHARE", query.locking().getFirst().at());
    }
  }

  private static SqlError notInRecursion(String clause, Position at) {
    return new SqlError(
        SqlState.FEATURE_NOT_SUPPORTED, clause + " in a recursive query is not implemented", at);
  }

  private static void requireOutermost(boolean outermost, Query.CommonTable table) {
    if (!outermost) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "WITH clause containing a data-modifying statement must be at the top level",
          table.at());
    }
  }

  private BoundQuery.DmlCte changed(
      Query.CommonTable table, DataStatement statement, CommonTables known) {
    if (context.targets == null) {
      throw SqlError.unsupported("a data-modifying WITH query in this position", table.at());
    }
    if (statement instanceof DataStatement.Merge merge) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "MERGE not supported in WITH query", merge.at());
    }
    DmlBinder dmlBinder = new DmlBinder(context, queries, context.targets);
    BoundQuery.DmlCte changed =
        new BoundQuery.DmlCte(
            table.name(), queries.withCommonTables(known, () -> dmlBinder.bind(statement)));
    context.changed.add(changed);
    return changed;
  }

  /// Checks that the recursive term does not change the column types of the non-recursive term.
  private void requireSame(
      String table, List<OutputColumn> columns, List<OutputColumn> overall, BoundQuery start) {
    for (int i = 0; i < columns.size(); i++) {
      OutputColumn first = columns.get(i);
      OutputColumn all = overall.get(i);
      if (!first.type().equals(all.type()) || first.modifier() != all.modifier()) {
        throw new SqlError(
                SqlState.DATATYPE_MISMATCH,
                ("recursive query \"%s\" column %d has type %s in non-recursive term"
                        + " but type %s overall")
                    .formatted(
                        table,
                        i + 1,
                        TypeNames.display(first.type(), first.modifier()),
                        TypeNames.display(all.type(), all.modifier())),
                BoundTrees.start(SetBinder.cell(start, i, new Position(0))))
            .withHint("Cast the output of the non-recursive term to the correct type.");
      }
      Position at = BoundTrees.start(SetBinder.cell(start, i, new Position(0)));
      int own = first.type().collationOid();
      int common = all.type().collationOid();
      // Stored queries from release 0.2.0 may mix different collations that have the same sort
      // order.
      if (at.stored() ? !first.type().collatesLike(all.type()) : own != common) {
        throw new SqlError(
                SqlState.COLLATION_MISMATCH,
                ("recursive query \"%s\" column %d has collation \"%s\" in non-recursive term"
                        + " but collation \"%s\" overall")
                    .formatted(table, i + 1, collationName(own), collationName(common)),
                at)
            .withHint("Use the COLLATE clause to set the collation of the non-recursive term.");
      }
    }
  }

  private String collationName(int oid) {
    return oid == 0 ? "(null)" : context.catalog.collationName(oid);
  }

  private static List<OutputColumn> named(List<OutputColumn> columns, Query.CommonTable table) {
    if (table.columns().size() > columns.size()) {
      throw new SqlError(
          SqlState.INVALID_COLUMN_REFERENCE,
          "WITH query \"%s\" has %d columns available but %d columns specified"
              .formatted(table.name(), columns.size(), table.columns().size()),
          table.at());
    }
    List<OutputColumn> named = new ArrayList<>(columns);
    for (int i = 0; i < table.columns().size(); i++) {
      OutputColumn column = columns.get(i);
      named.set(i, new OutputColumn(table.columns().get(i), column.type(), column.modifier()));
    }
    return List.copyOf(named);
  }
}
