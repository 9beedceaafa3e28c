package io.halcyon.sql.pgcatalog;

/// An object as `pg_depend` refers to it.
///
/// @param column the number of a relation's column; 0 for the whole object
public record ObjectAddress(ObjectClass kind, long id, int column) {
  public static ObjectAddress ofColumn(long relation, int column) {
    return new ObjectAddress(ObjectClass.RELATION, relation, column);
  }
}
