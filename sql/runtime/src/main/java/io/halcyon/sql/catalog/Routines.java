package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The user-defined functions of one catalog version. Thread-safe.
public final class Routines {
  private final CatalogSnapshot catalog;
  private final Map<String, List<FunctionDescriptor>> byName = new ConcurrentHashMap<>();

  private final Map<Integer, Routine> resolved = new ConcurrentHashMap<>();
  private final Map<Integer, List<Integer>> inConditions = new ConcurrentHashMap<>();
  private final Map<Integer, List<Integer>> inPartitions = new ConcurrentHashMap<>();
  private final Map<Integer, List<Integer>> inRows = new ConcurrentHashMap<>();

  private final Map<Integer, Boolean> seeingEarlierRows = new ConcurrentHashMap<>();
  private final Map<Integer, Boolean> readingSettings = new ConcurrentHashMap<>();
  private final Map<Integer, Boolean> changingSettings = new ConcurrentHashMap<>();

  Routines(CatalogSnapshot catalog) {
    this.catalog = catalog;
  }

  public boolean isEmpty() {
    return !catalog.hasFunctions();
  }

  /// Returns all functions, sorted by id.
  public List<FunctionDescriptor> all() {
    return catalog.ofKind(FunctionDescriptor.class);
  }

  /// Returns the functions with a name in a schema.
  public List<FunctionDescriptor> named(int schema, String name) {
    return CatalogSnapshot.only(
        FunctionDescriptor.class, catalog.holders(new ObjectName(-schema, name)));
  }

  /// Returns the functions with a name in any schema.
  public List<FunctionDescriptor> named(String name) {
    return byName.computeIfAbsent(
        name,
        _ -> Lists.filter(under(Lookup.UNQUALIFIED_NAME, name), each -> each.name().equals(name)));
  }

  /// Returns the functions whose bodies call a name.
  List<FunctionDescriptor> calling(String name) {
    return Lists.filter(under(Lookup.CALLED_NAME, name), each -> each.calls().contains(name));
  }

  /// Returns the functions whose bodies are bound at each call.
  List<FunctionDescriptor> unbound() {
    return Lists.filter(under(Lookup.UNBOUND_BODY, ""), each -> !each.bound());
  }

  private List<FunctionDescriptor> under(Lookup lookup, String name) {
    return CatalogSnapshot.only(FunctionDescriptor.class, catalog.lookUp(lookup, name));
  }

  /// Returns the functions that stored SQL calls by name, by an operator or by a cast.
  public List<FunctionDescriptor> calledThrough(List<Reference> references) {
    List<FunctionDescriptor> called = new ArrayList<>();
    for (Reference reference : references) {
      switch (catalog.find(reference.id())) {
        case FunctionDescriptor function -> called.add(function);
        case CustomObject custom ->
            called.addAll(catalog.customObjects().functionsOf(List.of(custom)));
        case null, default -> {}
      }
    }
    return called;
  }

  /// Returns the ids of the functions that some expressions may call. Unlike {@link UserCalls}, it
  /// includes those of the domains of fields and bounds, whose checks are bound only at run time.
  public Set<Integer> calledBy(List<BoundExpression> expressions) {
    Set<Integer> ids = new HashSet<>(UserCalls.in(expressions));
    if (!isEmpty()) {
      expressions.forEach(whole -> UserCalls.visit(whole, node -> addCallsOfMembers(node, ids)));
    }
    return ids;
  }

  private void addCallsOfMembers(BoundExpression node, Set<Integer> ids) {
    if (node instanceof BoundExpression.DomainValue value) {
      ids.addAll(calledBy(value.conditions()));
    } else if (UserCalls.mayCheckMembers(node)) {
      inDomains(List.of(node.type())).forEach(function -> ids.add(function.id()));
    }
  }

  /// Returns the function with a name and argument types; null if there is none.
  public @Nullable FunctionDescriptor find(int schema, String name, List<Integer> types) {
    return named(schema, name).stream()
        .filter(each -> each.argumentTypes().equals(types))
        .findAny()
        .orElse(null);
  }

  /// Returns the function with an id.
  ///
  /// @throws SqlError 42883 if there is none
  public Routine of(int id) {
    Descriptor found = BuiltInTriggers.has(id) ? BuiltInTriggers.of(id) : catalog.find(id);
    if (!(found instanceof FunctionDescriptor function)) {
      throw new SqlError(
          SqlState.UNDEFINED_FUNCTION, "function with OID %d does not exist".formatted(id));
    }
    return resolved.computeIfAbsent(id, _ -> resolve(function));
  }

  /// Returns whether any of the functions may write to tables.
  public boolean mayWrite(Collection<Integer> ids) {
    return ids.stream().anyMatch(id -> of(id).reach() == Reach.WRITES);
  }

  /// Returns whether it matters to any of the functions, or to its callers, when it is called: it
  /// or a callee is volatile and may use tables, or may change a setting.
  public boolean dependOnOrder(Collection<Integer> ids) {
    return anyReaches(
            ids,
            seeingEarlierRows,
            each ->
                each.volatility() == Function.Volatility.VOLATILE
                    && of(each.id()).reach() != Reach.NONE)
        || mayChangeSettings(ids);
  }

  /// Returns whether any of the functions may change a setting.
  public boolean mayChangeSettings(Collection<Integer> ids) {
    return anyReaches(
        ids,
        changingSettings,
        each ->
            each.aggregate() == null
                && FunctionBodySummary.mayChangeSettings(
                    each.body(), each.volatility() == Function.Volatility.VOLATILE));
  }

  /// Tests functions and their transitive callees.
  private boolean anyReaches(
      Collection<Integer> ids, Map<Integer, Boolean> known, Predicate<FunctionDescriptor> test) {
    return Lists.any(
        ids,
        id ->
            known.computeIfAbsent(
                id,
                _ ->
                    test.test(of(id).descriptor())
                        || Lists.any(calledBy(of(id).descriptor()), test)));
  }

  /// Returns whether `overload` is a candidate where the body of `caller` uses an unqualified
  /// built-in name. It must have the same owner or belong to a superuser. The reason is that the
  /// body may run for a policy or with its owner's privileges, under a search path that the
  /// invoking user chose.
  boolean mayOverload(FunctionDescriptor overload, FunctionDescriptor caller) {
    return overload.overloads() && catalog.customObjects().isTrustedIn(caller, overload);
  }

  /// Returns whether a function may call `currval` or the like, directly or transitively.
  public boolean readsSequences(int id) {
    return callsAny(id, VolatileCalls.SEQUENCE_READERS);
  }

  /// Returns whether any of the functions may call `current_setting`, directly or transitively.
  public boolean mayReadSettings(Collection<Integer> ids) {
    return anyReaches(ids, readingSettings, each -> each.calls().contains("current_setting"));
  }

  /// Returns whether a function may read a sequence or call `nextval`.
  public boolean usesSequences(int id) {
    return readsSequences(id) || callsAny(id, Set.of("nextval"));
  }

  private boolean callsAny(int id, Set<String> names) {
    FunctionDescriptor function = of(id).descriptor();
    return Stream.concat(Stream.of(function), calledBy(function).stream())
        .anyMatch(each -> each.calls().stream().anyMatch(names::contains));
  }

  /// Returns the ids of the functions that a table may call between row writes: in `BEFORE` row
  /// triggers and `WHEN` conditions, and those of its checks and generated columns that use tables.
  public List<Integer> betweenRows(TableDescriptor table) {
    return table.partitioned()
        ? inPartitions.computeIfAbsent(
            table.id(),
            _ ->
                catalog.partitions().subtree(table).stream()
                    .flatMap(each -> betweenOwnRows(each, _ -> true).stream())
                    .distinct()
                    .toList())
        : betweenOwnRows(table, _ -> true);
  }

  /// Like {@link #betweenRows(TableDescriptor)}, without the table's triggers for other events.
  public List<Integer> betweenRows(TableDescriptor table, List<TriggerDescriptor.Event> events) {
    return table.partitioned()
        ? betweenRows(table)
        : betweenOwnRows(table, each -> Lists.any(events, each.events()::contains));
  }

  /// Returns the ids of the functions that the checks, domains and generated columns of a table and
  /// of its partitions call.
  public List<Integer> ofRowExpressions(TableDescriptor table) {
    return isEmpty()
        ? List.of()
        : inRows.computeIfAbsent(
            table.id(),
            _ ->
                catalog.partitions().subtree(table).stream()
                    .flatMap(each -> Stream.concat(inRowExpressions(each), inDomains(each)))
                    .map(Descriptor::id)
                    .distinct()
                    .toList());
  }

  /// Returns the role that evaluates a table's checks and generated columns on behalf of its owner.
  /// See {@link CatalogSnapshot#callerFor}.
  public RoleDescriptor callerOfRowExpressions(TableDescriptor table) {
    RoleDescriptor owner = catalog.owner(table.id());
    for (int function : ofRowExpressions(table)) {
      RoleDescriptor caller = catalog.callerFor(table.id(), function);
      if (caller.id() != owner.id()) {
        return caller;
      }
    }
    return owner;
  }

  private Stream<FunctionDescriptor> inRowExpressions(TableDescriptor table) {
    return StoredTexts.of(table).stream()
        .filter(text ->
            text.kind() == StoredText.Kind.CHECK
                || (text.kind() == StoredText.Kind.COLUMN_DEFAULT
                    && table.columnById(text.slot().id()).generated()
                        == ColumnDescriptor.Generated.STORED))
        .flatMap(text ->
            Stream.concat(
                calledIn(table, text.slot(), text.sql()).stream(), inDomains(typesIn(text))));
  }

  private Stream<FunctionDescriptor> inDomains(TableDescriptor table) {
    return inDomains(Lists.map(table.columns(), ColumnDescriptor::sqlType));
  }

  /// Returns the functions that the domains in some types call, also through the domains that they
  /// are over or cast to.
  private Stream<FunctionDescriptor> inDomains(List<SqlType> types) {
    List<FunctionDescriptor> called = new ArrayList<>();
    Set<Integer> seen = new HashSet<>();
    Deque<SqlType> left = new ArrayDeque<>(types);
    for (SqlType whole = left.poll(); whole != null; whole = left.poll()) {
      for (SqlType member : whole.withMembers()) {
        if (member.domain() != null
            && catalog.find(DomainDescriptor.idOf(member.declaredOid()))
                instanceof DomainDescriptor domain
            && seen.add(domain.id())) {
          left.add(catalog.type(domain.type()));
          for (StoredText text : StoredTexts.of(domain)) {
            if (text.kind() == StoredText.Kind.DOMAIN_CHECK) {
              called.addAll(calledIn(domain, text.slot(), text.sql()));
              left.addAll(typesIn(text));
            }
          }
        }
      }
    }
    return called.stream();
  }

  private List<SqlType> typesIn(StoredText text) {
    return IdName.in(text.sql()).stream()
        .filter(name -> name.kind() == IdName.Kind.TYPE)
        .flatMap(name -> Stream.ofNullable(catalog.findType(name.id())))
        .toList();
  }

  private List<Integer> betweenOwnRows(TableDescriptor table, Predicate<TriggerDescriptor> fires) {
    List<Integer> ids = new ArrayList<>();
    for (int id : ofRowExpressions(table)) {
      if (of(id).reach() != Reach.NONE) {
        ids.add(id);
      }
    }
    for (TriggerDescriptor trigger :
        Lists.filter(table.triggers(), fires.and(TriggerDescriptor::eachRow))) {
      if (trigger.before()) {
        ids.add(trigger.function());
      }
      String condition = trigger.condition();
      if (condition != null) {
        ids.addAll(
            inConditions.computeIfAbsent(
                trigger.id(),
                _ ->
                    Lists.map(
                        calledIn(
                            table,
                            StoredText.Slot.of(StoredText.Kind.TRIGGER_CONDITION, trigger.id()),
                            condition),
                        Descriptor::id)));
      }
    }
    return ids;
  }

  /// Returns the functions that a view may call itself.
  public List<FunctionDescriptor> calledIn(ViewDescriptor view) {
    return StoredTexts.of(view).stream()
        .flatMap(text -> calledIn(view, text.slot(), text.sql()).stream())
        .toList();
  }

  /// DML must not wait for an object's references to be recorded, so until then it judges by name.
  private List<FunctionDescriptor> calledIn(Descriptor owner, StoredText.Slot slot, String sql) {
    RecordedReferences recorded = catalog.references().current(owner.id());
    if (recorded != null) {
      return calledThrough(recorded.in(slot));
    }
    UnboundNames names = new UnboundNames(List.of(new IdNames(catalog).words(sql)));
    CustomObjects custom = catalog.customObjects();
    List<FunctionDescriptor> called =
        new ArrayList<>(custom.functionsOf(Lists.filter(custom.operators(), names::hasOperator)));
    names.names().forEach(name -> called.addAll(named(name)));
    return called;
  }

  /// Returns a function's name for messages: `add(integer,integer)`.
  public String described(FunctionDescriptor function) {
    return function.argumentTypes().stream()
        .map(type ->
            catalog.find(type) instanceof DomainDescriptor domain
                ? domain.name()
                : catalog.type(type).toString())
        .collect(Collectors.joining(",", QuotedName.of(function.name()) + "(", ")"));
  }

  /// Returns a function's declared return type.
  public SqlType resultOf(FunctionDescriptor function) {
    SqlType rows = RowTypes.of(catalog.find(function.rowsOf()), catalog);
    return rows == null ? catalog.type(function.result()) : rows;
  }

  private Routine resolve(FunctionDescriptor function) {
    List<OutputColumn> parameters = new ArrayList<>();
    List<OutputColumn> inputs = new ArrayList<>();
    List<OutputColumn> outputs = new ArrayList<>();
    List<String> defaults = new ArrayList<>();
    SqlType variadic = null;
    for (FunctionDescriptor.Parameter each : function.parameters()) {
      OutputColumn column = column(each.name(), each.type());
      parameters.add(column);
      // CALL passes an argument for every parameter, including OUT parameters.
      if (each.mode().takes() || function.procedure()) {
        inputs.add(column);
      }
      if (each.mode().gives()) {
        outputs.add(
            each.name().isEmpty() ? column("column" + (outputs.size() + 1), each.type()) : column);
      }
      if (each.defaultText() != null) {
        defaults.add(each.defaultText());
      }
      variadic =
          each.mode() == FunctionDescriptor.Mode.VARIADIC ? elementOf(column.type()) : variadic;
    }
    if (catalog.find(function.rowsOf()) instanceof Relation relation) {
      catalog.described(relation).columns().stream()
          .filter(column -> !column.hidden())
          .forEach(column ->
              outputs.add(new OutputColumn(column.name(), column.type(), column.modifier())));
    }
    SqlType result = resultOf(function);
    // A domain's constraints apply to the whole row, which is therefore returned as one value.
    boolean whole = outputs.isEmpty() && result.domain() != null;
    if (outputs.isEmpty()) {
      outputs.addAll(OutputColumn.fieldsOf(result));
    }
    List<OutputColumn> results =
        outputs.isEmpty() || whole ? List.of(column(function.name(), function.result())) : outputs;
    Function signature =
        new Function(
            function.id(),
            function.name(),
            function.procedure()
                ? Function.Kind.PROCEDURE
                : function.aggregate() == null ? Function.Kind.FUNCTION : Function.Kind.AGGREGATE,
            Function.OF_USERS,
            variadic,
            function.strict(),
            function.returnsSet(),
            function.volatility(),
            result.isComposite()
                ? result
                : results.size() == 1 ? plain(results.getFirst()) : Types.RECORD,
            Lists.map(inputs, Routines::plain),
            Lists.map(outputs, each -> new Function.Output(each.name(), plain(each))),
            Lists.map(inputs, OutputColumn::name),
            defaults,
            0,
            steps(function.aggregate()));
    return new Routine(
        function,
        signature,
        List.copyOf(parameters),
        List.copyOf(results),
        results.size() > 1 || (result.isComposite() && !whole && !function.givesParameters()),
        reach(function),
        function.definer() ? catalog.owner(function.id()).name() : null,
        catalog);
  }

  private Function.@Nullable Steps steps(@Nullable AggregateDefinition aggregate) {
    return aggregate == null
        ? null
        : new Function.Steps(
            signature(aggregate.transition()),
            aggregate.finish() == 0 ? null : signature(aggregate.finish()),
            catalog.type(aggregate.stateType()).declaredAs(null),
            aggregate.initial());
  }

  /// Does not go through the cache, which is being updated.
  private Function signature(int id) {
    return catalog.find(id) instanceof FunctionDescriptor own
        ? resolve(own).signature()
        : Objects.requireNonNull(Functions.find(id));
  }

  Collection<String> namesCalledBy(FunctionDescriptor function) {
    CustomObjects custom = catalog.customObjects();
    return function.aggregate() == null
        ? Stream.concat(
                calls(function).stream(),
                custom.functionsOf(custom.usedBy(function)).stream().map(Descriptor::name))
            .toList()
        : function.supportFunctions().stream()
            .flatMap(id -> Stream.ofNullable(catalog.find(id)))
            .map(Descriptor::name)
            .toList();
  }

  /// A bound body has the users' functions by id.
  private Set<String> calls(FunctionDescriptor function) {
    return function.bound()
        ? FunctionBodySummary.of(new IdNames(catalog).words(function.body())).calls()
        : function.calls();
  }

  /// Returns the type of each argument that a `VARIADIC` parameter collects; null if the type
  /// cannot be variadic.
  public static @Nullable SqlType elementOf(SqlType parameter) {
    if (parameter.equals(Types.ANYARRAY)) {
      return Types.ANYELEMENT;
    }
    if (parameter.equals(Types.ANYCOMPATIBLEARRAY)) {
      return Types.ANYCOMPATIBLE;
    }
    return parameter.isArray() ? Types.elementOf(parameter) : null;
  }

  private OutputColumn column(String name, int oid) {
    SqlType type = catalog.type(oid);
    Domain domain = type.domain();
    return new OutputColumn(name, type, domain == null ? -1 : domain.modifier());
  }

  /// Strips the domain, whose constraints are checked when the function is called.
  private static SqlType plain(OutputColumn column) {
    return column.type().declaredAs(null);
  }

  /// Returns the possible transitive callees of a function. Every overload of a called name counts.
  public List<FunctionDescriptor> calledBy(FunctionDescriptor function) {
    List<FunctionDescriptor> found = new ArrayList<>();
    Set<String> seen = new HashSet<>(namesCalledBy(function));
    Deque<String> left = new ArrayDeque<>(seen);
    for (String name = left.poll(); name != null; name = left.poll()) {
      for (FunctionDescriptor called : named(name)) {
        found.add(called);
        namesCalledBy(called).stream().filter(seen::add).forEach(left::add);
      }
    }
    return found;
  }

  private Reach reach(FunctionDescriptor function) {
    if (function.aggregate() != null) {
      return function.supportFunctions().stream()
          .map(id -> catalog.find(id) instanceof FunctionDescriptor step ? reach(step) : Reach.NONE)
          .reduce(Reach.NONE, Reach::max);
    }
    // A stable function does not write itself, but may call one that does.
    Reach reach =
        Stream.concat(Stream.of(function), calledBy(function).stream())
            .map(each ->
                each.volatility() == Function.Volatility.VOLATILE
                    ? each.reach()
                    : each.reach().min(Reach.READS))
            .reduce(Reach.NONE, Reach::max);
    return function.volatility() == Function.Volatility.IMMUTABLE ? reach.min(Reach.READS) : reach;
  }
}
