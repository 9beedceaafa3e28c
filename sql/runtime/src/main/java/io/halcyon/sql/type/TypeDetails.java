package io.halcyon.sql.type;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The definition of a type that is not built in. It comes from the catalog, or from a function
/// that returns rows. Immutable.
public sealed interface TypeDetails {
  /// The values of an enum. A value is represented and stored as its sort position, so it is
  /// compared and indexed as that number. Positions never change, but labels may.
  ///
  /// @param labels in sort order
  record Labels(List<Label> labels) implements TypeDetails {
    public Labels {
      labels = List.copyOf(labels);
    }

    /// Returns the sort position of a label; null if there is no such label.
    public @Nullable Double place(String text) {
      for (Label label : labels) {
        if (label.text().equals(text)) {
          return label.place();
        }
      }
      return null;
    }

    /// Returns the label at a sort position.
    public String text(double place) {
      for (Label label : labels) {
        if (label.place() == place) {
          return label.text();
        }
      }
      throw new IllegalArgumentException("no value at " + place);
    }
  }

  /// A value of an enum.
  ///
  /// @param id its OID
  /// @param place its sort position, between those of its neighbours
  record Label(int id, String text, double place) {}

  /// An array of a type that is not built in.
  record Elements(SqlType element) implements TypeDetails {}

  /// A row whose fields are known.
  record Fields(List<Field> fields) implements TypeDetails {
    public Fields {
      fields = List.copyOf(fields);
    }
  }

  /// A user-defined range type or its multirange type.
  ///
  /// @param subtype with the collation that orders the bounds
  /// @param range the OID of the range type. Those of its array type, its multirange type and the
  ///   multirange's array type follow it
  record Bounds(SqlType subtype, int range, String rangeName, String multirangeName)
      implements TypeDetails {}

  /// A field of a row.
  ///
  /// @param number identifies the field in stored values. Numbers ascend and are never reused in a
  ///   type; 0 if the type was not resolved in the catalog
  record Field(String name, SqlType type, int modifier, int number) {
    public Field {
      type = type.implicitlyCollated();
    }

    public Field(String name, SqlType type, int modifier) {
      this(name, type, modifier, 0);
    }

    public Field(String name, SqlType type) {
      this(name, type, -1);
    }
  }
}
