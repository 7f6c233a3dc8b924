import java.io.File;
import java.nio.file.Files;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.jmeter.JMeter;
import org.apache.jmeter.control.ReplaceableController;
import org.apache.jmeter.engine.StandardJMeterEngine;
import org.apache.jmeter.engine.util.NoThreadClone;
import org.apache.jmeter.gui.tree.JMeterTreeModel;
import org.apache.jmeter.gui.tree.JMeterTreeNode;
import org.apache.jmeter.samplers.SampleEvent;
import org.apache.jmeter.samplers.SampleListener;
import org.apache.jmeter.samplers.SampleResult;
import org.apache.jmeter.save.SaveService;
import org.apache.jmeter.services.FileServer;
import org.apache.jmeter.testelement.AbstractTestElement;
import org.apache.jmeter.threads.JMeterContextService;
import org.apache.jmeter.threads.JMeterThread;
import org.apache.jmeter.threads.SamplePackage;
import org.apache.jmeter.timers.ConstantTimer;
import org.apache.jmeter.timers.Timer;
import org.apache.jmeter.util.JMeterUtils;
import org.apache.jorphan.collections.HashTree;
import org.apache.jorphan.collections.SearchByClass;

/** Runs one plan at a time, and returns its samples as JSON. */
public class PlanRunner implements UnaryOperator<String> {
  public PlanRunner() throws Exception {
    var home = System.getProperty("jmeter.home");
    JMeterUtils.setJMeterHome(home);
    JMeterUtils.loadJMeterProperties(home + "/bin/jmeter.properties");
    JMeterUtils.initLocale();
  }

  @Override
  public String apply(String path) {
    var properties = JMeterUtils.getJMeterProperties();
    var before = new java.util.HashMap<>(properties);
    try {
      var file = new File(path);
      FileServer.getFileServer().setBaseForScript(file);
      var own = file.toPath().resolveSibling("user.properties");
      if (Files.exists(own)) try (var input = Files.newInputStream(own)) { properties.load(input); }
      var written = SaveService.loadTree(file);
      resolveModules(written);
      var plan = JMeter.convertSubTree(written, true);
      var samples = new Samples();
      plan.add(plan.getArray()[0], samples);
      var engine = new StandardJMeterEngine();
      engine.configure(plan);
      engine.run();
      return "[" + String.join(",", samples.all) + "]";
    } catch (Exception error) {
      throw new IllegalStateException(error);
    } finally {
      properties.clear();
      properties.putAll(before);
    }
  }

  @SuppressWarnings("deprecation")
  private static void resolveModules(HashTree plan) throws Exception {
    var modules = new SearchByClass<>(ReplaceableController.class);
    plan.traverse(modules);
    if (modules.getSearchResults().isEmpty()) return;
    var model = new JMeterTreeModel(new Object());
    var root = (JMeterTreeNode) model.getRoot();
    model.addSubTree(plan, root);
    for (var module : modules.getSearchResults()) module.resolveReplacementSubTree(root);
  }

  /** As a timer, it is asked before each sampler, and notes which pauses JMeter applies there. */
  public static class Samples extends AbstractTestElement implements SampleListener, Timer, NoThreadClone {
    final ThreadLocal<Long> pause = ThreadLocal.withInitial(() -> 0L);
    final Queue<String> all = new ConcurrentLinkedQueue<>();

    @Override
    public long delay() {
      var context = JMeterContextService.getContext();
      var applied = (SamplePackage) context.getVariables().getObject(JMeterThread.PACKAGE_OBJECT);
      // Other timers count their calls.
      for (var timer : applied.getTimers()) if (timer instanceof ConstantTimer) pause.set(pause.get() + timer.delay());
      pause.set(pause.get() + context.getCurrentSampler().getPropertyAsLong("ActionProcessor.duration"));
      return 0;
    }

    @Override
    public void sampleOccurred(SampleEvent event) {
      var result = event.getResult();
      var isTransaction = isTransaction(result);
      all.add(String.format(
          "{\"label\":%s,\"thread\":%s,\"status\":%s,\"isFailed\":%b,\"isTransaction\":%b,\"failures\":%d,\"pauseMs\":%d,\"ms\":%d}",
          json(result.getSampleLabel()),
          json(result.getThreadName()),
          json(result.getResponseCode()),
          !result.isSuccessful(),
          isTransaction,
          failuresIn(result),
          pause.get(),
          result.getTime()));
      if (!isTransaction) pause.set(0L);
    }

    @Override
    public void sampleStarted(SampleEvent event) {}

    @Override
    public void sampleStopped(SampleEvent event) {}

    private static boolean isTransaction(SampleResult result) {
      return String.valueOf(result.getResponseMessage()).startsWith("Number of samples in transaction");
    }

    private static int failuresIn(SampleResult result) {
      if (isTransaction(result)) return java.util.Arrays.stream(result.getSubResults()).mapToInt(Samples::failuresIn).sum();
      return result.isSuccessful() ? 0 : 1;
    }

    private static String json(String text) {
      return String.valueOf(text).chars()
          .mapToObj(c -> c < 32 || c > 126 || c == '"' || c == '\\' ? String.format("\\u%04x", c) : Character.toString(c))
          .collect(Collectors.joining("", "\"", "\""));
    }
  }
}
