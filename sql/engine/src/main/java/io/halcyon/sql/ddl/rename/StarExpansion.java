package io.halcyon.sql.ddl.rename;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.reference.BoundText;
import io.halcyon.sql.reference.TextBinder;
import java.util.ArrayList;
import java.util.List;

/// Expands each `*` of a select list that covers a renamed column or a changed row type. The
/// columns then have names in the text, which can be replaced and labelled.
record StarExpansion(BoundText old, NameChanges changes) implements Spelling {
  /// Returns the expanded text, bound in the old catalog; `old` if that would mean something else.
  static BoundText apply(BoundText old, NameChanges changes) {
    StoredText text = old.text();
    String sql = StoredSql.respelled(text, new StarExpansion(old, changes));
    if (old.error() != null || sql.equals(StoredSql.respelled(text, AS_WRITTEN))) {
      return old;
    }
    BoundText expanded =
        TextBinder.bind(new StoredText(text.owner(), text.slot(), sql), changes.before());
    // `(f()).*` calls its function once for each field, but names it only once.
    return expanded.error() == null && Meaning.of(old).nodes().equals(Meaning.of(expanded).nodes())
        ? expanded
        : old;
  }

  static boolean isStar(Expression item) {
    return (item instanceof Expression.ColumnRef column && column.star())
        || (item instanceof Expression.Indirection selection
            && selection.path().getLast() instanceof Accessor.AllFields);
  }

  @Override
  public Query.Body body(Query.Body body) {
    return body instanceof Query.Table table && coversRenamedColumn(table.at())
        ? table.asSelect()
        : body;
  }

  private boolean coversRenamedColumn(Position star) {
    return Lists.any(old.referencesAt(star, Reference.Kind.COLUMN), changes::isRenamedPart);
  }

  @Override
  public List<Query.Item> items(Query.Select select) {
    List<Query.Item> items = new ArrayList<>();
    for (Query.Item item : select.items()) {
      List<Expression> columns =
          switch (item.expression()) {
            case Expression.ColumnRef star when isStar(star) -> columns(star);
            case Expression.Indirection star when isStar(star) -> fields(star);
            default -> List.of();
          };
      columns.forEach(each -> items.add(new Query.Item(item.at(), each, null)));
      if (columns.isEmpty()) {
        items.add(item);
      }
    }
    return items;
  }

  /// Returns an empty list to keep the `*`.
  private List<Expression> columns(Expression.ColumnRef star) {
    if (!coversRenamedColumn(star.at())) {
      return List.of();
    }
    List<Expression> columns = new ArrayList<>();
    for (BoundExpression node : old.nodesAt(star.at())) {
      if (!(node instanceof BoundExpression.Column column) || column.table().isEmpty()) {
        return List.of();
      }
      columns.add(
          new Expression.ColumnRef(star.at(), List.of(column.table(), column.name()), false));
    }
    return columns;
  }

  /// Returns an empty list to keep the `*`.
  private List<Expression> fields(Expression.Indirection star) {
    List<Reference> selected = old.referencesAt(star.at(), Reference.Kind.FIELD);
    Descriptor type = selected.isEmpty() ? null : changes.before().find(selected.getLast().id());
    if (type == null || !(changes.hasRenamedParts(type) || changes.hasOtherFieldNumbers(type))) {
      return List.of();
    }
    List<Expression> fields = new ArrayList<>();
    for (Reference field : Lists.filter(selected, each -> each.id() == type.id())) {
      List<Accessor> path = new ArrayList<>(star.path());
      path.set(path.size() - 1, new Accessor.Field(changes.oldPartName(field)));
      fields.add(new Expression.Indirection(star.at(), star.base(), path));
    }
    return fields;
  }
}
