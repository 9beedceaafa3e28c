package io.halcyon.raftstorage.entry;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The effect that writes the keys of a staged file, none of which has a current version.
///
/// @param timestamp of every version in the file
/// @param first the file's least key
/// @param last the file's greatest key
public record Ingestion(SstFile file, long timestamp, byte[] first, byte[] last) {
  private static final int KIND_OFFSET = EntryWriter.HEADER;

  /// Returns the file that an encoded entry ingests, or null. Takes constant time, because an
  /// ingestion is always the first effect.
  public static @Nullable SstFile fileOf(ByteBuffer encoded) {
    int effect = encoded.position() + KIND_OFFSET;
    if (effect >= encoded.limit() || encoded.get(effect) != EffectKind.INGEST.code()) {
      return null;
    }
    int value = effect + EntryWriter.INGEST_HEADER + encoded.getChar(effect + 1);
    return SstFile.decode(encoded.duplicate().position(value));
  }

  /// Returns an entry's ingestion, or null. Leaves the entry rewound.
  public static @Nullable Ingestion of(EntryReader entry) {
    entry.rewind();
    Ingestion found = entry.next() && entry.kind() == EffectKind.INGEST ? at(entry) : null;
    entry.rewind();
    return found;
  }

  /// Decodes the current effect, which must be an ingestion.
  public static Ingestion at(EntryReader effect) {
    ByteBuffer value = ByteBuffer.wrap(effect.buffer(), effect.valueOffset(), effect.valueLength());
    SstFile file = SstFile.decode(value);
    byte[] last = new byte[value.remaining()];
    value.get(last);
    return new Ingestion(file, effect.timestamp(), effect.key(), last);
  }
}
