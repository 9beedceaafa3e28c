package io.halcyon.sql.context;

import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// Writes the names of objects as the session's last statement saw them, so it also serves rows
/// that are sent after their transaction has ended.
public interface DisplayNames {
  /// Returns the name of a relation; null if there is none.
  @Nullable String relationName(long oid);

  /// Returns the name of a type as SQL, with a schema if it needs one; null if there is none of
  /// that OID.
  @Nullable String typeName(long oid, int modifier);

  /// Returns the name of a schema; null if there is none.
  @Nullable String schemaName(long oid);

  /// Returns the name of a role; null if there is none of that OID.
  @Nullable String roleName(long oid, SessionContext session);

  /// Returns a user-defined function as SQL; null for an unknown OID.
  @Nullable RoutineText routineText(long oid);

  /// Returns the name of an extension's object, with the schema if needed; null without a catalog.
  @Nullable String extensionObjectName(Extension extension, String name);

  /// Returns the name of the schema that holds an extension's objects.
  String extensionSchema(Extension extension);

  /// Returns an expression of a table as SQL with names.
  String expressionText(String stored, TableDescriptor table);

  /// Has no catalog: knows only the built-in types.
  DisplayNames NONE =
      new DisplayNames() {
        @Override
        public String expressionText(String stored, TableDescriptor table) {
          return stored;
        }

        @Override
        public @Nullable String relationName(long oid) {
          return null;
        }

        @Override
        public @Nullable String typeName(long oid, int modifier) {
          SqlType type = Types.find((int) oid);
          return type == null ? null : TypeNames.display(type, modifier);
        }

        @Override
        public @Nullable String schemaName(long oid) {
          return null;
        }

        @Override
        public @Nullable String roleName(long oid, SessionContext session) {
          return null;
        }

        @Override
        public @Nullable RoutineText routineText(long oid) {
          return null;
        }

        @Override
        public @Nullable String extensionObjectName(Extension extension, String name) {
          return null;
        }

        @Override
        public String extensionSchema(Extension extension) {
          return "pg_catalog";
        }
      };
}
