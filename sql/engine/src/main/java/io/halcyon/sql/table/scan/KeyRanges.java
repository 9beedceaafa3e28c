package io.halcyon.sql.table.scan;

import io.halcyon.core.key.KeyCodecException;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.KeyTuples;
import io.halcyon.sql.encoding.BlockLayout;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.LabelPath;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The key ranges of an {@link IndexMatch}, computed once the compared values are known.
///
/// @param ranges disjoint and in key order; empty if no row can satisfy the comparisons
/// @param exact whether there is one range for each combination of values. If there were too many
///   combinations, the ranges are wider and contain other rows too
public record KeyRanges(List<KeyRange> ranges, boolean exact) {
  private static final int RANGES_MAX = 10_000;
  private static final byte VALUE_MARKER = 2;

  /// A key prefix under construction.
  ///
  /// @param partEnd the end of the bytes that determine the token; -1 until they are complete
  /// @param tuple the position in the {@link KeyTuples} that it was made of; -1 if there is none
  private record Prefix(byte[] bytes, int partStart, int partEnd, int tuple) {}

  public static KeyRanges of(IndexMatch match, EvaluationContext context) {
    return of(match, null, context);
  }

  static KeyRanges of(IndexMatch match, @Nullable KeysetBound keyset, EvaluationContext context) {
    EntryLayout layout = match.layout();
    byte[] base = layout.prefix().toBytes();
    List<Prefix> prefixes = List.of(new Prefix(base, base.length, -1, -1));
    int used = 0;
    KeyTuples tuples = tuples(match);
    for (Comparison comparison : match.equal()) {
      List<Prefix> longer =
          tuples != null && tuples.equals(KeyTuples.of(comparison))
              ? extendedByTuples(prefixes, layout, used, evaluate(comparison, context))
              : null;
      if (longer == null) {
        List<byte[]> values =
            encoded(
                layout.parts().get(used), values(comparison, layout.parts().get(used), context));
        if ((long) prefixes.size() * values.size() > RANGES_MAX) {
          break;
        }
        longer = extended(prefixes, layout, used, values);
      }
      prefixes = longer;
      used++;
    }
    prefixes = tuples == null ? prefixes : sortedDistinct(prefixes);
    List<KeyRange> ranges = new ArrayList<>();
    boolean point = used == layout.parts().size() && match.isUnique();
    boolean bounded =
        used == match.equal().size() && (match.lower() != null || match.upper() != null);
    Comparison lower = match.lower();
    PaddedRange padded = bounded && !prefixes.isEmpty() ? padded(match, context) : null;
    for (Prefix prefix : prefixes) {
      byte[] part = part(prefix, layout, used);
      if (point) {
        ranges.add(new KeyRange(trailed(prefix), null, part));
      } else if (bounded && lower != null && lower.kind() == Comparison.Kind.DESCENDANT) {
        List<String> roots = roots(evaluate(lower, context), RANGES_MAX / prefixes.size());
        ranges.addAll(subtrees(prefix.bytes(), layout.parts().get(used), roots, part));
      } else if (bounded) {
        int first = ranges.size();
        KeyRange range =
            bounded(prefix.bytes(), layout.parts().get(used), match, padded, part, context);
        if (range != null && keyset != null) {
          range = keyset.narrow(range, prefix.bytes(), context);
        }
        if (range != null) {
          ranges.add(range);
        }
        if (padded != null && lower != null && lower.kind().fromBelow()) {
          List<@Nullable Object> below = new ArrayList<>(padded.keysBelow());
          for (Prefix each :
              extended(List.of(prefix), layout, used, encoded(layout.parts().get(used), below))) {
            ranges.add(new KeyRange(each.bytes(), end(each.bytes()), part(each, layout, used + 1)));
          }
          ranges
              .subList(first, ranges.size())
              .sort(Comparator.comparing(KeyRange::start, Arrays::compareUnsigned));
        }
      } else {
        ranges.add(new KeyRange(prefix.bytes(), end(prefix.bytes()), part));
      }
    }
    if (!point && layout.blocks() != BlockLayout.NONE) {
      ranges.replaceAll(range -> range.in(layout.blocks()));
    }
    boolean mayBeWidened =
        lower != null
            && lower.kind() == Comparison.Kind.DESCENDANT
            && Objects.requireNonNull(lower.value()).type().isArray();
    return new KeyRanges(ranges, used == match.equal().size() && !mayBeWidened);
  }

  /// Returns the roots of disjoint subtrees that contain the descendants of a path or of an array's
  /// paths. If there would be too many, returns the root of all paths.
  private static List<String> roots(@Nullable Object value, int countMax) {
    Stream<Object> paths =
        value instanceof SqlArray array
            ? Arrays.stream(array.elements()).filter(Objects::nonNull)
            : Stream.ofNullable(value);
    List<String> roots = LabelPath.roots(paths.map(String.class::cast).toList());
    return roots.size() > countMax ? List.of("") : roots;
  }

  /// Returns the range of each subtree, in key order.
  private static List<KeyRange> subtrees(
      byte[] prefix, KeyPart part, List<String> roots, byte @Nullable [] shard) {
    List<KeyRange> ranges = new ArrayList<>();
    boolean descending = part.order().descending();
    for (String root : descending ? roots.reversed() : roots) {
      byte[] first = encode(part, root);
      if (first == null) {
        continue; // No key is long enough.
      }
      byte[] from = concat(prefix, first);
      byte[] after = encode(part, LabelPath.subtreeEnd(root));
      // If the bound is too long for a key, so are all descendants but the root.
      byte[] to = after == null ? null : concat(prefix, after);
      byte[] start = KeyRange.cut(descending && to != null ? end(to) : from);
      byte[] end = KeyRange.cut(descending || to == null ? end(from) : to);
      if (Arrays.compareUnsigned(start, end) < 0) {
        ranges.add(new KeyRange(start, end, shard));
      }
    }
    return ranges;
  }

  private static byte[] trailed(Prefix prefix) {
    byte[] key = Arrays.copyOf(prefix.bytes(), prefix.bytes().length + 4);
    int offset = prefix.partStart() - StoredKey.SQL_PREFIX_BYTES;
    int length = prefix.partEnd() - prefix.partStart();
    int at = prefix.bytes().length;
    key[at] = (byte) (offset >>> 8);
    key[at + 1] = (byte) offset;
    key[at + 2] = (byte) (length >>> 8);
    key[at + 3] = (byte) length;
    return key;
  }

  private static byte @Nullable [] part(Prefix prefix, EntryLayout layout, int used) {
    int last = layout.index().partFrom() + layout.index().partCount();
    return used < last || prefix.partEnd() < 0
        ? null
        : Arrays.copyOfRange(prefix.bytes(), prefix.partStart(), prefix.partEnd());
  }

  /// Returns the list of keys that gives several parts their values; null if there is none.
  private static @Nullable KeyTuples tuples(IndexMatch match) {
    KeyTuples seen = null;
    for (Comparison comparison : match.equal()) {
      KeyTuples tuples = KeyTuples.of(comparison);
      if (tuples != null && tuples.equals(seen)) {
        return tuples;
      }
      seen = tuples == null ? seen : tuples;
    }
    return null;
  }

  /// Extends each prefix by the value of its own tuple, or by that of every tuple if it has none
  /// yet. Returns null if that would make too many.
  private static @Nullable List<Prefix> extendedByTuples(
      List<Prefix> prefixes, EntryLayout layout, int at, @Nullable Object column) {
    if (prefixes.isEmpty() || !(column instanceof SqlArray values)) {
      return List.of();
    }
    boolean first = prefixes.getFirst().tuple() < 0;
    if (first && (long) prefixes.size() * values.size() > RANGES_MAX) {
      return null;
    }
    KeyPart part = layout.parts().get(at);
    List<Prefix> extended = new ArrayList<>();
    for (Prefix prefix : prefixes) {
      int end = first ? values.size() : prefix.tuple() + 1;
      for (int tuple = Math.max(0, prefix.tuple()); tuple < end; tuple++) {
        byte[] bytes = column(part, values.elements()[tuple]);
        if (bytes != null) {
          extend(prefix, layout, at, bytes, tuple, extended);
        }
      }
    }
    return extended;
  }

  private static List<Prefix> sortedDistinct(List<Prefix> prefixes) {
    Set<Prefix> sorted =
        new TreeSet<>(Comparator.comparing(Prefix::bytes, Arrays::compareUnsigned));
    sorted.addAll(prefixes);
    return List.copyOf(sorted);
  }

  /// Returns the distinct encodings of values, in key order. Stops once there are too many.
  private static List<byte[]> encoded(KeyPart part, List<@Nullable Object> values) {
    Set<byte[]> encoded = new TreeSet<>(Arrays::compareUnsigned);
    for (Object value : values) {
      byte[] bytes = encode(part, value);
      if (bytes != null) {
        encoded.add(bytes);
      }
      if (encoded.size() > RANGES_MAX) {
        break;
      }
    }
    return List.copyOf(encoded);
  }

  private static List<Prefix> extended(
      List<Prefix> prefixes, EntryLayout layout, int at, List<byte[]> values) {
    List<Prefix> extended = new ArrayList<>();
    for (Prefix prefix : prefixes) {
      for (byte[] bytes : values) {
        extend(prefix, layout, at, bytes, prefix.tuple(), extended);
      }
    }
    return extended;
  }

  private static void extend(
      Prefix prefix, EntryLayout layout, int at, byte[] value, int tuple, List<Prefix> extended) {
    byte[] longer = concat(prefix.bytes(), value);
    if (longer.length + StoredKey.SQL_TRAILER_BYTES > StoredKey.KEY_BYTES_MAX) {
      return; // No key can have this prefix.
    }
    int from = layout.index().partFrom();
    int last = from + layout.index().partCount() - 1;
    int partStart = at == from ? prefix.bytes().length : prefix.partStart();
    int partEnd = partStart + layout.blocks().partBytes(longer.length - partStart);
    extended.add(new Prefix(longer, partStart, at == last ? partEnd : prefix.partEnd(), tuple));
  }

  /// Encodes the value of a comparison as a key column. Returns null if no column value can equal
  /// it.
  static byte @Nullable [] column(KeyPart part, Comparison comparison, EvaluationContext context) {
    return column(part, evaluate(comparison, context));
  }

  static byte @Nullable [] column(KeyPart part, @Nullable Object value) {
    return value != null && fits(value, part.type())
        ? encode(part, converted(value, part.type()))
        : null;
  }

  /// Returns a value's key encoding; null if the value is too long for a key.
  private static byte @Nullable [] encode(KeyPart part, @Nullable Object value) {
    KeyEncoder encoder = new KeyEncoder();
    try {
      EntryLayout.append(encoder, part, value);
    } catch (KeyCodecException e) {
      if (e.reason() == KeyCodecException.Reason.TOO_LONG) {
        return null;
      }
      throw e;
    }
    return encoder.toBytes();
  }

  private static List<@Nullable Object> values(
      Comparison comparison, KeyPart part, EvaluationContext context) {
    List<@Nullable Object> values = new ArrayList<>();
    switch (comparison.kind()) {
      case IS_NULL -> values.add(null);
      case NOT_NULL, DESCENDANT -> throw new IllegalArgumentException("it names no values");
      case IN -> {
        if (evaluate(comparison, context) instanceof SqlArray array) {
          for (Object element : array.elements()) {
            add(element, part.type(), values);
          }
        }
      }
      case EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
          add(evaluate(comparison, context), part.type(), values);
    }
    return values;
  }

  private static void add(@Nullable Object value, SqlType type, List<@Nullable Object> values) {
    if (value != null && fits(value, type)) {
      values.add(converted(value, type));
    }
  }

  private static boolean fits(Object value, SqlType type) {
    if (value instanceof Long number && !type.equals(Types.INT8) && type.isInteger()) {
      return number == number.intValue();
    }
    return true;
  }

  private static Object converted(Object value, SqlType type) {
    return switch (value) {
      case Integer number when type.equals(Types.INT8) -> number.longValue();
      case Long number when type.isInteger() && !type.equals(Types.INT8) -> number.intValue();
      default -> value;
    };
  }

  private static @Nullable Object evaluate(Comparison comparison, EvaluationContext context) {
    return CompiledExpression.value(Objects.requireNonNull(comparison.value()), context);
  }

  private static @Nullable KeyRange bounded(
      byte[] prefix,
      KeyPart part,
      IndexMatch match,
      @Nullable PaddedRange padded,
      byte @Nullable [] shard,
      EvaluationContext context) {
    // Start with all non-NULL values, whether NULLs sort first or last.
    byte[] start = concat(prefix, new byte[] {VALUE_MARKER});
    byte[] end = end(start);
    for (Comparison comparison : Arrays.asList(match.lower(), match.upper())) {
      if (comparison == null || comparison.kind() == Comparison.Kind.NOT_NULL) {
        continue;
      }
      Object value = evaluate(comparison, context);
      if (value == null) {
        return null;
      }
      boolean fromBelow = comparison.kind().fromBelow();
      if (!fits(value, part.type())) {
        if (((Long) value > 0) == fromBelow) {
          return null;
        }
        continue;
      }
      boolean inclusive =
          comparison.kind() == Comparison.Kind.GREATER_OR_EQUAL
              || comparison.kind() == Comparison.Kind.LESS_OR_EQUAL;
      byte[] encoded;
      if (!LossyKeys.isLossy(part.type())) {
        encoded = encode(part, converted(value, part.type()));
      } else if (padded != null) {
        encoded = encode(asText(part), fromBelow ? padded.firstKey() : padded.upper());
        inclusive |= fromBelow && padded.includesFirstKey();
      } else {
        // Only a lower bound breaks ties. Keys with lossy members are in no useful order.
        boolean ordered = part.type().isArray() && !LossyKeys.isLossy(Types.elementOf(part.type()));
        encoded = ordered ? encode(part, value) : null;
        inclusive = true;
      }
      if (encoded == null) {
        // No key stands for the value, so only the row filter applies this comparison.
        continue;
      }
      byte[] bound = concat(prefix, encoded);
      if (fromBelow != part.order().descending()) {
        start = inclusive ? bound : end(bound);
      } else {
        end = inclusive ? end(bound) : bound;
      }
    }
    start = KeyRange.cut(start);
    end = KeyRange.cut(end);
    return Arrays.compareUnsigned(start, end) < 0 ? new KeyRange(start, end, shard) : null;
  }

  /// Returns null unless the bounded part is a `char(n)`.
  private static @Nullable PaddedRange padded(IndexMatch match, EvaluationContext context) {
    KeyPart part = match.layout().parts().get(match.equal().size());
    if (!LossyKeys.isPadded(part.type())) {
      return null;
    }
    return PaddedRange.of(
        unpadded(match.lower(), context),
        unpadded(match.upper(), context),
        part.ordinal() < 0 ? -1 : match.layout().table().columns().get(part.ordinal()).modifier());
  }

  private static @Nullable String unpadded(@Nullable Comparison bound, EvaluationContext context) {
    return bound != null && bound.value() != null && evaluate(bound, context) instanceof String text
        ? Order.withoutPadding(text)
        : null;
  }

  /// Returns a part that encodes a text without dropping anything.
  private static KeyPart asText(KeyPart part) {
    return new KeyPart(
        part.ordinal(), part.expression(), Types.TEXT, part.keyType(), part.order(), true);
  }

  static byte[] end(byte[] prefix) {
    return Objects.requireNonNull(StoredKey.prefixEnd(prefix));
  }

  static byte[] concat(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }
}
