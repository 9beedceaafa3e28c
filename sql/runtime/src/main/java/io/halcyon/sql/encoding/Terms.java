package io.halcyon.sql.encoding;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.text.Trigrams;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Cube;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.LabelPath;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.TsVector;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/// A set of terms of an inverted index: the terms of a row, or the terms of a search
/// (docs/adr/0073). A term is a hash (XXH3, 64 bits) of an item and of the index part that it comes
/// from. Rows are rechecked after they are found. **Terms are stored: the input of the hash must
/// never change.** Owned by one thread.
public final class Terms {
  /// The only term of a row that would have more than {@link #MAX} terms. Every search reads these
  /// rows.
  public static final long MANY = 0;

  public static final int MAX = 4_096;

  private static final Hasher64 XXH3 = Hashing.xxh3_64();

  // The kinds of item that a term can represent.
  private static final int VALUE = 1;
  private static final int NO_ELEMENTS = 2;
  private static final int TRIGRAM = 3;
  private static final int KEY = 4;
  private static final int PATH = 5;
  private static final int LEXEME = 6;
  private static final int BEGINNING = 7;
  private static final int ANCESTOR = 8;
  private static final int CELL = 9;

  /// A prefix search for lexemes uses this many leading characters.
  private static final int BEGINNING_LENGTH = 3;

  private final NavigableSet<Long> terms = new TreeSet<>();

  // Reset for each hash, because a stream has a large buffer.
  private final HashStream64 stream = XXH3.hashStream();

  /// Returns the terms in key order. The set is incomplete if there are {@link #tooMany}.
  public NavigableSet<Long> all() {
    return terms;
  }

  public boolean tooMany() {
    return terms.size() > MAX;
  }

  private void add(long term) {
    if (!tooMany()) {
      terms.add(term == MANY ? 1 : term);
    }
  }

  private HashStream64 hash(int part, int kind) {
    return stream.reset().putInt(part).putInt(kind);
  }

  /// Adds the terms of a row's value.
  ///
  /// @param part the value's position among the parts of the index
  public void addOfRow(int part, OperatorClass operators, SqlType type, Object value) {
    switch (operators) {
      case JSONB_OPS -> {
        addScalars(part, (Json) value);
        addKeys(part, (Json) value);
      }
      case JSONB_PATH_OPS -> addScalars(part, (Json) value);
      case ARRAY_OPS -> {
        addElements(part, (SqlArray) value);
        if (((SqlArray) value).size() == 0) {
          addNoElements(part);
        }
      }
      case GIN_TRGM_OPS -> addText(part, (String) value);
      case TSVECTOR_OPS -> {
        for (TsVector.Lexeme lexeme : ((TsVector) value).lexemes()) {
          addLexeme(part, lexeme.text());
          addBeginning(part, lexeme.text());
        }
      }
      case SCALAR -> addValue(part, type, value);
      case LTREE_OPS -> {
        for (Object each : value instanceof SqlArray array ? array.list() : List.of(value)) {
          if (each instanceof String path) {
            addValue(part, Types.LTREE, path);
            LabelPath.ancestors(path)
                .takeWhile(_ -> !tooMany())
                .forEach(ancestor -> addAncestor(part, ancestor));
          }
        }
      }
      case CUBE_OPS -> CubeGrid.ofRow((Cube) value, list -> addCell(part, list));
      case VECTOR_L2_OPS, VECTOR_IP_OPS, VECTOR_COSINE_OPS, VECTOR_L1_OPS ->
          throw new IllegalArgumentException(operators + " has no terms");
    }
  }

  /// Adds a term that is the same for all equal values.
  public void addValue(int part, SqlType type, Object value) {
    HashStream64 hash = hash(part, VALUE);
    Object key = value instanceof Numeric ? value : KeyColumns.toKey(type.collated(null), value);
    // Texts and numbers are hashed directly, because they can be too long for the key encoding.
    add(
        (switch (key) {
              case String text -> hash.putString(text);
              case byte[] bytes -> hash.putByteArray(bytes);
              case Integer number -> hash.putLong(number);
              case Long number -> hash.putLong(number);
              case Numeric number -> hash.putDouble(nearest(number));
              default ->
                  hash.putByteArray(
                      new KeyEncoder()
                          .append(KeyColumns.keyType(type), key, KeyOrder.ASC_NULLS_LAST)
                          .toBytes());
            })
            .getAsLong());
  }

  private static double nearest(Numeric number) {
    return number.isFinite() ? number.decimal().doubleValue() : 0;
  }

  /// A NULL element equals nothing, so it has no term.
  public void addElements(int part, SqlArray array) {
    for (Object element : array.elements()) {
      if (element != null) {
        addValue(part, array.elementType(), element);
      }
    }
  }

  /// Adds the term of a path's descendants. The empty path has none.
  public void addAncestor(int part, String path) {
    if (!path.isEmpty()) {
      add(hash(part, ANCESTOR).putString(path).getAsLong());
    }
  }

  /// Adds terms of which each cube that overlaps a region has one. Returns false if there are none.
  ///
  /// @param containing whether only the cubes that contain the region are wanted
  public boolean addRegion(int part, Cube region, boolean containing) {
    return CubeGrid.ofSearch(region, containing, list -> addCell(part, list));
  }

  private void addCell(int part, long[] name) {
    add(hash(part, CELL).putLongArray(name).getAsLong());
  }

  public void addNoElements(int part) {
    add(hash(part, NO_ELEMENTS).getAsLong());
  }

  public void addLexeme(int part, String lexeme) {
    add(hash(part, LEXEME).putString(lexeme).getAsLong());
  }

  /// Adds no term if the lexeme is too short.
  public void addBeginning(int part, String lexeme) {
    if (lexeme.length() >= BEGINNING_LENGTH) {
      add(hash(part, BEGINNING).putString(lexeme.substring(0, BEGINNING_LENGTH)).getAsLong());
    }
  }

  public void addText(int part, String text) {
    Trigrams.ofText(text, trigram -> addTrigram(part, trigram));
  }

  public void addPattern(int part, String pattern) {
    Trigrams.ofPattern(pattern, trigram -> addTrigram(part, trigram));
  }

  private void addTrigram(int part, long trigram) {
    add(XXH3.hashLongLongLongToLong(part, TRIGRAM, trigram));
  }

  /// Adds a term for each string that the `?` operator finds in a document.
  public void addKeys(int part, Json json) {
    switch (json) {
      case Json.Members(var members) -> members.keySet().forEach(key -> addKey(part, key));
      case Json.Array(var elements) ->
          elements.stream()
              .filter(Json.Text.class::isInstance)
              .forEach(text -> addKeys(part, text));
      case Json.Text(String text) -> addKey(part, text);
      case Json.Null _, Json.Bool _, Json.Numeral _ -> {}
    }
  }

  public void addKey(int part, String key) {
    add(hash(part, KEY).putString(key).getAsLong());
  }

  /// Adds a term for each scalar of a document, combined with its path of object keys. Arrays on
  /// the path are ignored, so a document has the terms of every document that it contains.
  public void addScalars(int part, Json json) {
    addBelow(hash(part, PATH).getAsLong(), json);
  }

  private void addBelow(long path, Json json) {
    switch (json) {
      case Json.Members(var members) -> {
        for (var member : members.entrySet()) {
          addBelow(step(path, 'k').putString(member.getKey()).getAsLong(), member.getValue());
        }
      }
      case Json.Array(var elements) -> {
        for (Json element : elements) {
          addBelow(path, element);
        }
      }
      case Json.Text(String text) -> add(step(path, 's').putString(text).getAsLong());
      case Json.Numeral(Numeric number) ->
          add(step(path, 'n').putDouble(nearest(number)).getAsLong());
      case Json.Bool(boolean truth) -> add(step(path, 'b').putBoolean(truth).getAsLong());
      case Json.Null _ -> add(step(path, '0').getAsLong());
    }
  }

  private HashStream64 step(long path, char kind) {
    return stream.reset().putLong(path).putChar(kind);
  }
}
