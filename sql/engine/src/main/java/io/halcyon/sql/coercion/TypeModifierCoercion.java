package io.halcyon.sql.coercion;

import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.DomainCheck;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Coercibility;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.text.RangeBounds;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Coerces values to their type modifiers, such as lengths and precisions, and checks their
/// domains. Stateless.
public final class TypeModifierCoercion {
  private TypeModifierCoercion() {}

  public static Object coerce(SqlType type, int modifier, Object value, SessionContext context) {
    return coercer(type, modifier, context).apply(value);
  }

  /// Returns a function that coerces many values of one type. The function is not thread-safe.
  public static UnaryOperator<Object> coercer(SqlType type, int modifier, SessionContext context) {
    if (modifier < 0) {
      return UnaryOperator.identity();
    }
    CompiledExpression fitted = compile(type, modifier);
    EvaluationContext evaluation = Executor.contextWithoutTables(context);
    return value -> {
      Batch row = new Batch(1, List.of(Vector.repeat(type.physicalType(), value, 1)));
      return Objects.requireNonNull(fitted.evaluate(row, evaluation).get(0));
    };
  }

  /// Returns the coercion as an expression over one column.
  public static CompiledExpression compile(SqlType type, int modifier) {
    BoundExpression input = new BoundExpression.Column(new Position(0), type, -1, 0, 0, "", "");
    return CompiledExpression.of(RowExpressions.fitted(input, type, modifier), 1);
  }

  /// Coerces a value to a field of a row.
  ///
  /// @throws SqlError 23502 or 23514 if the value violates the field's domain
  public static @Nullable Object coerce(
      TypeDetails.Field field, @Nullable Object value, SessionContext context) {
    SqlType type = field.type();
    Object fitted = value == null ? null : coerce(type, field.modifier(), value, context);
    requireOfDomain(type, fitted, context);
    return fitted;
  }

  /// Returns a row with its fields converted to those of a type by assignment casts. Returns it
  /// unchanged if there are no such casts.
  public static Row coerceRow(Row row, SqlType type, SessionContext context) {
    List<TypeDetails.Field> fields = type.fields();
    if (fields.size() != row.values().length
        || IntStream.range(0, fields.size())
            .anyMatch(i ->
                !Coercibility.possible(
                    row.types().get(i), fields.get(i).type(), Cast.Context.ASSIGNMENT))) {
      return row;
    }
    @Nullable Object[] values = row.values().clone();
    for (int i = 0; i < values.length; i++) {
      TypeDetails.Field field = fields.get(i);
      if (!row.types().get(i).equals(field.type())) {
        var given =
            new BoundExpression.Constant(new Position(0), row.types().get(i), -1, values[i]);
        values[i] =
            CompiledExpression.value(
                RowExpressions.converted(given, field.type(), context),
                Executor.contextWithoutTables(context));
      }
      values[i] = coerce(field, values[i], context);
    }
    return Row.of(type, values);
  }

  /// Checks the domain constraints of the fields of rows and the bounds of ranges, also in an
  /// array.
  public static void requireFields(SqlType type, @Nullable Object value, SessionContext context) {
    if (value instanceof SqlArray array && array.elementType().isContainer()) {
      array.list().forEach(element -> requireFields(array.elementType(), element, context));
    } else if (value instanceof Ranges ranges && type.isContainer()) {
      RangeType of = RangeType.of(type);
      for (Range part : ranges.parts()) {
        for (Cut bound : List.of(part.lower(), part.upper())) {
          requireFields(of.subtype(), RangeBounds.checked(of, bound.value(), context), context);
        }
      }
    } else if (value instanceof Row row) {
      for (int i = 0; i < type.fields().size(); i++) {
        SqlType field = type.fields().get(i).type();
        requireOfDomain(field, row.values()[i], context);
        requireFields(field, row.values()[i], context);
      }
    }
  }

  private static void requireOfDomain(
      SqlType type, @Nullable Object value, SessionContext context) {
    Domain domain = type.domain();
    // The catalog's own texts, such as a column's value for older rows, have been checked.
    if (domain == null || context.equals(SessionContext.FOR_TEXTS)) {
      return;
    }
    CatalogView seen = context.services().lastCatalogView();
    Catalog names =
        seen == null ? Catalog.BUILT_IN : SystemTables.viewForStoredSql(seen.snapshot());
    new DomainCheck(domain, RowExpressions.over(names, context, null).conditions(type))
        .require(
            Vector.repeat(type.physicalType(), value, 1),
            1,
            Executor.contextWithoutTables(context));
  }
}
