import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.UnaryOperator;

/**
 * Runs each plan that a line of the input names (number, tab, path), and prints the number and the result. JMeter keeps
 * open files and counters in static fields, so plans that run at the same time get a class loader each. So does a plan
 * with its own properties, since JMeter reads some of them only once.
 */
public class RunPlans {
  public static void main(String[] args) throws Exception {
    var results = System.out;
    System.setOut(System.err);
    var idle = new ConcurrentLinkedDeque<UnaryOperator<String>>();
    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().forEach(line -> new Thread(() -> {
      var fields = line.split("\t", 2);
      try {
        var hasProperties = new File(new File(fields[1]).getParent(), "user.properties").exists();
        var runner = hasProperties ? null : idle.poll();
        if (runner == null) runner = newRunner();
        Thread.currentThread().setContextClassLoader(runner.getClass().getClassLoader());
        var result = runner.apply(fields[1]);
        if (!hasProperties) idle.push(runner);
        results.println(fields[0] + "\tdone\t" + result);
      } catch (Throwable error) {
        results.println(fields[0] + "\terror\t" + error.toString().replaceAll("\\s+", " "));
      }
    }).start());
    System.exit(0);
  }

  @SuppressWarnings("unchecked")
  private static UnaryOperator<String> newRunner() throws Exception {
    var urls = new ArrayList<URL>();
    for (var path : System.getProperty("java.class.path").split(File.pathSeparator)) urls.add(new File(path).toURI().toURL());
    var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    Thread.currentThread().setContextClassLoader(loader);
    return (UnaryOperator<String>) loader.loadClass("PlanRunner").getConstructor().newInstance();
  }
}
