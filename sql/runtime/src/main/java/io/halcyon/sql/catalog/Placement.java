package io.halcyon.sql.catalog;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The placement that was chosen for a table. Where its rows are now is its {@link
/// TableDescriptor#location}.
///
/// @param declared whether a statement gave the parameter. Only then do dumps have it, because
///   PostgreSQL would refuse it
public record Placement(Mode mode, boolean declared) {
  /// The name of the table parameter.
  public static final String PARAMETER = "placement";

  /// The setting that gives the mode of a new table without the parameter.
  public static final String SETTING = "default_table_placement";

  public static final Placement DEFAULT = new Placement(Mode.AUTO, false);

  /// The values of the parameter and the setting.
  public enum Mode {
    /// A colocated table spreads by itself; a spread one stays so.
    AUTO,
    COLOCATED,
    SPREAD;

    /// @param word a valid value, in any case
    public static Mode of(String word) {
      return valueOf(word.toUpperCase(Locale.ROOT));
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Tells Jackson to omit the default, which earlier cluster versions do not know.
  static final class OmitDefault {
    @Override
    public boolean equals(@Nullable Object placement) {
      return DEFAULT.equals(placement);
    }

    @Override
    public int hashCode() {
      return DEFAULT.hashCode();
    }
  }
}
