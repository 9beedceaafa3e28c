package io.halcyon.sql.ddl.expression;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.reference.TextBinder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Removes a dropped column from the column alias lists of a stored text, which are positional.
///
/// @param catalog still has the column
/// @param place the column's position among the visible columns of the relation
public record ColumnAliasRewriter(StoredText text, CatalogSnapshot catalog, int relation, int place)
    implements Spelling {
  public String rewritten() {
    String sql = StoredSql.respelled(text, this);
    return sql.equals(StoredSql.respelled(text, AS_WRITTEN)) ? text.sql() : sql;
  }

  @Override
  public TableRef.@Nullable Alias alias(TableRef item, TableRef.@Nullable Alias written) {
    if (written == null
        || place < 0
        || place >= written.columns().size()
        || !(item instanceof TableRef.Relation table && isRelation(table.name()))) {
      return written;
    }
    List<String> columns = new ArrayList<>(written.columns());
    columns.remove(place);
    return new TableRef.Alias(written.name(), columns, List.of());
  }

  private boolean isRelation(QualifiedName name) {
    return Lists.any(
        TextBinder.bind(text, catalog).referencesAt(name.at(), Reference.Kind.RELATION),
        each -> each.id() == relation);
  }
}
