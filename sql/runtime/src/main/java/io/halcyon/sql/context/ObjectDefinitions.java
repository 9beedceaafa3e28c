package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.CatalogFunction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes the objects of the statement's catalog, for `pg_get_indexdef` and its kind.
public interface ObjectDefinitions {
  /// Returns the `CREATE INDEX` statement of an index; null for an unknown OID.
  ///
  /// @param part the single column to return, counted from 1; 0 for the whole statement
  @Nullable String indexDefinition(long oid, int part);

  /// Returns whether a column of an index, counted from 1, is `asc`, `nulls_first` and so on; null
  /// if there is no such column or property.
  @Nullable Boolean indexProperty(long oid, int part, String property);

  /// Returns a constraint as SQL; null if there is none.
  @Nullable String constraintDefinition(long oid);

  /// Returns the query of a view as SQL; null if there is none.
  @Nullable String viewDefinition(long oid, SessionContext session);

  /// Returns the `CREATE TRIGGER` statement of a trigger; null for an unknown OID.
  ///
  /// @param brief whether the table's schema is omitted if it is on the search path
  @Nullable String triggerDefinition(long oid, boolean brief);

  /// Returns a table's `PARTITION BY`; null if it has none.
  @Nullable String partitionKey(long oid, SessionContext reader);

  /// Returns the predicate that a partition's rows satisfy; null if there is none.
  @Nullable String partitionConstraint(long oid, SessionContext reader);

  /// Returns which commands can change a relation, as `pg_relation_is_updatable` does.
  int updatable(long oid, boolean byTriggers, SessionContext session);

  /// Returns whether the column with this number is updatable.
  boolean updatable(long oid, int column, boolean byTriggers, SessionContext session);

  /// Returns the comment on an object; null if there is none.
  ///
  /// @param catalog the name of the system table that lists the object
  /// @param part a column number; 0 for the object itself
  @Nullable String comment(long oid, String catalog, int part);

  /// Returns the result of a function that reads the system catalogs; a list for a set.
  @Nullable Object callCatalogFunction(
      CatalogFunction catalogFunction, List<Object> arguments, SessionContext session);

  /// Has no catalog: knows no object, and refuses catalog functions.
  ObjectDefinitions NONE =
      new ObjectDefinitions() {
        @Override
        public @Nullable String indexDefinition(long oid, int part) {
          return null;
        }

        @Override
        public @Nullable Boolean indexProperty(long oid, int part, String property) {
          return null;
        }

        @Override
        public @Nullable String constraintDefinition(long oid) {
          return null;
        }

        @Override
        public @Nullable String viewDefinition(long oid, SessionContext session) {
          return null;
        }

        @Override
        public @Nullable String triggerDefinition(long oid, boolean brief) {
          return null;
        }

        @Override
        public @Nullable String partitionKey(long oid, SessionContext reader) {
          return null;
        }

        @Override
        public @Nullable String partitionConstraint(long oid, SessionContext reader) {
          return null;
        }

        @Override
        public int updatable(long oid, boolean byTriggers, SessionContext session) {
          return 0;
        }

        @Override
        public boolean updatable(long oid, int column, boolean byTriggers, SessionContext session) {
          return false;
        }

        @Override
        public @Nullable String comment(long oid, String catalog, int part) {
          return null;
        }

        @Override
        public @Nullable Object callCatalogFunction(
            CatalogFunction catalogFunction, List<Object> arguments, SessionContext session) {
          throw SqlError.unsupported("a catalog function outside of a session");
        }
      };
}
