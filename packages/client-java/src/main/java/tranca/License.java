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
   * The feature for the kind of processor license that fits this machine: one core, several x86 cores, or several others.
   *
   * @param cores physical ones, as `tranca host cores` counts them
   */
  public static String processorFeature(int cores) {
    return processorFeature(cores, System.getProperty("os.arch"));
  }

  /** The same for another machine; `architecture` is as `uname -m` or Windows name it. */
  public static String processorFeature(int cores, String architecture) {
    if (cores < 1) throw new IllegalArgumentException("cores is " + cores + ", expected a whole number above 0");
    if (cores == 1) return "processor.single";
    return X86.matcher(architecture).matches() ? "processor.x86" : "processor.other";
  }

  /** Which product of the feature's list it is. */
  public long product() {
    return product;
  }

  /** `inUse` counts; `waived` shares a unit that the same user has already; `emergency` was granted without the cluster. */
  public String status() {
    return status;
  }

  /** It is still in use: its idle time begins again. */
  public void renew() {
    request("license.renew");
  }
}
