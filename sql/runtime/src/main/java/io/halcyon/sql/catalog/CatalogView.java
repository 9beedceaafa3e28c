package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.TableStatement.CheckOption;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.CustomNames;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.ReferenceListener;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.RangeConstructors;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Resolves a session's names against one catalog version and a search path.
public final class CatalogView implements Catalog {
  private static final String SYSTEM = "pg_catalog";

  private final CatalogSnapshot snapshot;
  private final List<String> searchPath;
  private final Map<String, Map<String, RelationDescriptor>> virtual;
  // The view whose query contains the relation names; null for a statement's own text.
  private final @Nullable Relation inside;
  private final boolean sealed;
  private final NameTrust trust;
  private final ReferenceListener references;
  private final BooleanSupplier asciiC;

  /// @param searchPath schema names; those that do not exist are skipped
  /// @param virtual the virtual relations, by schema and name
  public CatalogView(
      CatalogSnapshot snapshot,
      List<String> searchPath,
      Map<String, Map<String, RelationDescriptor>> virtual) {
    this(snapshot, searchPath, virtual, () -> false);
  }

  /// @param asciiC whether the name `C` means a collation that {@linkplain Collation#asciiOnly
  ///   knows only ASCII letters}
  public CatalogView(
      CatalogSnapshot snapshot,
      List<String> searchPath,
      Map<String, Map<String, RelationDescriptor>> virtual,
      BooleanSupplier asciiC) {
    this(
        snapshot,
        withSystem(searchPath, snapshot),
        virtual,
        null,
        false,
        NameTrust.STORED,
        ReferenceListener.NONE,
        asciiC);
  }

  private CatalogView(
      CatalogSnapshot snapshot,
      List<String> searchPath,
      Map<String, Map<String, RelationDescriptor>> virtual,
      @Nullable Relation inside,
      boolean sealed,
      NameTrust trust,
      ReferenceListener references,
      BooleanSupplier asciiC) {
    this.asciiC = asciiC;
    this.references = references;
    this.trust = trust;
    this.snapshot = snapshot;
    this.searchPath = searchPath;
    this.virtual = virtual;
    this.inside = inside;
    this.sealed = sealed;
  }

  /// Returns the resolver for functions that checks and indexes call. Their path includes `public`
  /// implicitly, so `public` adds no overloads: otherwise any role that may create a function there
  /// could change their results.
  public CatalogView sealed() {
    return new CatalogView(snapshot, searchPath, virtual, inside, true, trust, references, asciiC);
  }

  /// Returns this resolver with another search path.
  public CatalogView along(List<String> path) {
    return new CatalogView(
        snapshot, withSystem(path, snapshot), virtual, inside, sealed, trust, references, asciiC);
  }

  /// Returns the resolver for a session's statement.
  public CatalogView trusting(NameTrust own) {
    return new CatalogView(snapshot, searchPath, virtual, inside, sealed, own, references, asciiC);
  }

  /// Returns the resolver for the query of a view or materialized view. The reader's search path
  /// must not redirect the query to other tables, because the reader's privileges on those are not
  /// checked.
  public CatalogView inside(Relation view) {
    return new CatalogView(snapshot, searchPath, virtual, view, sealed, trust, references, asciiC);
  }

  /// Returns the same resolver with a listener for the names that the binder resolves.
  public CatalogView reportingTo(ReferenceListener listener) {
    return new CatalogView(snapshot, searchPath, virtual, inside, sealed, trust, listener, asciiC);
  }

  @Override
  public ReferenceListener references() {
    return references;
  }

  @Override
  public @Nullable RelationDescriptor relationOfView(long view, List<String> name) {
    return inside((Relation) Objects.requireNonNull(snapshot.find((int) view))).relation(name);
  }

  @Override
  public CheckOption checkOption(long view) {
    return snapshot.find((int) view) instanceof ViewDescriptor found && found.check() != null
        ? found.check()
        : CheckOption.NONE;
  }

  @Override
  public boolean isTriggered(long view, Command command) {
    return snapshot.find((int) view) instanceof ViewDescriptor found
        && !found.insteadOf(TriggerDescriptor.Event.valueOf(command.name())).isEmpty();
  }

  @Override
  public boolean isBarrier(long view) {
    return snapshot.find((int) view) instanceof ViewDescriptor found
        && found.has(ViewDescriptor.BARRIER);
  }

  /// Returns the stored relation that a name in a view's query refers to.
  private @Nullable RelationDescriptor used(Relation view, List<String> name) {
    Relation.Found found = view.names().get(Relation.written(name));
    for (int id : view.uses()) {
      if (snapshot.find(id) instanceof Relation used) {
        if (found != null && found.id() == id) {
          return snapshot.described(used).showing(found.columns());
        }
        // Views created before names were recorded use the current names of their tables.
        if (view.names().isEmpty() && used.name().equals(name.getLast())) {
          return snapshot.described(used);
        }
      }
    }
    return null;
  }

  /// The temporary schema and `pg_catalog` come first, unless the path lists them.
  private static List<String> withSystem(List<String> path, CatalogSnapshot snapshot) {
    List<String> whole = new ArrayList<>();
    String temporary = SchemaDescriptor.TEMPORARY.name();
    if (!path.contains(temporary) && snapshot.schema(temporary) != null) {
      whole.add(temporary);
    }
    if (!path.contains(SYSTEM)) {
      whole.add(SYSTEM);
    }
    whole.addAll(path);
    return List.copyOf(whole);
  }

  /// Returns the names of the schemas that are searched, in their order.
  public List<String> searchPath() {
    return searchPath;
  }

  public CatalogSnapshot snapshot() {
    return snapshot;
  }

  @Override
  public @Nullable RelationDescriptor relation(List<String> name) {
    if (IdName.is(name.getLast())) {
      return byId(name) instanceof Relation found ? snapshot.described(found) : null;
    }
    RelationDescriptor used = inside == null ? null : used(inside, name);
    if (used != null) {
      return used;
    }
    String last = name.getLast();
    for (String schema : schemas(name)) {
      RelationDescriptor computed = virtual.getOrDefault(schema, Map.of()).get(last);
      if (computed != null
          && !(inside == null
              && Extension.hasView(last)
              && hides(Extension.PG_STAT_STATEMENTS, schemas(name), last))) {
        return computed;
      }
      if (Extension.hasView(last) && isCreatedIn(Extension.PG_STAT_STATEMENTS, List.of(schema))) {
        return virtual.getOrDefault(SYSTEM, Map.of()).get(last);
      }
      Relation found = inside == null ? stored(schema, last) : null;
      if (found != null) {
        if (Extension.hasView(last)) {
          requireTrusted("relation", name, (Descriptor) found);
        }
        return snapshot.described(found);
      }
    }
    // Tools qualify the view with the schema in which they created the extension.
    return name.size() > 1 && Extension.hasView(last) && hasSchema(name.get(name.size() - 2))
        ? virtual.getOrDefault(SYSTEM, Map.of()).get(last)
        : null;
  }

  private @Nullable Descriptor byId(List<String> name) {
    return new IdNames(snapshot).object(name);
  }

  @Override
  public @Nullable String partName(IdName part) {
    return new IdNames(snapshot).partName(part);
  }

  private @Nullable Relation stored(String schemaName, String name) {
    SchemaDescriptor schema = snapshot.schema(schemaName);
    return schema == null ? null : snapshot.relation(schema.id(), name);
  }

  private List<String> schemas(List<String> name) {
    if (name.getFirst().equals(IdName.BUILT_IN)) {
      return List.of();
    }
    return switch (name.size()) {
      case 1 -> searchPath;
      case 2 -> List.of(name.getFirst());
      case 3 -> {
        if (!snapshot.database().equals(snapshot.database(name.getFirst()))) {
          throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "cross-database references are not implemented: \"%s\""
                  .formatted(String.join(".", name)));
        }
        yield List.of(name.get(1));
      }
      default ->
          throw new SqlError(
              SqlState.SYNTAX_ERROR,
              "improper qualified name (too many dotted names): " + String.join(".", name));
    };
  }

  /// Returns the table, view or sequence with this name, or null.
  public @Nullable Relation find(List<String> name) {
    for (String schema : schemas(name)) {
      Relation found = stored(schema, name.getLast());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /// Returns the table that has an index with this name, or null.
  public @Nullable TableDescriptor tableOfIndex(List<String> name) {
    for (String schemaName : schemas(name)) {
      SchemaDescriptor schema = snapshot.schema(schemaName);
      TableDescriptor table =
          schema == null ? null : snapshot.tableOfIndex(schema.id(), name.getLast());
      if (table != null) {
        return table;
      }
    }
    return null;
  }

  /// Returns the schema in which a new object with this name is created.
  ///
  /// @throws SqlError if there is no such schema
  public SchemaDescriptor schemaForNew(List<String> name) {
    if (name.size() > 1) {
      String wanted = schemas(name).getFirst();
      SchemaDescriptor schema = snapshot.schema(wanted);
      if (virtual.containsKey(wanted)) {
        throw new SqlError(
            SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for schema " + wanted);
      }
      if (wanted.equals(SchemaDescriptor.TEMPORARY.name())) {
        throw SqlError.unsupported(
            "a temporary object other than a table, view, sequence or function");
      }
      if (schema == null) {
        throw new SqlError(
            SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(wanted));
      }
      return schema;
    }
    for (String candidate : searchPath) {
      SchemaDescriptor schema = snapshot.schema(candidate);
      if (schema != null && !SchemaDescriptor.isTemporary(schema)) {
        return schema;
      }
    }
    throw new SqlError(SqlState.INVALID_SCHEMA_NAME, "no schema has been selected to create in");
  }

  @Override
  public @Nullable SqlType type(List<String> name) {
    IdName id = IdName.of(name.getLast());
    if (id != null) {
      return id.kind() == IdName.Kind.OBJECT ? null : snapshot.findType(id.id());
    }
    SqlType builtIn = Catalog.BUILT_IN.type(name);
    if (builtIn != null && !(Extension.has(builtIn) && hidesExtensionType(name, builtIn))) {
      return builtIn;
    }
    UserDefinedType userType = userType(name);
    if ((userType != null ? userType : find(name)) instanceof Descriptor own) {
      if (builtIn != null) {
        requireTrusted("type", name, own);
      }
      return userType != null ? snapshot.type(userType.id()) : RowTypes.of(own, snapshot);
    }
    // PostgreSQL names an array type with a leading underscore.
    List<String> element = new ArrayList<>(name);
    element.set(name.size() - 1, name.getLast().substring(1));
    boolean array = name.getLast().startsWith("_") && !element.getLast().isEmpty();
    SqlType of = array ? type(element) : null;
    return of == null
        ? null
        : of.domain() == null ? Types.arrayOf(of) : DomainDescriptor.arrayOf(of);
  }

  NameTrust trust() {
    return trust;
  }

  /// Checks a user's object that takes a name from an extension's.
  ///
  /// @throws SqlError 42501 unless it is trusted; see {@link NameTrust#appliesTo}
  void requireTrusted(String kind, List<String> name, Descriptor object) {
    if (trust.appliesTo(name.subList(0, name.size() - 1)) && !trust.objects().test(object)) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "%s %s belongs to an untrusted role, and would replace an extension's"
                  .formatted(kind, QuotedName.of(name.getLast())))
          .withHint(
              name.size() == 1
                  ? "Name its schema, or change its owner."
                  : "Change its owner or its schema.");
    }
  }

  /// Checks the function that a name in the definition of an operator, a cast, an aggregate or a
  /// range type resolves to; see {@link CustomNames#requireTrusted(List, Function)}.
  public void requireTrusted(List<String> name, Function function) {
    if (Lists.any(
        Extension.overloads(name.getLast()),
        each -> each.arguments().size() == function.arguments().size())) {
      customNames().requireTrusted(name, function);
    }
  }

  private boolean hidesExtensionType(List<String> name, SqlType type) {
    String own = type.isArray() ? name.getLast().substring(1) : name.getLast();
    return hides(Extension.of(type), schemas(name), own);
  }

  /// Returns whether a user's type or relation comes before a schema in which the extension was
  /// created.
  private boolean hides(Extension extension, List<String> schemas, String own) {
    for (String schema : schemas) {
      if (isCreatedIn(extension, List.of(schema))) {
        return false;
      } else if (userType(List.of(schema, own)) != null || stored(schema, own) != null) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether an extension was created in `schema`, or in one that is searched before it.
  boolean precedes(@Nullable Extension extension, int schema, List<String> searched) {
    int place = searched.indexOf(snapshot.schemaName(schema));
    return extension != null && isCreatedIn(extension, searched.subList(0, place + 1));
  }

  boolean isCreatedIn(Extension extension, List<String> schemas) {
    for (String name : schemas) {
      SchemaDescriptor schema = snapshot.schema(name);
      if (schema != null && schema.extensions().contains(extension.sqlName())) {
        return true;
      }
    }
    return false;
  }

  /// Predefined collations come first, so that a new one cannot change what a stored text means.
  @Override
  public @Nullable Collation collation(List<String> name) {
    CollationDescriptor own = userCollation(name);
    if (own != null) {
      return own.definition().refreshed();
    }
    Collation found = Catalog.BUILT_IN.collation(name);
    if (found != null) {
      ShadowedBuiltIns.refuse(
          name, searchPath, snapshot, schema -> snapshot.collation(schema, name.getLast()) != null);
    }
    if (Collation.DEFAULT.equals(found)) {
      return Objects.requireNonNullElse(defaultCollation(), Collation.DEFAULT);
    }
    return found != null && asciiC.getAsBoolean() ? found.withOwnCharacterClasses() : found;
  }

  /// Returns the user-defined collation with this name, or null.
  public @Nullable CollationDescriptor userCollation(List<String> name) {
    if (IdName.is(name.getLast())) {
      return byId(name) instanceof CollationDescriptor found ? found : null;
    }
    if (Catalog.BUILT_IN.collation(name) != null) {
      return null;
    }
    for (String schemaName : schemas(name)) {
      SchemaDescriptor schema = snapshot.schema(schemaName);
      CollationDescriptor found =
          schema == null ? null : snapshot.collation(schema.id(), name.getLast());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  @Override
  public String collationName(int oid) {
    return snapshot.find(oid) instanceof CollationDescriptor own
        ? own.name()
        : Catalog.BUILT_IN.collationName(oid);
  }

  /// Returns the name of a collation as SQL, schema-qualified unless the search path finds it.
  public String collationText(int oid) {
    return snapshot.find(oid) instanceof CollationDescriptor own
            && !own.equals(userCollation(List.of(own.name())))
        ? QuotedName.joined(List.of(snapshot.schemaName(own.schema()), own.name()))
        : QuotedName.of(collationName(oid));
  }

  @Override
  public @Nullable Collation defaultCollation() {
    Collation stored = snapshot.database().collation();
    return stored == null ? null : stored.refreshed();
  }

  /// Returns the user-defined type with this name, or null.
  public @Nullable UserDefinedType userType(List<String> name) {
    if (IdName.is(name.getLast())) {
      return byId(name) instanceof UserDefinedType found ? found : null;
    }
    for (String schemaName : schemas(name)) {
      SchemaDescriptor schema = snapshot.schema(schemaName);
      UserDefinedType found =
          schema == null ? null : snapshot.userType(schema.id(), name.getLast());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  @Override
  public List<Function> functions(List<String> name) {
    List<Function> own =
        new ArrayList<>(
            Lists.map(userFunctions(name), each -> snapshot.routines().of(each.id()).signature()));
    own.addAll(rangeConstructors(name));
    if (!own.isEmpty()) {
      return own;
    }
    List<Function> builtIn = Catalog.BUILT_IN.functions(name);
    // Dumps qualify an extension's overloads of a built-in function with the extension's schema.
    return builtIn.isEmpty() ? Extension.overloads(name.getLast()) : builtIn;
  }

  /// Returns the constructors of the user-defined range or multirange type with this name. A
  /// built-in function hides them.
  public List<Function> rangeConstructors(List<String> name) {
    UserDefinedType type = Catalog.BUILT_IN.functions(name).isEmpty() ? userType(name) : null;
    return type instanceof RangeDescriptor || type instanceof MultirangeDescriptor
        ? RangeConstructors.of(snapshot.type(type.id()))
        : List.of();
  }

  @Override
  public List<Function> overloads(List<String> name) {
    return overloads(name, null);
  }

  /// Returns the overloads of a name in a function body; see {@link Routines#mayOverload}.
  ///
  /// @param caller null outside a function
  public List<Function> overloads(List<String> name, @Nullable FunctionDescriptor caller) {
    List<Function> found = candidates(name, caller);
    if (!Lists.any(found, Function::isOfUsers) || Extension.overloads(name.getLast()).isEmpty()) {
      return found;
    }
    // The functions of a created extension are the first of its schema.
    Map<Integer, Integer> schemas = new HashMap<>();
    alongPath(name).forEach(own -> schemas.put(own.id(), own.schema()));
    Map<Integer, Function> ordered = new LinkedHashMap<>();
    for (Function each : found) {
      Integer schema = schemas.get(each.id());
      for (Function theirs : Extension.overloads(name.getLast())) {
        if (schema != null && precedes(Extension.of(theirs), schema, schemas(name))) {
          ordered.putIfAbsent(theirs.id(), theirs);
        }
      }
      ordered.putIfAbsent(each.id(), each);
    }
    return List.copyOf(ordered.values());
  }

  private List<Function> candidates(List<String> name, @Nullable FunctionDescriptor caller) {
    List<Function> builtIn = Catalog.BUILT_IN.functions(name);
    Routines routines = snapshot.routines();
    if (builtIn.isEmpty() || routines.isEmpty()) {
      return functions(name);
    }
    if (Extension.needsVersion17(builtIn.getFirst()) && !alongPath(name).isEmpty()) {
      // User-defined functions may predate these, which join them only once they are created.
      List<Function> all =
          new ArrayList<>(Lists.map(alongPath(name), own -> routines.of(own.id()).signature()));
      Extension extension = Objects.requireNonNull(Extension.of(builtIn.getFirst()));
      if (isCreatedIn(extension, schemas(name))) {
        all.addAll(builtIn);
      }
      return all;
    }
    // An extension's built-in functions replace ones that users would have installed, so
    // user-defined functions take precedence.
    int systemAt =
        name.size() > 1 || Extension.ofFunctions(name.getLast()) != null
            ? searchPath.size()
            : searchPath.indexOf(SYSTEM);
    List<Function> before = new ArrayList<>();
    List<Function> after = new ArrayList<>(builtIn);
    for (FunctionDescriptor own : alongPath(name)) {
      if (name.size() > 1 || caller == null || routines.mayOverload(own, caller)) {
        boolean first = searchPath.indexOf(snapshot.schemaName(own.schema())) < systemAt;
        (first ? before : after).add(routines.of(own.id()).signature());
      }
    }
    before.addAll(after);
    return before;
  }

  @Override
  public int schemaOf(Function function) {
    return function.isOfUsers() ? snapshot.routines().of(function.id()).descriptor().schema() : 0;
  }

  /// Returns the user-defined functions that a call in stored SQL may resolve to, in search path
  /// order. Returns none for the name of a built-in function: otherwise any role that may create
  /// functions could change the meaning of stored SQL and receive the data that a view hides.
  public List<FunctionDescriptor> userFunctions(List<String> name) {
    boolean none =
        snapshot.routines().isEmpty()
            || (name.size() == 1 && !Catalog.BUILT_IN.functions(name).isEmpty());
    return none ? List.of() : alongPath(name);
  }

  /// Returns the user-defined functions with this name, even if a built-in function has it too.
  /// Each hides those with the same arguments later in the path.
  public List<FunctionDescriptor> visibleUserFunctions(List<String> name) {
    Map<List<Integer>, FunctionDescriptor> visible = new LinkedHashMap<>();
    alongPath(name).forEach(each -> visible.putIfAbsent(each.argumentTypes(), each));
    return List.copyOf(visible.values());
  }

  private List<FunctionDescriptor> alongPath(List<String> name) {
    if (IdName.is(name.getLast())) {
      return byId(name) instanceof FunctionDescriptor function ? List.of(function) : List.of();
    }
    List<FunctionDescriptor> found = new ArrayList<>();
    for (String schemaName : schemas(name)) {
      SchemaDescriptor schema = snapshot.schema(schemaName);
      boolean hidden =
          sealed && !found.isEmpty() && schemaName.equals(SchemaDescriptor.PUBLIC_NAME);
      // A temporary function must not take the calls of code that runs with other privileges.
      if (schema != null && !hidden && (name.size() > 1 || !SchemaDescriptor.isTemporary(schema))) {
        found.addAll(snapshot.routines().named(schema.id(), name.getLast()));
      }
    }
    return found;
  }

  @Override
  public List<Operator> operators(List<String> schema, String symbol, boolean prefix) {
    List<String> searched = schema.isEmpty() ? searchPath : schema;
    return Lists.filter(
        Catalog.builtInOperators(schema, symbol, prefix),
        each ->
            Extension.of(each) != Extension.INTARRAY || isCreatedIn(Extension.INTARRAY, searched));
  }

  @Override
  public CustomNames customNames() {
    return customNames((_, _) -> {});
  }

  /// @param listener see {@link CustomNames#chosen}
  public CustomNames customNames(BiConsumer<CustomObject, Position> listener) {
    return new CustomResolver(this, listener);
  }

  @Override
  public boolean hasSchema(String name) {
    return snapshot.schema(name) != null || virtual.containsKey(name);
  }
}
