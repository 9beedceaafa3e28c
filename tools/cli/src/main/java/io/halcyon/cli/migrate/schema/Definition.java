package io.halcyon.cli.migrate.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;

/// One entry of a side's catalog, without OIDs, so that both sides can be compared.
///
/// @param label as for `--exclude`
/// @param parent the name of the entry without which it cannot exist; empty for none
public record Definition(String kind, String label, String parent, String text) {
  static final String ROLE = "role";
  static final String MEMBERSHIP = "membership of";
  static final String PASSWORD = "password of";
  static final String SETTING = "setting";
  static final String SERVER_DEFAULT = "server default";
  static final String INDEX = "index";
  static final String DISABLED_TRIGGERS = "disabled constraint triggers of";
  static final String COLUMN_ORDER = "column order of";
  public static final String QUERY = "query of";

  /// Returns the name for messages and `--accept-difference`.
  public String name() {
    return kind + " " + label;
  }

  String digest() {
    return Hashing.sha256().hashString(text, UTF_8).toString().substring(0, 32);
  }
}
