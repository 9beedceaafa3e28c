package io.halcyon.sql.ddl.rename;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.Multirange;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the values in stored SQL for the new versions of their types, after an enum label is
/// renamed or a field is added or dropped.
///
/// @param after the catalog with the new versions
record AlteredValues(CatalogSnapshot after) {
  /// Returns the text of a value under the new version of its type.
  ///
  /// @throws SqlError 0A000 if the value sets a field whose type has changed
  String text(String written, SqlType was) {
    SqlType now = was.isAlterable() ? after.findType(was.oid()) : null;
    if (now == null) {
      return written;
    }
    Object value = TextFormats.read(was, -1, written, SessionContext.FOR_TEXTS);
    String text = StoredSql.write(now, converted(value, was, now));
    return text.equals(StoredSql.write(was, value)) ? written : text;
  }

  /// Returns a row constructor with the fields of the new version of its type.
  ///
  /// @param bound the nodes that it was bound to
  Expression.Row row(Expression.Row row, List<BoundExpression> bound) {
    for (BoundExpression node : bound) {
      SqlType was = node.type();
      SqlType now = was.isComposite() ? after.findType(was.oid()) : null;
      if (now != null && was.fields().size() == row.fields().size()) {
        List<Expression> fields = new ArrayList<>();
        for (TypeDetails.Field field : now.fields()) {
          int from = indexOf(field, was);
          fields.add(from < 0 ? new Expression.Null(row.at()) : row.fields().get(from));
        }
        return fields.equals(row.fields()) ? row : new Expression.Row(row.at(), fields, true);
      }
    }
    return row;
  }

  private static Object converted(Object value, SqlType was, SqlType now) {
    if (!was.equals(now)) {
      throw SqlError.unsupported("changing the type of a field that a stored expression sets");
    }
    return switch (value) {
      case SqlArray(_, int[] lengths, int[] lowerBounds, var elements) -> {
        SqlType element = Types.elementOf(now);
        @Nullable Object[] changed = elements.clone();
        Arrays.setAll(changed, i -> orNull(elements[i], Types.elementOf(was), element));
        yield new SqlArray(element, lengths, lowerBounds, changed);
      }
      case Row row -> {
        @Nullable Object[] values = new @Nullable Object[now.fields().size()];
        for (int i = 0; i < values.length; i++) {
          TypeDetails.Field field = now.fields().get(i);
          int from = indexOf(field, was);
          values[i] =
              from < 0
                  ? null
                  : orNull(row.values()[from], was.fields().get(from).type(), field.type());
        }
        yield Row.of(now, values);
      }
      case Range range -> new Range(cut(range.lower(), was, now), cut(range.upper(), was, now));
      case Multirange(var parts) ->
          new Multirange(Lists.map(parts, part -> (Range) converted(part, was, now)));
      default -> value;
    };
  }

  private static @Nullable Object orNull(@Nullable Object value, SqlType was, SqlType now) {
    return value == null ? null : converted(value, was, now);
  }

  private static Cut cut(Cut cut, SqlType was, SqlType now) {
    return new Cut(
        orNull(cut.value(), RangeType.of(was).subtype(), RangeType.of(now).subtype()), cut.above());
  }

  /// Returns the index of a field in another version of its type; -1 if that version lacks it.
  private static int indexOf(TypeDetails.Field field, SqlType version) {
    return Lists.map(version.fields(), TypeDetails.Field::number).indexOf(field.number());
  }
}
