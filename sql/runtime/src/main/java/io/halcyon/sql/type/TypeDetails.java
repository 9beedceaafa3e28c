package io.halcyon.sql.type;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a type knows of itself that is not built in: it comes from the catalog, or from a function
/// that returns rows. Immutable.
public sealed interface TypeDetails {
  /// The values of an enum. A value is held and stored as its place in the order, so that it
  /// compares, and is found in indexes, like the number; places never change, labels may.
  ///
  /// @param labels in their order
  record Labels(List<Label> labels) implements TypeDetails {
    public Labels {
      labels = List.copyOf(labels);
    }

    /// Returns the place of a label; null if there is no such value.
    public @Nullable Double place(String text) {
      for (Label label : labels) {
        if (label.text().equals(text)) {
          return label.place();
        }
      }
      return null;
    }

    /// Returns the label at a place.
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
  /// @param place between those of its neighbours
  record Label(int id, String text, double place) {}

  /// An array of a type that is not built in.
  record Elements(SqlType element) implements TypeDetails {}

  /// A row whose fields are known.
  record Fields(List<Field> fields) implements TypeDetails {
    public Fields {
      fields = List.copyOf(fields);
    }
  }

  /// A field of a row.
  record Field(String name, SqlType type, int modifier) {
    public Field {
      type = type.implicitlyCollated();
    }

    public Field(String name, SqlType type) {
      this(name, type, -1);
    }
  }
}
