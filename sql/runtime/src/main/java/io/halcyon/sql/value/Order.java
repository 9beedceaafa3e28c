package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Comparator;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The sort order of a type's values, as used by `<`, `ORDER BY`, `min` and equality. Strings are
/// compared by the type's collation. `NaN` is above all numbers.
public final class Order {
  private static final int ACL_ITEM_OID = 1033;

  private Order() {}

  /// Returns whether values of a type can be compared.
  public static boolean exists(SqlType type) {
    return type.isContainer()
        ? type.withMembers().stream().allMatch(each -> find(each) != null)
        : find(type) != null;
  }

  /// Returns the comparator of an orderable type, for non-null values.
  public static Comparator<Object> of(SqlType type) {
    return required(type, false);
  }

  private static @Nullable Comparator<Object> find(SqlType type) {
    if (type.isArray()) {
      SqlType element = Types.elementOf(type);
      if (element.hasLinguisticOrder()) {
        Comparator<Object> order = of(element);
        return (left, right) -> arrays((SqlArray) left, (SqlArray) right, order);
      }
      return find(element) != null
          ? (left, right) -> arrays((SqlArray) left, (SqlArray) right)
          : null;
    }
    return switch (type.physicalType()) {
      case BOOLEAN -> (left, right) -> Boolean.compare((Boolean) left, (Boolean) right);
      case INT -> (left, right) -> Integer.compare((Integer) left, (Integer) right);
      case LONG -> (left, right) -> Long.compare((Long) left, (Long) right);
      case DOUBLE -> (left, right) -> doubles((Double) left, (Double) right);
      case OBJECT -> objects(type);
    };
  }

  private static @Nullable Comparator<Object> objects(SqlType type) {
    if (type.hasLinguisticOrder()) {
      return CollatedText.order(type);
    }
    if (type.isRanges()) {
      return (left, right) -> ((Ranges) left).compareTo((Ranges) right);
    }
    return switch (type.isComposite() ? "record" : type.name()) {
      case "text", "varchar", "name", "char", "ltree", "pg_node_tree", "aclitem" ->
          (left, right) -> strings((String) left, (String) right);
      case "bpchar" -> (left, right) -> paddedStrings((String) left, (String) right);
      case "citext" ->
          (left, right) ->
              strings(LetterCase.lower((String) left), LetterCase.lower((String) right));
      case "tsvector" -> (left, right) -> ((TsVector) left).compareTo((TsVector) right);
      case "tsquery" -> (left, right) -> ((TsQuery) left).compareTo((TsQuery) right);
      case "numeric" -> (left, right) -> ((Numeric) left).compareTo((Numeric) right);
      case "interval" -> (left, right) -> ((Interval) left).compareTo((Interval) right);
      case "vector" -> (left, right) -> ((DenseVector) left).compareTo((DenseVector) right);
      case "timetz" -> (left, right) -> ((TimeWithZone) left).compareTo((TimeWithZone) right);
      case "bytea", "inet", "cidr" -> (left, right) -> ((Bytes) left).compareTo((Bytes) right);
      case "macaddr", "macaddr8" -> (left, right) -> ((Bytes) left).compareTo((Bytes) right);
      case "bit", "varbit" -> (left, right) -> ((BitString) left).compareTo((BitString) right);
      case "pg_lsn" -> (left, right) -> ((Lsn) left).compareTo((Lsn) right);
      case "tid" -> (left, right) -> ((Tid) left).compareTo((Tid) right);
      case "uuid" -> (left, right) -> uuids((UUID) left, (UUID) right);
      case "jsonb", "hstore" -> (left, right) -> ((Json) left).compareTo((Json) right);
      case "cube" -> (left, right) -> ((Cube) left).compareTo((Cube) right);
      case "record" -> (left, right) -> rows((Row) left, (Row) right);
      default -> null;
    };
  }

  /// Compares by code points, which is the order of UTF-8's bytes.
  public static int strings(String left, String right) {
    return prefixes(left, left.length(), right, right.length());
  }

  private static int paddedStrings(String left, String right) {
    return prefixes(left, unpaddedLength(left), right, unpaddedLength(right));
  }

  private static int prefixes(String left, int leftLength, String right, int rightLength) {
    int common = Math.min(leftLength, rightLength);
    for (int i = 0; i < common; i++) {
      char a = left.charAt(i);
      char b = right.charAt(i);
      if (a != b) {
        boolean surrogates = Character.isSurrogate(a) != Character.isSurrogate(b);
        return surrogates ? (Character.isSurrogate(a) ? 1 : -1) : a - b;
      }
    }
    return leftLength - rightLength;
  }

  /// Returns a `character` value without its trailing spaces, which are insignificant.
  public static String withoutPadding(String text) {
    return text.substring(0, unpaddedLength(text));
  }

  private static int unpaddedLength(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    return end;
  }

  /// Compares so that `NaN` is equal to itself and above all, and both zeros are equal.
  public static int doubles(double left, double right) {
    if (left < right) {
      return -1;
    }
    if (left > right) {
      return 1;
    }
    return left == right ? 0 : Boolean.compare(Double.isNaN(left), Double.isNaN(right));
  }

  private static int uuids(UUID left, UUID right) {
    int high = Long.compareUnsigned(left.getMostSignificantBits(), right.getMostSignificantBits());
    return high != 0
        ? high
        : Long.compareUnsigned(left.getLeastSignificantBits(), right.getLeastSignificantBits());
  }

  /// Compares element by element, then by number of elements, dimensions, and their sizes.
  public static int arrays(SqlArray left, SqlArray right) {
    return arrays(left, right, false);
  }

  /// Returns whether two arrays have the same shape and elements; NULL is equal to itself.
  public static boolean equal(SqlArray left, SqlArray right) {
    return left.sameShape(right) && arrays(left, right, true) == 0;
  }

  private static int arrays(SqlArray left, SqlArray right, boolean equality) {
    return arrays(left, right, required(left.elementType(), equality));
  }

  private static int arrays(SqlArray left, SqlArray right, Comparator<Object> order) {
    for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
      int compared = nullsLast(order, left.elements()[i], right.elements()[i]);
      if (compared != 0) {
        return compared;
      }
    }
    int bySize = Integer.compare(left.size(), right.size());
    if (bySize != 0) {
      return bySize;
    }
    int byDimensions = Integer.compare(left.dimensions(), right.dimensions());
    if (byDimensions != 0) {
      return byDimensions;
    }
    for (int i = 0; i < left.dimensions(); i++) {
      int byLength = Integer.compare(left.lengths()[i], right.lengths()[i]);
      if (byLength != 0) {
        return byLength;
      }
    }
    for (int i = 0; i < left.dimensions(); i++) {
      int byBound = Integer.compare(left.lowerBounds()[i], right.lowerBounds()[i]);
      if (byBound != 0) {
        return byBound;
      }
    }
    return 0;
  }

  /// Compares field by field; the first difference decides.
  ///
  /// @throws SqlError 42804 if the field types or counts differ before a value does
  public static int rows(Row left, Row right) {
    return rows(left, right, false);
  }

  /// Returns whether two rows have the same fields; NULL is equal to itself.
  public static boolean equal(Row left, Row right) {
    return rows(left, right, true) == 0;
  }

  private static int rows(Row left, Row right, boolean equality) {
    for (int i = 0; i < Math.min(left.values().length, right.values().length); i++) {
      SqlType type = left.types().get(i);
      if (!type.equals(right.types().get(i))) {
        throw new SqlError(
            SqlState.DATATYPE_MISMATCH,
            "cannot compare dissimilar column types %s and %s at record column %d"
                .formatted(type, right.types().get(i), i + 1));
      }
      int compared =
          nullsLast(
              required(ofFields(type, right.types().get(i)), equality),
              left.values()[i],
              right.values()[i]);
      if (compared != 0) {
        return compared;
      }
    }
    if (left.values().length != right.values().length) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "cannot compare record types with different numbers of columns");
    }
    return 0;
  }

  /// Returns a comparator that returns 0 for equal values of a type.
  ///
  /// @throws SqlError 42883 if its values cannot be compared
  public static Comparator<Object> forEquality(SqlType type) {
    return required(type, true);
  }

  private static Comparator<Object> required(SqlType type, boolean equality) {
    if (equality && type.isRow()) {
      return (left, right) -> rows((Row) left, (Row) right, true);
    }
    // ACL items have equality but no order. Their text is canonical.
    if (equality && type.oid() == ACL_ITEM_OID) {
      return (left, right) -> strings((String) left, (String) right);
    }
    @Nullable Comparator<Object> order = find(type);
    if (order == null) {
      throw new SqlError(
          SqlState.UNDEFINED_FUNCTION,
          "could not identify %s for type %s"
              .formatted(equality ? "an equality operator" : "a comparison function", type));
    }
    return order;
  }

  private static int nullsLast(Comparator<Object> order, @Nullable Object a, @Nullable Object b) {
    return a == null || b == null ? Boolean.compare(a == null, b == null) : order.compare(a, b);
  }

  /// Returns the type by which two fields are compared. A non-default collation overrides the
  /// default one.
  private static SqlType ofFields(SqlType left, SqlType right) {
    Collation own = left.collation();
    Collation other = right.collation();
    if (other == null || left.collatesLike(right)) {
      return left;
    }
    if (own == null || own.oid() == Collation.DEFAULT_OID) {
      return right;
    }
    if (other.oid() == Collation.DEFAULT_OID) {
      return left;
    }
    throw Collation.indeterminate("string comparison");
  }
}
