package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.coercion.TypeModifierCoercion;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/// The SQL texts of one routine's body, each parsed when it is first reached. Bindings are cached
/// by the identity of these trees, and depend on the routine, so routines share none. Thread-safe.
final class RoutineTexts {
  /// The columns of dynamic SQL may have any number of type modifiers.
  private static final int FITTINGS_MAX = 32;

  private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z_]\\w*");

  private final Map<String, List<Statement>> scripts = new ConcurrentHashMap<>();
  private final Map<String, Expression> expressions = new ConcurrentHashMap<>();
  private final Map<Integer, Statement> casts = new ConcurrentHashMap<>();
  private final Map<Sized, CompiledExpression> fittings = new ConcurrentHashMap<>();

  private record Sized(int type, int modifier) {}

  /// @param name the expression as the name of a variable; empty if it is no plain name
  /// @param query the text of the query that evaluates it
  record Expression(List<String> name, String query) {
    private static Expression of(String text) {
      return new Expression(
          PLAIN_NAME.matcher(text).matches() ? List.of(text.toLowerCase(Locale.ROOT)) : List.of(),
          "SELECT " + text);
    }
  }

  /// Supplies the statements of a text that must not be parsed as a client's.
  void define(String sql, List<Statement> statements) {
    scripts.put(sql, statements);
  }

  List<Statement> statements(String sql) {
    List<Statement> known = scripts.get(sql);
    return known != null
        ? known
        : scripts.computeIfAbsent(sql, text -> Scripts.parse(text).statements());
  }

  Expression expression(String text) {
    Expression known = expressions.get(text);
    return known != null ? known : expressions.computeIfAbsent(text, Expression::of);
  }

  /// See {@link TypeModifierCoercion#compile}.
  CompiledExpression fitting(SqlType type, int modifier) {
    Sized key = new Sized(type.oid(), modifier);
    CompiledExpression fitting = fittings.get(key);
    if (fitting == null) {
      fitting = TypeModifierCoercion.compile(type, modifier);
      if (type.details() == null && fittings.size() < FITTINGS_MAX) {
        fittings.put(key, fitting);
      }
    }
    return fitting;
  }

  /// Returns the query that casts `$1` to a type of `pg_catalog`.
  Statement castTo(SqlType builtIn) {
    return casts.computeIfAbsent(
        builtIn.oid(),
        _ -> statements("SELECT $1::pg_catalog.\"" + builtIn.name() + '"').getFirst());
  }
}
