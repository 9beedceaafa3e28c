package io.halcyon.sql.catalog;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits stored SQL texts and names into words, so that an index can tell which texts may use a
/// name. A text that uses a name always has its {@link #key}. Stateless.
public final class Words {
  /// Without leading underscores, because `_mood` names arrays of `mood`.
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9$][\\w$]*+");

  private Words() {}

  /// Returns the word that stands for a name: its longest, or the empty word if it has none.
  static String key(String name) {
    return Collections.max(in(List.of(name)), Comparator.comparingInt(String::length));
  }

  /// Returns the word that every stored text has if it uses an object. Any text may use a cast.
  static String key(Descriptor object) {
    return switch (object) {
      case OperatorDescriptor _ -> "operator";
      case CastDescriptor _ -> "";
      default -> key(object.name());
    };
  }

  /// Returns the words of texts in lower case, with the empty word if there is any text.
  public static Set<String> in(List<String> texts) {
    Set<String> words = new LinkedHashSet<>();
    for (String text : texts) {
      words.add("");
      for (Matcher found = WORD.matcher(text); found.find(); ) {
        words.add(found.group().toLowerCase(Locale.ROOT));
      }
    }
    return words;
  }

  /// Returns the words by which an object may name others.
  public static Set<String> in(Descriptor object) {
    if (object instanceof FunctionDescriptor function) {
      List<String> texts = new ArrayList<>(function.calls());
      for (FunctionDescriptor.Parameter parameter : function.parameters()) {
        if (parameter.defaultText() != null) {
          texts.add(parameter.defaultText());
        }
      }
      return in(texts);
    }
    return in(Dependencies.texts(object));
  }
}
