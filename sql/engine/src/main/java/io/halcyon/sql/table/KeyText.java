package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.DisplayNames;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keys as PostgreSQL's messages show them: `(a, b)=(1, x)`. Stateless.
public final class KeyText {
  private KeyText() {}

  public static String of(
      TableDescriptor table,
      List<Integer> ordinals,
      @Nullable Object[] row,
      EvaluationContext context) {
    List<ColumnDescriptor> columns = ordinals.stream().map(table.columns()::get).toList();
    @Nullable Object[] values = new @Nullable Object[columns.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = row[ordinals.get(i)];
    }
    return of(
        columns.stream().map(ColumnDescriptor::name).toList(),
        columns.stream().map(ColumnDescriptor::sqlType).toList(),
        values,
        context);
  }

  public static String of(
      List<String> names,
      List<SqlType> types,
      @Nullable Object[] values,
      EvaluationContext context) {
    StringBuilder texts = new StringBuilder();
    for (int i = 0; i < values.length; i++) {
      Object value = values[i];
      texts
          .append(texts.isEmpty() ? "" : ", ")
          .append(
              value == null ? "null" : TextFormats.write(types.get(i), value, context.session()));
    }
    return "(" + String.join(", ", names) + ")=(" + texts + ")";
  }

  /// Returns the display names of the parts of an index or a partition key.
  public static List<String> names(
      TableDescriptor table, List<IndexDescriptor.Part> parts, EvaluationContext context) {
    DisplayNames names = context.session().services().displayNames();
    return Lists.map(
        parts,
        part ->
            part.expression() == null
                ? table.columnById(part.column()).name()
                : names.expressionText(part.expression(), table));
  }
}
