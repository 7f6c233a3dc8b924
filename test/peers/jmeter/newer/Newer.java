package newer;

import java.util.Map;
import java.util.UUID;
import org.apache.jmeter.control.LoopController;
import org.apache.jmeter.engine.util.CompoundVariable;
import org.apache.jmeter.protocol.http.control.CookieManager;
import org.apache.jmeter.save.SaveService;
import org.apache.jmeter.threads.AbstractThreadGroup;
import org.apache.jmeter.util.JMeterUtils;
import org.apache.jmeter.util.JSR223TestElement;
import org.apache.jorphan.collections.HashTree;

/** Debian has JMeter 2.13. This package adds what plans of today need, with the behaviour of 5.6. */
public class Newer {
  public static void install() throws Exception {
    JMeterUtils.setProperty("sampleresult.default.encoding", "UTF-8");
    JMeterUtils.setProperty("htmlParser.className", "org.apache.jmeter.protocol.http.parser.JsoupBasedHtmlParser");
    for (var element : Elements.class.getClasses()) table(SaveService.class, "aliasToClass").put(element.getSimpleName(), element.getName());
    for (var function : Functions.class.getClasses()) table(CompoundVariable.class, "functions").put(function.getSimpleName(), function);
  }

  /** Rewrites the settings whose meaning or default has changed. */
  public static void adapt(HashTree tree) {
    for (var element : tree.getArray()) {
      adapt(tree.getTree(element));
      if (element instanceof AbstractThreadGroup group) {
        var isSameUser = group.getPropertyAsBoolean("ThreadGroup.same_user_on_next_iteration", true);
        for (var child : tree.getTree(group).getArray())
          if (child instanceof CookieManager cookies && cookies.getPropertyAsBoolean("CookieManager.controlledByThreadGroup"))
            cookies.setClearEachIteration(!isSameUser);
      }
      if (element instanceof LoopController loop) loop.setContinueForever(true);
      if (element instanceof CookieManager cookies && cookies.getPolicy().matches("standard.*|default")) cookies.setCookiePolicy("compatibility");
      if (element instanceof JSR223TestElement script) {
        BeanShellEngine.register(JSR223TestElement.getInstance());
        if (script.getPropertyAsString("scriptLanguage").isEmpty()) script.setProperty("scriptLanguage", "groovy");
        // The key has become a switch. Each thread keeps the text that it has compiled first.
        var isCached = !script.getPropertyAsString("cacheKey").equals("false");
        script.setProperty("cacheKey", isCached ? UUID.randomUUID() + "${__threadGroupName}${__threadNum}" : "");
      }
    }
  }

  @SuppressWarnings("unchecked")
  private static Map<Object, Object> table(Class<?> owner, String name) throws Exception {
    var field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return (Map<Object, Object>) field.get(null);
  }
}
