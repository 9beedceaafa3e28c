package io.halcyon.sql.bind;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.SpecialForm;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Locale;

/// Binds `XMLPARSE`, `XMLSERIALIZE` and `IS DOCUMENT`.
record XmlSyntax(BindContext context, ExpressionBinder expressions) {
  BoundExpression parse(Expression.SpecialCall call) {
    return special(call, Types.TEXT, Types.XML);
  }

  BoundExpression serialize(Expression.SpecialCall call) {
    return special(call, Types.XML, Types.TEXT);
  }

  BoundExpression isDocument(Expression.Is is) {
    BoundExpression operand =
        context.coercion.assignable(expressions.bind(is.operand()), Types.XML, "IS DOCUMENT");
    BoundExpression test = call("xml_is_well_formed_document", operand, Types.BOOL, is.at());
    return is.negated() ? new BoundExpression.Not(is.at(), test) : test;
  }

  /// The kernels are named after the forms.
  private BoundExpression special(Expression.SpecialCall call, SqlType argument, SqlType result) {
    SpecialForm form = call.form();
    BoundExpression operand =
        context.coercion.assignable(
            expressions.bind(call.arguments().getFirst()),
            argument,
            SpecialForms.name(form).toUpperCase(Locale.ROOT));
    return call(form.name().toLowerCase(Locale.ROOT), operand, result, call.at());
  }

  private BoundExpression call(
      String kernel, BoundExpression operand, SqlType result, Position at) {
    Function function =
        Function.internal(
            kernel, kernel, true, Function.Volatility.IMMUTABLE, List.of(operand.type()));
    return new BoundExpression.Call(at, function, result, -1, List.of(operand), false);
  }
}
