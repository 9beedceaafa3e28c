package io.halcyon.sql.bound;

import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The predicate that one `ltree` is an ancestor of another, in the forms that indexes and joins
/// can search for.
///
/// @param ancestor a path, or an array of which any path may be the ancestor
public record Ancestry(BoundExpression ancestor, BoundExpression descendant) {
  /// The function of `<@`.
  public static final Function IS_DESCENDANT = ofPaths("ltree_risparent");

  private static final Function EQUALS = ofPaths("ltree_eq");
  private static final Function HEAD = internal("ltree_head", Types.LTREE, Types.INT4);
  private static final Function ANCESTORS = internal("ltree_ancestors", Types.LTREE, Types.INT4);
  private static final Function ALL_ANCESTORS =
      internal("ltree_all_ancestors", Types.LTREE, Types.INT4);
  private static final Function PREFIX = internal("lquery_prefix", Types.LQUERY);

  /// A join hashes this many characters of a path, which bounds the size of its ancestors.
  private static final int HASHED_CHARS_MAX = 512;

  private static Function ofPaths(String name) {
    return Objects.requireNonNull(Functions.exact(name, List.of(Types.LTREE, Types.LTREE)));
  }

  private static Function internal(String name, SqlType... arguments) {
    return Function.internal(name, name, true, Function.Volatility.IMMUTABLE, List.of(arguments));
  }

  /// Returns the equivalent of a predicate; null if it has none.
  public static @Nullable Ancestry of(BoundExpression predicate) {
    return switch (predicate) {
      case Call call when call.function().implementation().equals("ltree_isparent") ->
          new Ancestry(call.arguments().getFirst(), call.arguments().getLast());
      case Call call when call.function().id() == IS_DESCENDANT.id() ->
          new Ancestry(call.arguments().getLast(), call.arguments().getFirst());
      case QuantifiedArray any when !any.all() && any.function().id() == IS_DESCENDANT.id() ->
          new Ancestry(any.array(), any.left());
      default -> null;
    };
  }

  /// Returns what a pattern match or a test against an array implies; null for other predicates.
  public static @Nullable Ancestry impliedBy(BoundExpression predicate) {
    if (!(predicate instanceof Call call) || call.arguments().size() != 2) {
      return null;
    }
    BoundExpression left = call.arguments().getFirst();
    BoundExpression right = call.arguments().getLast();
    return switch (call.function().implementation()) {
      case "ltq_regex" -> new Ancestry(apply(PREFIX, Types.LTREE, right), left);
      case "ltq_regex_commuted" -> new Ancestry(apply(PREFIX, Types.LTREE, left), right);
      case "_ltree_isparent" -> new Ancestry(left, right);
      case "_ltree_isparent_commuted" -> new Ancestry(right, left);
      default -> null;
    };
  }

  /// Returns the path from which an operand of {@link #asJoinKeys} is computed; null for other
  /// expressions.
  public static @Nullable BoundExpression pathOf(BoundExpression key) {
    return key instanceof Call call
            && (call.function().equals(ANCESTORS) || call.function().equals(HEAD))
        ? call.arguments().getFirst()
        : null;
  }

  /// Returns the array of all ancestors of a path. It raises a data error if the path is long.
  public static BoundExpression allAncestors(BoundExpression path) {
    return apply(
        ALL_ANCESTORS, Types.byOid(Types.LTREE.arrayOid()), path, chars(path, HASHED_CHARS_MAX));
  }

  private static BoundExpression chars(BoundExpression path, int count) {
    return new BoundExpression.Constant(path.at(), Types.INT4, -1, count);
  }

  private static Call apply(Function function, SqlType result, BoundExpression... arguments) {
    return new Call(arguments[0].at(), function, result, -1, List.of(arguments), false);
  }

  public boolean ofSeveral() {
    return ancestor.type().isArray();
  }

  /// Returns `descendant <@ ancestor`, with `ANY` for an array.
  public BoundExpression asPredicate() {
    return ofSeveral()
        ? new QuantifiedArray(ancestor.at(), IS_DESCENDANT, false, descendant, ancestor)
        : apply(IS_DESCENDANT, Types.BOOL, descendant, ancestor);
  }

  /// Returns `ancestor = ANY (the ancestors of descendant)`, for a single ancestor that is known to
  /// have at most `charsMax` characters.
  public BoundExpression asMembership(int charsMax) {
    BoundExpression all =
        apply(
            ANCESTORS,
            Types.byOid(Types.LTREE.arrayOid()),
            descendant,
            chars(descendant, charsMax));
    return new QuantifiedArray(ancestor.at(), EQUALS, false, ancestor, all);
  }

  /// Returns a membership that this predicate implies for an ancestor of any length.
  public BoundExpression asJoinKeys() {
    BoundExpression head = apply(HEAD, Types.LTREE, ancestor, chars(ancestor, HASHED_CHARS_MAX));
    return new Ancestry(head, descendant).asMembership(HASHED_CHARS_MAX);
  }
}
