package io.halcyon.sql.printer;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.error.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the printer writes for names and strings, where that is not to be what was written.
public interface Spelling {
  Spelling AS_WRITTEN = new Spelling() {};

  /// Returns the value of the string literal at a place.
  default String literal(Position at, String value) {
    return value;
  }

  /// Returns SQL to stand for an expression, which binds no less tightly; null if it is to stay.
  default @Nullable String insteadOf(Expression expression) {
    return null;
  }

  default QualifiedName type(QualifiedName name) {
    return name;
  }

  default QualifiedName collation(QualifiedName name) {
    return name;
  }

  default QualifiedName function(QualifiedName name) {
    return name;
  }

  /// Returns what stands for a table or view in `FROM`; not asked for queries of a `WITH`.
  default TableRef table(TableRef.Relation relation) {
    return relation;
  }

  /// Returns what follows the `AS` of an item of a select list; null for nothing.
  default @Nullable String label(Query.Item item) {
    return item.label();
  }

  /// Returns the name of a column, with what qualifies it.
  default List<String> column(List<String> parts) {
    return parts;
  }

  /// Returns the select list of a query.
  default List<Query.Item> items(Query.Select select) {
    return select.items();
  }

  /// Returns one that changes nothing, and adds the name of each type to a list.
  static Spelling notingTypes(List<List<String>> names) {
    return new Spelling() {
      @Override
      public QualifiedName type(QualifiedName name) {
        names.add(name.parts());
        return name;
      }
    };
  }
}
