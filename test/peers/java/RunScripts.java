import groovy.json.JsonOutput;
import groovy.json.JsonSlurperClassic;
import groovy.lang.GroovyShell;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.*;
import org.apache.commons.jexl3.JexlBuilder;
import org.apache.commons.jexl3.MapContext;

/** Reads a JSON list of scripts, and prints the outcome of each as a line of JSON. */
public class RunScripts {
  /** Has the signatures of JMeter's `vars`, so that a value of another type is refused alike. */
  public static class Variables {
    private final Map<String, String> values = new TreeMap<>();

    public String get(String name) {
      return values.get(name);
    }

    public void put(String name, String value) {
      values.put(name, value);
    }
  }

  @SuppressWarnings("unchecked")
  public static void main(String[] arguments) throws Exception {
    PrintStream out = System.out;
    System.setOut(System.err);
    GroovyShell groovy = new GroovyShell();
    for (Map<String, Object> script : (List<Map<String, Object>>) new JsonSlurperClassic().parse(new InputStreamReader(System.in))) {
      Variables vars = new Variables();
      vars.values.putAll((Map<String, String>) script.getOrDefault("variables", Map.of()));
      Map<String, Object> outcome = new TreeMap<>(Map.of("variables", vars.values));
      try {
        outcome.put("value", String.valueOf(run((String) script.get("language"), (String) script.get("text"), vars, groovy)));
      } catch (Throwable error) {
        outcome.put("error", String.valueOf(error instanceof bsh.TargetError ? ((bsh.TargetError) error).getTarget() : error));
      }
      out.println(JsonOutput.toJson(outcome));
    }
  }

  private static Object run(String language, String text, Variables vars, GroovyShell groovy) throws Exception {
    if (language.equals("groovy")) {
      groovy.getContext().getVariables().clear();
      groovy.setVariable("vars", vars);
      return groovy.evaluate(text);
    }
    if (language.equals("jexl"))
      return new JexlBuilder().strict(true).create().createScript(text).execute(new MapContext(new HashMap<>(Map.of("vars", vars))));
    bsh.Interpreter interpreter = new bsh.Interpreter();
    interpreter.set("vars", vars);
    return interpreter.eval(text);
  }
}
