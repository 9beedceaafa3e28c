package io.halcyon.sql.ddl.dependency;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.Policy.Condition;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds, finds and replaces the row-level security policies that a change of a table concerns.
public record DependentPolicies(CatalogEditor editor) {
  /// A policy with its table.
  public record TablePolicy(TableDescriptor table, Policy policy) {
    public String described() {
      return policy.described(table);
    }
  }

  /// Binds a policy condition in isolation, as the predicate of a filter without an input table.
  public BoundQuery bind(Condition condition, TableDescriptor table, CatalogSnapshot catalog) {
    CatalogView names =
        SystemTables.viewForStoredSql(catalog).inside(condition.asView(table, catalog));
    SessionContext session = SessionContext.FOR_TEXTS.with(editor.session().services());
    return new BoundQuery.Filter(
        new BoundQuery.SingleRow(),
        RowExpressions.ofPolicy(names, session, table.relation(catalog.schemaName(table.schema())))
            .condition(StoredSql.parse(condition.text()), "POLICY"));
  }

  /// Binds all conditions of a table's policies.
  public List<BoundQuery> bind(TableDescriptor table, CatalogSnapshot catalog) {
    return table.security().policies().stream()
        .flatMap(policy -> policy.conditions().stream())
        .map(condition -> bind(condition, table, catalog))
        .toList();
  }

  /// Returns the policies that read a column.
  public List<TablePolicy> reading(TableDescriptor table, ColumnDescriptor column) {
    List<TablePolicy> found = new ArrayList<>();
    for (StoredText text : editor.snapshot().references().textsReading(table.id(), column.id())) {
      if (text.kind().isPolicy() && text.owner() instanceof TableDescriptor owner) {
        Lists.filter(owner.security().policies(), each -> each.id() == text.slot().id())
            .forEach(policy -> found.add(new TablePolicy(owner, policy)));
      }
    }
    return found;
  }

  public void replace(TableDescriptor table, @Nullable Policy old, @Nullable Policy now) {
    editor.put(table.secured(table.security().replacing(old, now)));
  }
}
