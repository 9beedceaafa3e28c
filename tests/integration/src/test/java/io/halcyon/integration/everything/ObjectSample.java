package io.halcyon.integration.everything;

import java.util.List;

/// Statements that create objects of one kind, or give them a property. Each text has one statement
/// for each `;` at the end of a line.
///
/// @param clusterWide whether it belongs to no database, and so exists once for all copies
/// @param rows fills its tables, after all definitions
/// @param drops drops columns and attributes, after all rows
/// @param queries use it; a copy of the database must give the same answers
public record ObjectSample(
    boolean clusterWide,
    List<String> definition,
    List<String> rows,
    List<String> drops,
    List<String> queries) {

  static ObjectSample inDatabase(String definition) {
    return new ObjectSample(false, split(definition), List.of(), List.of(), List.of());
  }

  static ObjectSample inCluster(String definition) {
    return new ObjectSample(true, split(definition), List.of(), List.of(), List.of());
  }

  ObjectSample withRows(String text) {
    return new ObjectSample(clusterWide, definition, split(text), drops, queries);
  }

  ObjectSample withDrops(String text) {
    return new ObjectSample(clusterWide, definition, rows, split(text), queries);
  }

  ObjectSample withQueries(String text) {
    return new ObjectSample(clusterWide, definition, rows, drops, split(text));
  }

  private static List<String> split(String text) {
    return List.of(text.strip().split(";\n", -1));
  }
}
