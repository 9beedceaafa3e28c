package io.halcyon.sql.storage;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A stack of savepoints, each with the saved state of some part of a transaction. As in
/// PostgreSQL, a name refers to the latest savepoint with that name, which hides earlier ones until
/// it is removed.
///
/// Not thread-safe.
///
/// @param <T> the state saved for a savepoint
public final class Savepoints<T> {
  private record Saved<T>(String name, T state) {}

  private final List<Saved<T>> stack = new ArrayList<>();

  /// Creates a savepoint.
  public void add(String name, T state) {
    stack.add(new Saved<>(name, state));
  }

  /// Removes all savepoints after the named one, and returns its state.
  ///
  /// @throws SqlError as {@link #require}
  public T backTo(String name) {
    stack.subList(indexOf(name) + 1, stack.size()).clear();
    return stack.getLast().state();
  }

  /// @throws SqlError 3B001 if there is no savepoint with the name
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

  /// Removes a savepoint and all later ones.
  ///
  /// @throws SqlError as {@link #require}
  public void release(String name) {
    var _ = backTo(name);
    stack.removeLast();
  }

  /// Replaces the state of each savepoint. Nothing changes if the function throws.
  public void replaceAll(UnaryOperator<T> change) {
    List<Saved<T>> changed =
        stack.stream()
            .map(saved -> new Saved<>(saved.name(), change.apply(saved.state())))
            .toList();
    stack.clear();
    stack.addAll(changed);
  }

  /// Returns the state of each savepoint.
  public Stream<T> states() {
    return stack.stream().map(Saved::state);
  }

  /// Returns the name of the latest savepoint; null if there is none.
  public @Nullable String innermost() {
    return stack.isEmpty() ? null : stack.getLast().name();
  }

  public int count() {
    return stack.size();
  }

  /// Removes all savepoints.
  public void clear() {
    stack.clear();
  }
}
