package io.halcyon.core.runtime;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// Loop-based replacements for stream operations on short lists in the request hot path, where
/// setting up a stream costs more than processing the elements. Use streams elsewhere. Stateless.
public final class Lists {
  private Lists() {}

  /// Applies a function to each element and returns the results in an immutable list.
  public static <T, R> List<R> map(List<T> list, Function<? super T, ? extends R> function) {
    if (list.size() <= 1) {
      return list.isEmpty() ? List.of() : List.of(function.apply(list.get(0)));
    }
    if (list.size() == 2) {
      return List.of(function.apply(list.get(0)), function.apply(list.get(1)));
    }
    List<R> mapped = new ArrayList<>(list.size());
    for (T element : list) {
      mapped.add(function.apply(element));
    }
    return List.copyOf(mapped);
  }

  /// Returns the elements that match a predicate, in an immutable list.
  public static <T> List<T> filter(Collection<T> elements, Predicate<? super T> kind) {
    List<T> kept = new ArrayList<>();
    for (T element : elements) {
      if (kind.test(element)) {
        kept.add(element);
      }
    }
    return List.copyOf(kept);
  }

  /// Returns whether any element matches a predicate.
  public static <T> boolean any(Collection<T> elements, Predicate<? super T> kind) {
    for (T element : elements) {
      if (kind.test(element)) {
        return true;
      }
    }
    return false;
  }
}
