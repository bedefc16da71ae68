package tranca;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The numbers that one call has drawn, with reissued numbers first. They are verified and settled together, with the
 * same methods as a {@link DrawnNumber}.
 */
public final class DrawnNumbers extends AbstractList<DrawnNumbers.Entry> {
  /** One number of the list. */
  public static final class Entry {
    private final DrawnNumber number;

    private Entry(DrawnNumber number) {
      this.number = number;
    }

    /** Returns the text to print on the document: the prefix and the number. */
    public String text() {
      return number.text();
    }

    /** Returns the number without its prefix. */
    public String value() {
      return number.value();
    }

    /** Returns the year, month or day of the number's counter. It is empty if the sequence never restarts. */
    public String period() {
      return number.period();
    }

    /** Returns true if the number was issued before and then returned. Larger numbers may already be on documents. */
    public boolean isReissued() {
      return number.isReissued();
    }
  }

  /** One number for each INSERT of the draw. It is settled together with the other numbers of that INSERT. */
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

  /** Checks just before the COMMIT that the transaction may commit these numbers: see {@link DrawnNumber#verify}. */
  public void verify() {
    TrancaException failure = null;
    for (DrawnNumber block : blocks) {
      try {
        block.verify();
      } catch (TrancaException error) {
        // Go on after a failure, because `verify` must also leave the remaining blocks in doubt.
        if (failure == null) failure = error;
      }
    }
    if (failure != null) throw failure;
  }

  /** Settles all numbers after the end of the transaction: see {@link DrawnNumber#settle()}. */
  public Settlement settle() {
    return settle(DrawnNumber::settle, DrawnNumber::settleLater, Settlement.RETURNED);
  }

  /** Settles all numbers with the result of the transaction: see {@link DrawnNumber#settle(boolean)}. */
  public Settlement settle(boolean committed) {
    Settlement ofNone = committed ? Settlement.CONFIRMED : Settlement.RETURNED;
    return settle(block -> block.settle(committed), block -> block.settleLater(committed), ofNone);
  }

  /** Settles all numbers as {@link #settle(boolean)} does, but does not wait. */
  public void settleLater(boolean committed) {
    for (DrawnNumber block : blocks) block.settleLater(committed);
  }

  /** Settles all numbers as {@link #settle()} does, but does not wait. */
  public void settleLater() {
    blocks.forEach(DrawnNumber::settleLater);
  }

  /**
   * Settles each block with `now`. Once the result is PENDING, the remaining blocks use `later`, which does not wait.
   */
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
