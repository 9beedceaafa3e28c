package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// Resolves names in the statement's catalog and search path.
public interface NameLookup {
  /// Returns the OID of the relation with an optionally qualified name, or null.
  @Nullable Long relationOid(String name);

  /// Returns the OID of a type by its name as SQL; null if there is none.
  @Nullable Long typeOid(String name);

  /// Returns the OID of a schema by its name as text; null if there is none.
  @Nullable Long schemaOid(String name);

  /// Returns the OID of a role by its name as text; null if there is none.
  @Nullable Long roleOid(String name, SessionContext session);

  /// Returns a type that is not built in; null if there is none of that OID.
  @Nullable SqlType findType(int oid);

  /// Returns whether a schema on the search path exists and may be used.
  boolean isSearchable(String name);

  /// Returns whether a relation is found by its unqualified name; null for an unknown OID.
  @Nullable Boolean relationVisible(long oid);

  /// Returns whether a type is found by its unqualified name; null for an unknown OID.
  @Nullable Boolean typeVisible(long oid);

  /// Has no catalog: finds no object, and refuses the names of relations.
  NameLookup NONE =
      new NameLookup() {
        @Override
        public @Nullable Long relationOid(String name) {
          throw SqlError.unsupported("a name of type regclass");
        }

        @Override
        public @Nullable Long typeOid(String name) {
          return null;
        }

        @Override
        public @Nullable Long schemaOid(String name) {
          return null;
        }

        @Override
        public @Nullable Long roleOid(String name, SessionContext session) {
          return null;
        }

        @Override
        public @Nullable SqlType findType(int oid) {
          return null;
        }

        @Override
        public boolean isSearchable(String name) {
          return true;
        }

        @Override
        public @Nullable Boolean relationVisible(long oid) {
          return null;
        }

        @Override
        public @Nullable Boolean typeVisible(long oid) {
          return Types.find((int) oid) == null ? null : true;
        }
      };
}
