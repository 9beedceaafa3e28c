package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.value.TsQuery.Joint;
import io.halcyon.sql.value.TsQuery.Pair;
import io.halcyon.sql.value.TsVector.Place;
import java.util.ArrayList;
import java.util.List;

/// The text formats of `tsvector` and `tsquery`. `QueryReader` parses the latter. Stateless.
public final class SearchText {
  private SearchText() {}

  /// @throws SqlError 42601 if the text is malformed
  public static TsVector readVector(String text) {
    SearchScanner in = new SearchScanner(text, "tsvector");
    TsVector.Builder vector = new TsVector.Builder();
    while (in.hasMore()) {
      String lexeme = in.lexeme("");
      List<Place> places = new ArrayList<>();
      for (boolean more = in.take(':'); more; more = in.take(',')) {
        places.add(place(in, text));
      }
      if (!places.isEmpty() && !in.atSpace()) {
        throw in.malformed();
      }
      vector.add(lexeme, places);
    }
    return vector.build();
  }

  private static Place place(SearchScanner in, String text) {
    int position = in.number();
    if (position == 0) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "wrong position info in tsvector: \"%s\"".formatted(text));
    }
    int weight = in.peek() == '*' ? TsVector.weight('A') : TsVector.weight(in.peek());
    if (weight >= 0) {
      in.skip(1);
    }
    return new Place(position, Math.max(0, weight));
  }

  static String write(TsVector vector) {
    StringBuilder out = new StringBuilder();
    for (TsVector.Lexeme lexeme : vector.lexemes()) {
      quote(lexeme.text(), out.append(out.isEmpty() ? "" : " "));
      char mark = ':';
      for (Place place : lexeme.places()) {
        out.append(mark).append(place.position());
        if (place.weight() > 0) {
          out.append(TsVector.letter(place.weight()));
        }
        mark = ',';
      }
    }
    return out.toString();
  }

  public static String write(TsQuery query) {
    StringBuilder out = new StringBuilder();
    write(query, false, out);
    return out.toString();
  }

  private static void write(TsQuery query, boolean enclosed, StringBuilder out) {
    switch (query) {
      case TsQuery.Empty _ -> {}
      case TsQuery.Term term -> write(term, out);
      case TsQuery.Not not -> write(not.operand(), true, out.append('!'));
      case Pair pair -> {
        out.append(enclosed ? "( " : "");
        write(pair.chain(), out);
        out.append(enclosed ? " )" : "");
      }
    }
  }

  /// A method of its own keeps the stack frames of the recursion small.
  private static void write(TsQuery.Term term, StringBuilder out) {
    quote(term.lexeme(), out);
    out.append(term.prefix() ? ":*" : term.weights() == 0 ? "" : ":");
    for (int weight = 3; weight >= 0; weight--) {
      out.append((term.weights() >> weight & 1) == 0 ? "" : TsVector.letter(weight));
    }
  }

  private static void write(List<Pair> chain, StringBuilder out) {
    chain.forEach(pair -> out.append(isLooser(pair.left(), pair.joint()) ? "( " : ""));
    write(chain.getFirst().left(), false, out);
    for (Pair pair : chain) {
      Joint joint = pair.joint();
      out.append(isLooser(pair.left(), joint) ? " )" : "");
      out.append(
          switch (joint) {
            case OR -> " | ";
            case AND -> " & ";
            case PHRASE -> pair.distance() == 1 ? " <-> " : " <" + pair.distance() + "> ";
          });
      write(pair.right(), isLooser(pair.right(), joint) || joint == Joint.PHRASE, out);
    }
  }

  private static boolean isLooser(TsQuery query, Joint than) {
    return query instanceof Pair pair && pair.joint().compareTo(than) < 0;
  }

  private static void quote(String lexeme, StringBuilder out) {
    out.append(QuotedLiteral.of(lexeme.replace("\\", "\\\\")));
  }
}
