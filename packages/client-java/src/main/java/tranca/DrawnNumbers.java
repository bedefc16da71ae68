package tranca;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The numbers of one call, those that were returned first. They are verified and settled together, as a {@link DrawnNumber} is. */
public final class DrawnNumbers extends AbstractList<DrawnNumbers.Entry> {
  /** One of the numbers. */
  public static final class Entry {
    private final DrawnNumber number;

    private Entry(DrawnNumber number) {
      this.number = number;
    }

    /** What is printed: the prefix and the number. */
    public String text() {
      return number.text();
    }

    /** The number without its prefix. */
    public String value() {
      return number.value();
    }

    /** The year, month or day of its counter; empty if the numbers never begin again. */
    public String period() {
      return number.period();
    }

    /** The number was issued before and was returned, so larger numbers may be on documents already. */
    public boolean isReissued() {
      return number.isReissued();
    }
  }

  /** One number of each statement. The others are its companions. */
  final List<DrawnNumber> blocks;
  private final List<Entry> entries = new ArrayList<>();

  DrawnNumbers(List<DrawnNumber> numbers, List<DrawnNumber> blocks) {
    this.blocks = blocks;
    for (DrawnNumber number : numbers) entries.add(new Entry(number));
  }

  @Override
  public Entry get(int index) {
    return entries.get(index);
  }

  @Override
  public int size() {
    return entries.size();
  }

  /** As {@link DrawnNumber#verify}. */
  public void verify() {
    TrancaException failure = null;
    for (DrawnNumber block : blocks) {
      try {
        block.verify();
      } catch (TrancaException error) {
        // The others must stay in doubt too.
        if (failure == null) failure = error;
      }
    }
    if (failure != null) throw failure;
  }

  /** As {@link DrawnNumber#settle()}. */
  public Settlement settle() {
    return settle(DrawnNumber::settle, DrawnNumber::settleLater, Settlement.RETURNED);
  }

  /** As {@link DrawnNumber#settle(boolean)}. */
  public Settlement settle(boolean committed) {
    Settlement ofNone = committed ? Settlement.CONFIRMED : Settlement.RETURNED;
    return settle(block -> block.settle(committed), block -> block.settleLater(committed), ofNone);
  }

  /** As {@link #settle(boolean)}, without a wait. */
  public void settleLater(boolean committed) {
    for (DrawnNumber block : blocks) block.settleLater(committed);
  }

  /** As {@link #settle()}, without a wait. */
  public void settleLater() {
    blocks.forEach(DrawnNumber::settleLater);
  }

  /** After one wait in vain, it waits no more. */
  private Settlement settle(Function<DrawnNumber, Settlement> now, Consumer<DrawnNumber> later, Settlement ofNone) {
    Settlement result = null;
    for (DrawnNumber block : blocks) {
      if (result == Settlement.PENDING) {
        later.accept(block);
      } else {
        Settlement one = now.apply(block);
        result = result == null || result == one ? one : Settlement.PENDING;
      }
    }
    return result == null ? ofNone : result;
  }
}
