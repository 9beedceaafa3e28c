package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.sql.type.RowTypeOids;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A schema.
///
/// @param database id of its database
/// @param extensions names of the extensions that `CREATE EXTENSION` installed in it
/// @param access the owner and grants of each relation in the temporary schema; empty in other
///   schemas
public record SchemaDescriptor(
    int id,
    int database,
    String name,
    @Nullable String comment,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> extensions,
    @JsonIgnore IdMap<TemporaryAccess> access)
    implements Descriptor {
  /// The name of a new database's initial schema.
  public static final String PUBLIC_NAME = "public";

  /// The `public` schema of the first database, with PostgreSQL's OID.
  public static final SchemaDescriptor PUBLIC = publicOf(DatabaseDescriptor.FIRST_ID, 2200);

  /// The schema of a session's temporary tables, private to that session.
  public static final SchemaDescriptor TEMPORARY =
      new SchemaDescriptor(2201, DatabaseDescriptor.FIRST_ID, RowTypeOids.TEMPORARY_SCHEMA, null);

  public SchemaDescriptor {
    // Schemas stored by releases without multiple databases have no database id.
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

  /// @param other null removes the relation's entry
  public SchemaDescriptor withAccess(int relation, @Nullable TemporaryAccess other) {
    return new SchemaDescriptor(
        id, database, name, comment, extensions, access.with(relation, other));
  }

  public SchemaDescriptor withGrants(int relation, List<Grant> grants) {
    return withAccess(relation, new TemporaryAccess(grants));
  }

  /// Returns a new database's initial schema.
  public static SchemaDescriptor publicOf(int database, int id) {
    return new SchemaDescriptor(id, database, PUBLIC_NAME, "standard public schema");
  }

  /// Returns a copy in another database.
  public SchemaDescriptor in(int other) {
    return new SchemaDescriptor(id, other, name, comment, extensions);
  }

  /// Returns whether an object is temporary, and so private to one session.
  public static boolean isTemporary(@Nullable Descriptor object) {
    return switch (object) {
      case SchemaDescriptor schema -> schema.id() == TEMPORARY.id();
      case Relation relation -> relation.schema() == TEMPORARY.id();
      case FunctionDescriptor function -> function.schema() == TEMPORARY.id();
      case null, default -> false;
    };
  }
}
