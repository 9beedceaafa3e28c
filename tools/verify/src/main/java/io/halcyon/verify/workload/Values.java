package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.Elements;
import io.halcyon.verify.database.WrongAnswerException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses the values that workloads store. Pure.
final class Values {
  private Values() {}

  /// @throws WrongAnswerException if the text is not an integer; the other methods fail likewise
  static @Nullable Long register(String key, @Nullable String text) {
    return text == null ? null : number(key, text);
  }

  /// Returns the reads of lists that had these texts.
  static List<Action> lists(List<String> keys, List<@Nullable String> texts) {
    List<Action> reads = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      reads.add(new Action.ReadList(keys.get(i), list(keys.get(i), texts.get(i))));
    }
    return reads;
  }

  static Elements list(String key, @Nullable String text) {
    if (text == null) {
      return Elements.of();
    }
    String[] words = text.split(" ", -1);
    long[] elements = new long[words.length];
    for (int i = 0; i < words.length; i++) {
      elements[i] = number(key, words[i]);
    }
    return Elements.of(elements);
  }

  /// Returns the elements of a set, each of which is a separate key-value pair.
  static Elements set(Map<String, String> pairs) {
    long[] elements = new long[pairs.size()];
    int count = 0;
    for (Map.Entry<String, String> pair : pairs.entrySet()) {
      elements[count++] = number(pair.getKey(), pair.getValue());
    }
    return Elements.of(elements);
  }

  private static long number(String key, String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException damaged) {
      throw new WrongAnswerException(key, text);
    }
  }
}
