package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The row-level security of a table (docs/internals/catalog-and-ddl.md#row-level-security).
///
/// @param enabled whether only the rows that policies allow are accessible
/// @param forced whether that also applies to the table's owner
/// @param policies sorted by name
public record RowSecurity(boolean enabled, boolean forced, List<Policy> policies) {
  public static final RowSecurity NONE = new RowSecurity(false, false, List.of());

  public RowSecurity {
    policies = policies.stream().sorted(Comparator.comparing(Policy::name)).toList();
  }

  /// Returns a policy by its name; null if there is none.
  public @Nullable Policy policy(String name) {
    return policies.stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
  }

  /// Returns a copy with `old` replaced by `now`; either may be null.
  public RowSecurity replacing(@Nullable Policy old, @Nullable Policy now) {
    Stream<Policy> others = policies.stream().filter(each -> !each.equals(old));
    return new RowSecurity(enabled, forced, Stream.concat(others, Stream.ofNullable(now)).toList());
  }

  public RowSecurity changing(UnaryOperator<Policy> change) {
    return new RowSecurity(enabled, forced, Lists.map(policies, change));
  }

  /// Keeps {@link #NONE} out of the stored descriptors, which earlier releases read.
  static final class OmitNone {
    @Override
    public boolean equals(@Nullable Object security) {
      return NONE.equals(security);
    }

    @Override
    public int hashCode() {
      return NONE.hashCode();
    }
  }
}
