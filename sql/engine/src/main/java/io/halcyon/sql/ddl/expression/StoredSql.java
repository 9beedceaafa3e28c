package io.halcyon.sql.ddl.expression;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts expressions and queries to the text that the catalog stores. Every router and session
/// binds that text again, so its meaning must not depend on the author's settings. User-defined
/// types and functions are schema-qualified, sequences are referenced by OID, and dates and times
/// use a session-independent format. Stateless.
public final class StoredSql {

  private static final Pattern SERIAL =
      Pattern.compile("nextval\\(\\d+" + Pattern.quote(RegclassIds.AS_SEQUENCE) + "\\)");

  private StoredSql() {}

  public static Expression parse(String text) {
    return new Parser(ParserConfig.DEFAULT).expression(text);
  }

  /// Returns the stored form of a `regclass` reference to a sequence or other relation.
  public static String regclassReference(int id) {
    return id + RegclassIds.AS_SEQUENCE;
  }

  /// Returns whether a column's default uses a sequence.
  public static boolean usesSequence(ColumnDescriptor column, int sequence) {
    String text = column.defaultText();
    return text != null && RegclassIds.relationsIn(text).contains(sequence);
  }

  /// Returns the stored text of an expression over the columns of at most one table.
  ///
  /// @param bound the expression as bound in its author's session
  /// @throws SqlError 0A000 if it contains a subquery, which would run without privilege checks
  public static String of(Expression written, BoundExpression bound, CatalogView view) {
    requireNoSubquery(bound, "a default or check constraint");
    return of(written, bound, calls(bound, view), StoredOperators.of(bound, view), view, 1);
  }

  /// Returns the stored text of a trigger's condition, whose columns are qualified with `old` or
  /// `new`.
  public static String ofTrigger(Expression written, BoundExpression bound, CatalogView view) {
    requireNoSubquery(bound, "trigger WHEN condition");
    return of(written, bound, calls(bound, view), StoredOperators.of(bound, view), view, 2);
  }

  /// Returns the stored text of a policy's condition, whose columns may be qualified with a table
  /// name.
  public static String ofPolicy(
      Expression written, BoundExpression bound, DmlPrivilegeChecker dmlChecker, CatalogView view) {
    StoredOperators operators = new StoredOperators(dmlChecker.chosenOperators(), view.snapshot());
    String text = of(written, bound, dmlChecker.calls(), operators, view, 2);
    operators.requireAllWritten();
    return text;
  }

  /// Like {@link DmlPrivilegeChecker#calls}, for an expression without subqueries.
  private static Map<Integer, Integer> calls(BoundExpression bound, CatalogView view) {
    Map<Integer, Integer> calls = new HashMap<>();
    UserCalls.visit(
        bound,
        each -> {
          if (each instanceof BoundExpression.Call call && call.function().isOfUsers()) {
            calls.put(call.at().offset(), view.schemaOf(call.function()));
          }
        });
    return calls;
  }

  /// @param kept how many trailing parts of a qualified column name to keep
  private static String of(
      Expression written,
      BoundExpression bound,
      Map<Integer, Integer> calls,
      StoredOperators operators,
      CatalogView view,
      int kept) {
    Map<Integer, BoundExpression.Constant> constants = constants(bound);
    // Positions inside the views that a policy reads refer to those views' own texts, so they are
    // skipped.
    UserCalls.visit(
        bound,
        each -> {
          if (each instanceof BoundExpression.Constant constant
              && isLiteral(constant)
              && !each.at().stored()) {
            constants.putIfAbsent(constant.at().offset(), constant);
          }
        });
    return print(
        written,
        new Spelling() {
          @Override
          public OperatorName operator(OperatorName name, Position at) {
            return operators.qualified(name, at);
          }

          @Override
          public @Nullable String insteadOf(Expression expression) {
            operators.requireNoneImplied(expression);
            Position at = regclassLiteral(expression);
            BoundExpression.Constant resolved = at == null ? null : constants.get(at.offset());
            return resolved != null
                    && resolved.type().equals(Types.REGCLASS)
                    && resolved.value() instanceof Long oid
                    && (oid < CatalogSnapshot.FIRST_USER_ID
                        || view.snapshot().find(oid.intValue()) instanceof Relation)
                ? regclassReference(oid.intValue())
                : null;
          }

          @Override
          public String literal(Position at, String value) {
            BoundExpression.Constant resolved = constants.get(at.offset());
            String searchObject = resolved == null ? null : searchObjectName(resolved, view);
            if (searchObject != null) {
              return searchObject;
            }
            return resolved == null || !isTime(resolved.type())
                ? value
                : sessionIndependentLiteral(resolved, value);
          }

          @Override
          public QualifiedName collation(QualifiedName name) {
            return StoredCollations.withSchema(name, view);
          }

          @Override
          public QualifiedName type(QualifiedName name) {
            QualifiedName whole = withSchema(name, view);
            // Table layouts are bound with a search path of only `public`.
            return whole.parts().getFirst().equals("public") ? name : whole;
          }

          @Override
          public List<String> column(List<String> parts) {
            // The table may be renamed later.
            return parts.subList(Math.max(0, parts.size() - kept), parts.size());
          }

          @Override
          public QualifiedName function(QualifiedName name) {
            return functionWithSchema(name, calls, view);
          }
        });
  }

  /// Returns the position of a string literal that may resolve to a `regclass`, implicitly or
  /// through a cast. Returns null for any other expression.
  private static @Nullable Position regclassLiteral(Expression expression) {
    return switch (expression) {
      case Expression.StringLiteral literal -> literal.at();
      case Expression.TypedLiteral literal when isRegclass(literal.type()) -> literal.valueAt();
      case Expression.Cast cast
          when cast.operand() instanceof Expression.StringLiteral literal
              && isRegclass(cast.type()) ->
          literal.at();
      default -> null;
    };
  }

  private static boolean isRegclass(TypeName type) {
    return type.name().last().equals("regclass");
  }

  /// @param where describes the expression's context, for the error message
  public static void requireNoSubquery(BoundExpression expression, String where) {
    if (expression instanceof BoundExpression.Subquery) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "cannot use subquery in " + where, expression.at());
    }
    BoundTrees.children(expression).forEach(child -> requireNoSubquery(child, where));
  }

  public static String print(Expression expression, Spelling spelling) {
    return RegclassIds.withStoredRelations(Printer.print(expression, spelling));
  }

  /// Returns a stored text of any kind, printed with another spelling.
  public static String respelled(StoredText text, Spelling spelling) {
    return switch (text.kind()) {
      case QUERY, ROUTINE_BODY ->
          String.join(
              ";\n",
              Lists.map(Parser.storedScript(text.sql()), each -> Printer.print(each, spelling)));
      default -> print(parse(text.sql()), spelling);
    };
  }

  static QualifiedName withSchema(QualifiedName name, CatalogView view) {
    UserDefinedType userDefined = view.userType(name.parts());
    SqlType resolved = view.type(name.parts());
    // Stored results and checked rows would not follow a change of the table's columns.
    if (resolved != null && RowTypes.relation(resolved.oid()) != 0) {
      throw SqlError.unsupported(
          "the type of a table's rows in a default, a check or an index, or of a temporary table's in a view,",
          name.at());
    }
    return userDefined == null || resolved == null || !userDefined.is(resolved.declaredOid())
        ? name
        : new QualifiedName(
            name.at(),
            List.of(view.snapshot().schemaName(userDefined.schema()), userDefined.name()));
  }

  /// @param calls see {@link DmlPrivilegeChecker#calls}
  static QualifiedName functionWithSchema(
      QualifiedName name, Map<Integer, Integer> calls, CatalogView view) {
    if (!calls.containsKey(name.at().offset()) && !view.rangeConstructors(name.parts()).isEmpty()) {
      return withSchema(name, view);
    }
    List<FunctionDescriptor> userDefined = view.visibleUserFunctions(name.parts());
    if (userDefined.isEmpty()) {
      return castWithSchema(name, view);
    }
    Integer chosen = calls.get(name.at().offset());
    if (chosen == null && !Catalog.BUILT_IN.functions(name.parts()).isEmpty()) {
      return name.parts().size() == 1 ? name : inPgCatalog(name);
    }
    int schema = chosen == null ? userDefined.getFirst().schema() : chosen;
    return new QualifiedName(name.at(), List.of(view.snapshot().schemaName(schema), name.last()));
  }

  private static QualifiedName inPgCatalog(QualifiedName name) {
    return new QualifiedName(name.at(), List.of("pg_catalog", name.last()));
  }

  /// Returns the text of a default that has not been resolved yet. A default copied from another
  /// table keeps calling the same built-in functions.
  public static String unresolved(Expression value, CatalogView view) {
    return Printer.print(
        value,
        new Spelling() {
          @Override
          public QualifiedName function(QualifiedName name) {
            boolean overloaded =
                name.at().stored()
                    && name.parts().size() == 1
                    && view.userFunctions(name.parts()).isEmpty()
                    && !view.visibleUserFunctions(name.parts()).isEmpty();
            return overloaded ? inPgCatalog(name) : name;
          }
        });
  }

  /// Parses an unresolved default. The default of a serial column is already resolved; no
  /// user-written default prints in that form.
  public static Expression parseUnresolved(String text) {
    return SERIAL.matcher(text).matches()
        ? parse(text)
        : new Parser(ParserConfig.DEFAULT).newExpression(text);
  }

  /// Qualifies a function-style cast. A call such as `inet(x)` is a cast only while no function of
  /// that name is on the search path.
  private static QualifiedName castWithSchema(QualifiedName name, CatalogView view) {
    if (Catalog.BUILT_IN.functions(name.parts()).isEmpty()
        && !Extension.overloads(name.last()).isEmpty()) {
      // If the name were schema-qualified, a user-defined function could later capture the call.
      return new QualifiedName(name.at(), List.of(name.last()));
    }
    if (name.parts().size() > 1 || !view.functions(name.parts()).isEmpty()) {
      return name;
    }
    return Catalog.BUILT_IN.type(name.parts()) == null ? withSchema(name, view) : inPgCatalog(name);
  }

  /// Returns the qualified name of the user-defined text search object that a constant denotes, or
  /// null.
  static @Nullable String searchObjectName(BoundExpression.Constant constant, CatalogView view) {
    return SearchObjects.kindOf(constant.type()) != null
            && constant.value() instanceof Long oid
            && view.snapshot().find(oid.intValue()) instanceof CustomObject own
        ? SearchObjects.of(view).qualifiedName(own)
        : null;
  }

  static boolean isTime(SqlType type) {
    SqlType one = type.isArray() ? Types.elementOf(type) : type;
    return one.category() == 'D' || one.isRanges() || one.isComposite();
  }

  /// Returns a literal as written if it has the same value in every session, otherwise the
  /// canonical text of its value.
  private static String sessionIndependentLiteral(
      BoundExpression.Constant resolved, String written) {
    String value = write(resolved.type(), Objects.requireNonNull(resolved.value()));
    try {
      Object read = TextFormats.read(resolved.type(), -1, written, SessionContext.FOR_TEXTS);
      return write(resolved.type(), read).equals(value) ? written : value;
    } catch (SqlError onlyInAnotherDateStyle) {
      return value;
    }
  }

  /// Returns the stored text of a value.
  public static String write(SqlType type, Object value) {
    return TextFormats.write(type, value, SessionContext.FOR_TEXTS);
  }

  /// Returns the constants that literals were bound to, keyed by source offset.
  static Map<Integer, BoundExpression.Constant> constants(BoundExpression bound) {
    Map<Integer, BoundExpression.Constant> found = new HashMap<>();
    Deque<BoundExpression> left = new ArrayDeque<>(List.of(bound));
    for (BoundExpression each = left.poll(); each != null; each = left.poll()) {
      if (each instanceof BoundExpression.Constant constant && isLiteral(constant)) {
        found.put(constant.at().offset(), constant);
      }
      left.addAll(BoundTrees.children(each));
    }
    return found;
  }

  /// Excludes numbers and booleans, because casts add such constants at the positions of their
  /// operands.
  private static boolean isLiteral(BoundExpression.Constant constant) {
    SqlType type = constant.type();
    return constant.value() != null
        && ("NB".indexOf(type.category()) < 0
            || type.equals(Types.REGCLASS)
            || SearchObjects.kindOf(type) != null);
  }
}
