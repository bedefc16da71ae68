package tranca;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * The last answer or error of each address since the cluster last served a request. Error messages list them, so that
 * people see the cause. Any thread may use it.
 */
final class LastAnswers {
  private static final int ADDRESSES_MAX = 256;

  private final Map<String, String> answers = new ConcurrentSkipListMap<>();

  /** Records that the client is trying this address. An earlier answer is kept until the next one arrives. */
  void expect(String address) {
    if (!answers.containsKey(address)) record(address, "no answer yet");
  }

  void record(String address, String answer) {
    if (answers.containsKey(address) || answers.size() < ADDRESSES_MAX) answers.put(address, answer);
  }

  void forget(String address) {
    answers.remove(address);
  }

  void clear() {
    answers.clear();
  }

  Map<String, String> copy() {
    return Map.copyOf(answers);
  }

  /** Returns the answers in parentheses, for the end of an error message. Returns an empty text if there are none. */
  String describe() {
    String all = answers.entrySet().stream().map(one -> one.getKey() + ": " + one.getValue()).collect(Collectors.joining("; "));
    return all.isEmpty() ? "" : " (" + all + ")";
  }
}
