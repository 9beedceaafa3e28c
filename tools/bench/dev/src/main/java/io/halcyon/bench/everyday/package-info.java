/// Single statements as applications send them, timed and checked against PostgreSQL. Start with
/// {@link io.halcyon.bench.everyday.EverydayCommand}.
@NullMarked
package io.halcyon.bench.everyday;

import org.jspecify.annotations.NullMarked;
