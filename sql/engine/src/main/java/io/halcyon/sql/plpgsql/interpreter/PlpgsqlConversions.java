package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Coercibility;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts values to the types of variables and results. Owned by the session's thread.
record PlpgsqlConversions(PlpgsqlSqlExecutor sqlExecutor) {
  /// The types of `pg_catalog` for whose casts no name is looked up.
  private static final Set<SqlType> FREQUENT_TARGETS =
      Set.of(
          Types.INT2,
          Types.INT4,
          Types.INT8,
          Types.NUMERIC,
          Types.FLOAT4,
          Types.FLOAT8,
          Types.TEXT,
          Types.VARCHAR,
          Types.DATE,
          Types.TIMESTAMP,
          Types.TIMESTAMPTZ);

  /// Converts by an assignment cast, or else through text (PostgreSQL manual, 43.5.1).
  @Nullable Object converted(TypedValue given, SqlType type, int modifier) {
    SqlType plain = type.declaredAs(null);
    Object value = given.value();
    if (value != null && !given.type().equals(plain)) {
      value =
          isAssignable(given.type(), plain)
              ? cast(given, plain)
              : parse(plain, TextFormats.write(given.type(), value, session().context()));
    }
    if (value != null && modifier >= 0) {
      value = fitted(plain, modifier, value);
    }
    boolean checked = type.domain() == null || given.type().declaredOid() == type.declaredOid();
    return checked ? value : cast(new TypedValue(plain, value), type);
  }

  /// Parses a value. The checks of the domains in it may call functions, which takes a statement.
  @Nullable Object parse(SqlType type, String text) {
    if (!type.hasDomainInside() || type.equals(Types.RECORD)) {
      return session().parse(type, text);
    }
    // Not `text`, whose user-defined casts would replace the type's input.
    return cast(new TypedValue(Types.VARCHAR, text), type);
  }

  /// Applies a field's modifier to a value of its base type, and checks its domain.
  @Nullable Object toField(TypeDetails.Field field, @Nullable Object value) {
    return converted(
        new TypedValue(field.type().declaredAs(null), value), field.type(), field.modifier());
  }

  void requireOfDomain(SqlType type, @Nullable Object value) {
    var _ = cast(new TypedValue(type.declaredAs(null), value), type);
  }

  boolean isAssignable(SqlType from, SqlType to) {
    if (from.equals(to)
        || (from.category() == 'N' && to.category() == 'N' && isFrequent(from) && isFrequent(to))
        || Coercibility.possible(from, to, Cast.Context.ASSIGNMENT)) {
      return true;
    }
    return session()
        .lookUp(context -> {
          CatalogView view = context.services().lastCatalogView();
          return view != null
              && Coercibility.possible(
                  from, to, Cast.Context.ASSIGNMENT, view.snapshot().customObjects());
        });
  }

  private @Nullable Object cast(TypedValue given, SqlType type) {
    return sqlExecutor.value(castTo(type), given);
  }

  private Statement castTo(SqlType type) {
    if (isFrequent(type)) {
      return sqlExecutor.texts().castTo(type);
    }
    String name =
        session()
            .lookUp(context ->
                String.valueOf(context.services().displayNames().typeName(type.declaredOid(), -1)));
    return sqlExecutor.singleStatement("SELECT $1::" + name);
  }

  private static boolean isFrequent(SqlType type) {
    return type.domain() == null && FREQUENT_TARGETS.contains(type);
  }

  private @Nullable Object fitted(SqlType type, int modifier, Object value) {
    Batch row = new Batch(1, List.of(Vector.repeat(type.physicalType(), value, 1)));
    var evaluation =
        EvaluationContext.withoutSubqueries(session().context(), List.of(), sqlExecutor.memory());
    try {
      return sqlExecutor.texts().fitting(type, modifier).evaluate(row, evaluation).get(0);
    } finally {
      sqlExecutor.memory().releaseComputed();
    }
  }

  private RoutineHost session() {
    return sqlExecutor.environment().session();
  }
}
