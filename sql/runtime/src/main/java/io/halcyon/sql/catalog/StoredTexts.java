package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.StoredText.Kind;
import io.halcyon.sql.catalog.StoredText.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Lists and replaces the SQL texts of a descriptor. The quoted body of a function is not among
/// them, because its names are resolved when it runs. An instance serves one descriptor.
public final class StoredTexts {
  private final Descriptor owner;
  private final Function<StoredText, String> change;
  private boolean changed;

  private StoredTexts(Descriptor owner, Function<StoredText, String> change) {
    this.owner = owner;
    this.change = change;
  }

  /// Returns the texts of an object.
  public static List<StoredText> of(Descriptor object) {
    List<StoredText> texts = new ArrayList<>();
    var _ =
        rewritten(
            object,
            text -> {
              texts.add(text);
              return text.sql();
            });
    return texts;
  }

  /// Returns the SQL of an object's texts.
  public static List<String> sqlOf(Descriptor object) {
    return Lists.map(of(object), StoredText::sql);
  }

  /// Returns an object with each text replaced; the same instance if none has changed.
  public static Descriptor rewritten(Descriptor object, Function<StoredText, String> change) {
    StoredTexts texts = new StoredTexts(object, change);
    return switch (object) {
      case TableDescriptor table -> texts.table(table);
      case ViewDescriptor view -> (Descriptor) texts.query(view);
      case DomainDescriptor domain -> texts.domain(domain);
      case FunctionDescriptor function -> texts.function(function);
      default -> object;
    };
  }

  private String text(Slot slot, String sql) {
    String replaced = change.apply(new StoredText(owner, slot, sql));
    changed |= !replaced.equals(sql);
    return replaced;
  }

  private @Nullable String optional(Slot slot, @Nullable String sql) {
    return sql == null ? null : text(slot, sql);
  }

  private Relation query(Relation view) {
    String query = optional(Slot.of(Kind.QUERY, 0), view.query());
    return query != null && changed ? view.saying(query) : view;
  }

  private TableDescriptor table(TableDescriptor old) {
    TableDescriptor table = (TableDescriptor) query(old);
    List<ColumnDescriptor> columns = Lists.map(table.columns(), this::column);
    List<CheckDescriptor> checks = checks(Kind.CHECK, table.checks());
    List<TriggerDescriptor> triggers = Lists.map(table.triggers(), this::trigger);
    RowSecurity security =
        table.security().policies().isEmpty()
            ? table.security()
            : table.security().changing(this::policy);
    List<IndexDescriptor> indexes = Lists.map(table.indexes(), this::index);
    PartitionKey key = table.partitionKey();
    if (key != null) {
      key = key.withParts(parts(Kind.PARTITION_KEY, 0, key.parts()));
    }
    TableReplication replication =
        table.replication().withFilters((id, sql) -> text(Slot.of(Kind.ROW_FILTER, id), sql));
    if (!changed) {
      return old;
    }
    TableBuilder builder = new TableBuilder(table);
    builder.columns = columns;
    builder.checks = checks;
    builder.triggers = triggers;
    builder.security = security;
    builder.indexes = indexes;
    builder.partitionKey = key;
    builder.replication = replication;
    return builder.build();
  }

  /// A column that has only been decoded cannot be copied, because its type is not resolved yet.
  private ColumnDescriptor column(ColumnDescriptor column) {
    String sql = optional(Slot.of(Kind.COLUMN_DEFAULT, column.id()), column.defaultText());
    return Objects.equals(sql, column.defaultText())
        ? column
        : column.withDefault(sql, column.generated());
  }

  private List<CheckDescriptor> checks(Kind kind, List<CheckDescriptor> checks) {
    return Lists.map(
        checks, each -> each.respelled(text(Slot.of(kind, each.id()), each.condition())));
  }

  private TriggerDescriptor trigger(TriggerDescriptor trigger) {
    return trigger.respelled(sql -> text(Slot.of(Kind.TRIGGER_CONDITION, trigger.id()), sql));
  }

  private Policy policy(Policy policy) {
    return policy.with(
        policy.roles(),
        condition(Slot.of(Kind.POLICY_USING, policy.id()), policy.using()),
        condition(Slot.of(Kind.POLICY_CHECK, policy.id()), policy.check()));
  }

  private Policy.@Nullable Condition condition(Slot slot, Policy.@Nullable Condition old) {
    return old == null ? null : new Policy.Condition(text(slot, old.text()), old.names());
  }

  private IndexDescriptor index(IndexDescriptor index) {
    return index.predicate() == null && !Lists.any(index.parts(), part -> part.column() == 0)
        ? index
        : index.withParts(
            parts(Kind.INDEX_EXPRESSION, index.id(), index.parts()),
            optional(Slot.of(Kind.INDEX_PREDICATE, index.id()), index.predicate()));
  }

  private List<IndexDescriptor.Part> parts(Kind kind, int id, List<IndexDescriptor.Part> parts) {
    List<IndexDescriptor.Part> all = new ArrayList<>();
    for (IndexDescriptor.Part part : parts) {
      String sql = optional(new Slot(kind, id, all.size()), part.expression());
      all.add(sql == null ? part : part.withExpression(sql, part.type()));
    }
    return all;
  }

  private DomainDescriptor domain(DomainDescriptor domain) {
    String value = optional(Slot.of(Kind.DOMAIN_DEFAULT, 0), domain.defaultText());
    List<CheckDescriptor> checks = checks(Kind.DOMAIN_CHECK, domain.checks());
    return changed ? domain.withDefault(value).withChecks(checks) : domain;
  }

  private FunctionDescriptor function(FunctionDescriptor function) {
    List<FunctionDescriptor.Parameter> parameters = new ArrayList<>();
    for (FunctionDescriptor.Parameter each : function.parameters()) {
      Slot slot = new Slot(Kind.PARAMETER_DEFAULT, 0, parameters.size());
      parameters.add(
          new FunctionDescriptor.Parameter(
              each.name(), each.mode(), each.type(), optional(slot, each.defaultText())));
    }
    String body =
        function.bound() ? text(Slot.of(Kind.ROUTINE_BODY, 0), function.body()) : function.body();
    return changed ? function.withTexts(parameters, body) : function;
  }
}
