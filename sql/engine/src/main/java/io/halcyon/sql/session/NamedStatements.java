package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.coercion.TypeModifierCoercion;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SessionResources.NamedStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.monitor.StatementText;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.plpgsql.interpreter.RoutineStatementCache;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.ReusableBinding;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The statements that a session has prepared, by `PREPARE` or by its protocol. Owned by its
/// thread.
public final class NamedStatements {
  private record Named(
      Statement statement,
      List<SqlType> declared,
      NamedStatement shown,
      StatementText text,
      ReusableBinding binding) {
    NamedStatement counted() {
      Prepared latest = binding.latest();
      return latest == null ? shown : shown.executed(latest.genericPlans(), latest.customPlans());
    }
  }

  private final SessionExecutor executor;
  private final LongSupplier statementMicros;
  private final PreparedMemory memory;
  private final RecordedInputs inputs;
  private final NamedObjectMap<Named> named;
  private final RoutineStatementCache ofRoutines;
  private NamedObjectMap<?> ofProtocol;
  private Supplier<Stream<NamedStatement>> shownOfProtocol = Stream::empty;
  private Runnable closePortals = () -> {};

  NamedStatements(
      SessionExecutor executor,
      LongSupplier statementMicros,
      PreparedMemory memory,
      RecordedInputs inputs) {
    this.inputs = inputs;
    this.executor = executor;
    this.statementMicros = statementMicros;
    this.memory = memory;
    this.named = new NamedObjectMap<>(memory);
    this.ofProtocol = new NamedObjectMap<>(memory);
    this.ofRoutines = new RoutineStatementCache(memory.cachePool());
  }

  /// Returns the statements that the bodies of routines have prepared.
  RoutineStatementCache ofRoutines() {
    return ofRoutines;
  }

  /// Creates the map for the protocol's prepared statements, where `DEALLOCATE` and `DISCARD ALL`
  /// find them. Call it once. The unnamed statement has the empty name.
  ///
  /// @param shown returns a statement's row in `pg_prepared_statements`
  public <T> NamedObjectMap<T> createProtocolStatements(Function<T, NamedStatement> shown) {
    NamedObjectMap<T> statements = new NamedObjectMap<>(memory);
    ofProtocol = statements;
    shownOfProtocol = () -> statements.values().map(shown);
    return statements;
  }

  /// Creates the map for the protocol's portals. Call it once.
  ///
  /// @param closer receives the portals that remain when the session ends
  public <T> NamedObjectMap<T> createPortals(Consumer<T> closer) {
    NamedObjectMap<T> made = new NamedObjectMap<>(memory);
    closePortals = () -> made.clear().forEach(closer);
    return made;
  }

  /// Returns all statements except the unnamed one.
  List<NamedStatement> list() {
    return Stream.concat(named.values().map(Named::counted), shownOfProtocol.get())
        .filter(statement -> !statement.name().isEmpty())
        .toList();
  }

  /// Releases all statements and portals when the session ends.
  void close() {
    List.of(named, ofProtocol).forEach(NamedObjectMap::clear);
    ofRoutines.clear();
    closePortals.run();
  }

  void prepare(SessionStatement.Prepare prepare) {
    List<SqlType> declared = prepare.types().stream().map(this::type).toList();
    List<SqlType> types = executor.parametersOf(prepare.statement(), declared);
    if (ofProtocol.get(prepare.name()) != null || named.get(prepare.name()) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_PREPARED_STATEMENT,
          "prepared statement \"%s\" already exists".formatted(prepare.name()));
    }
    String text = Printer.print(prepare);
    NamedStatement shown =
        new NamedStatement(prepare.name(), text, statementMicros.getAsLong(), types, true);
    // The account exists only once the statement is stored.
    LongPredicate[] account = new LongPredicate[1];
    ReusableBinding binding =
        new ReusableBinding(prepare.statement(), text, declared, bytes -> account[0].test(bytes));
    Named made = new Named(prepare.statement(), declared, shown, StatementText.of(text), binding);
    named.put(prepare.name(), made, PreparedMemory.estimate(text));
    account[0] = named.extraMemory(prepare.name());
  }

  private SqlType type(TypeName name) {
    Expression cast = new Expression.Cast(name.at(), new Expression.Null(name.at()), name);
    Statement query = Scripts.parse("SELECT " + Printer.print(cast)).statements().getFirst();
    return executor.prepare(query, List.of()).columns().getFirst().type();
  }

  private Prepared prepared(Named statement, Statement executing) {
    return executor.prepare(substitute(executing, statement.statement()), statement.declared());
  }

  /// Substitutes a prepared statement for its `EXECUTE`.
  private static Statement substitute(Statement executing, Statement prepared) {
    return switch (executing) {
      case MaintenanceStatement.Explain(var at, var options, var explained) ->
          new MaintenanceStatement.Explain(at, options, substitute(explained, prepared));
      case TableStatement.CreateTableAs as -> {
        if (!(prepared instanceof Query)) {
          throw new SqlError(SqlState.WRONG_OBJECT_TYPE, "prepared statement is not a SELECT");
        }
        yield new TableStatement.CreateTableAs(
            as.at(),
            as.persistence(),
            as.materializedView(),
            as.ifNotExists(),
            as.name(),
            as.columns(),
            as.parameters(),
            prepared,
            as.withData());
      }
      default -> prepared;
    };
  }

  /// Returns the columns of a statement that {@link #executes}; none if its name is unknown.
  List<OutputColumn> columns(Statement executing) {
    Named statement = named.get(execute(executing).name());
    return statement == null ? List.of() : prepared(statement, executing).columns();
  }

  /// Returns whether a statement is an `EXECUTE`, explains one, or creates a table from one.
  static boolean executes(Statement statement) {
    return innermost(statement) instanceof SessionStatement.Execute;
  }

  private static Statement innermost(Statement statement) {
    return switch (statement) {
      case MaintenanceStatement.Explain explain -> innermost(explain.statement());
      case TableStatement.CreateTableAs as -> as.source();
      default -> statement;
    };
  }

  private static SessionStatement.Execute execute(Statement statement) {
    return (SessionStatement.Execute) innermost(statement);
  }

  /// Returns the statement that an `EXECUTE` names.
  Statement statementOf(SessionStatement.Execute execute) {
    return find(execute).statement();
  }

  /// Returns the `PREPARE` that an `EXECUTE` names; null if there is none.
  @Nullable StatementText textOf(SessionStatement.Execute execute) {
    Named statement = named.get(execute.name());
    return statement == null ? null : statement.text();
  }

  /// A replay finds the same statement, even if the transaction has since deallocated it.
  private Named find(SessionStatement.Execute execute) {
    return inputs.resolve(
        execute.name(),
        Named.class,
        statement -> statement.shown().text().length(),
        () -> {
          Named statement = named.get(execute.name());
          if (statement == null) {
            throw unknown(execute.name());
          }
          return statement;
        });
  }

  /// Prepares a statement that {@link #executes}, and evaluates its arguments.
  Invocation invocationOf(Statement executing) {
    SessionStatement.Execute execute = execute(executing);
    Named statement = find(execute);
    Prepared prepared =
        switch (executing) {
          case SessionStatement.Execute _ -> executor.prepare(statement.binding());
          case MaintenanceStatement.Explain(_, _, SessionStatement.Execute _) ->
              prepared(statement, executing).withPlansOf(executor.prepare(statement.binding()));
          default -> prepared(statement, executing);
        };
    if (prepared.parameters().size() != execute.arguments().size()) {
      throw new SqlError(
              SqlState.SYNTAX_ERROR,
              "wrong number of parameters for prepared statement \"%s\"".formatted(execute.name()))
          .withDetail(
              "Expected %d parameters but got %d."
                  .formatted(prepared.parameters().size(), execute.arguments().size()));
    }
    @Nullable Object[] parameters = new @Nullable Object[execute.arguments().size()];
    for (int i = 0; i < parameters.length; i++) {
      Object value =
          argument(execute.arguments().get(i), prepared.parameters().get(i).declaredAs(null));
      // For an undeclared type, the statement itself checks the values that it stores or casts.
      parameters[i] =
          i < statement.declared().size() ? checked(value, statement.declared().get(i)) : value;
    }
    return new Invocation(prepared, parameters, false);
  }

  /// Evaluates an argument. Any but the simplest literals are run as a query.
  private @Nullable Object argument(Expression expression, SqlType type) {
    if (expression instanceof Expression.IntegerLiteral(_, int number)
        && (type.equals(Types.INT4) || type.equals(Types.INT8))) {
      return type.equals(Types.INT4) ? (Object) number : (Object) (long) number;
    }
    if (expression instanceof Expression.StringLiteral(_, String text)
        && (type.equals(Types.TEXT) || type.equals(Types.VARCHAR))) {
      return text;
    }
    String sql = "SELECT CAST((" + Printer.print(expression) + ") AS " + fullName(type) + ")";
    return executor.scalar(sql).value();
  }

  /// Checks a value against the type's domain, if the type has one, and returns the value.
  private @Nullable Object checked(@Nullable Object value, SqlType type) {
    Domain domain = type.domain();
    if (domain == null) {
      return value;
    }
    SqlType plain = type.declaredAs(null);
    // The cast alone would truncate a value that is too long.
    Object fitted =
        value == null
            ? null
            : TypeModifierCoercion.coerce(plain, domain.modifier(), value, executor.context());
    List<TypedValue> given = List.of(new TypedValue(plain, fitted));
    return executor.scalar("SELECT $1::" + fullName(type), given).value();
  }

  /// Qualifies a user-defined type, because its bare name may resolve to another type on the search
  /// path, or to none.
  private String fullName(SqlType type) {
    if (Types.find(type.declaredOid()) != null) {
      return TypeNames.display(type, -1);
    }
    return executor.lookUp(context ->
        DdlDeparser.typeName(
            type,
            List.of(),
            Objects.requireNonNull(context.services().lastCatalogView()).snapshot()));
  }

  /// @param name null for all statements
  void deallocate(@Nullable String name) {
    if (name == null) {
      named.removeNamed();
      // The protocol's unnamed statement stays, because it may be this DEALLOCATE.
      ofProtocol.removeNamed();
    } else if (named.remove(name) == null && ofProtocol.remove(name) == null) {
      throw unknown(name);
    }
  }

  private static SqlError unknown(String name) {
    return new SqlError(
        SqlState.INVALID_SQL_STATEMENT_NAME,
        "prepared statement \"%s\" does not exist".formatted(name));
  }
}
