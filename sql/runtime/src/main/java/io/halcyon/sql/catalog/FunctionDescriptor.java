package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Function.Volatility;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A user-defined function or procedure (docs/adr/0072, docs/internals/sql-execution.md#functions).
/// Its body is stored as text. Unless it is `bound`, names in it are resolved when it runs.
///
/// @param result OID of the return type; `record` for several columns
/// @param rowsOf id of the relation whose columns it returns; 0 if its parameters define them
/// @param settings the settings in effect while it runs
/// @param reach the table access of the body itself, excluding its callees
/// @param calls all names that precede a parenthesis in the body
/// @param procedure whether it can be run only by `CALL`
/// @param definer whether it runs with its owner's privileges instead of its caller's
/// @param restricted whether only its owner and grantees may call it
/// @param overloads whether it overloads built-in functions of the same name in other functions'
///   bodies; false if it predates that feature, since indexes may store those functions' results
/// @param aggregate null unless it is an aggregate, which has no body
/// @param bound whether the body is a `RETURN` or `BEGIN ATOMIC` body in stored form, whose names
///   were resolved when it was created (docs/internals/stored-sql.md)
/// @param hints null for the default ones
public record FunctionDescriptor(
    int id,
    int schema,
    String name,
    List<Parameter> parameters,
    int result,
    int rowsOf,
    boolean returnsSet,
    Language language,
    String body,
    Volatility volatility,
    boolean strict,
    Map<String, String> settings,
    Reach reach,
    Set<String> calls,
    @Nullable String comment,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean procedure,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean definer,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean restricted,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean overloads,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable AggregateDefinition aggregate,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean bound,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable PlannerHints hints)
    implements Descriptor {
  /// The comment that marks a `RETURN` or `BEGIN ATOMIC` body that is not bound, if its parameters
  /// can have collations. Unlike a field, it is kept by dumps and can be read by all releases.
  public static final String STANDARD_BODY = "/* SQL-standard body */ ";

  /// Hashes few components, because each call looks up the parsed body by its descriptor.
  @Override
  public int hashCode() {
    return 31 * id + body.hashCode();
  }

  /// The language of a body.
  public enum Language {
    SQL,
    PLPGSQL
  }

  /// The most table access that a call may perform, in ascending order.
  public enum Reach {
    NONE,
    READS,
    WRITES;

    public boolean exceeds(Reach other) {
      return compareTo(other) > 0;
    }

    public Reach max(Reach other) {
      return exceeds(other) ? this : other;
    }

    public Reach min(Reach other) {
      return exceeds(other) ? other : this;
    }
  }

  /// A parameter mode.
  public enum Mode {
    IN,
    OUT,
    INOUT,
    VARIADIC,
    /// A column of `RETURNS TABLE`.
    TABLE;

    public boolean takes() {
      return this != OUT && this != TABLE;
    }

    public boolean gives() {
      return this != IN && this != VARIADIC;
    }
  }

  /// @param name empty if it has none
  /// @param type OID, as declared
  public record Parameter(String name, Mode mode, int type, @Nullable String defaultText) {}

  public FunctionDescriptor {
    parameters = List.copyOf(parameters);
    settings = Map.copyOf(settings);
    calls = Set.copyOf(calls);
  }

  public PlannerHints hintsOrDefault() {
    return hints == null ? PlannerHints.DEFAULT : hints;
  }

  /// Returns the word for this kind of routine in messages.
  public String kind() {
    return procedure ? "procedure" : aggregate == null ? "function" : "aggregate";
  }

  /// Returns the ids of an aggregate's user-defined transition and final functions.
  public List<Integer> supportFunctions() {
    return aggregate == null
        ? List.of()
        : Lists.filter(
            List.of(aggregate.transition(), aggregate.finish()),
            each -> each >= CatalogSnapshot.FIRST_USER_ID);
  }

  /// Returns the OID of an aggregate's state type, or of a function's return type.
  int stateType() {
    return aggregate == null ? result : aggregate.stateType();
  }

  /// Returns the input types, which distinguish overloads.
  public List<Integer> argumentTypes() {
    return parameters.stream().filter(each -> each.mode().takes()).map(Parameter::type).toList();
  }

  /// Returns whether its parameters take the collation of each call, instead of those of their
  /// types.
  boolean takesCollation() {
    return !bound && !body.startsWith(STANDARD_BODY);
  }

  /// Returns whether it has output parameters.
  public boolean givesParameters() {
    return parameters.stream().anyMatch(each -> each.mode().gives());
  }

  /// Returns the ids of the relations whose rows it takes or returns.
  public List<Integer> relations() {
    return Stream.concat(
            Stream.of(rowsOf, RowTypes.relation(result), RowTypes.relation(stateType())),
            parameters.stream().map(each -> RowTypes.relation(each.type())))
        .filter(id -> id != 0)
        .distinct()
        .toList();
  }

  /// Returns whether it takes or returns a type.
  public boolean has(UserDefinedType type) {
    return type.is(result)
        || type.is(stateType())
        || parameters.stream().anyMatch(each -> type.is(each.type()));
  }

  public FunctionDescriptor named(int newSchema, String newName) {
    return new FunctionDescriptor(
        id,
        newSchema,
        newName,
        parameters,
        result,
        rowsOf,
        returnsSet,
        language,
        body,
        volatility,
        strict,
        settings,
        reach,
        calls,
        comment,
        procedure,
        definer,
        restricted,
        overloads,
        aggregate,
        bound,
        hints);
  }

  public FunctionDescriptor with(
      Volatility newVolatility,
      boolean isStrict,
      Map<String, String> newSettings,
      @Nullable String newComment,
      @Nullable PlannerHints newHints) {
    return new FunctionDescriptor(
        id,
        schema,
        name,
        parameters,
        result,
        rowsOf,
        returnsSet,
        language,
        body,
        newVolatility,
        isStrict,
        newSettings,
        reach,
        calls,
        newComment,
        procedure,
        definer,
        restricted,
        overloads,
        aggregate,
        bound,
        newHints);
  }

  public FunctionDescriptor secured(boolean asDefiner, boolean isRestricted) {
    return new FunctionDescriptor(
        id,
        schema,
        name,
        parameters,
        result,
        rowsOf,
        returnsSet,
        language,
        body,
        volatility,
        strict,
        settings,
        reach,
        calls,
        comment,
        procedure,
        asDefiner,
        isRestricted,
        overloads,
        aggregate,
        bound,
        hints);
  }

  /// Returns a copy with equivalent SQL for its parameter defaults and its body.
  FunctionDescriptor withTexts(List<Parameter> newParameters, String newBody) {
    return new FunctionDescriptor(
        id,
        schema,
        name,
        newParameters,
        result,
        rowsOf,
        returnsSet,
        language,
        newBody,
        volatility,
        strict,
        settings,
        reach,
        newBody.equals(body) ? calls : FunctionBodySummary.of(newBody).calls(),
        comment,
        procedure,
        definer,
        restricted,
        overloads,
        aggregate,
        bound,
        hints);
  }
}
