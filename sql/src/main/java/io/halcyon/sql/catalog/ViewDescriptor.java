package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.sql.ast.TableStatement.CheckOption;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A view.
///
/// @param columns names of its columns
/// @param types their types, by OID
/// @param modifiers of their types
/// @param query its definition, as text
/// @param uses which relations it reads, by id
/// @param names the same by what the text calls them, whatever they are called by now
/// @param options {@link #BARRIER} and {@link #INVOKER}, as far as anything was said of them
/// @param check its `CHECK OPTION`; null for none
public record ViewDescriptor(
    int id,
    int schema,
    String name,
    List<String> columns,
    List<Integer> types,
    List<Integer> modifiers,
    String query,
    List<Integer> uses,
    Map<String, Relation.Found> names,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Boolean> options,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CheckOption check,
    @Nullable String comment)
    implements Descriptor, Relation {
  /// No condition of its reader's gets to see the rows that it leaves out.
  public static final String BARRIER = "security_barrier";

  /// It reads with the rights and policies of its reader, not of its owner.
  public static final String INVOKER = "security_invoker";

  /// The option's name for {@link #check}.
  public static final String CHECK = "check_option";

  public ViewDescriptor {
    // Absent in what earlier versions have stored.
    names = Map.copyOf(Objects.requireNonNullElse(names, Map.of()));
    options = Map.copyOf(Objects.requireNonNullElse(options, Map.of()));
  }

  /// Returns all its options, as they are written.
  public Map<String, String> written() {
    Map<String, String> all = new HashMap<>();
    options.forEach((option, value) -> all.put(option, value.toString()));
    if (check != null) {
      all.put(CHECK, check.name().toLowerCase(Locale.ROOT));
    }
    return all;
  }

  public boolean has(String option) {
    return options.getOrDefault(option, false);
  }

  public ViewDescriptor with(Map<String, Boolean> others, @Nullable CheckOption checked) {
    return new ViewDescriptor(
        id, schema, name, columns, types, modifiers, query, uses, names, others, checked, comment);
  }

  ViewDescriptor naming(Map<String, Relation.Found> others) {
    return new ViewDescriptor(
        id, schema, name, columns, types, modifiers, query, uses, others, options, check, comment);
  }
}
