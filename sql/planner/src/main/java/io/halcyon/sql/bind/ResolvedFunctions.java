package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The functions that the calls and operators of one SQL text resolve to, by position. Calls inside
/// the views that it reads are excluded.
public final class ResolvedFunctions {
  private final Map<Integer, List<Function>> byOffset = new HashMap<>();

  private ResolvedFunctions() {}

  public static ResolvedFunctions of(Query query, Catalog catalog, SessionContext session) {
    BindContext context = new BindContext(catalog, session, List.of(), true);
    return of(context, () -> new QueryBinder(context).query(query, null));
  }

  static ResolvedFunctions of(BindContext context, Supplier<?> binding) {
    ResolvedFunctions found = new ResolvedFunctions();
    context.resolutions = found;
    context.systemColumns = new SystemColumns(true);
    try {
      var _ = binding.get();
    } catch (SqlError unresolvable) {
      // For example, the text names a relation outside the reader's search path. It must still be
      // displayed, or nothing could be dumped, so return what has been resolved so far.
      return found;
    }
    return found;
  }

  void add(Function function, Position at) {
    byOffset.computeIfAbsent(at.offset(), _ -> new ArrayList<>()).add(function);
  }

  /// Returns the extension that provides all functions called at a position, or null.
  public @Nullable Extension extensionAt(Position at) {
    // The pattern conversions of ESCAPE and SIMILAR TO are recorded at the position of their
    // operator.
    List<Function> own = Lists.filter(at(at), each -> !each.name().endsWith("_escape"));
    return own.isEmpty() || Lists.any(own, each -> Extension.of(each) == null)
        ? null
        : Extension.of(own.getFirst());
  }

  /// Returns the functions called at a position. Those of a row comparison begin with one for each
  /// field.
  public List<Function> at(Position at) {
    return byOffset.getOrDefault(at.offset(), List.of());
  }

  /// Returns whether any function of an extension is called.
  public boolean uses(Extension extension) {
    return byOffset.values().stream()
        .flatMap(List::stream)
        .anyMatch(each -> Extension.of(each) == extension);
  }
}
