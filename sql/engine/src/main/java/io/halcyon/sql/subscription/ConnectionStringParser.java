package io.halcyon.sql.subscription;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits the two forms of libpq's connection strings into keys and values (PostgreSQL's manual,
/// "Connection Strings"). Errors quote nothing, because any word may be part of a wrongly quoted
/// password. An instance reads one string.
final class ConnectionStringParser {
  private static final Pattern URI =
      Pattern.compile(
          "(?s)postgres(?:ql)?://(?:(?<user>[^:@/]*)(?::(?<password>[^@/]*))?@)?"
              + "(?<hosts>[^/?]*)(?:/(?<dbname>[^?]*))?(?:\\?(?<query>.*))?");
  private static final Pattern HOST =
      Pattern.compile("(?s)(?:\\[(?<address>[^\\]]+)\\]|(?<name>[^:\\[]*))(?::(?<port>.*))?");

  private final String text;
  private final Map<String, String> values = new LinkedHashMap<>();
  private int at;

  private ConnectionStringParser(String text) {
    this.text = text;
  }

  /// Returns the values in the order of their keys. The last value of a key counts.
  static Map<String, String> parse(String text) {
    ConnectionStringParser parser = new ConnectionStringParser(text);
    Matcher uri = URI.matcher(text);
    if (uri.matches()) {
      parser.uri(uri);
    } else {
      parser.pairs();
    }
    return parser.values;
  }

  static SqlError invalid(String why) {
    return new SqlError(SqlState.SYNTAX_ERROR, "invalid connection string syntax: " + why);
  }

  private void pairs() {
    while (skipSpaces()) {
      int start = at;
      while (at < text.length() && text.charAt(at) != '=' && !atSpace()) {
        at++;
      }
      String key = text.substring(start, at);
      if (!skipSpaces() || text.charAt(at++) != '=') {
        throw invalid("missing \"=\" after the word at character " + (start + 1));
      }
      values.put(key, skipSpaces() ? value() : "");
    }
  }

  private boolean atSpace() {
    return Character.isWhitespace(text.charAt(at));
  }

  /// Returns whether text remains.
  private boolean skipSpaces() {
    while (at < text.length() && atSpace()) {
      at++;
    }
    return at < text.length();
  }

  private String value() {
    boolean quoted = text.charAt(at) == '\'';
    at += quoted ? 1 : 0;
    StringBuilder value = new StringBuilder();
    while (at < text.length() && (quoted ? text.charAt(at) != '\'' : !atSpace())) {
      at += text.charAt(at) == '\\' ? 1 : 0;
      if (at < text.length()) {
        value.append(text.charAt(at++));
      }
    }
    if (quoted && at++ >= text.length()) {
      throw invalid("unterminated quoted string in connection info string");
    }
    return value.toString();
  }

  private void uri(Matcher uri) {
    List<String> hosts = new ArrayList<>();
    List<String> ports = new ArrayList<>();
    for (String each : uri.group("hosts").split(",", -1)) {
      Matcher host = HOST.matcher(each);
      if (!host.matches()) {
        throw invalid("invalid IPv6 address in URI");
      }
      hosts.add(Objects.requireNonNullElse(host.group("address"), host.group("name")));
      ports.add(Objects.requireNonNullElse(host.group("port"), ""));
    }
    putDecoded("host", String.join(",", hosts));
    putDecoded("port", String.join(",", ports));
    for (String key : List.of("dbname", "user", "password")) {
      putDecoded(key, Objects.requireNonNullElse(uri.group(key), ""));
    }
    String query = Objects.requireNonNullElse(uri.group("query"), "");
    for (String parameter : query.isEmpty() ? new String[0] : query.split("&")) {
      String[] pair = parameter.split("=", -1);
      if (pair.length != 2) {
        throw invalid("a parameter of the URI needs exactly one \"=\"");
      }
      boolean jdbcStyle = parameter.equals("ssl=true");
      values.put(
          jdbcStyle ? "sslmode" : decoded(pair[0]), jdbcStyle ? "require" : decoded(pair[1]));
    }
  }

  private void putDecoded(String key, String encoded) {
    if (!encoded.isEmpty()) {
      values.put(key, decoded(encoded));
    }
  }

  private static String decoded(String encoded) {
    if (encoded.contains("%00")) {
      throw invalid("forbidden value %00 in URI");
    }
    try {
      // Only a form's encoding has + for a space.
      return URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw invalid("invalid percent-encoding in URI");
    }
  }
}
