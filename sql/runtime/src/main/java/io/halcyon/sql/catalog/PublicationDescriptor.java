package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A publication. Each table that it lists holds its own {@link TableReplication.Membership}.
///
/// @param database id of its database
/// @param viaRoot whether changes of a partition are reported as those of its topmost published
///   ancestor
/// @param schemas the schemas whose tables it publishes
public record PublicationDescriptor(
    int id,
    int database,
    String name,
    boolean allTables,
    Set<Operation> operations,
    boolean viaRoot,
    List<Schema> schemas,
    @Nullable String comment)
    implements Descriptor {
  /// A kind of change.
  public enum Operation {
    INSERT,
    UPDATE,
    DELETE,
    TRUNCATE
  }

  /// A row of `pg_publication_namespace`.
  ///
  /// @param id the row's OID
  public record Schema(int id, int schema) {}

  public PublicationDescriptor {
    // Sorted, so that equal descriptors are stored alike.
    operations = Collections.unmodifiableSet(new TreeSet<>(operations));
    schemas = List.copyOf(schemas);
  }

  public boolean hasSchema(int schema) {
    return Lists.any(schemas, each -> each.schema() == schema);
  }

  public PublicationDescriptor named(String newName) {
    return new PublicationDescriptor(
        id, database, newName, allTables, operations, viaRoot, schemas, comment);
  }

  public PublicationDescriptor commented(@Nullable String text) {
    return new PublicationDescriptor(
        id, database, name, allTables, operations, viaRoot, schemas, text);
  }

  public PublicationDescriptor publishing(Set<Operation> others, boolean newViaRoot) {
    return new PublicationDescriptor(
        id, database, name, allTables, others, newViaRoot, schemas, comment);
  }

  public PublicationDescriptor withSchemas(List<Schema> others) {
    return new PublicationDescriptor(
        id, database, name, allTables, operations, viaRoot, others, comment);
  }

  /// Returns a copy with other ids for itself, its database and its schemas.
  public PublicationDescriptor renumbered(IntUnaryOperator ids) {
    return new PublicationDescriptor(
        ids.applyAsInt(id),
        ids.applyAsInt(database),
        name,
        allTables,
        operations,
        viaRoot,
        Lists.map(
            schemas, each -> new Schema(ids.applyAsInt(each.id()), ids.applyAsInt(each.schema()))),
        comment);
  }
}
