package io.halcyon.sql.evaluate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.kernel.AsciiKernels;
import io.halcyon.sql.kernel.CallTypes;
import io.halcyon.sql.kernel.Kernel;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Compiles bound expressions to nodes. Used once, for batches of a known width.
final class Compiler {
  private static final LongAdder COMPILATIONS = new LongAdder();

  private final int width;
  private final Map<Integer, Integer> columnOfSlot;

  // Receives the slots of a template; null if the nodes serve one execution.
  private final @Nullable List<ExpressionTemplate.Slot> templateSlots;

  Compiler(int width) {
    this(width, Map.of(), null);
  }

  static Compiler forTemplate(int width, List<ExpressionTemplate.Slot> slots) {
    return new Compiler(width, Map.of(), slots);
  }

  /// See {@link CompiledExpression#compilations}.
  static long compilations() {
    return COMPILATIONS.sum();
  }

  private Compiler(
      int width,
      Map<Integer, Integer> columnOfSlot,
      @Nullable List<ExpressionTemplate.Slot> templateSlots) {
    this.templateSlots = templateSlots;
    this.width = width;
    this.columnOfSlot = columnOfSlot;
  }

  /// Returns a compiler for batches with one more column, which holds a placeholder's value.
  Compiler withSlot(int slot) {
    Map<Integer, Integer> slots = new HashMap<>(columnOfSlot);
    slots.put(slot, width);
    return new Compiler(width + 1, slots, templateSlots);
  }

  List<Node> compileAll(List<BoundExpression> expressions) {
    List<Node> nodes = new ArrayList<>(expressions.size());
    for (BoundExpression expression : expressions) {
      nodes.add(compile(expression));
    }
    return List.copyOf(nodes);
  }

  /// Returns a slot of the template, which each execution fills with a node of its own.
  private Node perExecution(ExpressionTemplate.Slot node) {
    List<ExpressionTemplate.Slot> slots = Objects.requireNonNull(templateSlots);
    slots.add(node);
    return new ExpressionTemplate.SlotNode(slots.size() - 1);
  }

  Node compile(BoundExpression expression) {
    if (templateSlots != null && Folding.foldsToConstant(expression)) {
      var physicalType = expression.type().physicalType();
      return perExecution((_, context) ->
          new ConstantNode(physicalType, Folding.constantValue(expression, context)));
    }
    if (!(expression instanceof BoundExpression.Leaf)) {
      COMPILATIONS.increment();
    }
    return switch (expression) {
      case BoundExpression.Leaf leaf -> leaf(leaf);
      case BoundExpression.Condition condition -> condition(condition);
      case BoundExpression.Conditional conditional -> conditional(conditional);
      case BoundExpression.Composite composite -> composite(composite);
    };
  }

  private Node leaf(BoundExpression.Leaf leaf) {
    return switch (leaf) {
      case BoundExpression.Constant constant ->
          new ConstantNode(constant.type().physicalType(), constant.value());
      case BoundExpression.Column column when column.levelsUp() == 0 ->
          (batch, _) -> batch.columns().get(column.index());
      case BoundExpression.Column column -> outer(column);
      case BoundExpression.Parameter parameter -> {
        int index = parameter.number() - 1;
        var physicalType = parameter.type().physicalType();
        yield (batch, context) ->
            Vector.repeat(physicalType, context.parameters().get(index), batch.size());
      }
      case BoundExpression.Placeholder placeholder -> {
        int column = Objects.requireNonNull(columnOfSlot.get(placeholder.slot()));
        yield (batch, _) -> batch.columns().get(column);
      }
      case BoundExpression.RuntimeValue value ->
          (batch, context) ->
              Vector.repeat(
                  value.type().physicalType(), context.runtimeValue(value.slot()), batch.size());
      case BoundExpression.ContextValue value -> ContextValues.node(value);
      case BoundExpression.OuterAggregate aggregate ->
          throw new IllegalStateException("not of a group: " + aggregate.aggregate());
    };
  }

  private static Node outer(BoundExpression.Column column) {
    var physicalType = column.type().physicalType();
    return (batch, context) ->
        Vector.repeat(
            physicalType,
            context.outerRows().get(column.levelsUp() - 1)[column.index()],
            batch.size());
  }

  private Node condition(BoundExpression.Condition condition) {
    return switch (condition) {
      case BoundExpression.And(_, var operands) ->
          new LogicNode(compileAll(constantsFirst(operands)), true);
      case BoundExpression.Or(_, var operands) ->
          new LogicNode(compileAll(constantsFirst(operands)), false);
      case BoundExpression.Not(_, var operand) -> TruthNodes.not(compile(operand));
      case BoundExpression.IsNull isNull -> {
        boolean row = isNull.operand().type().isRow();
        yield row
            ? TruthNodes.rowIsNull(compile(isNull.operand()), isNull.negated())
            : TruthNodes.isNull(compile(isNull.operand()), isNull.negated());
      }
      case BoundExpression.IsTruth(_, var operand, var expected, boolean negated) ->
          TruthNodes.isTruth(compile(operand), expected, negated);
      case BoundExpression.DistinctFrom(_, var equality, var left, var right, boolean negated) ->
          TruthNodes.distinct(
              comparison(equality, left, right), compile(left), compile(right), negated);
      case BoundExpression.QuantifiedArray quantified -> quantified(quantified);
      case BoundExpression.RowComparison rows -> rowComparison(rows);
    };
  }

  /// Folding drops all other operands if a constant decides the result, so a template must not
  /// evaluate them before it.
  private List<BoundExpression> constantsFirst(List<BoundExpression> operands) {
    return templateSlots == null
        ? operands
        : operands.stream()
            .sorted(Comparator.comparing(each -> !Folding.foldsToConstant(each)))
            .toList();
  }

  private Node quantified(BoundExpression.QuantifiedArray quantified) {
    SqlType left = quantified.left().type();
    SqlType element = Types.elementOf(quantified.array().type());
    boolean alike = left.equals(element) || (left.isInteger() && element.isInteger());
    Operator operator = Operators.ofFunction(quantified.function().id());
    boolean membership =
        quantified.all()
            ? operator != null && operator.symbol().equals("<>") && isEquality(operator.negator())
            : Operators.isEquality(quantified.function().id());
    Node values = compile(quantified.left());
    Node array = compile(quantified.array());
    Kernel comparison = comparison(quantified.function(), List.of(left, element));
    UnaryOperator<Node> over =
        elements ->
            new QuantifiedNode(
                values,
                elements,
                comparison,
                element.physicalType(),
                quantified.function().strict(),
                quantified.all(),
                membership && alike ? new Members(left) : null);
    return templateSlots == null
        ? over.apply(array)
        : perExecution((earlier, _) -> over.apply(ExpressionTemplate.resolve(array, earlier)));
  }

  private static boolean isEquality(int operatorId) {
    Operator operator = Operators.find(operatorId);
    return operator != null && Operators.isEquality(operator.function());
  }

  private Node rowComparison(BoundExpression.RowComparison rows) {
    List<Kernel> equalities = new ArrayList<>();
    List<Kernel> comparisons = new ArrayList<>();
    for (int i = 0; i < rows.left().size(); i++) {
      BoundExpression left = rows.left().get(i);
      BoundExpression right = rows.right().get(i);
      equalities.add(comparison(rows.equalities().get(i), left, right));
      comparisons.add(comparison(rows.comparisons().get(i), left, right));
    }
    return new RowComparisonNode(
        compileAll(rows.left()), compileAll(rows.right()), equalities, comparisons);
  }

  private static Kernel comparison(Function function, BoundExpression left, BoundExpression right) {
    return comparison(function, List.of(left.type(), right.type()));
  }

  private static Kernel comparison(Function function, List<SqlType> arguments) {
    return Kernels.of(function, new CallTypes(arguments, Types.BOOL, false));
  }

  private Node conditional(BoundExpression.Conditional conditional) {
    return switch (conditional) {
      case BoundExpression.Coalesce coalesce ->
          new CoalesceNode(compileAll(coalesce.operands()), coalesce.type().physicalType());
      case BoundExpression.Case expression -> {
        @Nullable BoundExpression operand = expression.operand();
        Compiler inner = operand == null ? this : withSlot(expression.slot());
        List<Node> conditions = new ArrayList<>();
        List<Node> results = new ArrayList<>();
        for (BoundExpression.When when : expression.whens()) {
          conditions.add(inner.compile(when.condition()));
          results.add(inner.compile(when.result()));
        }
        yield new CaseNode(
            operand == null ? null : compile(operand),
            List.copyOf(conditions),
            List.copyOf(results),
            inner.compile(expression.otherwise()),
            expression.type().physicalType());
      }
    };
  }

  private Node composite(BoundExpression.Composite composite) {
    return switch (composite) {
      case BoundExpression.Call call -> call(call);
      case BoundExpression.NullIf nullIf ->
          TruthNodes.nullIf(
              comparison(nullIf.equality(), nullIf.left(), nullIf.right()),
              compile(nullIf.left()),
              compile(nullIf.right()));
      case BoundExpression.Extreme extreme ->
          new ExtremeNode(compileAll(extreme.operands()), extreme.type(), extreme.greatest());
      case BoundExpression.ArrayConstructor array ->
          new ArrayNode(compileAll(array.elements()), array.type(), array.nested());
      case BoundExpression.Subscript subscript -> SubscriptNode.of(subscript, this);
      case BoundExpression.RowConstructor row ->
          ConversionNodes.row(
              compileAll(row.fields()),
              row.names(),
              Lists.map(row.fields(), BoundTrees::typeOfField));
      case BoundExpression.Relabel(_, var type, _, var operand) ->
          ConversionNodes.relabel(compile(operand), operand.type(), type);
      case BoundExpression.TextConversion(_, var type, _, var operand) ->
          ConversionNodes.throughText(compile(operand), operand.type(), type);
      case BoundExpression.DomainValue(_, var type, _, var operand, var conditions) ->
          ConversionNodes.checked(
              compile(operand), new DomainCheck(Objects.requireNonNull(type.domain()), conditions));
      case BoundExpression.ElementConversion conversion ->
          ConversionNodes.elements(
              compile(conversion.operand()),
              Types.elementOf(conversion.operand().type()),
              Types.elementOf(conversion.type()),
              new Compiler(0).withSlot(conversion.slot()).compile(conversion.element()));
      case BoundExpression.Aggregate aggregate ->
          throw new IllegalStateException("not within a group: " + aggregate.function().name());
      case BoundExpression.WindowCall window ->
          throw new IllegalStateException("not within a window: " + window.function().name());
      case BoundExpression.GroupingCall _ ->
          throw new IllegalStateException("GROUPING not within a group");
      case BoundExpression.Subquery subquery ->
          templateSlots == null
              ? SubqueryNodes.node(subquery)
              : perExecution((_, _) -> SubqueryNodes.node(subquery));
    };
  }

  private Node call(BoundExpression.Call call) {
    List<SqlType> types = Lists.map(call.arguments(), BoundExpression::type);
    if (call.function().isOfUsers()) {
      types = AsciiKernels.argumentTypes(call.function(), types);
    }
    CallTypes callTypes = new CallTypes(types, call.type(), call.variadicArray());
    Kernel kernel = Kernels.of(call.function(), callTypes);
    List<Node> arguments = compileAll(call.arguments());
    if (call.function().builtInName().equals("set_config")) {
      return new RowByRowNode(new CallNode(kernel, arguments), call.type().physicalType());
    }
    return templateSlots != null && Kernels.cachesValues(call.function())
        ? perExecution((_, _) -> new CallNode(Kernels.of(call.function(), callTypes), arguments))
        : new CallNode(kernel, arguments);
  }
}
