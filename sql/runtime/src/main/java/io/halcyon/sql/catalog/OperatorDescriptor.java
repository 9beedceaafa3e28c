package io.halcyon.sql.catalog;

import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A user-defined operator. Its links and hints serve dumps; the optimizer does not use them.
///
/// @param left the OID of the left operand's type; 0 for a prefix operator
/// @param function 0 for a shell, which only another operator's link has named
/// @param commutator 0 for none, as also `negator`
public record OperatorDescriptor(
    int id,
    int schema,
    String name,
    int left,
    int right,
    int function,
    int commutator,
    int negator,
    Hints hints,
    @Nullable String comment)
    implements CustomObject {

  /// @param restrict the OID of the selectivity estimator; 0 for none, as also `join`
  public record Hints(int restrict, int join, boolean hashes, boolean merges) {
    public static final Hints NONE = new Hints(0, 0, false, false);
  }

  public OperatorDescriptor linked(int newCommutator, int newNegator) {
    return new OperatorDescriptor(
        id, schema, name, left, right, function, newCommutator, newNegator, hints, comment);
  }

  public OperatorDescriptor hinted(Hints newHints) {
    return new OperatorDescriptor(
        id, schema, name, left, right, function, commutator, negator, newHints, comment);
  }

  @Override
  public List<Integer> needs() {
    return List.of(function);
  }

  @Override
  public List<Integer> types() {
    return left == 0 ? List.of(right) : List.of(left, right);
  }

  @Override
  public String described(CatalogSnapshot catalog) {
    return "operator %s(%s,%s)"
        .formatted(
            name,
            left == 0 ? "NONE" : CustomObjects.typeName(left, catalog),
            CustomObjects.typeName(right, catalog));
  }

  @Override
  public int namespace() {
    return schema;
  }

  @Override
  public OperatorDescriptor commented(@Nullable String text) {
    return new OperatorDescriptor(
        id, schema, name, left, right, function, commutator, negator, hints, text);
  }

  @Override
  public OperatorDescriptor named(int newSchema, String newName) {
    return new OperatorDescriptor(
        id, newSchema, newName, left, right, function, commutator, negator, hints, comment);
  }

  @Override
  public OperatorDescriptor renumbered(IntUnaryOperator ids) {
    return new OperatorDescriptor(
        ids.applyAsInt(id),
        ids.applyAsInt(schema),
        name,
        ids.applyAsInt(left),
        ids.applyAsInt(right),
        ids.applyAsInt(function),
        ids.applyAsInt(commutator),
        ids.applyAsInt(negator),
        hints,
        comment);
  }
}
