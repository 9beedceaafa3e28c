package io.halcyon.sql.catalog;

import org.jspecify.annotations.Nullable;

/// Whether a table wants consecutive values of its primary key to share a token, and why. It has an
/// effect only while {@linkplain TableDescriptor#hasKeyBlocks the key is one integer column}. The
/// names are stored.
public enum KeyBlocks {
  /// The table is temporary, or was created below cluster version 20.
  NONE,
  /// The table was declared with `DISTRIBUTE BY`, which hashes each value.
  DISTRIBUTED,
  DEFAULT,
  /// The table was created while `default_key_blocks` was off.
  DEFAULT_OFF,
  /// `key_blocks = on`.
  ON,
  /// `key_blocks = off`.
  OFF;

  /// The name of the table parameter.
  public static final String PARAMETER = "key_blocks";

  /// The name of the setting that gives its default.
  public static final String SETTING = "default_key_blocks";

  /// Returns whether a statement gave the parameter. Only then do dumps have it.
  public boolean declared() {
    return this == ON || this == OFF;
  }

  public boolean enabled() {
    return this == DEFAULT || this == ON;
  }

  /// Keeps `NONE` out of stored descriptors, which earlier releases must still read.
  static final class OmitNone {
    @Override
    public boolean equals(@Nullable Object other) {
      return NONE.equals(other);
    }

    @Override
    public int hashCode() {
      return NONE.hashCode();
    }
  }
}
