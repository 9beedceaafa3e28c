package io.halcyon.sql.catalog;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The declared options of a vector index. Both methods are stored alike
/// (docs/internals/vector-indexes.md).
///
/// @param parameters the parameters given in `WITH`
/// @param columns ids of the columns that the vector is computed from; index entries contain them
public record VectorIndexOptions(
    Method method, Map<String, Integer> parameters, List<Integer> columns) {
  /// pgvector's access methods. The names are stored.
  public enum Method {
    HNSW,
    IVFFLAT;

    public boolean supports(OperatorClass operators) {
      return operators.distance() != null
          && (this == HNSW || operators != OperatorClass.VECTOR_L1_OPS);
    }

    public boolean isDefault(OperatorClass operators) {
      return this == IVFFLAT && operators == OperatorClass.VECTOR_L2_OPS;
    }

    public String sqlName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// An index parameter, with pgvector's default and bounds.
  public record Parameter(Method method, String name, int usual, int min, int max) {}

  public static final Parameter LISTS = new Parameter(Method.IVFFLAT, "lists", 100, 1, 32_768);
  public static final Parameter M = new Parameter(Method.HNSW, "m", 16, 2, 100);
  public static final Parameter EF_CONSTRUCTION =
      new Parameter(Method.HNSW, "ef_construction", 64, 4, 1_000);
  public static final List<Parameter> PARAMETERS = List.of(LISTS, M, EF_CONSTRUCTION);

  public VectorIndexOptions {
    // Preserves the declared order, which dumps reproduce.
    parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
    columns = List.copyOf(columns);
  }

  public int valueOf(Parameter parameter) {
    return parameters.getOrDefault(parameter.name(), parameter.usual());
  }
}
