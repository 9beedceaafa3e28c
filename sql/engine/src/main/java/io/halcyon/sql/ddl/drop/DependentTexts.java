package io.halcyon.sql.ddl.drop;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredText.Kind;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableReplication;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.publication.PublishedColumns;
import io.halcyon.sql.ddl.type.EnumDdlExecutor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the views, functions and parts of tables and domains whose SQL refers to something that is
/// being dropped. Each method returns the lines for the error's detail. If `cascade` is set, it
/// removes them instead and returns none.
///
/// @param droppedTogether objects that the statement removes anyway
public record DependentTexts(CatalogEditor editor, boolean cascade, Set<Integer> droppedTogether) {
  /// Processes the SQL that refers to an object or to any of its parts.
  ///
  /// @param what describes the object in messages
  List<String> remove(int object, String what) {
    return remove(object, _ -> true, what);
  }

  /// Processes the SQL that has some of the references to an object.
  public List<String> remove(int object, Predicate<Reference> dropped, String what) {
    return removeTexts(
        object,
        text ->
            Lists.any(
                editor.snapshot().references().of(text),
                each -> each.id() == object && dropped.test(each)),
        what);
  }

  /// Processes some of the texts that refer to an object.
  List<String> removeTexts(int object, Predicate<StoredText> dependent, String what) {
    List<Descriptor> users =
        editor.snapshot().references().textsUsing(object).stream()
            .map(StoredText::owner)
            .distinct()
            .toList();
    List<String> lines = new ArrayList<>();
    for (Descriptor user : users) {
      lines.addAll(
          removeFrom(
              user.id(),
              text -> editor.snapshot().references().uses(text, object) && dependent.test(text),
              what));
    }
    return lines;
  }

  /// Processes some texts of one object, unless a cascade has already removed it.
  List<String> removeFrom(int id, Predicate<StoredText> dependent, String what) {
    Descriptor user = droppedTogether.contains(id) ? null : editor.snapshot().find(id);
    List<StoredText> texts =
        user == null ? List.of() : Lists.filter(StoredTexts.of(user), dependent);
    if (user == null || texts.isEmpty()) {
      return List.of();
    }
    if (Lists.any(texts, DependentTexts::definesOwner)) {
      return removeWhole(user, what);
    }
    List<String> parts =
        user instanceof DomainDescriptor domain
            ? removeChecks(domain, texts)
            : removeParts((TableDescriptor) user, texts);
    List<String> lines = new ArrayList<>(Lists.map(parts, part -> part + " depends on " + what));
    if (!cascade && user instanceof TableDescriptor table) {
      texts.forEach(text -> lines.addAll(readersOfGenerated(table, text)));
    }
    return lines;
  }

  /// Lists the other objects that read a generated column, if the text is its expression.
  private List<String> readersOfGenerated(TableDescriptor table, StoredText text) {
    ColumnDescriptor column =
        text.kind() == Kind.COLUMN_DEFAULT ? table.columnById(text.slot().id()) : null;
    return column == null || column.generated() != ColumnDescriptor.Generated.STORED
        ? List.of()
        : including(table.id())
            .remove(
                table.id(),
                each -> each.isColumn(table.id(), column.id()),
                editor.names().column(table, column.name()));
  }

  /// As in PostgreSQL, a domain is dropped with its default and a table with its partition key.
  private static boolean definesOwner(StoredText text) {
    return text.owner() instanceof FunctionDescriptor
        || text.kind() == Kind.QUERY
        || text.kind() == Kind.DOMAIN_DEFAULT
        || text.kind() == Kind.PARTITION_KEY;
  }

  /// Processes a relation, function or domain that cannot exist without what is being dropped.
  List<String> removeWhole(Descriptor user, String what) {
    String described = editor.names().of(user);
    if (!cascade) {
      List<String> lines = new ArrayList<>(List.of(described + " depends on " + what));
      lines.addAll(including(user.id()).remove(user.id(), described));
      return lines;
    }
    editor.cascadeEffects().recordDrop(described);
    switch (user) {
      case Relation relation -> new DropExecutor(editor).remove(relation, true, droppedTogether);
      case FunctionDescriptor function ->
          new FunctionRemover(editor).remove(function, true, droppedTogether);
      default -> new TypeRemover(editor).remove((UserDefinedType) user, true, droppedTogether);
    }
    return List.of();
  }

  /// Returns a copy that also skips an object. This stops cycles: a view or function may have been
  /// replaced by one that refers to its own dependents.
  DependentTexts including(int object) {
    Set<Integer> all = new HashSet<>(droppedTogether);
    all.add(object);
    return new DependentTexts(editor, cascade, all);
  }

  private List<String> removeChecks(DomainDescriptor domain, List<StoredText> texts) {
    List<CheckDescriptor> checks =
        Lists.filter(domain.checks(), each -> has(texts, Kind.DOMAIN_CHECK::equals, each.id()));
    List<String> parts = Lists.map(checks, each -> "constraint " + each.name());
    if (!cascade) {
      return parts;
    }
    parts.forEach(editor.cascadeEffects()::recordDrop);
    new EnumDdlExecutor(editor)
        .putChanged(
            domain.withChecks(Lists.filter(domain.checks(), each -> !checks.contains(each))));
    return List.of();
  }

  private List<String> removeParts(TableDescriptor table, List<StoredText> texts) {
    List<String> parts = new ArrayList<>();
    TableDescriptor left = withoutConditions(table, texts, parts);
    List<ColumnDescriptor> columns =
        Lists.filter(table.columns(), each -> has(texts, Kind.COLUMN_DEFAULT::equals, each.id()));
    List<ColumnDescriptor> generated = new ArrayList<>();
    for (ColumnDescriptor column : columns) {
      String described = editor.names().column(table, column.name());
      if (column.generated() == ColumnDescriptor.Generated.STORED) {
        parts.add(described);
        generated.add(column);
      } else {
        parts.add("default value for " + described);
        left = left.changing(column.id(), known -> known.withDefault(null, known.generated()));
      }
    }
    for (CheckDescriptor check : table.checks()) {
      if (has(texts, Kind.CHECK::equals, check.id())) {
        parts.add(editor.names().part("constraint", check.name(), table));
        left = left.withChecks(Lists.filter(left.checks(), each -> each.id() != check.id()));
      }
    }
    List<IndexDescriptor> indexes =
        Lists.filter(table.indexes(), each -> has(texts, Kind::isIndex, each.id()));
    indexes.forEach(index -> parts.add(editor.names().index(table, index)));
    if (!cascade || Lists.any(columns, ColumnDescriptor::identity)) {
      return parts;
    }
    parts.forEach(editor.cascadeEffects()::recordDrop);
    editor.put(left);
    indexes.forEach(
        index -> new DropExecutor(editor).remove(editor.snapshot().table(table.id()), index));
    generated.forEach(column -> new DropExecutor(editor).removeColumn(table, column));
    return List.of();
  }

  /// Returns a table without the triggers, policies and entries in publications that have one of
  /// the texts, and adds their descriptions to `parts`.
  private TableDescriptor withoutConditions(
      TableDescriptor table, List<StoredText> texts, List<String> parts) {
    TableDescriptor left = table;
    for (TriggerDescriptor trigger : table.triggers()) {
      if (has(texts, Kind.TRIGGER_CONDITION::equals, trigger.id())) {
        parts.add(editor.names().part("trigger", trigger.name(), table));
        left = left.replacing(trigger, null);
      }
    }
    for (Policy policy : table.security().policies()) {
      if (has(texts, Kind::isPolicy, policy.id())) {
        parts.add(editor.names().part("policy", policy.name(), table));
        left = left.secured(left.security().replacing(policy, null));
      }
    }
    for (TableReplication.Membership entry : table.replication().memberships()) {
      if (has(texts, Kind.ROW_FILTER::equals, entry.publication())) {
        parts.add(new PublishedColumns(editor, table).described(entry));
        left = left.withReplication(left.replication().with(entry.publication(), null));
      }
    }
    return left;
  }

  private static boolean has(List<StoredText> texts, Predicate<Kind> kind, int id) {
    return Lists.any(texts, text -> kind.test(text.kind()) && text.slot().id() == id);
  }
}
