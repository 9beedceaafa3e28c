package io.halcyon.sql.pgcatalog.schema;

import static io.halcyon.sql.pgcatalog.ObjectClass.CONSTRAINT;
import static io.halcyon.sql.pgcatalog.ObjectClass.DEFAULT_VALUE;
import static io.halcyon.sql.pgcatalog.ObjectClass.POLICY;
import static io.halcyon.sql.pgcatalog.ObjectClass.RELATION;
import static io.halcyon.sql.pgcatalog.ObjectClass.TRIGGER;
import static io.halcyon.sql.pgcatalog.ObjectClass.TYPE;
import static io.halcyon.sql.pgcatalog.schema.DependencyGraph.AUTOMATIC;
import static io.halcyon.sql.pgcatalog.schema.DependencyGraph.INTERNAL;
import static io.halcyon.sql.pgcatalog.schema.DependencyGraph.NORMAL;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.StoredText.Kind;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableReplication;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.pgcatalog.ObjectAddress;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.deparse.ConstraintDeparser;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Adds the dependencies of a table's columns, indexes, constraints, triggers and policies to a
/// graph.
record TableDependencies(DependencyGraph graph, TableDescriptor table, CatalogSnapshot catalog) {
  void add() {
    DdlDeparser.visibleColumns(table).forEach(this::column);
    DdlDeparser.visibleIndexes(table).forEach(this::index);
    table.checks().forEach(this::check);
    table.foreignKeys().forEach(this::foreignKey);
    table.triggers().forEach(this::trigger);
    table.security().policies().forEach(this::policy);
    table.replication().memberships().forEach(this::membership);
    if (table.partition() != null) {
      graph.add(RELATION.at(table.id()), RELATION.at(table.parent()), AUTOMATIC);
    }
    if (table.partitionKey() != null) {
      references(Kind.PARTITION_KEY::equals, 0).stream()
          .filter(each -> each.id() != table.id())
          .forEach(each -> graph.needs(RELATION.at(table.id()), each));
    }
  }

  private Set<ObjectAddress> references(Predicate<Kind> kind, int id) {
    return new ReferencedAddresses(catalog)
        .of(table, text -> kind.test(text.kind()) && text.slot().id() == id);
  }

  private Set<ObjectAddress> references(Kind kind, int id) {
    return new ReferencedAddresses(catalog).of(table.id(), kind, id);
  }

  /// Adds an automatic dependency on the given columns, or on the whole table if there are none.
  private void partOf(ObjectAddress dependent, List<Integer> columns) {
    List<Integer> named = Lists.filter(columns, id -> id != 0);
    for (int id : named.isEmpty() ? List.of(0) : named) {
      graph.add(dependent, ObjectAddress.ofColumn(table.id(), id), AUTOMATIC);
    }
  }

  private void column(ColumnDescriptor column) {
    ObjectAddress own = ObjectAddress.ofColumn(table.id(), column.id());
    graph.needs(own, TYPE.at(column.declaredType()));
    graph.collatedBy(own, column.collation());
    if (column.defaultText() != null && !column.identity()) {
      ObjectAddress value = DEFAULT_VALUE.at(PgRelations.defaultId(table, column));
      graph.add(
          value,
          own,
          column.generated() == ColumnDescriptor.Generated.STORED ? INTERNAL : AUTOMATIC);
      references(Kind.COLUMN_DEFAULT, column.id()).forEach(each -> graph.needs(value, each));
    }
  }

  private void index(IndexDescriptor index) {
    ObjectAddress own = RELATION.at(index.id());
    ObjectAddress constraint = CONSTRAINT.at(ConstraintDeparser.constraintId(index));
    if (index.constraint()) {
      graph.add(own, constraint, INTERNAL);
    }
    partOf(
        index.constraint() ? constraint : own,
        Stream.concat(index.columns().stream(), index.include().stream()).toList());
    index.parts().forEach(part -> graph.collatedBy(own, part.typeIn(table).collation()));
    if (!index.texts().isEmpty()) {
      references(Kind::isIndex, index.id())
          .forEach(each -> graph.add(own, each, each.id() == table.id() ? AUTOMATIC : NORMAL));
    }
  }

  private void check(CheckDescriptor check) {
    ObjectAddress own = CONSTRAINT.at(check.id());
    Set<ObjectAddress> references = references(Kind.CHECK, check.id());
    partOf(
        own,
        references.stream()
            .filter(each -> each.id() == table.id())
            .map(ObjectAddress::column)
            .toList());
    references.forEach(each -> graph.needs(own, each));
  }

  private void foreignKey(ForeignKeyDescriptor key) {
    ObjectAddress own = CONSTRAINT.at(key.id());
    partOf(own, key.columns());
    key.referenced().forEach(id -> graph.needs(own, ObjectAddress.ofColumn(key.table(), id)));
    IndexDescriptor index = catalog.table(key.table()).indexNumbered(key.index());
    if (index != null) {
      graph.needs(own, RELATION.at(index.id()));
    }
  }

  private void trigger(TriggerDescriptor trigger) {
    ObjectAddress own = TRIGGER.at(trigger.id());
    trigger.columns().forEach(id -> graph.needs(own, ObjectAddress.ofColumn(table.id(), id)));
    references(Kind.TRIGGER_CONDITION, trigger.id()).forEach(each -> graph.needs(own, each));
    if (trigger.constraint()) {
      partOf(CONSTRAINT.at(trigger.id()), List.of());
      graph.add(CONSTRAINT.at(trigger.id()), own, INTERNAL);
    }
  }

  private void membership(TableReplication.Membership entry) {
    ObjectAddress own = ObjectClass.PUBLICATION_RELATION.at(entry.id());
    graph.add(own, ObjectClass.PUBLICATION.at(entry.publication()), AUTOMATIC);
    partOf(own, List.of());
    Stream.concat(entry.filterColumns().stream(), entry.columns().stream())
        .forEach(id -> graph.needs(own, ObjectAddress.ofColumn(table.id(), id)));
  }

  private void policy(Policy policy) {
    ObjectAddress own = POLICY.at(policy.id());
    partOf(own, List.of());
    references(Kind::isPolicy, policy.id()).stream()
        .filter(each -> !each.equals(RELATION.at(table.id())))
        .forEach(each -> graph.needs(own, each));
  }
}
