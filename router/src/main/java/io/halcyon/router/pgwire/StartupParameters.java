package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.router.replication.ReplicationCommandParser;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.SettingValues;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/// The parameters of a client's startup message.
record StartupParameters(Map<String, String> values) {
  private static final int VERSION_3 = 3;
  private static final Set<String> NOT_SETTINGS =
      Set.of("user", "database", "options", "replication");
  private static final Pattern NO = Pattern.compile("(?i)0|off?|no?|f|fa|fal|fals|false");

  /// Reads the rest of the message, and reports unsupported protocol versions and options to the
  /// client.
  ///
  /// @throws SqlError if no session can be started with these parameters
  static StartupParameters read(Message message, int version, MessageWriter writer) {
    if (version >>> 16 != VERSION_3) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "unsupported frontend protocol %d.%d: server supports 3.0"
              .formatted(version >>> 16, version & 0xFFFF));
    }
    Map<String, String> values = new LinkedHashMap<>();
    int unknown = 0;
    StringBuilder names = new StringBuilder();
    for (String name = message.text(); !name.isEmpty(); name = message.text()) {
      String value = message.text();
      if (name.startsWith("_pq_.")) {
        unknown++;
        names.append(name).append('\0');
      } else {
        values.put(name, value);
      }
    }
    if ((version & 0xFFFF) > 0 || unknown > 0) {
      writer
          .begin('v')
          .int32(VERSION_3 << 16)
          .int32(unknown)
          .bytes(names.toString().getBytes(StandardCharsets.UTF_8))
          .end();
    }
    if (!values.containsKey("user")) {
      throw new SqlError(
          SqlState.INVALID_AUTHORIZATION, "no PostgreSQL user name specified in startup packet");
    }
    return new StartupParameters(values);
  }

  String user() {
    return values.getOrDefault("user", "");
  }

  String database() {
    return values.getOrDefault("database", user());
  }

  /// Returns whether the client asks for a connection of logical replication.
  ///
  /// @throws SqlError if it asks for physical replication
  boolean replicates() {
    String kind = values.getOrDefault("replication", "off");
    if (!kind.equals("database") && !NO.matcher(kind).matches()) {
      throw ReplicationCommandParser.physical();
    }
    return kind.equals("database");
  }

  /// Returns the session's initial settings. As in PostgreSQL, those in `options` are applied
  /// first, so that a named parameter takes precedence.
  Map<String, String> settings() {
    Map<String, String> wanted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    BiConsumer<String, String> set =
        (name, value) ->
            wanted.merge(name, value, (first, next) -> SettingValues.setTwice(name, first, next));
    options(values.getOrDefault("options", ""), set);
    values.forEach((name, value) -> {
      if (!NOT_SETTINGS.contains(name)) {
        set.accept(name, value);
      }
    });
    return wanted;
  }

  /// Parses `-c name=value` and `--name=value`.
  private static void options(String text, BiConsumer<String, String> set) {
    String[] words = text.strip().split("(?<!\\\\)\\s+");
    for (int i = 0; i < words.length; i++) {
      String word = words[i];
      if (word.equals("-c") && i + 1 < words.length) {
        word = words[++i];
      } else if (word.startsWith("-c")) {
        word = word.substring(2);
      } else if (word.startsWith("--")) {
        word = word.substring(2);
      }
      int equals = word.indexOf('=');
      if (equals > 0) {
        String value = word.substring(equals + 1).replaceAll("\\\\(.)", "$1");
        set.accept(word.substring(0, equals).replace('-', '_'), value);
      }
    }
  }
}
