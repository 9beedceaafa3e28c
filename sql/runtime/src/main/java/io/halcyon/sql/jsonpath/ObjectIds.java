package io.halcyon.sql.jsonpath;

import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Numeric;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The ids by which `keyvalue()` tells objects apart. They are PostgreSQL's: 10^10 times the number
/// of the document, plus the offset that the object would have in PostgreSQL's binary `jsonb`. The
/// queried document has the number 0; the variables and each pair that `keyvalue()` makes have the
/// following ones. Serves one evaluation.
final class ObjectIds {
  private static final long PER_DOCUMENT = 10_000_000_000L;
  private static final int WORD_BYTES = 4;

  private final Deque<IdentityHashMap<Json, Long>> documents = new ArrayDeque<>();
  private long registered;
  private long offset;

  /// Returns a copy of a document whose objects have ids. The original may hold one instance in
  /// several places.
  Json register(Json document) {
    documents.push(new IdentityHashMap<>());
    offset = registered++ * PER_DOCUMENT;
    return placed(document);
  }

  /// Registers a document only while a consumer works on it.
  boolean with(Json document, Predicate<Json> consumer) {
    Json copy = register(document);
    try {
      return consumer.test(copy);
    } finally {
      documents.pop();
    }
  }

  /// Returns 0 for an item that is no object.
  long of(Json item) {
    for (IdentityHashMap<Json, Long> ids : documents) {
      Long id = ids.get(item);
      if (id != null) {
        return id;
      }
    }
    return 0;
  }

  private Json placed(Json item) {
    if (item instanceof Json.Array array) {
      offset = aligned() + WORD_BYTES * (1L + array.elements().size());
      Json[] elements = array.elements().toArray(Json[]::new);
      for (int i = 0; i < elements.length; i++) {
        elements[i] = placed(elements[i]);
      }
      return new Json.Array(List.of(elements));
    }
    if (item instanceof Json.Members object) {
      long id = placeKeys(object);
      SortedMap<String, Json> values = new TreeMap<>(object.members());
      for (var member : values.entrySet()) {
        member.setValue(placed(member.getValue()));
      }
      return identified(values, id);
    }
    placeScalar(item);
    return item;
  }

  /// Returns the id of an object.
  private long placeKeys(Json.Members object) {
    long id = aligned();
    offset = id + WORD_BYTES * (1 + 2L * object.members().size());
    object.members().keySet().forEach(key -> offset += bytes(key));
    return id;
  }

  private Json identified(SortedMap<String, Json> members, long id) {
    Json object = new Json.Members(members);
    documents.element().put(object, id);
    return object;
  }

  private void placeScalar(Json item) {
    if (item instanceof Json.Text(String text)) {
      offset += bytes(text);
    } else if (item instanceof Json.Numeral(Numeric number)) {
      offset = aligned() + bytes(number.decimal());
    }
  }

  private long aligned() {
    return Math.ceilDiv(offset, WORD_BYTES) * WORD_BYTES;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /// A length, a short or long header, and two bytes for each significant digit of base 10000.
  private static int bytes(BigDecimal number) {
    BigDecimal stripped = number.stripTrailingZeros();
    int first = Math.floorDiv(stripped.precision() - stripped.scale() - 1, 4);
    int digits = number.signum() == 0 ? 0 : first - Math.floorDiv(-stripped.scale(), 4) + 1;
    boolean shortHeader = number.scale() < 64 && first >= -64 && first < 64;
    return WORD_BYTES + (shortHeader ? 2 : 4) + 2 * digits;
  }
}
