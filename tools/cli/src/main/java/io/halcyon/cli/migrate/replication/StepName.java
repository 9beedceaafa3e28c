package io.halcyon.cli.migrate.replication;

import java.util.Locale;

/// The name of a DDL statement that the target stores until it has run.
///
/// @param position the statement's place in its list
/// @param kind the kind of its object, in lower case
/// @param label the object's name for messages and `--exclude`
record StepName(int position, String kind, String label) {
  static StepName parse(String stored) {
    String[] fields = stored.split("\t", 3);
    return new StepName(Integer.parseInt(fields[0]), fields[1], fields[2]);
  }

  /// Returns the stored form, which sorts by position. Migrations of earlier releases have it too.
  String stored() {
    return String.format(Locale.ROOT, "%08d\t%s\t%s", position, kind, label);
  }
}
