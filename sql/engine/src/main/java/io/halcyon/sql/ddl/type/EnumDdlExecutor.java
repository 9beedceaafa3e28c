package io.halcyon.sql.ddl.type;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.ObjectStatement.EnumType;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.EnumDescriptor;
import io.halcyon.sql.catalog.PinnedFunctions;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.encoding.MissingValueTexts;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails.Label;
import io.halcyon.sql.type.Types;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Executes `CREATE TYPE … AS ENUM` and the statements that add or rename enum labels.
public final class EnumDdlExecutor {
  private static final int LABEL_BYTES_MAX = 63;

  private final CatalogEditor editor;

  public EnumDdlExecutor(CatalogEditor editor) {
    this.editor = editor;
  }

  public String create(ObjectStatement.CreateType create) {
    if (!(create.body() instanceof EnumType(List<String> texts))) {
      throw SqlError.unsupported("a user-defined base or shell type", create.at());
    }
    String name = create.name().last();
    SchemaDescriptor place = editor.view().schemaForNew(create.name().parts());
    requireNameUnused(place.id(), name);
    // One id for the type, one for its array type and one for each label.
    int first = editor.transaction().ids().take(texts.size() + 2);
    List<Label> labels = new ArrayList<>();
    Set<String> known = new HashSet<>();
    for (String text : texts) {
      requireShort(text);
      if (!known.add(text)) {
        throw new SqlError(
            SqlState.INVALID_PARAMETER_VALUE,
            "enum label \"%s\" used more than once".formatted(text));
      }
      labels.add(new Label(first + 2 + labels.size(), text, labels.size() + 1.0));
    }
    put(new EnumDescriptor(first, place.id(), name, first + 1, labels, null));
    return "CREATE TYPE";
  }

  /// @throws SqlError if a type has that name, or a relation does, whose row type would collide
  void requireNameUnused(int place, String name) {
    SqlType builtIn = Types.findDeclared(name);
    boolean ofExtension =
        builtIn != null
            && Extension.has(builtIn)
            && editor.snapshot().find(place) instanceof SchemaDescriptor schema
            && schema.extensions().contains(Extension.of(builtIn).sqlName());
    if (ofExtension
        || editor.snapshot().userType(place, name) != null
        || editor.snapshot().relation(place, name) != null) {
      throw new SqlError(SqlState.DUPLICATE_OBJECT, "type \"%s\" already exists".formatted(name));
    }
  }

  private static void requireShort(String label) {
    if (label.getBytes(StandardCharsets.UTF_8).length > LABEL_BYTES_MAX) {
      throw new SqlError(SqlState.INVALID_NAME, "invalid enum label \"%s\"".formatted(label))
          .withDetail("Labels must be %d bytes or less.".formatted(LABEL_BYTES_MAX));
    }
  }

  /// Returns the enum with the given name.
  EnumDescriptor find(QualifiedName name) {
    if (editor.view().userType(name.parts()) instanceof EnumDescriptor found) {
      return found;
    }
    String written = String.join(".", name.parts());
    if (editor.view().type(name.parts()) != null) {
      throw new SqlError(SqlState.WRONG_OBJECT_TYPE, "%s is not an enum".formatted(written));
    }
    throw new SqlError(SqlState.UNDEFINED_OBJECT, "type \"%s\" does not exist".formatted(written));
  }

  public String add(ObjectStatement.AddEnumValue add) {
    EnumDescriptor found = find(add.name());
    requireShort(add.value());
    List<Label> labels = new ArrayList<>(found.labels());
    if (indexOf(labels, add.value()) >= 0) {
      editor.skipOrThrow(add.ifNotExists(), duplicate(add.value()));
      return "ALTER TYPE";
    }
    int at = labels.size();
    String neighbor = add.neighbor();
    if (neighbor != null) {
      int beside = indexOf(labels, neighbor);
      if (beside < 0) {
        throw missing(neighbor);
      }
      at = add.before() ? beside : beside + 1;
    }
    labels.add(at, new Label(editor.newId(), add.value(), between(labels, at, add.at())));
    putChanged(found.with(labels));
    return "ALTER TYPE";
  }

  /// Returns a sort position between two neighbouring labels. Existing labels keep their positions,
  /// because rows store them.
  private static double between(List<Label> labels, int at, Position where) {
    double above = at == labels.size() ? Double.NaN : labels.get(at).place();
    double below = at == 0 ? Double.NaN : labels.get(at - 1).place();
    if (Double.isNaN(above)) {
      return Double.isNaN(below) ? 1 : Math.floor(below) + 1;
    }
    if (Double.isNaN(below)) {
      return Math.ceil(above) - 1;
    }
    double middle = below + (above - below) / 2;
    if (middle == below || middle == above) {
      throw SqlError.unsupported("another value between two so close together", where);
    }
    return middle;
  }

  public String rename(ObjectStatement.RenameEnumValue rename) {
    EnumDescriptor found = find(rename.name());
    requireShort(rename.newValue());
    List<Label> labels = new ArrayList<>(found.labels());
    int at = indexOf(labels, rename.value());
    if (at < 0) {
      throw missing(rename.value());
    }
    if (indexOf(labels, rename.newValue()) >= 0) {
      throw duplicate(rename.newValue());
    }
    Label old = labels.get(at);
    labels.set(at, new Label(old.id(), rename.newValue(), old.place()));
    CatalogSnapshot before = editor.snapshot();
    for (Descriptor object : before.all()) {
      if (object instanceof TableDescriptor table
          && new PinnedFunctions(before).maySeeLabels(table, found)) {
        throw SqlError.unsupported(
                "renaming a label that functions may see whose results \"%s\" has stored"
                    .formatted(table.name()))
            .withHint("Drop its indexes and generated columns that call functions first.");
      }
    }
    EnumDescriptor renamed = found.with(labels);
    putChanged(renamed);
    editor.cascadeEffects().runAlter(found.id(), () -> putUsers(renamed, before));
    return "ALTER TYPE";
  }

  /// The layouts of tables have the labels of their literals.
  private void putUsers(EnumDescriptor type, CatalogSnapshot before) {
    for (Descriptor user : new Dependents(editor.snapshot()).transitive(List.of(type))) {
      if (user instanceof TableDescriptor table) {
        editor.put(MissingValueTexts.follow(table, before, editor.snapshot()));
      }
    }
  }

  private static int indexOf(List<Label> labels, String text) {
    return labels.stream().map(Label::text).toList().indexOf(text);
  }

  private static SqlError missing(String label) {
    return new SqlError(
        SqlState.INVALID_PARAMETER_VALUE, "\"%s\" is not an existing enum label".formatted(label));
  }

  private static SqlError duplicate(String label) {
    return new SqlError(
        SqlState.DUPLICATE_OBJECT, "enum label \"%s\" already exists".formatted(label));
  }

  /// Stores a changed type and raises the version of every table that has a column of it.
  public void putChanged(UserDefinedType type) {
    Runnable change =
        () -> {
          put(type);
          editor.snapshot().tablesUsing(type).forEach(table -> put(table.next()));
        };
    editor.cascadeEffects().runAlter(type.id(), change);
  }

  private void put(Descriptor descriptor) {
    editor.transaction().edit().put(descriptor);
  }
}
