package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.scalar.Spaces;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Navigates and modifies `jsonb` by a `text[]` path, as `#>` and `jsonb_set` do.
final class JsonPaths {
  private static final Pattern INTEGER = Pattern.compile("[+-]?\\d+");

  private JsonPaths() {}

  /// The change to apply at the end of a path.
  enum Change {
    /// Replaces an existing value only.
    REPLACE,
    /// Replaces the value, or creates it if it is missing.
    SET,
    INSERT_BEFORE,
    INSERT_AFTER,
    DELETE
  }

  /// Parses a path step as an array index; null if it is not an integer.
  static @Nullable Integer index(String step) {
    String digits = Spaces.trim(step);
    try {
      return INTEGER.matcher(digits).matches() ? Integer.valueOf(digits) : null;
    } catch (NumberFormatException tooLarge) {
      return null;
    }
  }

  static @Nullable Json get(Json json, SqlArray path) {
    @Nullable Json at = json;
    for (@Nullable Object step : path.elements()) {
      if (!(step instanceof String name) || at == null) {
        return null;
      }
      at =
          switch (at) {
            case Json.Members(var members) -> members.get(name);
            case Json.Array(var elements) -> {
              @Nullable Integer index = index(name);
              yield index == null ? null : Json.at(elements, index);
            }
            default -> null;
          };
    }
    return at;
  }

  /// Returns a document with a change at the end of a path.
  static Json change(Json json, SqlArray path, Change change, Json value) {
    // Each function puts a changed part back into the container that the path has passed.
    Deque<UnaryOperator<Json>> containers = new ArrayDeque<>();
    Json part = json;
    for (int level = 0; level < path.size(); level++) {
      if (!(path.elements()[level] instanceof String step)) {
        throw new SqlError(
            SqlState.NULL_VALUE_NOT_ALLOWED,
            "path element at position " + (level + 1) + " is null");
      }
      boolean last = level == path.size() - 1;
      @Nullable Json next = null;
      if (part instanceof Json.Members(var members)) {
        next = members.get(step);
        containers.push(
            changed -> inObject(members, step, last ? change : Change.REPLACE, changed));
      } else if (part instanceof Json.Array(var elements)
          && !(elements.isEmpty() && (change == Change.DELETE || change == Change.REPLACE))) {
        int index = requireIndex(step, level);
        next = Json.at(elements, index);
        containers.push(
            changed -> inArray(elements, index, last ? change : Change.REPLACE, changed));
      } else {
        return json;
      }
      if (next == null && !last) {
        return json;
      }
      part = last ? value : Objects.requireNonNull(next);
    }
    for (UnaryOperator<Json> container : containers) {
      part = container.apply(part);
    }
    return part;
  }

  private static int requireIndex(String step, int level) {
    @Nullable Integer index = index(step);
    if (index == null) {
      throw new SqlError(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "path element at position %d is not an integer: \"%s\"".formatted(level + 1, step));
    }
    return index;
  }

  private static Json inObject(
      SortedMap<String, Json> members, String key, Change change, Json value) {
    SortedMap<String, Json> copy = new TreeMap<>(Json.KEY_ORDER);
    copy.putAll(members);
    @Nullable Json old = members.get(key);
    boolean inserts = change == Change.INSERT_BEFORE || change == Change.INSERT_AFTER;
    if (old != null) {
      if (inserts) {
        throw Failures.invalidParameter("cannot replace existing key")
            .withHint("Try using the function jsonb_set to replace key value.");
      }
      if (change == Change.DELETE) {
        copy.remove(key);
      } else {
        copy.put(key, value);
      }
    } else if (change == Change.SET || inserts) {
      copy.put(key, value);
    }
    return new Json.Members(copy);
  }

  private static Json inArray(List<Json> elements, int index, Change change, Json value) {
    List<Json> copy = new ArrayList<>(elements);
    int position = index < 0 ? elements.size() + index : index;
    boolean inside = position >= 0 && position < elements.size();
    if (inside) {
      switch (change) {
        case REPLACE, SET -> copy.set(position, value);
        case INSERT_BEFORE -> copy.add(position, value);
        case INSERT_AFTER -> copy.add(position + 1, value);
        case DELETE -> copy.remove(position);
      }
    } else if (change != Change.REPLACE && change != Change.DELETE) {
      copy.add(position < 0 ? 0 : copy.size(), value);
    }
    return new Json.Array(copy);
  }
}
