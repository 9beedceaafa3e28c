package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.coercion.TypeModifierCoercion;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Matches the published columns of a table to the local ones by name, and converts their texts
/// into local rows. A local row has an element for each of the table's columns. Immutable.
final class ColumnMatch {
  private final TableDescriptor table;
  private final List<Integer> ordinals = new ArrayList<>();

  /// @throws SqlError 55000 if the table lacks a column, or generates it
  ColumnMatch(TableDescriptor table, String schema, List<String> published) {
    this.table = table;
    for (String name : published) {
      ColumnDescriptor column = table.column(name);
      if (column == null || !column.copied()) {
        throw new SqlError(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            "logical replication target relation \"%s.%s\" %s column: \"%s\""
                .formatted(
                    schema,
                    table.name(),
                    column == null ? "is missing replicated" : "has incompatible generated",
                    name));
      }
      ordinals.add(table.ordinal(column.id()));
    }
  }

  /// Returns the local ordinal of each published column.
  List<Integer> ordinals() {
    return Collections.unmodifiableList(ordinals);
  }

  /// Returns a function from published texts to a local row, in which the other columns are null.
  /// The function is for one statement.
  Function<List<@Nullable String>, @Nullable Object[]> parser(SessionContext session) {
    List<ColumnDescriptor> columns = Lists.map(ordinals, table.columns()::get);
    List<UnaryOperator<Object>> modifiers =
        Lists.map(
            columns,
            each -> TypeModifierCoercion.coercer(each.sqlType(), each.modifier(), session));
    return texts -> {
      @Nullable Object[] row = new @Nullable Object[table.columns().size()];
      for (int i = 0; i < columns.size(); i++) {
        String text = texts.get(i);
        if (text != null) {
          row[ordinals.get(i)] = value(columns.get(i), modifiers.get(i), text, session);
        }
      }
      return row;
    };
  }

  private static Object value(
      ColumnDescriptor column,
      UnaryOperator<Object> modifier,
      String text,
      SessionContext session) {
    try {
      return modifier.apply(TextFormats.read(column.sqlType(), column.modifier(), text, session));
    } catch (SqlError e) {
      throw e.withContext("column " + column.name());
    }
  }

  /// Returns new rows with the defaults of the columns that are not published.
  ///
  /// @param wanted selects the columns of the result
  Batch withDefaults(
      List<@Nullable Object[]> rows,
      TableLayout layout,
      Predicate<ColumnDescriptor> wanted,
      EvaluationContext context) {
    Batch given = Batches.of(rows, table.relation("").outputs());
    List<Vector> columns = new ArrayList<>();
    for (int i = 0; i < table.columns().size(); i++) {
      ColumnDescriptor column = table.columns().get(i);
      if (!wanted.test(column)) {
        continue;
      }
      BoundExpression value = layout.defaults().get(i);
      columns.add(
          value == null
                  || ordinals.contains(i)
                  || column.generated() == ColumnDescriptor.Generated.STORED
              ? given.columns().get(i)
              : CompiledExpression.folded(value, 0, context)
                  .evaluate(new Batch(rows.size(), List.of()), context));
    }
    return new Batch(rows.size(), columns);
  }
}
