package io.halcyon.sql.ddl.index;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.IndexElement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.catalog.DeclaredClass;
import io.halcyon.sql.catalog.GistClass;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds the parts of indexes that keep their {@linkplain DeclaredClass declared classes}: GiST
/// indexes, GIN indexes with the class of `intarray`, and B-trees with a pattern class. Stateless.
final class DeclaredClasses {
  private static final String OF_INTARRAY = "gin__int_ops";

  private DeclaredClasses() {}

  /// Returns whether an index is declared as GiST, and the catalog can keep it so.
  static boolean isGist(TableStatement.CreateIndex create, List<SqlType> types) {
    return "gist".equals(create.method()) && classes(create, types).size() == types.size();
  }

  /// Returns whether an ordered index serves all parts of a GiST index.
  static boolean areOrdered(TableStatement.CreateIndex create, List<SqlType> types) {
    return classes(create, types).stream().allMatch(GistClass::ordered);
  }

  /// Omits the parts for which GiST has no such class.
  private static List<GistClass> classes(TableStatement.CreateIndex create, List<SqlType> types) {
    List<GistClass> classes = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      GistClass found = GistClass.find(className(create.elements().get(i)), types.get(i));
      if (found != null) {
        classes.add(found);
      }
    }
    return classes;
  }

  private static @Nullable String className(IndexElement element) {
    return element.operatorClass() == null ? null : element.operatorClass().last();
  }

  /// Returns a part of an index for which {@link #isGist} holds.
  static IndexDescriptor.Part ofGist(
      IndexDescriptor.Part part, IndexElement element, int place, SqlType type, IndexMethod as) {
    GistClass gist = Objects.requireNonNull(GistClass.find(className(element), type));
    new OperatorClassRules(AccessMethod.GIST).requireOptions(element);
    AccessMethod.GIST.refuseIf(
        as == IndexMethod.GIN && type.isNondeterministic(), "nondeterministic collations");
    Map<String, String> options = new HashMap<>();
    element.classOptions().forEach(option -> options.put(option.name(), OptionText.of(option)));
    boolean implied = gist.equals(GistClass.find(null, type)) && options.isEmpty();
    return (as == IndexMethod.GIN ? part.inverted(gist.terms()) : part)
        .declaredAs(new DeclaredClass("gist", implied ? null : gist.name(), options, place, false));
  }

  /// Records the class of `intarray` in the parts of a GIN index that name it.
  static void declareIntArrays(
      List<IndexDescriptor.Part> parts, TableStatement.CreateIndex create) {
    for (int i = 0; i < parts.size(); i++) {
      if (OF_INTARRAY.equals(className(create.elements().get(i)))) {
        // The parts keep their order, so they need no place.
        parts.set(
            i, parts.get(i).declaredAs(new DeclaredClass("gin", OF_INTARRAY, Map.of(), -1, false)));
      }
    }
  }

  /// Records the pattern classes in the parts of an ordered index that name one.
  static void declarePatterns(List<IndexDescriptor.Part> parts, TableStatement.CreateIndex create) {
    for (int i = 0; i < parts.size(); i++) {
      IndexElement element = create.elements().get(i);
      String name = className(element);
      if (name != null && name.endsWith("_pattern_ops")) {
        boolean collates = !(element.collated() instanceof Expression.Collate);
        parts.set(
            i, parts.get(i).declaredAs(new DeclaredClass("btree", name, Map.of(), -1, collates)));
      }
    }
  }

  /// @throws SqlError 42804 if the declared class of a part does not accept its type
  static void requireAccepted(IndexDescriptor.Part part, SqlType type) {
    DeclaredClass declared = part.declared();
    if (declared == null) {
      return;
    }
    GistClass gist = GistClass.find(declared.name(), type);
    boolean accepted =
        declared.isGist()
            ? gist != null && gist.accepts(type) && (part.terms() != null || gist.ordered())
            : declared.isOfPatterns()
                ? OperatorClassRules.accepts(Objects.requireNonNull(declared.name()), type)
                : type.elementOid() == Types.INT4_OID;
    if (!accepted) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          declared.name() == null
              ? "the GiST index cannot be converted to data type " + type
              : "operator class \"%s\" does not accept data type %s"
                  .formatted(declared.name(), type));
    }
  }
}
