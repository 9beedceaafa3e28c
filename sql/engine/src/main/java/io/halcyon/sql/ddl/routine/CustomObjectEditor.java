package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.ObjectName;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SearchConfigurationDescriptor;
import io.halcyon.sql.catalog.SearchDictionaryDescriptor;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Signatures;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.reference.BoundText;
import io.halcyon.sql.reference.TextBinder;
import io.halcyon.sql.reference.TextResolver;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds, stores, renames and comments operators, casts and text search objects.
public record CustomObjectEditor(CatalogEditor editor) {
  public static boolean edits(ObjectKind kind) {
    return kind == ObjectKind.OPERATOR
        || kind == ObjectKind.CAST
        || kind == ObjectKind.TEXT_SEARCH_CONFIGURATION
        || kind == ObjectKind.TEXT_SEARCH_DICTIONARY;
  }

  /// Returns the user-defined object that a statement names.
  ///
  /// @throws SqlError 42704 or 42883 if there is none, 0A000 if it is built in
  public CustomObject find(ObjectRef object) {
    return switch (object) {
      case ObjectRef.Operator operator -> new OperatorDdlExecutor(editor).find(operator);
      case ObjectRef.Cast cast -> new CastDdlExecutor(editor).find(cast);
      default -> {
        Class<? extends CustomObject> kind =
            object.kind() == ObjectKind.TEXT_SEARCH_DICTIONARY
                ? SearchDictionaryDescriptor.class
                : SearchConfigurationDescriptor.class;
        yield own(kind, ((ObjectRef.Named) object).name());
      }
    };
  }

  <D extends CustomObject> D own(Class<D> kind, QualifiedName name) {
    D found = usable(kind, name);
    if (found.id() < CatalogSnapshot.FIRST_USER_ID) {
      throw builtIn(found.described(editor.snapshot()));
    }
    editor
        .privilegeChecker()
        .requireOwner(
            editor.privilegeChecker().owns(found.namespace()) ? found.namespace() : found.id());
    return found;
  }

  /// Returns a built-in or user-defined text search object.
  <D extends CustomObject> D usable(Class<D> kind, QualifiedName name) {
    D found = SearchObjects.of(editor.view()).require(kind, name.parts());
    if (found.id() >= CatalogSnapshot.FIRST_USER_ID) {
      editor.privilegeChecker().require(Privilege.USAGE, found.namespace());
    }
    return found;
  }

  static SqlError builtIn(String described) {
    return SqlError.unsupported("changing the built-in " + described);
  }

  /// Returns the function that an operator or a cast is to call.
  ///
  /// @param arguments null if the name must be unique
  Function function(QualifiedName name, @Nullable List<SqlType> arguments) {
    List<Function> found =
        Lists.filter(
            editor.view().overloads(name.parts()),
            each ->
                arguments == null
                    || argumentTypes(each).equals(Lists.map(arguments, SqlType::declaredOid)));
    String written =
        String.join(".", name.parts()) + (arguments == null ? "" : Signatures.list(arguments));
    if (found.isEmpty()) {
      throw new SqlError(
          SqlState.UNDEFINED_FUNCTION, "function %s does not exist".formatted(written));
    }
    if (arguments == null && found.size() > 1) {
      throw new SqlError(
          SqlState.AMBIGUOUS_FUNCTION, "function name \"%s\" is not unique".formatted(written));
    }
    Function function = found.getFirst();
    editor.view().requireTrusted(name.parts(), function);
    if (function.kind() != Function.Kind.FUNCTION) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "%s is not a normal function".formatted(written));
    }
    if (function.returnsSet()
        || (!function.isOfUsers()
            && (!Kernels.has(function) || function.volatility() == Function.Volatility.VOLATILE))) {
      throw SqlError.unsupported("function %s in an operator or a cast".formatted(written));
    }
    if (function.isOfUsers()) {
      editor.privilegeChecker().require(Privilege.USAGE, editor.view().schemaOf(function));
      editor.privilegeChecker().require(Privilege.EXECUTE, function.id());
    }
    return function;
  }

  private List<Integer> argumentTypes(Function function) {
    return editor.snapshot().find(function.id()) instanceof FunctionDescriptor own
        ? own.argumentTypes()
        : Lists.map(function.arguments(), SqlType::oid);
  }

  /// Stores a new cast. Stored SQL has no syntax for an implicit cast, so each text that would use
  /// this one records that it does not.
  void put(CastDescriptor object) {
    CatalogSnapshot before = editor.snapshot();
    editor.put(object);
    IdName later = new IdName(IdName.Kind.LATER_CAST, object.id());
    for (Descriptor user : new Dependents(editor.snapshot()).mayResolveTo(object)) {
      Descriptor kept =
          StoredTexts.rewritten(
              user,
              text ->
                  changesMeaning(text, before)
                      ? TextResolver.explicit(text, before) + " " + later
                      : text.sql());
      if (!kept.equals(user)) {
        editor.cascadeEffects().run(_ -> {}, () -> editor.put(kept));
      }
    }
  }

  private boolean changesMeaning(StoredText text, CatalogSnapshot before) {
    BoundText old = TextBinder.bind(text, before);
    BoundText now = TextBinder.bind(text, editor.snapshot());
    return old.error() == null
        && (now.error() != null || !old.occurrences().equals(now.occurrences()));
  }

  /// @throws SqlError with the given state if another object of its kind has the same name and
  ///   types
  void requireFree(CustomObject object, String state) {
    CatalogSnapshot catalog = editor.snapshot();
    boolean taken =
        (object instanceof SearchDictionaryDescriptor
                && object.name().equals(SearchObjects.UNACCENT.name()))
            || Lists.any(
                catalog.holders(new ObjectName(object.namespace(), object.name())),
                each ->
                    each instanceof CustomObject other
                        && other.id() != object.id()
                        && other.systemTable().equals(object.systemTable())
                        && other.types().equals(object.types()));
    if (taken) {
      throw new SqlError(state, object.described(catalog) + " already exists");
    }
  }

  /// Moves or renames an object. A null schema or name stays unchanged.
  public String move(ObjectRef object, @Nullable SchemaDescriptor to, @Nullable String newName) {
    CustomObject old = find(object);
    editor.privilegeChecker().requireOwner(old.id());
    CustomObject moved =
        old.named(to == null ? old.namespace() : to.id(), newName == null ? old.name() : newName);
    requireFree(moved, SqlState.DUPLICATE_OBJECT);
    editor.put(moved);
    return "ALTER " + object.kind().words();
  }

  public String comment(ObjectStatement.Comment comment) {
    editor.put(find(comment.target()).commented(comment.text()));
    return "COMMENT";
  }

  public String define(ObjectStatement.Custom statement) {
    return switch (statement) {
      case ObjectStatement.CreateOperator create -> new OperatorDdlExecutor(editor).create(create);
      case ObjectStatement.AlterOperator alter -> new OperatorDdlExecutor(editor).alter(alter);
      case ObjectStatement.CreateCast create -> new CastDdlExecutor(editor).create(create);
      case ObjectStatement.CreateSearchObject create ->
          new SearchDdlExecutor(editor).create(create);
      case ObjectStatement.AlterDictionary alter -> new SearchDdlExecutor(editor).alter(alter);
      case ObjectStatement.AlterMapping alter -> new SearchDdlExecutor(editor).alter(alter);
    };
  }
}
