package io.halcyon.sql.ast;

import io.halcyon.sql.error.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Statements on schemas, databases, types, extensions, and on objects of any kind.
public sealed interface ObjectStatement extends Statement {
  /// `CREATE SCHEMA`, with the objects to create in it.
  ///
  /// @param name null if it is the owner's
  record CreateSchema(
      Position at,
      boolean ifNotExists,
      @Nullable String name,
      @Nullable RoleSpec owner,
      List<Statement> elements)
      implements ObjectStatement {}

  /// `CREATE DATABASE`.
  record CreateDatabase(Position at, String name, List<Option> options)
      implements ObjectStatement {}

  /// `ALTER DATABASE` with options.
  record AlterDatabase(Position at, String name, List<Option> options) implements ObjectStatement {}

  /// `DROP DATABASE`.
  record DropDatabase(Position at, boolean ifExists, String name, boolean force)
      implements ObjectStatement {}

  /// `CREATE TABLESPACE`.
  ///
  /// @param location empty if none is written
  record CreateTablespace(
      Position at, String name, @Nullable RoleSpec owner, String location, List<Option> options)
      implements ObjectStatement {}

  /// `ALTER TABLESPACE` with `SET` or `RESET`.
  record AlterTablespace(Position at, String name, boolean reset, List<Option> options)
      implements ObjectStatement {}

  /// `CREATE PUBLICATION`.
  record CreatePublication(
      Position at, String name, boolean allTables, List<Published> objects, List<Option> options)
      implements ObjectStatement {}

  /// `ALTER PUBLICATION` with objects, or with `SET` and options.
  record AlterPublication(
      Position at, String name, Action action, List<Published> objects, List<Option> options)
      implements ObjectStatement {
    /// What happens to the objects.
    public enum Action {
      ADD,
      SET,
      DROP
    }
  }

  /// A table or a schema in the list of a publication.
  sealed interface Published {}

  /// `TABLE name (columns) WHERE (filter)`.
  record PublishedRelation(
      QualifiedName name, boolean only, List<String> columns, @Nullable Expression filter)
      implements Published {}

  /// `TABLES IN SCHEMA name`.
  ///
  /// @param name null for `CURRENT_SCHEMA`
  record PublishedSchema(@Nullable String name) implements Published {}

  /// `CREATE EXTENSION`.
  record CreateExtension(Position at, boolean ifNotExists, String name, List<Option> options)
      implements ObjectStatement {}

  /// `CREATE COLLATION`.
  ///
  /// @param from the collation to copy; null if there are options
  record CreateCollation(
      Position at,
      boolean ifNotExists,
      QualifiedName name,
      @Nullable QualifiedName from,
      List<Option> options)
      implements ObjectStatement {}

  /// `ALTER COLLATION … REFRESH VERSION` and `ALTER DATABASE … REFRESH COLLATION VERSION`.
  record RefreshCollation(Position at, ObjectRef.Named object) implements ObjectStatement {}

  /// The statements that define operators, casts and text search objects.
  sealed interface Custom extends ObjectStatement {}

  /// `CREATE OPERATOR`.
  record CreateOperator(Position at, OperatorName name, List<Option> options) implements Custom {}

  /// `ALTER OPERATOR … SET (…)`.
  record AlterOperator(Position at, ObjectRef.Operator operator, List<Option> options)
      implements Custom {}

  /// `CREATE CAST`.
  ///
  /// @param function null for `WITH INOUT` and `WITHOUT FUNCTION`
  record CreateCast(
      Position at,
      ObjectRef.Cast cast,
      ObjectRef.@Nullable Routine function,
      boolean inOut,
      CastContext context)
      implements Custom {}

  /// Where a cast applies.
  enum CastContext {
    EXPLICIT,
    ASSIGNMENT,
    IMPLICIT
  }

  /// `CREATE TEXT SEARCH CONFIGURATION` or `DICTIONARY`.
  record CreateSearchObject(Position at, ObjectKind kind, QualifiedName name, List<Option> options)
      implements Custom {}

  /// `ALTER TEXT SEARCH DICTIONARY` with options.
  record AlterDictionary(Position at, QualifiedName name, List<Option> options) implements Custom {}

  /// `ALTER TEXT SEARCH CONFIGURATION … MAPPING`.
  ///
  /// @param tokens empty if `REPLACE` applies to all token types
  /// @param replaced the dictionary after `REPLACE`; otherwise null
  record AlterMapping(
      Position at,
      QualifiedName name,
      MappingAction action,
      boolean ifExists,
      List<String> tokens,
      @Nullable QualifiedName replaced,
      List<QualifiedName> dictionaries)
      implements Custom {}

  /// The word before `MAPPING`.
  enum MappingAction {
    ADD,
    ALTER,
    DROP
  }

  /// `CREATE TYPE`.
  record CreateType(Position at, QualifiedName name, TypeBody body) implements ObjectStatement {}

  /// `CREATE DOMAIN`.
  record CreateDomain(Position at, QualifiedName name, TypeName type, List<Constraint> constraints)
      implements ObjectStatement {}

  /// `ALTER TYPE … ADD VALUE`.
  ///
  /// @param neighbor the value that it stands next to; null for the end
  record AddEnumValue(
      Position at,
      QualifiedName name,
      boolean ifNotExists,
      String value,
      @Nullable String neighbor,
      boolean before)
      implements ObjectStatement {}

  /// `ALTER TYPE … RENAME VALUE`.
  record RenameEnumValue(Position at, QualifiedName name, String value, String newValue)
      implements ObjectStatement {}

  /// `DROP` of most kinds of objects.
  record Drop(
      Position at,
      ObjectKind kind,
      boolean concurrently,
      boolean ifExists,
      List<ObjectRef> objects,
      boolean cascade)
      implements ObjectStatement {}

  /// `ALTER … RENAME TO`.
  ///
  /// @param part the column, attribute or constraint to rename; null to rename the object itself
  record Rename(
      Position at,
      ObjectRef object,
      boolean ifExists,
      boolean only,
      @Nullable Part part,
      String newName,
      boolean cascade)
      implements ObjectStatement {}

  /// A part of an object.
  record Part(ObjectKind kind, String name) {}

  /// `ALTER … SET SCHEMA`.
  record SetSchema(Position at, ObjectRef object, boolean ifExists, boolean only, String schema)
      implements ObjectStatement {}

  /// `ALTER … OWNER TO`.
  record SetOwner(Position at, ObjectRef object, RoleSpec owner) implements ObjectStatement {}

  /// `COMMENT ON`.
  ///
  /// @param text null to remove the comment
  record Comment(Position at, ObjectRef target, @Nullable String text) implements ObjectStatement {}

  /// `SECURITY LABEL`.
  record SecurityLabel(
      Position at, @Nullable String provider, ObjectRef target, @Nullable String label)
      implements ObjectStatement {
    /// The provider whose labels hold what PostgreSQL does not know: the parameters of a table, or
    /// a grant to a role.
    public static final String PARAMETERS_PROVIDER = "halcyon";
  }

  /// The definition of a new type.
  sealed interface TypeBody {}

  /// `AS (attributes)`.
  record CompositeType(List<TableRef.ColumnType> attributes) implements TypeBody {}

  /// `AS ENUM (labels)`.
  record EnumType(List<String> labels) implements TypeBody {}

  /// `AS RANGE (options)`.
  record RangeType(List<Option> options) implements TypeBody {}

  /// `(options)`: a base type.
  record BaseType(List<Option> options) implements TypeBody {}

  /// A shell type, which is a placeholder for a later definition.
  record ShellType() implements TypeBody {}
}
