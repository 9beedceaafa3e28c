package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.version.Finalization;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Lsn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Descriptors as JSON, the form in which they are stored and sent to shards. Stateless.
public final class DescriptorCodec {
  public static final ObjectMapper JSON =
      JsonMapper.builder()
          .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false)
          .addMixIn(Lsn.class, LsnAsNumber.class)
          .build();

  /// Starts the mark of the cluster version that a reader must know. An earlier release would
  /// ignore unknown fields and so, for example, restore an inverted index from a backup as an
  /// ordered one.
  public static final String NEEDS_LEVEL = "needs_level_";

  private static final Pattern MARK = Pattern.compile(NEEDS_LEVEL + "([0-9]{1,4}) ");

  /// Stores an LSN as its position.
  private abstract static class LsnAsNumber {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    LsnAsNumber(long position) {}

    @JsonValue
    abstract long position();
  }

  private DescriptorCodec() {}

  /// Makes Jackson introspect the table descriptor classes now, because the first use is slow.
  public static void warmUp() {
    var _ = JSON.writerFor(TableDescriptor.class);
    var _ = JSON.readerFor(TableDescriptor.class);
    var _ = parse(format(SchemaDescriptor.TEMPORARY));
  }

  /// Returns the form of an object for the processes of its own cluster.
  public static byte[] format(Descriptor descriptor) {
    return format(descriptor, Finalization.BEFORE);
  }

  /// Returns the stored form of an object, which a backup may take to another cluster.
  public static byte[] format(Descriptor descriptor, int clusterVersion) {
    try {
      String json = JSON.writerFor(Descriptor.class).writeValueAsString(descriptor);
      return (NEEDS_LEVEL + clusterVersion + " " + json).getBytes(StandardCharsets.UTF_8);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a descriptor that is no JSON", e);
    }
  }

  /// Returns the cluster version that a reader of a stored object must know; 0 for any.
  public static int neededVersion(byte[] stored) {
    Matcher mark = mark(stored);
    return mark.lookingAt() ? Integer.parseInt(mark.group(1)) : 0;
  }

  private static Matcher mark(byte[] stored) {
    return MARK.matcher(
        new String(stored, 0, Math.min(stored.length, 32), StandardCharsets.US_ASCII));
  }

  /// Reads an object that {@link #format} wrote.
  ///
  /// @throws SqlError XX001 if it is corrupt, 55000 if a later release wrote it
  public static Descriptor parse(byte[] stored) {
    Matcher mark = mark(stored);
    int from = mark.lookingAt() ? mark.end() : 0;
    if (from > 0 && Integer.parseInt(mark.group(1)) > Finalization.AFTER) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "a catalog object needs cluster version %s: install a newer release"
              .formatted(mark.group(1)));
    }
    return parse(stored, from, Descriptor.class);
  }

  public static <T> T parse(byte[] stored, int from, Class<T> kind) {
    try {
      return JSON.readValue(stored, from, stored.length - from, kind);
    } catch (IOException e) {
      throw new SqlError(
          SqlState.DATA_CORRUPTED, "an object of the catalog is damaged: " + e.getMessage());
    }
  }
}
