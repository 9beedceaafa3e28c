package io.halcyon.sql.pgoutput;

/// Receives the messages of changed rows.
interface ChangeSink {
  void insert(RelationMessages relation, byte[] message);

  void update(RelationMessages relation, byte[] message);

  /// Takes an update that changes a unique key.
  void update(RelationMessages relation, KeyUpdate update);

  void delete(RelationMessages relation, byte[] message);
}
