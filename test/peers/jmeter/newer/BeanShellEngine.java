package newer;

import bsh.EvalError;
import bsh.Interpreter;
import java.io.BufferedReader;
import java.io.Reader;
import java.lang.reflect.Proxy;
import java.util.List;
import javax.script.*;

/** Lets JSR223 elements use Debian's BeanShell, which has no script engine. */
class BeanShellEngine extends AbstractScriptEngine {
  /** The manager only asks it for an engine. */
  private static final ScriptEngineFactory FACTORY = (ScriptEngineFactory) Proxy.newProxyInstance(
      BeanShellEngine.class.getClassLoader(), new Class<?>[] {ScriptEngineFactory.class}, (self, method, args) -> new BeanShellEngine());

  static void register(ScriptEngineManager manager) {
    for (var name : List.of("beanshell", "bsh", "java")) manager.registerEngineName(name, FACTORY);
  }

  public Object eval(String script, ScriptContext context) throws ScriptException {
    try {
      var interpreter = new Interpreter();
      for (var entry : context.getBindings(ScriptContext.ENGINE_SCOPE).entrySet()) interpreter.set(entry.getKey(), entry.getValue());
      return interpreter.eval(script);
    } catch (EvalError error) {
      throw new ScriptException(error.toString());
    }
  }

  public Object eval(Reader script, ScriptContext context) throws ScriptException {
    return eval(String.join("\n", new BufferedReader(script).lines().toList()), context);
  }

  public Bindings createBindings() {
    return new SimpleBindings();
  }

  public ScriptEngineFactory getFactory() {
    return FACTORY;
  }
}
