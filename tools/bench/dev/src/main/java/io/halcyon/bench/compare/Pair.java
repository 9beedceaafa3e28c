package io.halcyon.bench.compare;

import java.util.function.Function;

/// One value for each of the two builds.
record Pair<T>(T baseline, T candidate) {
  <R> Pair<R> map(Function<T, R> function) {
    return new Pair<>(function.apply(baseline), function.apply(candidate));
  }
}
