package io.halcyon.sql.text.scalar;

import io.halcyon.sql.value.Json;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Reads stored `jsonb` on demand. An object or array keeps its text, and is parsed as a whole when
/// its contents are first enumerated. A member is found by scanning the text, which relies on the
/// form that {@link JsonText#write} gives it: distinct keys, one spelling of each string, and one
/// space after each colon and comma. Stateless; the values are thread-safe.
final class StoredJson {
  /// After this many scans of the same characters, an object is parsed instead. Many lookups in a
  /// wide or deep document would otherwise take quadratic time.
  private static final int SCANS_MAX = 16;

  private StoredJson() {}

  static Json read(String text) {
    return part(text, 0, text.length(), 0);
  }

  /// @param scans how often these characters have been scanned
  private static Json part(String text, int from, int to, int scans) {
    char first = from < to ? text.charAt(from) : ' ';
    if (first == '"' && to - from > 1 && text.indexOf('\\', from, to) < 0) {
      return new Json.Text(text.substring(from + 1, to - 1));
    }
    String part = text.substring(from, to);
    return switch (first) {
      case '{' -> new Json.Members(new Members(part, scans));
      case '[' -> new Json.Array(new Elements(part));
      case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' ->
          new Json.Numeral(NumericText.read(part));
      default -> parsed(part);
    };
  }

  private static Json parsed(String text) {
    return JsonText.value(text, JsonParser.parseStored(text));
  }

  /// Returns the position after the string that begins at `from`.
  private static int stringEnd(String text, int from) {
    int at = from + 1;
    while (at < text.length()) {
      char c = text.charAt(at);
      if (c == '"') {
        return at + 1;
      }
      at += c == '\\' ? 2 : 1;
    }
    return text.length();
  }

  /// Returns the position of the comma or bracket after the value that begins at `from`.
  private static int valueEnd(String text, int from) {
    int depth = 0;
    int at = from;
    while (at < text.length()) {
      char c = text.charAt(at);
      if (c == '{' || c == '[') {
        depth++;
      } else if ((c == '}' || c == ']') ? depth-- == 0 : (c == ',' && depth == 0)) {
        return at;
      }
      at = c == '"' ? stringEnd(text, at) : at + 1;
    }
    return at;
  }

  /// Each key precedes a colon, and each value but the outermost a comma or a bracket.
  private static int countParts(String text) {
    int parts = 1;
    int at = 0;
    while (at < text.length()) {
      char c = text.charAt(at);
      parts += c == ':' || c == ',' || c == '}' || c == ']' ? 1 : 0;
      at = c == '"' ? stringEnd(text, at) : at + 1;
    }
    return parts;
  }

  private static boolean needsEscapes(String key) {
    for (int i = 0; i < key.length(); i++) {
      if (JsonText.isEscaped(key.charAt(i))) {
        return true;
      }
    }
    return false;
  }

  @SuppressWarnings("JdkObsolete") // the interface that `Json.Members` has
  private static final class Members extends AbstractMap<String, Json>
      implements SortedMap<String, Json>, Json.Stored {
    private final String text;
    private volatile @Nullable SortedMap<String, Json> members;
    // Neither is synchronized: a lost update only costs another scan.
    private int scans;
    private int parts;

    Members(String text, int scans) {
      this.text = text;
      this.scans = scans;
    }

    @Override
    public String text() {
      return text;
    }

    @Override
    public int parts() {
      if (parts == 0) {
        parts = countParts(text);
      }
      return parts;
    }

    private SortedMap<String, Json> all() {
      SortedMap<String, Json> all = members;
      if (all == null) {
        all = ((Json.Members) parsed(text)).members();
        members = all;
      }
      return all;
    }

    @Override
    public @Nullable Json get(@Nullable Object key) {
      if (!(key instanceof String name)) {
        return null;
      }
      if (members != null || scans >= SCANS_MAX || needsEscapes(name)) {
        return all().get(name);
      }
      scans++;
      int at = 1;
      while (text.startsWith("\"", at)) {
        int keyEnd = stringEnd(text, at);
        if (!text.startsWith(": ", keyEnd)) {
          break;
        }
        int end = valueEnd(text, keyEnd + 2);
        if (keyEnd - at - 2 == name.length() && text.startsWith(name, at + 1)) {
          return part(text, keyEnd + 2, end, scans);
        }
        if (end == text.length() - 1) {
          return null;
        }
        at = end + 2;
      }
      // The object is empty, or the parser reports its damage.
      return all().get(name);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
      return get(key) != null;
    }

    @Override
    public Set<Map.Entry<String, Json>> entrySet() {
      return all().entrySet();
    }

    @Override
    public Set<String> keySet() {
      return all().keySet();
    }

    @Override
    public Collection<Json> values() {
      return all().values();
    }

    @Override
    public Comparator<String> comparator() {
      return Json.KEY_ORDER;
    }

    @Override
    public SortedMap<String, Json> subMap(String from, String to) {
      return all().subMap(from, to);
    }

    @Override
    public SortedMap<String, Json> headMap(String to) {
      return all().headMap(to);
    }

    @Override
    public SortedMap<String, Json> tailMap(String from) {
      return all().tailMap(from);
    }

    @Override
    public SortedMap<String, Json> reversed() {
      return all().reversed();
    }

    @Override
    public String firstKey() {
      return all().firstKey();
    }

    @Override
    public String lastKey() {
      return all().lastKey();
    }
  }

  private static final class Elements extends AbstractList<Json>
      implements RandomAccess, Json.Stored {
    private final String text;
    private volatile @Nullable List<Json> elements;
    // Not synchronized: a lost update only costs another scan.
    private int parts;

    Elements(String text) {
      this.text = text;
    }

    @Override
    public String text() {
      return text;
    }

    @Override
    public int parts() {
      if (parts == 0) {
        parts = countParts(text);
      }
      return parts;
    }

    private List<Json> all() {
      List<Json> all = elements;
      if (all == null) {
        all = ((Json.Array) parsed(text)).elements();
        elements = all;
      }
      return all;
    }

    @Override
    public Json get(int index) {
      return all().get(index);
    }

    @Override
    public int size() {
      return all().size();
    }
  }
}
