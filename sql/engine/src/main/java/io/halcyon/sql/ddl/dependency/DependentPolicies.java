package io.halcyon.sql.ddl.dependency;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.ColumnsRead;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.Policy.Condition;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Preserves the meaning of row-level security policies when the relations that they reference
/// change. Policies are stored as text, so they are rebound and compared, as in {@link
/// DependentViews}. A policy that resolved to a different column of the same name would admit
/// different rows.
public record DependentPolicies(CatalogEditor editor) {
  /// A policy with its table.
  public record TablePolicy(TableDescriptor table, Policy policy) {
    public String described() {
      return policy.described(table);
    }

    boolean reads(int relation) {
      return Lists.any(policy.conditions(), condition -> condition.reads(relation));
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

  /// Returns the policies that belong to a relation or reference it.
  private List<TablePolicy> policiesAffectedBy(int relation) {
    CatalogSnapshot catalog = editor.snapshot();
    return Stream.concat(
            Stream.ofNullable(catalog.find(relation)), catalog.dependents(relation).stream())
        .filter(TableDescriptor.class::isInstance)
        .map(Descriptor::id)
        .distinct()
        .sorted()
        .map(catalog::table)
        .flatMap(
            table -> table.security().policies().stream().map(each -> new TablePolicy(table, each)))
        .filter(each -> each.table().id() == relation || each.reads(relation))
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

  /// Stores a table or view after it or one of its columns was renamed, and rewrites the affected
  /// policies.
  ///
  /// @param views rewritten dependent views, which are stored with it
  /// @throws SqlError 0A000 if no rewrite preserves the meaning of a policy
  public void rename(Relation renamed, List<Relation> views, String name, String newName) {
    List<Descriptor> others =
        Stream.concat(Stream.of(renamed), views.stream()).map(Descriptor.class::cast).toList();
    Map<TablePolicy, Policy> changed = new LinkedHashMap<>();
    for (TablePolicy tablePolicy : policiesAffectedBy(renamed.id())) {
      changed.put(
          tablePolicy,
          tablePolicy.policy().changing(old -> rewrite(tablePolicy, old, others, name, newName)));
    }
    others.forEach(editor::put);
    changed.forEach((tablePolicy, policy) -> {
      if (!policy.equals(tablePolicy.policy())) {
        replace(editor.snapshot().table(tablePolicy.table().id()), tablePolicy.policy(), policy);
      }
    });
  }

  /// Returns the first rewrite that preserves the meaning. It tries the unchanged text, then
  /// renaming every reference, then renaming each distinct form of reference separately.
  private Condition rewrite(
      TablePolicy tablePolicy,
      Condition old,
      List<Descriptor> others,
      String name,
      String newName) {
    Set<List<String>> written = new LinkedHashSet<>();
    var _ =
        StoredSql.rewriteColumnNames(
            old.text(),
            parts -> {
              written.add(parts);
              return parts;
            });
    written.removeIf(parts -> !parts.contains(name));
    List<Set<List<String>>> choices = new ArrayList<>(List.of(Set.of(), written));
    written.forEach(one -> choices.add(Set.of(one)));
    for (Set<List<String>> choice : choices) {
      String text =
          StoredSql.rewriteColumnNames(
              old.text(),
              parts ->
                  choice.contains(parts)
                      ? Lists.map(parts, part -> part.equals(name) ? newName : part)
                      : parts);
      Condition current = choice.isEmpty() ? old : new Condition(text, old.names());
      if (hasSameMeaning(tablePolicy, old, current, others)) {
        return current;
      }
    }
    throw SqlError.unsupported(
            "to rename \"%s\", which would confuse %s,".formatted(name, tablePolicy.described()))
        .withHint("Qualify the column names in the policy with their tables.");
  }

  /// Returns whether `candidate` would mean what `current` currently means if `others` replaced
  /// their descriptors in the catalog.
  private boolean hasSameMeaning(
      TablePolicy tablePolicy, Condition current, Condition candidate, List<Descriptor> others) {
    CatalogSnapshot catalog = editor.snapshot().with(others, List.of());
    return ColumnsRead.same(
        () -> bind(current, tablePolicy.table(), editor.snapshot()),
        () -> bind(candidate, catalog.table(tablePolicy.table().id()), catalog));
  }

  public void replace(TableDescriptor table, @Nullable Policy old, @Nullable Policy now) {
    editor.put(table.secured(table.security().replacing(old, now)));
  }
}
