package io.halcyon.integration.everything;

import io.halcyon.core.runtime.Lists;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// Generates a database with every type in every {@link TypeUse}, in the schema `typed`, and every
/// kind of object, in the schema `objects`. {@link Contents} compares it with its copies.
///
/// A test for another system may leave out samples before it constructs this.
public record SampleDatabase(List<ObjectSample> objects, List<SampleTable> tables) {
  /// @param conninfo see {@link ObjectSamples#all}
  public static SampleDatabase ofEverything(String conninfo) {
    return of(ObjectSamples.all(conninfo), TypeSamples.all());
  }

  public static SampleDatabase of(List<ObjectSample> objects, List<TypeSample> types) {
    return new SampleDatabase(
        objects, Stream.of(TypeUse.values()).flatMap(use -> use.tables(types).stream()).toList());
  }

  /// Creates the roles and the other objects that belong to no database.
  public void createClusterObjects(Sql sql) {
    Lists.filter(objects, ObjectSample::clusterWide).forEach(each -> sql.runAll(each.definition()));
  }

  /// Creates all objects of a database, with their rows. The rows keep the bytes of the dropped
  /// columns and attributes.
  public void create(Sql sql) {
    define(sql);
    sql.runAll(ofObjects(ObjectSample::rows));
    inTransaction(sql, Lists.map(tables, SampleTable::load));
    drop(sql);
  }

  /// Creates all objects of a database, without rows.
  public void createEmpty(Sql sql) {
    define(sql);
    drop(sql);
  }

  private void define(Sql sql) {
    sql.runAll(ofObjects(ObjectSample::definition));
    inTransaction(sql, ofTables(SampleTable::definition));
  }

  private void drop(Sql sql) {
    sql.runAll(ofObjects(ObjectSample::drops));
    inTransaction(sql, ofTables(SampleTable::drops));
  }

  /// Updates a row of each generated table, and deletes or inserts another.
  ///
  /// @param round counts the calls for one database, from 1
  public void change(Sql sql, int round) {
    inTransaction(sql, ofTables(table -> table.changes(round)));
  }

  /// Returns the queries that use the objects, and that find rows by their keys.
  List<String> queries() {
    return Stream.concat(
            ofObjects(ObjectSample::queries).stream(), ofTables(SampleTable::searches).stream())
        .toList();
  }

  private List<String> ofObjects(Function<ObjectSample, List<String>> part) {
    return objects.stream()
        .filter(each -> !each.clusterWide())
        .flatMap(each -> part.apply(each).stream())
        .toList();
  }

  private List<String> ofTables(Function<SampleTable, List<String>> part) {
    return tables.stream().flatMap(each -> part.apply(each).stream()).toList();
  }

  static void inTransaction(Sql sql, List<String> statements) {
    sql.run("BEGIN");
    sql.runAll(statements);
    sql.run("COMMIT");
  }
}
