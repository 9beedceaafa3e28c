package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Distinguishes an unmatched row of an outer join from a row whose columns are all NULL. For a
/// table, the key serves this purpose. Any other `FROM` item gets a hidden non-null marker column
/// if its row is used as a value. Owned by the binding of one query.
final class RowMarks {
  static final OutputColumn MARK = new OutputColumn("", Types.BOOL, -1);

  private final @Nullable Query query;
  private @Nullable Set<String> values;

  /// @param query the query whose `FROM` is bound; null for DML, where every row is assumed to be
  ///   used as a value
  RowMarks(@Nullable Query query) {
    this.query = query;
  }

  /// Returns whether the query may contain a whole-row reference to the item.
  boolean isUsedAsValue(String item) {
    if (query == null) {
      return true;
    }
    if (values == null) {
      values = namesOfValues(query);
    }
    return values.contains(item);
  }

  private static Set<String> namesOfValues(Query query) {
    Set<String> names = new HashSet<>();
    var _ =
        Printer.print(
            query,
            new Spelling() {
              @Override
              public List<Query.Item> items(List<Query.Item> written) {
                return Lists.filter(
                    written,
                    item -> !(item.expression() instanceof Expression.ColumnRef all && all.star()));
              }

              @Override
              public @Nullable String insteadOf(Expression expression) {
                if (expression instanceof Expression.ColumnRef(_, List<String> parts, boolean star)
                    && (parts.size() == 1 || (star && !parts.isEmpty()))) {
                  names.add(parts.getLast());
                } else if (expression instanceof Expression.ColumnRef whole
                    && whole.parts().contains(IdName.WHOLE_ROW)) {
                  names.add(whole.parts().getFirst());
                }
                return null;
              }
            });
    return names;
  }

  /// Returns the rows with the marker column appended.
  static BoundQuery marked(BoundQuery rows, Position at) {
    List<OutputColumn> columns = new ArrayList<>(rows.columns());
    List<BoundExpression> values = new ArrayList<>(RowFields.columnsOf(rows, at));
    columns.add(MARK);
    values.add(new BoundExpression.Constant(at, Types.BOOL, -1, true));
    return new BoundQuery.Project(rows, List.copyOf(columns), List.copyOf(values));
  }
}
