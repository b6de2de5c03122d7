import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.ObjectStore;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;

/** Object versions through the Java client. Arguments: URL, bucket, object name. */
public final class Versions {

  private Versions() {}

  public static void main(String[] args) throws Exception {
    try (Connection connection = Nats.connect(args[0])) {
      ObjectStore store = connection.objectStore(args[1]);
      String name = args[2];
      for (int n = 1; n <= 4; n++) {
        store.put(name, content(n));
      }
      List<String> v = numbers(store, name);
      check(v.size() == 3 && store.getList().size() == 1, "three versions of one object");
      has(store, name + "@version=" + v.get(1), 3);
      has(store, name + "@version=" + v.get(0), 2);
      store.put(name + "@restore=" + v.get(0), new byte[0]);
      has(store, name, 2);
      store.delete(name + "@version=" + v.get(1));
      check(store.getInfo(name + "@version=" + v.get(1)) == null, "a removed version is gone");
      store.delete(name);
      has(store, name + "@version=" + v.get(0), 2);
      store.delete(name + "@versions");
    }
  }

  private static List<String> numbers(ObjectStore store, String name) throws Exception {
    return store.getInfo(name + "@versions").getHeaders().get("Version").stream()
        .map(line -> line.split("[ =]", -1)[2])
        .toList();
  }

  private static byte[] content(int n) {
    byte[] bytes = new byte[100_000 * n];
    Arrays.fill(bytes, (byte) n);
    return bytes;
  }

  private static void has(ObjectStore store, String name, int n) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    store.get(name, out);
    check(Arrays.equals(content(n), out.toByteArray()), "content of " + name);
  }

  private static void check(boolean isRight, String what) {
    if (!isRight) {
      throw new AssertionError(what);
    }
  }
}
