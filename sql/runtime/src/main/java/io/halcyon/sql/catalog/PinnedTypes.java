package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.TokenList;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// The definitions of types on which the results of some functions depend, beyond their names and
/// fields. Immutable.
///
/// @param functions those that compute one stored result, with their callees
record PinnedTypes(CatalogSnapshot catalog, List<FunctionDescriptor> functions) {
  private static final Set<String> LISTING = Set.of("enum_range", "enum_first", "enum_last");

  /// Returns their labels, their checks and their casts to JSON, as far as they matter.
  ///
  /// @param passed the types that a caller may pass
  Set<Object> fingerprint(List<SqlType> passed) {
    boolean observed = Lists.any(functions, PinnedTypes::observes);
    List<CastDescriptor> toJson =
        Lists.filter(
            catalog.ofKind(CastDescriptor.class),
            each -> each.target() == Types.JSON.oid() || each.target() == Types.JSONB.oid());
    Set<Object> parts = new HashSet<>();
    if (!observed && toJson.isEmpty()) {
      return parts;
    }
    for (Descriptor type : reachable(passed)) {
      toJson.stream()
          .filter(each -> each.source() == type.id())
          .forEach(each -> parts.add(each.id()));
      if (observed && type instanceof EnumDescriptor labelled) {
        parts.add(List.of(type.id(), labelled.labels()));
      } else if (observed && type instanceof DomainDescriptor domain) {
        parts.add(
            List.of(type.id(), domain.notNull(), Lists.map(domain.checks(), CheckDescriptor::id)));
        List<FunctionDescriptor> called =
            catalog.routines().calledThrough(catalog.references().of(domain));
        for (FunctionDescriptor each : new PinnedFunctions(catalog).withCallees(called)) {
          parts.add(List.of(each.id(), each.strict(), each.settings(), each.body()));
        }
      }
    }
    return parts;
  }

  /// In any other function, a new label or check only turns an error into a value, or the reverse.
  private static boolean observes(FunctionDescriptor function) {
    TokenList tokens = Lexer.scanStored(function.body());
    return IntStream.range(1, tokens.count())
        .anyMatch(i ->
            LISTING.contains(tokens.text(i - 1))
                || (tokens.text(i - 1).equals("exception") && tokens.text(i).equals("when")));
  }

  /// Returns the users' types that the functions may handle, and those that they are made of.
  private Set<Descriptor> reachable(List<SqlType> passed) {
    Deque<SqlType> left = new ArrayDeque<>(passed);
    var types = new PinnedFunctions(catalog).typesAndCollations();
    for (FunctionDescriptor function : functions) {
      UnboundNames names = UnboundNames.of(function, catalog);
      for (Descriptor each : types) {
        if (each instanceof UserDefinedType type
            && (function.has(type) || names.hasType(type.name()))) {
          left.add(catalog.type(type.id()));
        }
      }
    }
    Set<Descriptor> found = new HashSet<>();
    for (SqlType whole = left.poll(); whole != null; whole = left.poll()) {
      for (SqlType member : whole.withMembers()) {
        Descriptor definer = catalog.definerOf(member.declaredOid());
        if (definer != null && found.add(definer) && definer instanceof DomainDescriptor domain) {
          left.add(catalog.type(domain.type()));
        }
      }
    }
    return found;
  }
}
