package io.halcyon.rpc.state;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.halcyon.proto.internal.v1.ClusterDelta;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RingChange;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/// Computes and applies deltas between cluster states: `apply(a, between(a, b))` equals `b`.
///
/// Nodes, shards and vnodes are compared one by one. Any other field is replaced whole when it
/// differs, so a new field of `ClusterState` needs no code here. Stateless.
public final class ClusterDeltas {
  private ClusterDeltas() {}

  /// Returns the message that sends `next` to a process that has `known`.
  public static ClusterState encode(ClusterState known, ClusterState next) {
    return known.getVersion() > 0
        ? ClusterState.newBuilder().setDelta(between(known, next).toByteString()).build()
        : next;
  }

  /// Reverses {@link #encode}.
  ///
  /// @throws IllegalArgumentException if the message is malformed, or a delta from another version
  public static ClusterState decode(ClusterState known, ClusterState message) {
    try {
      return message.getDelta().isEmpty()
          ? message
          : apply(known, ClusterDelta.parseFrom(message.getDelta()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("malformed cluster state delta: " + e.getMessage(), e);
    }
  }

  public static ClusterDelta between(ClusterState base, ClusterState next) {
    ClusterDelta.Builder delta = ClusterDelta.newBuilder().setBaseVersion(base.getVersion());
    diffFields(withoutLists(base), withoutLists(next), delta);
    diffRecords(
        base.getNodesList(),
        next.getNodesList(),
        NodeRecord::getId,
        delta::addRemovedNodes,
        delta::addNodes);
    diffRecords(
        base.getShardsList(),
        next.getShardsList(),
        ShardRecord::getId,
        delta::addRemovedShards,
        delta::addShards);
    delta.setRing(RingDeltas.between(base.getRing(), next.getRing()));
    if (next.hasRingChange()) {
      RingChange from = baseChange(base, next.getRing());
      delta.setGoal(RingDeltas.between(from.getGoal(), next.getRingChange().getGoal()));
      delta.setBefore(RingDeltas.between(from.getBefore(), next.getRingChange().getBefore()));
    }
    return delta.build();
  }

  /// Returns the new state, which shares its unchanged records with `base`.
  ///
  /// @throws IllegalArgumentException if the delta is malformed, or from another version
  public static ClusterState apply(ClusterState base, ClusterDelta delta) {
    if (delta.getBaseVersion() != base.getVersion()) {
      throw new IllegalArgumentException(
          "a delta from version %d of the cluster state does not apply to version %d"
              .formatted(delta.getBaseVersion(), base.getVersion()));
    }
    ClusterState.Builder next = patchFields(withoutLists(base), delta);
    next.addAllNodes(
        patchRecords(
            base.getNodesList(),
            NodeRecord::getId,
            delta.getRemovedNodesList(),
            delta.getNodesList()));
    next.addAllShards(
        patchRecords(
            base.getShardsList(),
            ShardRecord::getId,
            delta.getRemovedShardsList(),
            delta.getShardsList()));
    if (next.hasRing()) {
      next.mergeRing(RingDeltas.apply(base.getRing(), delta.getRing()));
    }
    RingChange from = baseChange(base, next.getRing());
    if (next.getRingChange().hasGoal()) {
      next.getRingChangeBuilder().mergeGoal(RingDeltas.apply(from.getGoal(), delta.getGoal()));
    }
    if (next.getRingChange().hasBefore()) {
      next.getRingChangeBuilder()
          .mergeBefore(RingDeltas.apply(from.getBefore(), delta.getBefore()));
    }
    return next.build();
  }

  private static RingChange baseChange(ClusterState base, RingRecord nextRing) {
    return base.hasRingChange()
        ? base.getRingChange()
        : RingChange.newBuilder().setGoal(nextRing).setBefore(nextRing).build();
  }

  private static ClusterState withoutLists(ClusterState state) {
    ClusterState.Builder rest = state.toBuilder().clearNodes().clearShards();
    if (state.hasRing()) {
      rest.getRingBuilder().clearTokens().clearShards();
    }
    if (state.getRingChange().hasGoal()) {
      rest.getRingChangeBuilder().getGoalBuilder().clearTokens().clearShards();
    }
    if (state.getRingChange().hasBefore()) {
      rest.getRingChangeBuilder().getBeforeBuilder().clearTokens().clearShards();
    }
    return rest.build();
  }

  private static void diffFields(ClusterState base, ClusterState next, ClusterDelta.Builder delta) {
    Map<Integer, UnknownFieldSet.Field> old = fields(base).asMap();
    Map<Integer, UnknownFieldSet.Field> current = fields(next).asMap();
    old.keySet().stream()
        .filter(number -> !current.containsKey(number))
        .forEach(delta::addReplacedFields);
    UnknownFieldSet.Builder values = UnknownFieldSet.newBuilder();
    current.forEach((number, value) -> {
      if (!value.equals(old.get(number))) {
        delta.addReplacedFields(number);
        values.addField(number, value);
      }
    });
    delta.setValues(state(values.build()));
  }

  private static ClusterState.Builder patchFields(ClusterState base, ClusterDelta delta) {
    UnknownFieldSet.Builder kept = fields(base).toBuilder();
    delta.getReplacedFieldsList().forEach(kept::clearField);
    return state(kept.build()).toBuilder().mergeFrom(delta.getValues());
  }

  /// Returns the fields by number, including those that only a later release knows.
  private static UnknownFieldSet fields(ClusterState state) {
    try {
      return UnknownFieldSet.parseFrom(state.toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot parse a serialized cluster state", e);
    }
  }

  private static ClusterState state(UnknownFieldSet fields) {
    try {
      return ClusterState.parseFrom(fields.toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot parse the fields of a cluster state", e);
    }
  }

  /// Keeps any order: a record that is out of place is removed and appended again.
  private static <R> void diffRecords(
      List<R> base, List<R> next, ToLongFunction<R> id, LongConsumer removed, Consumer<R> changed) {
    int matched = 0;
    for (R old : base) {
      if (matched == next.size() || id.applyAsLong(next.get(matched)) != id.applyAsLong(old)) {
        removed.accept(id.applyAsLong(old));
      } else {
        R record = next.get(matched++);
        if (!record.equals(old)) {
          changed.accept(record);
        }
      }
    }
    next.subList(matched, next.size()).forEach(changed);
  }

  private static <R> Collection<R> patchRecords(
      List<R> base, ToLongFunction<R> id, List<Long> removed, List<R> changed) {
    if (removed.isEmpty() && changed.isEmpty()) {
      return base;
    }
    Map<Long, R> records = new LinkedHashMap<>(2 * base.size());
    base.forEach(record -> records.put(id.applyAsLong(record), record));
    removed.forEach(records::remove);
    changed.forEach(record -> records.put(id.applyAsLong(record), record));
    return records.values();
  }
}
