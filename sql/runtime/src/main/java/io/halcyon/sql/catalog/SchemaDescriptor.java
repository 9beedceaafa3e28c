package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.sql.type.RowTypeOids;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A schema.
///
/// @param database id of the one that it is in
/// @param extensions names of those that `CREATE EXTENSION` has put into it
/// @param access to each relation of the temporary schema; empty in any other
public record SchemaDescriptor(
    int id,
    int database,
    String name,
    @Nullable String comment,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> extensions,
    @JsonIgnore IdMap<TemporaryAccess> access)
    implements Descriptor {
  /// The schema that a database begins with.
  public static final String PUBLIC_NAME = "public";

  /// That of the first database, with PostgreSQL's OID.
  public static final SchemaDescriptor PUBLIC = publicOf(DatabaseDescriptor.FIRST_ID, 2200);

  /// The schema of a session's temporary tables, which only that session has.
  public static final SchemaDescriptor TEMPORARY =
      new SchemaDescriptor(2201, DatabaseDescriptor.FIRST_ID, RowTypeOids.TEMPORARY_SCHEMA, null);

  public SchemaDescriptor {
    // Schemas that were stored before there were databases name none.
    database = database == 0 ? DatabaseDescriptor.FIRST_ID : database;
    extensions = List.copyOf(Objects.requireNonNullElse(extensions, List.of()));
    access = Objects.requireNonNullElse(access, IdMap.empty());
  }

  public SchemaDescriptor(
      int id, int database, String name, @Nullable String comment, List<String> extensions) {
    this(id, database, name, comment, extensions, IdMap.empty());
  }

  public SchemaDescriptor(int id, int database, String name, @Nullable String comment) {
    this(id, database, name, comment, List.of());
  }

  public SchemaDescriptor withExtensions(List<String> others) {
    return new SchemaDescriptor(id, database, name, comment, others);
  }

  public TemporaryAccess accessTo(int relation) {
    return access.getOrDefault(relation, TemporaryAccess.NONE);
  }

  /// @param other null to forget a relation
  public SchemaDescriptor withAccess(int relation, @Nullable TemporaryAccess other) {
    return new SchemaDescriptor(
        id, database, name, comment, extensions, access.with(relation, other));
  }

  public SchemaDescriptor withGrants(int relation, List<Grant> grants) {
    return withAccess(relation, new TemporaryAccess(accessTo(relation).shared(), grants));
  }

  /// Returns the schema that a database begins with.
  public static SchemaDescriptor publicOf(int database, int id) {
    return new SchemaDescriptor(id, database, PUBLIC_NAME, "standard public schema");
  }

  /// Returns the same in another database.
  public SchemaDescriptor in(int other) {
    return new SchemaDescriptor(id, other, name, comment, extensions);
  }

  /// Returns whether an object is of one session alone.
  public static boolean isTemporary(@Nullable Descriptor object) {
    return switch (object) {
      case SchemaDescriptor schema -> schema.id() == TEMPORARY.id();
      case Relation relation -> relation.schema() == TEMPORARY.id();
      case null, default -> false;
    };
  }
}
