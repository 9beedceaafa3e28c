package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.bind.OperatorBinder.Resolved;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.CollationUse;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Binds `CASE`, arrays, rows, subscripts, and functions with special syntax. Owned by the binding
/// of one statement.
final class ValueBinder {
  private final ExpressionBinder expressions;
  private final BindContext context;
  private final Coercion coercion;

  ValueBinder(ExpressionBinder expressions, BindContext context) {
    this.expressions = expressions;
    this.context = context;
    this.coercion = context.coercion;
  }

  BoundExpression caseOf(Expression.Case expression) {
    Position at = expression.at();
    @Nullable BoundExpression operand = null;
    @Nullable BoundExpression placeholder = null;
    if (expression.operand() != null) {
      operand = expressions.bind(expression.operand());
      if (operand.type().equals(Types.UNKNOWN)) {
        operand = coercion.implicit(operand, Types.TEXT);
      }
      placeholder =
          new BoundExpression.Placeholder(
              at, operand.type().implicitlyCollated(), operand.modifier(), Coercion.SLOT);
    }
    List<BoundExpression> conditions = new ArrayList<>();
    List<BoundExpression> results = new ArrayList<>();
    for (Expression.When when : expression.whens()) {
      BoundExpression condition = expressions.bind(when.condition());
      if (placeholder != null) {
        condition =
            context.operators.call(
                OperatorName.of("="), placeholder, yielding(condition, operand), when.at());
      }
      conditions.add(coercion.condition(condition, "CASE/WHEN"));
      results.add(expressions.bind(when.result()));
    }
    BoundExpression otherwise =
        expression.otherwise() == null
            ? new BoundExpression.Constant(at, Types.UNKNOWN, -1, null)
            : expressions.bind(expression.otherwise());
    results.addFirst(otherwise);
    SqlType common = coercion.commonType(results, "CASE");
    otherwise = coercion.toCommon(otherwise, common, "CASE/ELSE");
    List<BoundExpression.When> whens = new ArrayList<>();
    List<BoundExpression> branches = new ArrayList<>();
    branches.add(otherwise);
    for (int i = 0; i < conditions.size(); i++) {
      BoundExpression result = coercion.toCommon(results.get(i + 1), common, "CASE/WHEN");
      branches.add(result);
      whens.add(new BoundExpression.When(conditions.get(i), result));
    }
    int modifier = Coercion.commonModifier(branches);
    return new BoundExpression.Case(
        at, common, modifier, operand, Coercion.SLOT, List.copyOf(whens), otherwise);
  }

  /// Returns the value of a `WHEN`. In expressions stored by release 0.2.0, its implicit collation
  /// may differ from the operand's explicit collation, which then wins.
  private static BoundExpression yielding(
      BoundExpression value, @Nullable BoundExpression operand) {
    Collation given = operand == null ? null : operand.type().collation();
    Collation own = value.type().collation();
    return value.at().stored()
            && given != null
            && given.explicit()
            && own != null
            && !own.explicit()
        ? Collations.apply(value, given)
        : value;
  }

  /// Binds `ARRAY[…]`.
  ///
  /// @param wanted the array type of an enclosing cast; null if there is none
  BoundExpression array(Expression.ArrayConstructor array, @Nullable SqlType wanted) {
    Position at = array.at();
    List<BoundExpression> elements = new ArrayList<>();
    boolean nested = false;
    for (Expression element : array.elements()) {
      BoundExpression bound =
          element instanceof Expression.ArrayConstructor inner
              ? array(inner, wanted)
              : wanted == null
                  ? expressions.bind(element)
                  : operandOfCast(element, Types.elementOf(wanted));
      nested |= element instanceof Expression.ArrayConstructor || Types.isSubarray(bound.type());
      elements.add(bound);
    }
    if (elements.isEmpty() && wanted == null) {
      throw new SqlError(
              SqlState.INDETERMINATE_DATATYPE, "cannot determine type of empty array", at)
          .withHint("Explicitly cast to the desired type, for example ARRAY[]::integer[].");
    }
    if (wanted != null) {
      return typedArray(at, elements, wanted, nested);
    }
    SqlType common = coercion.commonType(elements, "ARRAY");
    @Nullable SqlType type = nested ? common : Types.arrayOf(common);
    if (type == null) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "could not find array type for data type " + common, at);
    }
    List<BoundExpression> converted = coercion.allToCommon(elements, common, "ARRAY");
    return new BoundExpression.ArrayConstructor(
        at, type, Coercion.commonModifier(converted), converted, nested);
  }

  private BoundExpression typedArray(
      Position at, List<BoundExpression> elements, SqlType wanted, boolean nested) {
    SqlType elementType = nested ? wanted : Types.elementOf(wanted);
    List<BoundExpression> converted = new ArrayList<>();
    for (BoundExpression element : elements) {
      @Nullable BoundExpression made =
          coercion.toTarget(element, elementType, -1, Cast.Context.EXPLICIT, element.at());
      if (made == null) {
        throw new SqlError(
            SqlState.CANNOT_COERCE,
            "cannot cast type %s to %s".formatted(element.type(), elementType),
            BoundTrees.start(element));
      }
      converted.add(made);
    }
    return new BoundExpression.ArrayConstructor(
        at, coercion.collations.derived(wanted, converted), -1, List.copyOf(converted), nested);
  }

  BoundExpression row(Expression.Row row) {
    List<BoundExpression> fields = new ArrayList<>();
    for (BoundExpression field : expressions.bindFields(row.fields())) {
      // A literal stays untyped, because the row may later be coerced to another type.
      boolean open =
          field.type().equals(Types.UNKNOWN) && !(field instanceof BoundExpression.Constant);
      BoundExpression typed = open ? coercion.implicit(field, Types.TEXT) : field;
      fields.add(
          typed.type().equals(Types.UNKNOWN)
              ? Collations.apply(
                  typed, coercion.collations.derived(Types.TEXT, List.of(typed)).collation())
              : typed);
    }
    return RowFields.row(fields, row.at());
  }

  /// Binds the operand of a cast. The elements of an array and the fields of a row get their types
  /// from the target.
  BoundExpression operandOfCast(Expression operand, SqlType target) {
    if (operand instanceof Expression.ArrayConstructor array && target.isArray()) {
      return array(array, target);
    }
    if (operand instanceof Expression.Row row && target.isComposite()) {
      return rowFor(row, target);
    }
    BoundExpression bound = expressions.bind(operand);
    if (!target.isComposite()
        || bound.type().equals(target)
        || !bound.type().isComposite()
        || !expressions.namesItem(operand)) {
      return bound;
    }
    // Unlike in PostgreSQL, a table's row may be cast to any type that its fields fit.
    return bound instanceof BoundExpression.RowConstructor row
        ? RowFields.row(row.fields(), row.at())
        : new BoundExpression.Relabel(bound.at(), Types.RECORD, -1, bound);
  }

  /// Binds a row that will be converted to a composite type. Its parameters stay untyped until
  /// then.
  BoundExpression rowFor(Expression.Row row, SqlType target) {
    List<TypeDetails.Field> wanted = target.fields();
    if (row.fields().size() != wanted.size()
        || Lists.any(row.fields(), field -> RowFields.starred(field) != null)) {
      return RowFields.row(expressions.bindFields(row.fields()), row.at());
    }
    List<BoundExpression> fields = new ArrayList<>();
    for (Expression field : row.fields()) {
      fields.add(expressions.bindFor(field, wanted.get(fields.size()).type()));
    }
    return RowFields.row(fields, row.at());
  }

  /// Binds subscripts.
  BoundExpression indirection(Expression.Indirection written) {
    // Splits the path at field accesses: the prefix and the field are each bound as a separate
    // value.
    List<Accessor> path = context.ids.named(written.path(), written.at());
    var indirection = new Expression.Indirection(written.at(), written.base(), path);
    for (int cut = path.size() - 1; cut > 0; cut--) {
      if (path.get(cut) instanceof Accessor.Field || path.get(cut - 1) instanceof Accessor.Field) {
        Expression first =
            new Expression.Indirection(indirection.at(), indirection.base(), path.subList(0, cut));
        return indirection(
            new Expression.Indirection(indirection.at(), first, path.subList(cut, path.size())));
      }
    }
    BoundExpression base = expressions.bind(indirection.base());
    ExplicitForms forms = context.explicitForms();
    if (forms != null && path.getFirst() instanceof Accessor.Field) {
      forms.onField(path.getFirst(), base.type());
    }
    BoundExpression.RowConstructor row = RowFields.constructor(base);
    if (row != null
        && path.getFirst() instanceof Accessor.Field(String column)
        && indirection.base() instanceof Expression.ColumnRef item
        && expressions.namesItem(item)) {
      var named =
          new Expression.ColumnRef(item.at(), List.of(item.parts().getFirst(), column), false);
      if (forms != null) {
        forms.onPrefix(path.getFirst(), named);
      }
      return expressions.bind(named);
    }
    if (row != null
        && indirection.path().size() == 1
        && indirection.path().getFirst() instanceof Accessor.Field(String field)
        && row.names().contains(field)) {
      coercion.references.field(base.type(), row.names().indexOf(field), indirection.at());
      return row.fields().get(row.names().indexOf(field));
    }
    if (indirection.path().size() == 1
        && indirection.path().getFirst() instanceof Accessor.Field(String field)
        && base.type().details() instanceof TypeDetails.Fields(var fields)) {
      List<String> names = fields.stream().map(TypeDetails.Field::name).toList();
      if (names.contains(field)) {
        coercion.references.field(base.type(), names.indexOf(field), indirection.at());
        return coercion.collations.orDefault(
            RowFields.select(base, fields.get(names.indexOf(field)), names.indexOf(field)));
      }
    }
    if (path.getFirst() instanceof Accessor.Field(String function)
        && expressions.takesRow(function, base)) {
      Expression.Call call =
          ExpressionBinder.computedField(indirection.at(), indirection.base(), function);
      if (forms != null) {
        forms.onPrefix(path.getFirst(), call);
      }
      return expressions.calls().bind(call);
    }
    List<Accessor> subscripts = new ArrayList<>();
    for (Accessor accessor : indirection.path()) {
      switch (accessor) {
        case Accessor.Element _, Accessor.Slice _ -> subscripts.add(accessor);
        case Accessor.Field(String name) when base.type().isComposite() ->
            throw new SqlError(
                SqlState.UNDEFINED_COLUMN,
                "column \"%s\" not found in data type %s".formatted(name, base.type()),
                BoundTrees.start(base));
        case Accessor.Field(String name) ->
            throw new SqlError(
                base.type().equals(Types.RECORD)
                    ? SqlState.UNDEFINED_COLUMN
                    : SqlState.WRONG_OBJECT_TYPE,
                base.type().equals(Types.RECORD)
                    ? "could not identify column \"" + name + "\" in record data type"
                    : "column notation .%s applied to type %s, which is not a composite type"
                        .formatted(name, base.type()),
                BoundTrees.start(base));
        case Accessor.AllFields _ ->
            throw SqlError.unsupported("expansion of a row", indirection.at());
      }
    }
    if (base.type().equals(Types.POINT)) {
      return new PartAssignment(context, expressions)
          .coordinate(base, subscripts, indirection.at());
    }
    if (base.type().equals(Types.HSTORE)) {
      BoundExpression key =
          new PartAssignment(context, expressions).hstoreKey(subscripts, indirection.at());
      return expressions.calls().builtIn("fetchval", List.of(base, key), indirection.at());
    }
    return base.type().equals(Types.JSONB)
        ? jsonSubscript(base, subscripts, indirection.at())
        : subscript(base, subscripts, indirection.at());
  }

  private BoundExpression subscript(BoundExpression base, List<Accessor> subscripts, Position at) {
    SqlType container = base.type().declaredAs(null);
    // For `name`, only subscript 0 is supported. pg_dump uses it to recognize array types.
    if (container.equals(Types.NAME)
        && subscripts.size() == 1
        && subscripts.getFirst() instanceof Accessor.Element(Expression index)
        && expressions.bind(index) instanceof BoundExpression.Constant first
        && Integer.valueOf(0).equals(first.value())) {
      return coercion.assignable(coercion.implicit(base, Types.TEXT), Types.CHAR, "a subscript");
    }
    if (!container.isArray() && !Types.isVector(container)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "cannot subscript type " + container + " because it does not support subscripting",
          BoundTrees.start(base));
    }
    boolean slice = subscripts.stream().anyMatch(Accessor.Slice.class::isInstance);
    List<BoundExpression.Bounds> bounds = new ArrayList<>();
    for (Accessor subscript : subscripts) {
      bounds.add(
          switch (subscript) {
            case Accessor.Element(Expression index) ->
                new BoundExpression.Bounds(
                    slice ? new BoundExpression.Constant(at, Types.INT4, -1, 1) : null,
                    index(index));
            case Accessor.Slice(@Nullable Expression lower, @Nullable Expression upper) ->
                new BoundExpression.Bounds(
                    lower == null ? null : index(lower), upper == null ? null : index(upper));
            case Accessor.Field _, Accessor.AllFields _ ->
                throw new IllegalStateException("not a subscript");
          });
    }
    SqlArray.requireDimensions(bounds.size());
    SqlType element = Types.elementOf(container);
    SqlType sliced =
        Types.isVector(container) ? Objects.requireNonNull(Types.arrayOf(element)) : container;
    SqlType type = slice ? sliced : element;
    return new BoundExpression.Subscript(
        at, type, base.modifier(), base, List.copyOf(bounds), slice);
  }

  BoundExpression index(Expression expression) {
    BoundExpression index = expressions.bind(expression);
    @Nullable BoundExpression converted =
        coercion.toTarget(index, Types.INT4, -1, Cast.Context.ASSIGNMENT, index.at());
    if (converted == null) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "array subscript must have type integer",
          BoundTrees.start(index));
    }
    return converted;
  }

  /// `jsonb` subscripts form a path of text elements.
  private BoundExpression jsonSubscript(
      BoundExpression base, List<Accessor> subscripts, Position at) {
    List<BoundExpression> steps = new ArrayList<>();
    for (Accessor subscript : subscripts) {
      if (!(subscript instanceof Accessor.Element(Expression expression))) {
        throw new SqlError(
            SqlState.DATATYPE_MISMATCH,
            "jsonb subscript does not support slices",
            sliceAt(subscript, at));
      }
      BoundExpression step = expressions.bind(expression);
      boolean toInteger = isInteger(step.type());
      SqlType wanted = toInteger ? Types.INT4 : Types.TEXT;
      if (!coercion.possible(step.type(), wanted, Cast.Context.IMPLICIT, step.at())) {
        throw new SqlError(
                SqlState.DATATYPE_MISMATCH,
                "subscript type " + step.type() + " is not supported",
                step.at())
            .withHint("jsonb subscript must be coercible to either integer or text.");
      }
      BoundExpression converted = coercion.implicit(step, wanted);
      steps.add(
          toInteger
              ? new BoundExpression.TextConversion(step.at(), Types.TEXT, -1, converted)
              : converted);
    }
    List<BoundExpression> arguments = new ArrayList<>();
    arguments.add(base);
    arguments.addAll(steps);
    return expressions.calls().builtIn("jsonb_extract_path", arguments, at);
  }

  static Position sliceAt(Accessor subscript, Position at) {
    return subscript
            instanceof Accessor.Slice(@Nullable Expression lower, @Nullable Expression upper)
        ? upper != null ? upper.at() : lower != null ? lower.at() : at
        : at;
  }

  private static boolean isInteger(SqlType type) {
    return type.equals(Types.INT4) || type.equals(Types.INT2);
  }

  BoundExpression collate(Expression.Collate collate) {
    BoundExpression operand = expressions.bind(collate.operand());
    return Collations.apply(
        operand,
        coercion.collations.named(operand.type(), collate.collation(), collate.at()).collation());
  }

  /// Binds a function with a syntax of its own.
  BoundExpression special(Expression.SpecialCall call) {
    Position at = call.at();
    return switch (call.form()) {
      case COALESCE -> coalesce(call);
      case GREATEST -> extreme(call, true);
      case LEAST -> extreme(call, false);
      case NULLIF -> nullIf(call);
      case GROUPING -> new AggregateBinder(expressions, context).grouping(call);
      case XMLPARSE_DOCUMENT, XMLPARSE_CONTENT -> new XmlSyntax(context, expressions).parse(call);
      case XMLSERIALIZE_DOCUMENT, XMLSERIALIZE_CONTENT ->
          new XmlSyntax(context, expressions).serialize(call);
      case NORMALIZE_NFC -> normalize(call, "NFC");
      case NORMALIZE_NFD -> normalize(call, "NFD");
      case NORMALIZE_NFKC -> normalize(call, "NFKC");
      case NORMALIZE_NFKD -> normalize(call, "NFKD");
      case POSITION, TRIM_BOTH_FROM, TRIM_LEADING_FROM, TRIM_TRAILING_FROM -> {
        List<BoundExpression> arguments = new ArrayList<>(expressions.bindAll(call.arguments()));
        arguments.add(1, arguments.removeFirst());
        yield builtIn(call, arguments);
      }
      case SUBSTRING_FOR -> {
        List<BoundExpression> bound = expressions.bindAll(call.arguments());
        BoundExpression one = new BoundExpression.Constant(at, Types.INT4, -1, 1);
        BoundExpression size = bound.getLast();
        @Nullable BoundExpression integer =
            coercion.toTarget(size, Types.INT4, -1, Cast.Context.EXPLICIT, at);
        yield builtIn(call, List.of(bound.getFirst(), one, integer == null ? size : integer));
      }
      default -> builtIn(call, expressions.bindAll(call.arguments()));
    };
  }

  private BoundExpression builtIn(Expression.SpecialCall call, List<BoundExpression> arguments) {
    return expressions.calls().builtIn(SpecialForms.name(call.form()), arguments, call.at());
  }

  private BoundExpression normalize(Expression.SpecialCall call, String form) {
    List<BoundExpression> arguments = new ArrayList<>(expressions.bindAll(call.arguments()));
    arguments.add(new BoundExpression.Constant(call.at(), Types.UNKNOWN, -1, form));
    return builtIn(call, arguments);
  }

  private BoundExpression coalesce(Expression.SpecialCall call) {
    List<BoundExpression> operands = expressions.bindAll(call.arguments());
    SqlType common = coercion.commonType(operands, "COALESCE");
    List<BoundExpression> converted = coercion.allToCommon(operands, common, "COALESCE");
    return new BoundExpression.Coalesce(
        call.at(), common, Coercion.commonModifier(converted), converted);
  }

  private BoundExpression extreme(Expression.SpecialCall call, boolean greatest) {
    String construct = greatest ? "GREATEST" : "LEAST";
    List<BoundExpression> operands = expressions.bindAll(call.arguments());
    SqlType common = coercion.commonType(operands, construct);
    List<BoundExpression> converted = coercion.allToCommon(operands, common, construct);
    if (!io.halcyon.sql.value.Order.exists(common)) {
      throw new SqlError(
          SqlState.UNDEFINED_FUNCTION,
          "could not identify a comparison function for type " + common);
    }
    if (common.collation() != null) {
      CollationUse.COMPARISON.require(common.collation());
    }
    return new BoundExpression.Extreme(
        call.at(), common, Coercion.commonModifier(converted), greatest, converted);
  }

  private BoundExpression nullIf(Expression.SpecialCall call) {
    BoundExpression left = expressions.bind(call.arguments().getFirst());
    BoundExpression right = expressions.bind(call.arguments().getLast());
    Resolved equal =
        context.operators.resolve(OperatorName.of("="), List.of(left, right), call.at());
    if (!equal.result().equals(Types.BOOL)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH, "NULLIF requires = operator to yield boolean", call.at());
    }
    List<BoundExpression> both = context.operators.arguments(equal, List.of(left, right));
    BoundExpression converted = both.getFirst();
    return new BoundExpression.NullIf(
        call.at(),
        converted.type(),
        converted.modifier(),
        equal.function(),
        converted,
        both.getLast());
  }
}
