package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Row;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates the expressions and runs the SQL of a `DO`, function or procedure through the engine,
/// and assigns the results to variables. Static queries and DML are bound once, with the variables
/// as parameters ({@link RoutineStatementCache}). Other statements, and the queries of cursors, are
/// bound at every execution, with the variables as constants. Owned by the session's thread.
public final class PlpgsqlSqlExecutor {
  private final PlpgsqlEnvironment environment;
  private final RoutineHost session;
  private final Variables variables;
  private final RoutineTexts texts;
  private final MemoryBudget memory;

  PlpgsqlSqlExecutor(
      PlpgsqlEnvironment environment,
      Variables variables,
      RoutineTexts texts,
      MemoryBudget memory) {
    this.environment = environment;
    this.session = environment.session();
    this.variables = variables;
    this.texts = texts;
    this.memory = memory;
  }

  /// The result of a statement.
  ///
  /// @param count the number of rows returned or modified; -1 if the statement has no row count
  /// @param first the first batch; null if no rows were returned
  /// @param changes whether the statement is DML
  /// @param using the values of its parameters
  public record Result(
      List<OutputColumn> columns,
      @Nullable Batch first,
      long count,
      boolean changes,
      List<TypedValue> using) {
    public static final Result NONE = new Result(List.of(), null, -1, false, List.of());

    boolean returnsRows() {
      return !columns.isEmpty();
    }
  }

  /// Returns the columns of a query, without running it.
  List<OutputColumn> columns(String query) {
    RoutineStatementCache.Bound bound = bindStatic(singleStatement(query), 0);
    return (bound == null ? prepareWithConstants(query) : bound.prepared()).columns();
  }

  /// Binds a query without the cache, so that it looks up its variables.
  Prepared prepareWithConstants(String query) {
    return session.engine().prepare(singleStatement(query), List.of(), session.context(variables));
  }

  /// Returns the parsed statements of a static text in the body.
  List<Statement> statements(String sql) {
    return texts.statements(sql);
  }

  private List<Statement> statements(Step.Source source) {
    return source.dynamic() ? Scripts.parse(sql(source)).statements() : statements(source.text());
  }

  Statement singleStatement(String sql) {
    return singleStatement(statements(sql));
  }

  private static Statement singleStatement(List<Statement> statements) {
    if (statements.size() != 1) {
      throw new SqlError(
          SqlState.INVALID_CURSOR_DEFINITION, "cannot open multi-query plan as cursor");
    }
    return statements.getFirst();
  }

  /// Returns the value of an expression, which may be followed by clauses as a select list is.
  TypedValue value(String expression) {
    RoutineTexts.Expression parsed = texts.expression(expression);
    if (variables.named(parsed) instanceof Variables.Single variable) {
      return variable.typed();
    }
    Statement query = singleStatement(parsed.query());
    return value(query, bindStatic(query, 0));
  }

  private TypedValue value(Statement query, RoutineStatementCache.@Nullable Bound bound) {
    TypedValue simple = evaluate(bound);
    return simple == null ? onlyValue(result(query, open(query, 0, bound), List.of())) : simple;
  }

  /// Returns the variable if the expression is just its name; otherwise null.
  Variables.@Nullable Variable named(String expression) {
    return variables.named(texts.expression(expression));
  }

  /// Returns the value of a query that the engine need not run as a statement; otherwise null.
  private @Nullable TypedValue evaluate(RoutineStatementCache.@Nullable Bound bound) {
    TypedValue value =
        bound == null
            ? null
            : session
                .engine()
                .evaluate(bound.prepared(), bound.parameters(), bound.context(), memory);
    if (value != null) {
      sendNotices();
    }
    return value;
  }

  private void sendNotices() {
    Client client = environment.client();
    if (client != null) {
      session.sendNotices(client);
    }
  }

  private static TypedValue onlyValue(Result result) {
    if (result.columns().size() != 1) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "query returned %d columns".formatted(result.columns().size()));
    }
    if (result.count() > 1) {
      throw new SqlError(SqlState.CARDINALITY_VIOLATION, "query returned more than one row");
    }
    return cell(result.columns(), result.first(), 0, 0);
  }

  @Nullable Object value(String expression, SqlType type) {
    return converted(value(expression), type, -1);
  }

  boolean isTrue(String condition) {
    return Boolean.TRUE.equals(value(condition, Types.BOOL));
  }

  /// Returns the value of an expression in the client's text format.
  @Nullable String text(String expression) {
    TypedValue typed = value(expression);
    Object value = typed.value();
    return value == null ? null : TextFormats.write(typed.type(), value, session.context());
  }

  /// Evaluates an expression whose value is passed as a parameter. The value gets the default
  /// collation of its type.
  TypedValue parameter(String expression) {
    TypedValue given = value(expression);
    SqlType type = given.type();
    if (type.domain() == null && !(type.isArray() && Types.elementOf(type).domain() != null)) {
      return new TypedValue(type.collated(null), given.value());
    }
    SqlType declared =
        session.lookUp(context -> {
          CatalogView seen = context.services().lastCatalogView();
          return seen == null ? type : seen.snapshot().type(type.declaredOid());
        });
    return new TypedValue(type.collated(declared.collation()), given.value());
  }

  /// Runs SQL to completion, and returns the result of its last statement.
  Result run(Step.Source source) {
    List<Statement> statements = statements(source);
    List<TypedValue> using = Lists.map(source.using(), this::parameter);
    Result result = Result.NONE;
    for (Statement statement : statements) {
      result = run(statement, using, !source.dynamic());
    }
    return result;
  }

  /// Runs a statement. A query is limited to its first rows, so that the remaining rows have no
  /// side effects.
  Result first(Step.Source source, int rows) {
    Statement statement = singleStatement(statements(source));
    return statement instanceof Query
        ? result(statement, openStatic(statement, rows), List.of())
        : run(statement, List.of(), true);
  }

  /// Opens the rows of a query.
  Rows open(Step.Source source) {
    Statement query = source.dynamic() ? null : singleStatement(statements(source.text()));
    return query != null && returnsRows(query) ? openStatic(query, 0) : openQuery(source).rows();
  }

  RoutineCursors.OpenQuery openQuery(Step.Source source) {
    String dynamicSql = source.dynamic() ? sql(source) : null;
    Statement query =
        singleStatement(
            dynamicSql == null
                ? statements(source.text())
                : Scripts.parse(dynamicSql).statements());
    if (!returnsRows(query)) {
      throw new SqlError(
          SqlState.INVALID_CURSOR_DEFINITION,
          query instanceof SessionStatement.Execute
              ? "cannot open EXECUTE query as cursor"
              : "cannot open a statement that returns no rows as cursor");
    }
    List<TypedValue> using = Lists.map(source.using(), this::parameter);
    long before = variables.boundBytes();
    Rows rows = openWithConstants(query, using, dynamicSql == null);
    long given = using.stream().mapToLong(each -> SizeEstimator.ofValue(each.value())).sum();
    return new RoutineCursors.OpenQuery(
        rows,
        given
            + (dynamicSql == null
                ? variables.boundBytes() - before
                : PreparedMemory.estimate(dynamicSql)));
  }

  private boolean returnsRows(Statement statement) {
    return switch (statement) {
      case Query _, MaintenanceStatement.Explain _ -> true;
      case SessionStatement.Execute execute -> returnsRows(session.statementOf(execute));
      case DataStatement.Insert insert -> !insert.returning().isEmpty();
      case DataStatement.Update update -> !update.returning().isEmpty();
      case DataStatement.Delete delete -> !delete.returning().isEmpty();
      default -> false;
    };
  }

  private String sql(Step.Source source) {
    String sql = text(source.text());
    if (sql == null) {
      throw new SqlError(
          SqlState.NULL_VALUE_NOT_ALLOWED, "query string argument of EXECUTE is null");
    }
    return sql;
  }

  Result run(Statement statement, List<TypedValue> using, boolean withVariables) {
    if (statement instanceof SessionStatement.Set
        || statement instanceof SessionStatement.Reset
        || statement instanceof SessionStatement.SetConstraints
        || statement instanceof SessionStatement.Notify) {
      session.runUtility((SessionStatement) statement, environment.client());
      return Result.NONE;
    }
    if (statement instanceof RoutineStatement.CallProcedure call) {
      return environment.atomically(
          () -> ProcedureCall.of(call, environment, using, withVariables ? variables : null).run());
    }
    return result(
        statement,
        withVariables && using.isEmpty()
            ? openStatic(statement, 0)
            : openWithConstants(statement, using, withVariables),
        using);
  }

  private Result result(Statement statement, Rows opened, List<TypedValue> using) {
    try (Rows rows = opened) {
      Batch first = rows.next();
      long count = 0;
      for (Batch batch = first; batch != null; batch = rows.next()) {
        count += batch.size();
      }
      sendNotices();
      return new Result(
          rows.columns(),
          first,
          first == null ? countIn(rows.tag(0)) : count,
          statement instanceof DataStatement,
          using);
    }
  }

  /// Returns the row count at the end of a command tag; -1 if it has none.
  private static long countIn(String tag) {
    int start = tag.lastIndexOf(' ') + 1;
    return start < tag.length() && Character.isDigit(tag.charAt(start))
        ? Long.parseLong(tag, start, tag.length(), 10)
        : -1;
  }

  /// Adds the rows of a SQL function's last statement to its result.
  ///
  /// @param all false to add only the first row
  void runInto(FunctionResult result, Statement last, boolean all) {
    // Rows that are not returned must cause no side effects, locks or errors.
    int rowsMax = !all && last instanceof Query query && !query.changesRows() ? 1 : 0;
    RoutineStatementCache.Bound bound = bindStatic(last, rowsMax);
    TypedValue simple = evaluate(bound);
    if (bound != null && simple != null) {
      result.addRow(bound.prepared().columns(), List.of(simple));
    } else {
      var _ = result.addAll(open(last, rowsMax, bound), all);
    }
  }

  /// Opens a statement of the body's own text.
  ///
  /// @param rowsMax the limit of a query that has none; 0 for all rows
  private Rows openStatic(Statement statement, int rowsMax) {
    return open(statement, rowsMax, bindStatic(statement, rowsMax));
  }

  private Rows open(Statement statement, int rowsMax, RoutineStatementCache.@Nullable Bound bound) {
    return bound == null
        ? openWithConstants(RoutineStatementCache.limited(statement, rowsMax), List.of(), true)
        : session.engine().executeInRoutine(bound.prepared(), bound.parameters(), bound.context());
  }

  /// Returns the cached binding of a statement; null if it must be bound with constants.
  RoutineStatementCache.@Nullable Bound bindStatic(Statement statement, int rowsMax) {
    boolean cacheable =
        switch (statement) {
          case Query query -> query.intoTable() == null;
          case DataStatement.Insert _,
              DataStatement.Update _,
              DataStatement.Delete _,
              DataStatement.Merge _ ->
              true;
          default -> false;
        };
    return cacheable ? session.statementCache().bind(session, statement, rowsMax, variables) : null;
  }

  private Rows openWithConstants(
      Statement statement, List<TypedValue> using, boolean withVariables) {
    if (session.isUtility(statement)) {
      return session.openUtility(statement);
    }
    // A definition that the catalog stores as text must not depend on variables.
    boolean stored = statement instanceof TableStatement.CreateTableAs as && as.materializedView();
    SessionContext context =
        session.context(stored ? null : withVariables ? variables : variables.onlyTables());
    Prepared prepared = session.engine().prepareFor(statement, using, context);
    return session
        .engine()
        .execute(prepared, using.stream().map(TypedValue::value).toArray(), context);
  }

  private static TypedValue cell(
      List<OutputColumn> columns, @Nullable Batch rows, int row, int column) {
    if (column >= columns.size()) {
      return new TypedValue(Types.TEXT, null);
    }
    return new TypedValue(
        columns.get(column).type(), rows == null ? null : rows.columns().get(column).get(row));
  }

  /// Assigns a row to variables, or to the fields of a single row variable. Surplus targets get
  /// NULL.
  ///
  /// @param rows null for a row of NULLs
  void assign(
      List<List<String>> targets, List<OutputColumn> columns, @Nullable Batch rows, int row) {
    List<? extends Variables.Variable> destinations = Lists.map(targets, variables::target);
    if (destinations.size() == 1
        && destinations.getFirst() instanceof Variables.Composite composite) {
      assignRow(composite, Types.RECORD, columns, rows, row);
      return;
    }
    if (rows != null) {
      new PlpgsqlChecks(this).requireWidth(columns.size(), destinations.size());
    }
    assignEach(destinations, columns, rows, row);
  }

  /// Assigns each column of a row to its own variable, even if the only target is a row variable.
  void assignEach(
      List<? extends Variables.Variable> destinations,
      List<OutputColumn> columns,
      @Nullable Batch rows,
      int row) {
    for (int i = 0; i < destinations.size(); i++) {
      assign(destinations.get(i), cell(columns, rows, row, i));
    }
  }

  void assign(Variables.Variable target, TypedValue value) {
    switch (target) {
      case Variables.Single single -> assignSingle(single, value);
      case Variables.Composite composite -> assignFields(composite, value.type(), value.value());
    }
  }

  /// Assigns a value to one variable, or the fields of a row to several.
  void assignSpread(List<Variables.Variable> targets, TypedValue value) {
    if (targets.size() == 1) {
      assign(targets.getFirst(), value);
      return;
    }
    if (!value.type().isRow()) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH, "cannot assign non-composite value to a row variable");
    }
    if (value.value() instanceof Row row) {
      new PlpgsqlChecks(this).requireWidth(row.values().length, targets.size());
    }
    for (int i = 0; i < targets.size(); i++) {
      assign(
          targets.get(i),
          value.value() instanceof Row row && i < row.values().length
              ? new TypedValue(row.types().get(i), row.values()[i])
              : new TypedValue(Types.TEXT, null));
    }
  }

  private void assignFields(Variables.Composite target, SqlType type, @Nullable Object value) {
    if (value instanceof String text && target.fixed && target.named.isComposite()) {
      assignFields(
          target,
          target.type(),
          new PlpgsqlConversions(this).parse(target.type().declaredAs(null), text));
      return;
    }
    if (value != null && !(value instanceof Row)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH, "cannot assign non-composite value to a record variable");
    }
    if (!(value instanceof Row row)) {
      target.requireAccepts(null, new PlpgsqlConversions(this));
      variables.setNull(target);
      return;
    }
    List<OutputColumn> columns = new ArrayList<>();
    for (int i = 0; i < row.types().size(); i++) {
      columns.add(new OutputColumn(row.names().get(i), row.types().get(i), -1));
    }
    Batch one = Batches.of(List.<@Nullable Object[]>of(row.values()), columns);
    assignRow(target, type, columns, one, 0);
  }

  /// Converts all values first, so that a failure leaves the whole row variable as it was.
  private void assignRow(
      Variables.Composite target,
      SqlType type,
      List<OutputColumn> columns,
      @Nullable Batch rows,
      int row) {
    List<Variables.Single> fields = variables.fieldsFor(target, type, columns);
    if (rows != null) {
      new PlpgsqlChecks(this).requireWidth(columns.size(), fields.size());
    }
    @Nullable Object[] values = new Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      OutputColumn field = fields.get(i).column;
      TypedValue given = cell(columns, rows, row, i);
      // A record has just taken the types of these columns.
      values[i] = target.fixed ? converted(given, field.type(), field.modifier()) : given.value();
    }
    target.requireAccepts(values, new PlpgsqlConversions(this));
    for (int i = 0; i < values.length; i++) {
      variables.set(fields.get(i), values[i]);
    }
  }

  private void assignSingle(Variables.Single target, TypedValue value) {
    OutputColumn column = target.column;
    if (target.constant) {
      throw new SqlError(
          SqlState.ERROR_IN_ASSIGNMENT,
          "variable \"%s\" is declared CONSTANT".formatted(column.name()));
    }
    if (target.notNull && value.value() == null) {
      throw new SqlError(
          SqlState.NULL_VALUE_NOT_ALLOWED,
          "null value cannot be assigned to variable \"%s\" declared NOT NULL"
              .formatted(column.name()));
    }
    Object next = converted(value, column.type(), column.modifier());
    target.requireRowAccepts(next, new PlpgsqlConversions(this));
    variables.set(target, next);
  }

  @Nullable Object converted(TypedValue given, SqlType type, int modifier) {
    return new PlpgsqlConversions(this).converted(given, type, modifier);
  }

  /// Returns the value of a query that names no variable and has one parameter.
  @Nullable Object value(Statement query, TypedValue parameter) {
    SqlType type = parameter.type();
    if (type.isContainer()
        || type.isArray()
        || type.isRow()
        || type.equals(Types.UNKNOWN)
        || type.equals(Types.VOID)) {
      // Its OID does not determine the fields that the value has.
      return onlyValue(run(query, List.of(parameter), false)).value();
    }
    return value(query, session.statementCache().bind(session, query, parameter, variables))
        .value();
  }

  RoutineTexts texts() {
    return texts;
  }

  MemoryBudget memory() {
    return memory;
  }

  PlpgsqlEnvironment environment() {
    return environment;
  }

  Variables variables() {
    return variables;
  }
}
