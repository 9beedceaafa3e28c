package io.halcyon.router.activity;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The sqlcommenter tags of a statement: `/*key='value',key='value'*/` at its start or end, with
/// URL-encoded keys and values. Other comments have no tags. The comments are parsed only when the
/// tags are read. Immutable.
public final class QueryTags {
  static final QueryTags NONE = new QueryTags("", "");

  /// How many characters at each end of a statement are searched for comments.
  private static final int COMMENT_CHARS_MAX = 4_096;

  private static final int TAGS_MAX = 16;
  private static final int KEY_CHARS_MAX = 63;
  private static final int VALUE_CHARS_MAX = 256;
  private static final String TRACEPARENT = "traceparent";

  /// Possessive, so that matching needs neither backtracking nor stack.
  private static final Pattern TAG =
      Pattern.compile(
          "\\G\\s*+([^\\s=',]++)\\s*+=\\s*+'([^'\\\\]*+(?:\\\\.[^'\\\\]*+)*+)'\\s*+(?:,|\\z)");

  private static final Pattern GENERATED_KEYS =
      Pattern.compile("\nRETURNING (?:[\\p{L}\\d_*, ]++|\"[^\"]*+\")++");
  private static final Pattern COMMENT = Pattern.compile("/\\*(.*?)\\*/", Pattern.DOTALL);
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}]");

  private final String leading;
  private final String trailing;

  private QueryTags(String leading, String trailing) {
    this.leading = leading;
    this.trailing = trailing;
  }

  /// Looks only at the ends of the text, and allocates nothing if they have no comment.
  static QueryTags of(String sql) {
    int start = endOfLeading(sql);
    int limit = endWithoutGeneratedKeys(sql, start);
    int end = startOfTrailing(sql, start, limit);
    if (start == 0 && end == limit) {
      return NONE;
    }
    String leading = sql.substring(0, start);
    String trailing = sql.substring(end, limit);
    return leading.contains("='") || trailing.contains("='")
        ? new QueryTags(leading, trailing)
        : NONE;
  }

  /// Returns the position after the block comments that begin a text; 0 if there are none.
  private static int endOfLeading(String sql) {
    int limit = Math.min(sql.length(), COMMENT_CHARS_MAX);
    int end = 0;
    for (int at = 0; at < limit; ) {
      if (sql.charAt(at) <= ' ') {
        at++;
        continue;
      }
      int close =
          sql.startsWith("/*", at) && at + 2 < limit ? sql.indexOf("*/", at + 2, limit) : -1;
      if (close < 0) {
        break;
      }
      end = close + 2;
      at = end;
    }
    return end;
  }

  /// Returns where the application's text ends. To get generated keys, pgjdbc appends a clause.
  private static int endWithoutGeneratedKeys(String sql, int from) {
    int at = sql.indexOf("\nRETURNING ", Math.max(from, sql.length() - COMMENT_CHARS_MAX));
    return at >= 0 && GENERATED_KEYS.matcher(sql).region(at, sql.length()).matches()
        ? at
        : sql.length();
  }

  /// Returns the position of the block comments that precede `end`; `end` if there are none.
  private static int startOfTrailing(String sql, int from, int end) {
    int limit = Math.max(from, end - COMMENT_CHARS_MAX);
    int start = end;
    for (int at = start; at > limit; ) {
      char last = sql.charAt(at - 1);
      if (last <= ' ' || last == ';') {
        at--;
        continue;
      }
      int open = sql.startsWith("*/", at - 2) ? sql.lastIndexOf("/*", at - 4) : -1;
      // Anything between the comment that opens there and this end may be the statement's data.
      if (open < limit || sql.indexOf("*/", open + 2) != at - 2) {
        break;
      }
      start = open;
      at = open;
    }
    return start;
  }

  boolean isAbsent() {
    return leading.isEmpty() && trailing.isEmpty();
  }

  /// Returns the first tags, shortened and without control characters. The trace's parent does not
  /// count against their number.
  SortedMap<String, String> read() {
    if (isAbsent()) {
      return Collections.emptySortedMap();
    }
    SortedMap<String, String> tags = new TreeMap<>();
    for (String end : new String[] {leading, trailing}) {
      COMMENT.matcher(end).results().forEach(comment -> add(comment.group(1), tags));
    }
    return tags;
  }

  private static void add(String comment, Map<String, String> tags) {
    Matcher tag = TAG.matcher(comment);
    while (tag.find()) {
      String key = decoded(tag.group(1), KEY_CHARS_MAX);
      if (key.equals(TRACEPARENT)
          || tags.size() < TAGS_MAX + (tags.containsKey(TRACEPARENT) ? 1 : 0)) {
        tags.putIfAbsent(key, decoded(tag.group(2), VALUE_CHARS_MAX));
      }
    }
  }

  private static String decoded(String text, int charsMax) {
    String plain = text.replace("\\'", "'");
    try {
      return printable(URLDecoder.decode(plain, StandardCharsets.UTF_8), charsMax);
    } catch (IllegalArgumentException _) {
      return printable(plain, charsMax); // a percent sign that the client did not encode
    }
  }

  /// Shortens a client's text, and replaces control characters and half characters with `?`.
  static String printable(String text, int charsMax) {
    return UNPRINTABLE
        .matcher(text.substring(0, Math.min(text.length(), charsMax)))
        .replaceAll("?");
  }

  /// Returns the W3C header that the tags contain, unchecked; empty if there is none.
  String traceparent() {
    return isAbsent() ? "" : read().getOrDefault(TRACEPARENT, "");
  }

  /// Writes tags as sqlcommenter does, so that no value can pass for another tag.
  public static String format(Map<String, String> tags) {
    return tags.entrySet().stream()
        .map(tag -> encoded(tag.getKey()) + "='" + encoded(tag.getValue()) + "'")
        .collect(Collectors.joining(","));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
