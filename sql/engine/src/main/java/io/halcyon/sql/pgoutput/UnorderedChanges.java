package io.halcyon.sql.pgoutput;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.memory.SpillSpace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Collects changes that took effect together, and orders them: truncations, deletes, updates,
/// inserts. Each of these releases the unique keys that the next may take. Not thread-safe.
final class UnorderedChanges implements ChangeSink, AutoCloseable {
  private final Map<Integer, RelationMessages> relations = new HashMap<>();
  private final Set<Integer> truncated = new TreeSet<>();
  private final MessageSpool deletes;
  private final MessageSpool updates;
  private final MessageSpool keyUpdates;
  private final MessageSpool inserts;

  // The updates under exclusion constraints, whose keys depend on each other.
  private final MessageSpool spanUpdates;
  private final List<UniqueKeys.Moved> spans = new ArrayList<>();

  UnorderedChanges(SpillSpace space) {
    this.deletes = new MessageSpool(space);
    this.updates = new MessageSpool(space);
    this.keyUpdates = new MessageSpool(space);
    this.inserts = new MessageSpool(space);
    this.spanUpdates = new MessageSpool(space);
  }

  void truncate(RelationMessages relation) {
    relations.put(relation.id(), relation);
    truncated.add(relation.id());
  }

  @Override
  public void delete(RelationMessages relation, byte[] message) {
    add(relation, message, deletes);
  }

  @Override
  public void update(RelationMessages relation, byte[] message) {
    add(relation, message, updates);
  }

  @Override
  public void update(RelationMessages relation, KeyUpdate update) {
    if (update.keys().spans().isEmpty()) {
      add(relation, update.toBytes(), keyUpdates);
    } else if (spans.size() < UpdateOrder.WAITING_MAX) {
      spans.add(update.keys());
      add(relation, update.toBytes(), spanUpdates);
    } else {
      add(relation, update.with(UniqueKeys.Moved.UNKNOWN).toBytes(), keyUpdates);
    }
  }

  @Override
  public void insert(RelationMessages relation, byte[] message) {
    add(relation, message, inserts);
  }

  private void add(RelationMessages relation, byte[] message, MessageSpool spool) {
    relations.put(relation.id(), relation);
    spool.add(message);
  }

  /// Appends the changes to a transaction. It may be called once.
  void moveTo(PendingTransaction transaction, Runnable onProgress) {
    if (!spans.isEmpty()) {
      Iterator<UniqueKeys.Moved> keys = ExclusionConflicts.asKeys(spans, onProgress).iterator();
      spanUpdates.forEach(
          (bytes, _) -> keyUpdates.add(KeyUpdate.of(bytes).with(keys.next()).toBytes()));
      spanUpdates.close();
    }
    if (keyUpdates.count() > 0) {
      new UpdateOrder(update -> updates.add(update.update()), this::replace, onProgress)
          .sort(keyUpdates);
      keyUpdates.close();
    }
    transaction.truncate(Lists.map(List.copyOf(truncated), this::relation), 0);
    for (MessageSpool spool : List.of(deletes, updates, inserts)) {
      spool.forEach((message, _) -> {
        onProgress.run();
        transaction.add(relation(ByteBuffer.wrap(message).getInt(1)), message);
      });
      spool.close();
    }
  }

  private RelationMessages relation(int id) {
    return requireNonNull(relations.get(id));
  }

  private void replace(KeyUpdate update) {
    if (update.isReplaceable()) {
      deletes.add(update.delete());
      inserts.add(update.insert());
    } else {
      updates.add(update.update());
    }
  }

  @Override
  public void close() {
    try (deletes;
        updates;
        keyUpdates;
        spanUpdates;
        inserts) {
      relations.clear();
    }
  }
}
