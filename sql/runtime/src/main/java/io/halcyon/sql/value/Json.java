package io.halcyon.sql.value;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A value of type `jsonb`. Its order is PostgreSQL's: by kind, containers by size first.
///
/// A document may have 2,000 levels. A recursive traversal therefore uses one stack frame for each
/// level: loops, but no streams, `forEach` or mutual recursion.
public sealed interface Json extends Comparable<Json> {
  /// PostgreSQL's order of keys: by their bytes' number, then bytewise.
  Comparator<String> KEY_ORDER =
      (one, other) -> {
        int byLength = utf8Length(one) - utf8Length(other);
        return byLength != 0 ? byLength : Order.strings(one, other);
      };

  /// The immutable contents of an {@link Array} or of {@link Members}, if they were read from
  /// storage and are parsed on demand.
  interface Stored {
    /// Returns the text of the container, as it is stored and printed.
    String text();

    /// Returns an upper bound on the number of keys and values at all levels, without parsing them.
    int parts();
  }

  /// `null`.
  record Null() implements Json {}

  /// `true` or `false`.
  record Bool(boolean value) implements Json {}

  /// A number, always finite.
  record Numeral(Numeric value) implements Json {}

  /// A string.
  record Text(String value) implements Json {}

  /// An array.
  record Array(List<Json> elements) implements Json {
    public Array {
      elements = elements instanceof Stored ? elements : List.copyOf(elements);
    }

    // The generated methods need too much stack for each level of a deep document.
    @Override
    public boolean equals(@Nullable Object other) {
      if (haveSameText(this, other)) {
        return true;
      }
      if (!(other instanceof Array array) || elements.size() != array.elements.size()) {
        return false;
      }
      for (int i = 0; i < elements.size(); i++) {
        if (!elements.get(i).equals(array.elements.get(i))) {
          return false;
        }
      }
      return true;
    }

    @Override
    public int hashCode() {
      int hash = 1;
      for (Json element : elements) {
        hash = 31 * hash + element.hashCode();
      }
      return hash;
    }
  }

  /// An object; the last of equal keys counts.
  record Members(SortedMap<String, Json> members) implements Json {
    public Members {
      if (!(members instanceof Stored)) {
        SortedMap<String, Json> copy = new TreeMap<>(KEY_ORDER);
        copy.putAll(members);
        members = java.util.Collections.unmodifiableSortedMap(copy);
      }
    }

    @Override
    public boolean equals(@Nullable Object other) {
      if (haveSameText(this, other)) {
        return true;
      }
      if (!(other instanceof Members object) || members.size() != object.members.size()) {
        return false;
      }
      for (Map.Entry<String, Json> member : members.entrySet()) {
        if (!member.getValue().equals(object.members.get(member.getKey()))) {
          return false;
        }
      }
      return true;
    }

    @Override
    public int hashCode() {
      int hash = 0;
      for (Map.Entry<String, Json> member : members.entrySet()) {
        hash += member.getKey().hashCode() ^ member.getValue().hashCode();
      }
      return hash;
    }
  }

  /// Shows equality without parsing. Equal values may differ in the scales of their numbers.
  private static boolean haveSameText(Json one, @Nullable Object other) {
    Stored mine = one.stored();
    Stored theirs = mine != null && other instanceof Json json ? json.stored() : null;
    return mine != null && theirs != null && mine.text().equals(theirs.text());
  }

  private static int utf8Length(String text) {
    int length = text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      // a pair of surrogates takes four bytes
      length += c < 0x80 ? 0 : c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
    }
    return length;
  }

  private int rank() {
    return switch (this) {
      case Null _ -> 0;
      case Text _ -> 1;
      case Numeral _ -> 2;
      case Bool _ -> 3;
      case Array _ -> 4;
      case Members _ -> 5;
    };
  }

  @Override
  default int compareTo(Json other) {
    // an empty array at the top sorts below scalars: PostgreSQL keeps that for what is stored
    if (this instanceof Array(var elements)
        && elements.isEmpty()
        && !(other instanceof Members || other instanceof Array)) {
      return -1;
    }
    if (other instanceof Array(var elements)
        && elements.isEmpty()
        && !(this instanceof Members || this instanceof Array)) {
      return 1;
    }
    return nested(other);
  }

  /// Compares as elements of something, where empty arrays are nothing special.
  private int nested(Json other) {
    int compared = shallow(other);
    if (compared == 0 && this instanceof Array left) {
      List<Json> others = ((Array) other).elements();
      for (int i = 0; compared == 0 && i < others.size(); i++) {
        compared = left.elements().get(i).nested(others.get(i));
      }
    } else if (compared == 0 && this instanceof Members left) {
      var mine = left.members().entrySet().iterator();
      var theirs = ((Members) other).members().entrySet().iterator();
      while (compared == 0 && mine.hasNext()) {
        Map.Entry<String, Json> one = mine.next();
        Map.Entry<String, Json> another = theirs.next();
        compared = Order.strings(one.getKey(), another.getKey());
        compared = compared == 0 ? one.getValue().nested(another.getValue()) : compared;
      }
    }
    return compared;
  }

  /// Compares kinds, the values of scalars and the sizes of containers.
  private int shallow(Json other) {
    if (this instanceof Text(var left) && other instanceof Text(var right)) {
      return Order.strings(left, right);
    }
    if (this instanceof Numeral(var left) && other instanceof Numeral(var right)) {
      return left.compareTo(right);
    }
    if (this instanceof Bool(var left) && other instanceof Bool(var right)) {
      return Boolean.compare(left, right);
    }
    if (this instanceof Array(var left) && other instanceof Array(var right)) {
      return Integer.compare(left.size(), right.size());
    }
    if (this instanceof Members(var left) && other instanceof Members(var right)) {
      return Integer.compare(left.size(), right.size());
    }
    return Integer.compare(rank(), other.rank());
  }

  /// Returns the contents of a container that still has its stored text; otherwise null.
  default @Nullable Stored stored() {
    if (this instanceof Members object) {
      return object.members() instanceof Stored stored ? stored : null;
    }
    return this instanceof Array array && array.elements() instanceof Stored stored ? stored : null;
  }

  /// Returns an element of an array by its index, from the end if negative; null if there is none.
  static @Nullable Json at(List<Json> elements, int index) {
    int position = index < 0 ? elements.size() + index : index;
    return position >= 0 && position < elements.size() ? elements.get(position) : null;
  }
}
