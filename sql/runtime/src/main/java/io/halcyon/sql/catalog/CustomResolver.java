package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.CustomNames;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.function.UserCasts;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves the names of {@link CustomObject}s along a search path.
///
/// @param listener see {@link CustomNames#chosen}
public record CustomResolver(CatalogView view, BiConsumer<CustomObject, Position> listener)
    implements CustomNames {
  /// Returns the operators with a symbol in a schema or, without one, along the search path.
  public static List<OperatorDescriptor> named(
      CatalogView view, List<String> schema, String symbol) {
    CatalogSnapshot catalog = view.snapshot();
    if (catalog.customObjects().operators().isEmpty()) {
      return List.of();
    }
    if (!schema.isEmpty() && IdName.is(schema.getFirst())) {
      return new IdNames(catalog).object(schema) instanceof OperatorDescriptor operator
              && operator.name().equals(symbol)
          ? List.of(operator)
          : List.of();
    }
    return (schema.isEmpty() ? view.searchPath() : List.of(schema.getLast()))
        .stream()
            .flatMap(name -> Stream.ofNullable(catalog.schema(name)))
            .flatMap(each -> catalog.customObjects().operators(each.id(), symbol).stream())
            .toList();
  }

  /// Returns whether an operator is the first with its symbol and types along the search path.
  public static boolean isVisible(OperatorDescriptor own, CatalogView view) {
    List<Integer> first =
        named(view, List.of(), own.name()).stream()
            .filter(each -> each.types().equals(own.types()))
            .map(OperatorDescriptor::id)
            .limit(1)
            .toList();
    return first.contains(own.id());
  }

  @Override
  public List<Offered> operators(List<String> schema, String symbol, boolean prefix) {
    List<OperatorDescriptor> named = named(view, schema, symbol);
    return named.isEmpty()
        ? List.of()
        : named.stream()
            .filter(each -> (each.left() == 0) == prefix && !isHidden(each, schema))
            .map(each -> offered(each, !schema.isEmpty()))
            .toList();
  }

  /// Returns whether a created extension's operator with the same operands is found first.
  private boolean isHidden(OperatorDescriptor own, List<String> schema) {
    List<String> searched = schema.isEmpty() ? view.searchPath() : List.of(schema.getLast());
    return Lists.any(
        Operators.named(own.name(), own.left() == 0),
        theirs ->
            theirs.right().declaredOid() == own.right()
                && (theirs.left() == null || theirs.left().declaredOid() == own.left())
                && view.precedes(Extension.of(theirs), own.schema(), searched));
  }

  private Offered offered(OperatorDescriptor own, boolean qualified) {
    CatalogSnapshot catalog = view.snapshot();
    Function function = catalog.customObjects().function(own.function());
    List<String> path = view.searchPath();
    return new Offered(
        new Operator(
            own.id(),
            own.name(),
            own.left() == 0 ? null : catalog.type(own.left()),
            catalog.type(own.right()),
            function == null ? Types.VOID : function.result(),
            own.function(),
            own.commutator(),
            own.negator()),
        function,
        qualified || path.indexOf(catalog.schemaName(own.schema())) < path.indexOf("pg_catalog"),
        view.trust().objects().test(own),
        // The caller of a function may choose the types in its body.
        view.trust().inBody()
            ? List.of()
            : Lists.filter(own.types(), type -> haveOneOwner(own, type)));
  }

  private boolean haveOneOwner(OperatorDescriptor operator, int oid) {
    CatalogSnapshot catalog = view.snapshot();
    Descriptor type = catalog.customObjects().definitionOf(oid);
    return type != null && catalog.owner(type.id()).id() == catalog.owner(operator.id()).id();
  }

  @Override
  public boolean yields(@Nullable Extension extension, List<String> schema, List<SqlType> types) {
    return extension != null
        && !view.isCreatedIn(extension, schema.isEmpty() ? view.searchPath() : schema)
        && !Lists.any(types, type -> Extension.has(type) && Extension.of(type) == extension);
  }

  @Override
  public boolean needsTrust(List<String> schema) {
    return view.trust().appliesTo(schema);
  }

  @Override
  public void requireTrusted(List<String> name, Function function) {
    if (view.snapshot().find(function.id()) instanceof FunctionDescriptor own) {
      view.requireTrusted("function", name, own);
    }
  }

  @Override
  public void requireTrusted(List<String> name, SqlType type) {
    Descriptor own = view.snapshot().definerOf(type.declaredOid());
    if (own != null) {
      view.requireTrusted("type", name, own);
    }
  }

  @Override
  public void requireUnshadowed(String type) {
    CatalogSnapshot catalog = view.snapshot();
    ShadowedBuiltIns.refuse(
        List.of(type),
        view.searchPath(),
        catalog,
        schema -> catalog.userType(schema, type) != null);
  }

  @Override
  public UserCasts casts() {
    return view.snapshot().customObjects();
  }

  @Override
  public @Nullable Integer searchObject(SqlType type, String name) {
    Class<? extends CustomObject> kind = SearchObjects.kindOf(type);
    CustomObject found =
        kind == null || name.isBlank()
            ? null
            : SearchObjects.of(view).find(kind, QuotedName.parts(name));
    return found == null || found.id() < CatalogSnapshot.FIRST_USER_ID ? null : found.id();
  }

  @Override
  public void chosen(int object, Position at) {
    listener.accept((CustomObject) Objects.requireNonNull(view.snapshot().find(object)), at);
  }
}
