package io.halcyon.sql.function;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves the common type of the values in `CASE`, `UNION`, `VALUES` and the like, by the steps
/// of section 10.5 of PostgreSQL's manual.
public final class CommonType {
  private CommonType() {}

  /// The result for a list of types.
  ///
  /// @param type null if the types are of different categories
  /// @param conflicting the index of the first conflicting type; -1 if there is none
  /// @param before the candidate type before the conflict; meaningful only if there is one
  public record Choice(@Nullable SqlType type, int conflicting, SqlType before) {}

  /// Returns the common type to which all can be converted implicitly, or null.
  public static @Nullable SqlType of(List<SqlType> types) {
    @Nullable SqlType common = choose(types).type();
    if (common == null) {
      return null;
    }
    for (SqlType type : types) {
      if (!Coercibility.possible(type, common, Cast.Context.IMPLICIT)) {
        return null;
      }
    }
    return common;
  }

  /// Chooses the type, without checking that all inputs can be coerced to it.
  public static Choice choose(List<SqlType> given) {
    return choose(given, UserCasts.NONE);
  }

  /// Like the other `choose`, with user-defined casts.
  public static Choice choose(List<SqlType> given, UserCasts own) {
    boolean declaredAlike =
        given.stream().mapToInt(SqlType::declaredOid).distinct().limit(2).count() == 1;
    // The result is a domain only if all inputs are of that domain.
    List<SqlType> types =
        declaredAlike ? given : given.stream().map(type -> type.declaredAs(null)).toList();
    SqlType chosen = types.getFirst();
    boolean alike = !chosen.equals(Types.UNKNOWN) && types.stream().allMatch(chosen::equals);
    if (alike) {
      return new Choice(withSharedFields(chosen, types), -1, chosen);
    }
    for (int i = 1; i < types.size(); i++) {
      SqlType next = types.get(i);
      if (next.equals(Types.UNKNOWN) || next.equals(chosen)) {
        continue;
      }
      if (chosen.equals(Types.UNKNOWN)) {
        chosen = next;
      } else if ((chosen.isComposite() && next.isLabelledRecord())
          || (next.isComposite() && chosen.isLabelledRecord())) {
        // The row of a temporary table, or in a variable, may be a record, unlike in PostgreSQL.
        chosen = chosen.isComposite() ? chosen : next;
      } else if (chosen.category() != next.category()) {
        return new Choice(null, i, chosen);
      } else if (!chosen.preferred()
          && Coercibility.possible(chosen, next, Cast.Context.IMPLICIT, own)
          && !Coercibility.possible(next, chosen, Cast.Context.IMPLICIT, own)) {
        chosen = next;
      }
    }
    SqlType type = chosen.equals(Types.UNKNOWN) ? Types.TEXT : withSharedFields(chosen, types);
    return new Choice(type, -1, type);
  }

  /// Returns `record` or `record[]` without field information, unless all inputs agree on the
  /// fields.
  private static SqlType withSharedFields(SqlType chosen, List<SqlType> types) {
    SqlType row = chosen.isArray() ? Types.elementOf(chosen) : chosen;
    boolean disputed =
        row.equals(Types.RECORD)
            && Lists.any(
                types,
                type ->
                    type.equals(chosen)
                        && !row.hasFieldsOf(type.isArray() ? Types.elementOf(type) : type));
    return disputed ? Types.byOid(chosen.oid()) : chosen;
  }
}
