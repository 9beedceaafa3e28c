package io.halcyon.node.replica.txn;

import io.halcyon.core.key.KeyCodecException;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.sql.encoding.RowKeyMapping;
import io.halcyon.sql.error.SqlError;
import io.halcyon.txn.participant.RowLocator;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Locates the rows of SQL's index entries among the keys that a shard owns.
record OwnedRows(Ownership ownership) implements RowLocator {
  private static final Logger log = LoggerFactory.getLogger(OwnedRows.class);

  @Override
  public List<Key> ownedRows(Value mapping, List<Row> entries) {
    List<Key> owned = new ArrayList<>(entries.size());
    try {
      RowKeyMapping rows = new RowKeyMapping(mapping.bytes());
      for (Row entry : entries) {
        byte[] value = Objects.requireNonNull(entry.version().value()).bytes();
        byte[] key = rows.rowKey(entry.key().bytes(), value);
        if (ownership.check(key) == null) {
          owned.add(new Key(key));
        }
      }
    } catch (SqlError | KeyCodecException e) {
      // The router decodes the same entries, and reports a damaged one with its index's name.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("index entries were not followed");
    }
    return owned;
  }
}
