package io.halcyon.sql.storage;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What some part of a transaction was at each of its savepoints, by PostgreSQL's rules: a name
/// means the last savepoint that has it, and hides earlier ones until that is gone.
///
/// Not thread-safe.
///
/// @param <T> what is kept for a savepoint
public final class Savepoints<T> {
  private record Saved<T>(String name, T state) {}

  private final List<Saved<T>> stack = new ArrayList<>();

  /// Makes a savepoint.
  public void add(String name, T state) {
    stack.add(new Saved<>(name, state));
  }

  /// Returns what was kept for a savepoint, which stays; later ones are gone.
  ///
  /// @throws SqlError as {@link #require}
  public T backTo(String name) {
    stack.subList(indexOf(name) + 1, stack.size()).clear();
    return stack.getLast().state();
  }

  /// @throws SqlError 3B001 if there is no savepoint of a name
  public void require(String name) {
    var _ = indexOf(name);
  }

  private int indexOf(String name) {
    for (int at = stack.size() - 1; at >= 0; at--) {
      if (stack.get(at).name().equals(name)) {
        return at;
      }
    }
    throw new SqlError(
        SqlState.INVALID_SAVEPOINT, "savepoint \"%s\" does not exist".formatted(name));
  }

  /// Forgets a savepoint and all later ones.
  ///
  /// @throws SqlError as {@link #require}
  public void release(String name) {
    var _ = backTo(name);
    stack.removeLast();
  }

  /// Keeps something else for each; nothing changes if the function throws.
  public void replaceAll(UnaryOperator<T> change) {
    List<Saved<T>> changed =
        stack.stream()
            .map(saved -> new Saved<>(saved.name(), change.apply(saved.state())))
            .toList();
    stack.clear();
    stack.addAll(changed);
  }

  /// Returns what is kept for each.
  public Stream<T> states() {
    return stack.stream().map(Saved::state);
  }

  /// Returns the name of the last one; null if there is none.
  public @Nullable String innermost() {
    return stack.isEmpty() ? null : stack.getLast().name();
  }

  public int count() {
    return stack.size();
  }

  /// Forgets all.
  public void clear() {
    stack.clear();
  }
}
