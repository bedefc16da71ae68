package tranca;

import java.util.Map;
import java.util.regex.Pattern;

/** Units of a licensed product. */
public class License extends Held {
  private static final Pattern X86 =
      Pattern.compile("x86([-_]64)?|x64|amd64|ia32|i[3-6]86|i86pc", Pattern.CASE_INSENSITIVE);

  private final long product;
  private final String status;

  License(Session session, Holding holding, Map<String, Object> fields, Map<String, Object> result) {
    super(session, holding, "license.checkin", fields, result);
    product = (Long) result.get("product");
    status = (String) result.get("status");
  }

  /**
   * Returns the feature name of the processor license that fits this machine: for one core, several x86 cores, or
   * several other cores.
   *
   * @param cores the number of physical cores, as `tranca host cores` counts them
   */
  public static String processorFeature(int cores) {
    return processorFeature(cores, System.getProperty("os.arch"));
  }

  /** Returns the processor feature for another machine, whose `architecture` is named as by `uname -m` or Windows. */
  public static String processorFeature(int cores, String architecture) {
    if (cores < 1) throw new IllegalArgumentException("cores is " + cores + ", expected a whole number above 0");
    if (cores == 1) return "processor.single";
    return X86.matcher(architecture).matches() ? "processor.x86" : "processor.other";
  }

  /**
   * Returns the id of the licensed product. For a feature, this is the product that the cluster chose from its list.
   */
  public long product() {
    return product;
  }

  /**
   * Returns `inUse` if the license takes a unit, `waived` if it shares a unit that the same user already has, and
   * `emergency` if it was granted without the cluster.
   */
  public String status() {
    return status;
  }

  /** Tells the cluster that the license is still in use, which restarts its idle time. */
  public void renew() {
    request("license.renew");
  }
}
