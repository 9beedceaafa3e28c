package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.EnumDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.ResultFingerprints;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.reference.ReferenceRecorder;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.TypeDetails.Label;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Selects tables from a backup together with their dependencies: their sequences, and the schemas
/// and types that the cluster lacks. Other referenced objects are resolved in the cluster by name.
///
/// Used by one thread.
final class TableSelection {
  private final CatalogSnapshot saved;
  private final CatalogSnapshot target;
  private final Selection selection;
  private final TypeSelection types;

  /// @param saved the backup's catalog, scoped to the tables' database like `target`
  /// @param names the table names, as written in SQL
  /// @throws SqlError if a table is not in the backup, already exists in the cluster, or references
  ///   an object that is neither restored nor in the cluster
  TableSelection(CatalogSnapshot saved, List<String> names, CatalogSnapshot target) {
    this.saved = ReferenceRecorder.complete(saved);
    this.target = ReferenceRecorder.complete(target);
    this.selection = new Selection(saved, target);
    this.types = new TypeSelection(saved, target, selection);
    if (!Collation.sameLocale(saved.database().collation(), target.database().collation())) {
      throw new SqlError(
          SqlState.COLLATION_MISMATCH,
          "database \"%s\" has another locale in the cluster than in the backup"
              .formatted(target.database().name()));
    }
    selection.existingIds.put(saved.database().id(), target.database().id());
    List<TableDescriptor> tables = withPartitions(names);
    tables.forEach(table -> selection.selected.put(table.id(), table));
    tables.forEach(this::selectDependencies);
    tables.forEach(table ->
        selection.existingIds.putAll(
            new PolicyDependencies(saved, target).of(table, selection.selected.keySet())));
    ForeignKeyResolver keys = new ForeignKeyResolver(saved, target, selection);
    tables.forEach(table -> selection.selected.put(table.id(), keys.resolved(table)));
  }

  /// A partitioned table includes its partitions. A partition without its parent is restored
  /// detached. No publication lists a restored table, because subscribers would lack its rows.
  private List<TableDescriptor> withPartitions(List<String> names) {
    Map<Integer, TableDescriptor> tables = new LinkedHashMap<>();
    for (String name : names) {
      saved.partitions().subtree(find(saved, name)).forEach(table -> tables.put(table.id(), table));
    }
    return tables.values().stream()
        .map(table -> tables.containsKey(table.parent()) ? table : table.withPartition(null))
        .map(table -> table.withReplication(table.replication().withoutMemberships()))
        .toList();
  }

  static TableDescriptor find(CatalogSnapshot saved, String name) {
    List<String> parts = QuotedName.parts(name);
    SchemaDescriptor schema = schemaOf(saved, parts);
    Relation found =
        parts.size() > 3 || schema == null ? null : saved.relation(schema.id(), parts.getLast());
    if (found instanceof TableDescriptor table && table.materialized() == null) {
      return table;
    }
    throw found == null
        ? new SqlError(SqlState.UNDEFINED_TABLE, "the backup has no table \"" + name + "\"")
        : new SqlError(SqlState.WRONG_OBJECT_TYPE, "\"" + name + "\" is not a table");
  }

  private void selectDependencies(TableDescriptor table) {
    selection.schema(table.schema());
    selection.requireFree(table.schema(), table.name());
    table.indexes().forEach(index -> selection.requireFree(table.schema(), index.name()));
    table.columns().forEach(column -> types.type(column.type()));
    table.columns().forEach(column -> types.domain(DomainDescriptor.idOf(column.domain())));
    table.indexes().stream()
        .flatMap(index -> index.parts().stream())
        .forEach(part -> types.type(part.type()));
    table.columns().forEach(column -> selection.sequences(column.defaultText()));
    String name = selection.named(table.schema(), table.name());
    types.selectReferencedBy(table, name);
    for (FunctionDescriptor function : saved.routines().all()) {
      if (table.triggers().stream().anyMatch(each -> each.function() == function.id())) {
        selection.function(name, function);
      }
    }
    ResultFingerprints inBackup = new ResultFingerprints(table, saved, saved);
    ResultFingerprints inCluster = new ResultFingerprints(table, saved, target);
    // The cluster may lack casts that the table does not use.
    if (!inBackup.ofFunctions().equals(inCluster.ofFunctions())
        || !inBackup.ofCasts().containsAll(inCluster.ofCasts())) {
      throw new SqlError(
          SqlState.INVALID_FUNCTION_DEFINITION,
          ("%s stores results of functions that are defined differently in the cluster: "
                  + "recreate them as in the backup")
              .formatted(selection.named(table.schema(), table.name())));
    }
    for (Descriptor object : saved.all()) {
      if (object instanceof SequenceDescriptor sequence && sequence.ownerTable() == table.id()) {
        selection.sequence(sequence.id());
      }
    }
  }

  private static @Nullable SchemaDescriptor schemaOf(CatalogSnapshot catalog, List<String> parts) {
    return catalog.schema(parts.size() == 1 ? "public" : parts.get(parts.size() - 2));
  }

  /// Returns the objects to restore, with their ids from the backup.
  List<Descriptor> selected() {
    return List.copyOf(selection.selected.values());
  }

  /// Returns the ids of equivalent objects that the cluster already has, by the id in the backup.
  Map<Integer, Integer> existingIds() {
    return selection.existingIds;
  }

  /// Returns all ids of an object and its parts.
  static List<Integer> ids(Descriptor object) {
    List<Integer> ids = new ArrayList<>(List.of(object.id()));
    if (object instanceof EnumDescriptor enumType) {
      ids.add(enumType.arrayId());
      ids.addAll(enumType.labels().stream().map(Label::id).toList());
    }
    if (object instanceof PublicationDescriptor publication) {
      publication.schemas().forEach(each -> ids.add(each.id()));
    }
    if (object instanceof CompositeDescriptor composite) {
      ids.addAll(List.of(composite.arrayId(), composite.relationId()));
    }
    if (object instanceof RangeDescriptor range) {
      IntStream.range(1, RangeDescriptor.IDS).forEach(offset -> ids.add(range.id() + offset));
    }
    if (object instanceof DomainDescriptor domain) {
      ids.addAll(domain.checks().stream().map(CheckDescriptor::id).toList());
    }
    if (object instanceof Relation relation) {
      ids.addAll(relation.triggers().stream().map(TriggerDescriptor::id).toList());
    }
    if (object instanceof TableDescriptor table) {
      ids.addAll(table.indexes().stream().map(IndexDescriptor::id).toList());
      ids.addAll(table.checks().stream().map(CheckDescriptor::id).toList());
      ids.addAll(table.security().policies().stream().map(Policy::id).toList());
      table.replication().memberships().forEach(each -> ids.add(each.id()));
      ids.addAll(table.foreignKeys().stream().map(ForeignKeyDescriptor::id).toList());
    }
    return ids;
  }
}
