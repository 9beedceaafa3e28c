package io.halcyon.backup.parts;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.TokenSet;
import java.nio.ByteBuffer;

/// The remainder of a piece of a {@link Task}. Jobs store it as JSON.
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Part.Tokens.class, name = "tokens"),
  @JsonSubTypes.Type(value = Part.Slice.class, name = "slice")
})
public sealed interface Part {
  /// Returns the placement group whose keys the part may reveal.
  int group();

  /// The keys of some tokens, from a resume key on.
  ///
  /// @param tokens an encoded {@link TokenSet}, all of one placement group
  /// @param shard their owner at `epoch`
  /// @param shared whether that shard has other tokens too
  /// @param resumeTimestamp the versions of the resume key up to this timestamp are done
  /// @param ringChanges how many ring changes have passed since the last page
  record Tokens(
      byte[] tokens,
      int shard,
      long epoch,
      boolean shared,
      byte[] resume,
      long resumeTimestamp,
      int ringChanges)
      implements Part {
    TokenSet set() {
      return TokenSet.decode(ByteBuffer.wrap(tokens));
    }

    @Override
    public int group() {
      return PlacementGroups.ofToken(set().first(0));
    }

    Tokens afterRingChange() {
      return new Tokens(tokens, shard, epoch, shared, resume, resumeTimestamp, ringChanges + 1);
    }

    public Tokens resumingAt(byte[] key, long timestamp) {
      return new Tokens(tokens, shard, epoch, shared, key, timestamp, 0);
    }
  }

  /// Some items of the task's list, such as files.
  ///
  /// @param to exclusive
  record Slice(int from, int to) implements Part {
    @Override
    public int group() {
      return PlacementGroups.UNPINNED;
    }
  }
}
