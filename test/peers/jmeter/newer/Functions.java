package newer;

import java.security.MessageDigest;
import java.time.*;
import java.time.format.*;
import java.time.temporal.ChronoField;
import java.util.*;
import javax.script.*;
import org.apache.commons.jexl3.*;
import org.apache.jmeter.engine.util.CompoundVariable;
import org.apache.jmeter.functions.AbstractFunction;
import org.apache.jmeter.samplers.*;
import org.apache.jmeter.threads.JMeterContextService;
import org.apache.jmeter.util.*;
import org.apache.jorphan.logging.LoggingManager;

/** Each public class is the function of its name. */
public class Functions {
  public static class __groovy extends Function {
    private final ScriptEngine engine = JSR223TestElement.getInstance().getEngineByName("groovy");

    String value(String[] args) throws Exception {
      return stored(args[1], engine.eval(args[0], new SimpleBindings(globals("prev"))));
    }
  }

  public static class __jexl3 extends Function {
    private final JexlEngine engine = new JexlBuilder().silent(true).strict(true).create();

    String value(String[] args) {
      return stored(args[1], engine.createScript(args[0]).execute(new MapContext(globals("sampleResult"))));
    }
  }

  public static class __timeShift extends Function {
    String value(String[] args) {
      var shift = args[2].isBlank() ? Duration.ZERO : Duration.parse(args[2].trim());
      var start = args[1].trim();
      var variable = args[parameters.size() > 4 ? 4 : 3];
      if (args[0].isBlank()) return stored(variable, (start.isEmpty() ? System.currentTimeMillis() : Long.parseLong(start)) + shift.toMillis());
      var format = new DateTimeFormatterBuilder().appendPattern(args[0].trim()).parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
          .toFormatter().withZone(ZoneId.systemDefault());
      return stored(variable, (start.isEmpty() ? ZonedDateTime.now() : ZonedDateTime.parse(start, format)).plus(shift).format(format));
    }
  }

  public static class __digest extends Function {
    String value(String[] args) throws Exception {
      var hex = HexFormat.of().formatHex(MessageDigest.getInstance(args[0]).digest((args[1] + args[2]).getBytes("UTF-8")));
      return stored(args[4], Boolean.parseBoolean(args[3]) ? hex.toUpperCase() : hex);
    }
  }

  public static class __isVarDefined extends Function {
    String value(String[] args) {
      return String.valueOf(getVariables().getObject(args[0]) != null);
    }
  }

  public static class __isPropDefined extends Function {
    String value(String[] args) {
      return String.valueOf(JMeterUtils.getProperty(args[0]) != null);
    }
  }

  public static class __threadGroupName extends Function {
    String value(String[] args) {
      var group = JMeterContextService.getContext().getThreadGroup();
      return group == null ? "" : group.getName();
    }
  }

  abstract static class Function extends AbstractFunction {
    List<CompoundVariable> parameters = List.of();

    /** Missing arguments are empty. */
    abstract String value(String[] args) throws Exception;

    public String execute(SampleResult previous, Sampler sampler) {
      var args = new String[5];
      Arrays.setAll(args, i -> i < parameters.size() ? parameters.get(i).execute() : "");
      try {
        return value(args);
      } catch (Exception error) {
        LoggingManager.getLoggerForClass().warn(getReferenceKey() + ": " + error);
        return "";
      }
    }

    String stored(String variable, Object value) {
      var text = Objects.toString(value, "");
      if (!variable.isBlank() && getVariables() != null) getVariables().put(variable.trim(), text);
      return text;
    }

    Map<String, Object> globals(String nameOfResult) {
      var context = JMeterContextService.getContext();
      var globals = new HashMap<String, Object>(Map.of("ctx", context, "props", JMeterUtils.getJMeterProperties(),
          "log", LoggingManager.getLoggerForClass(), "threadName", Thread.currentThread().getName(), "OUT", System.out));
      globals.put("vars", context.getVariables());
      globals.put("sampler", context.getCurrentSampler());
      globals.put(nameOfResult, context.getPreviousResult());
      return globals;
    }

    public void setParameters(Collection<CompoundVariable> given) {
      parameters = List.copyOf(given);
    }

    public String getReferenceKey() {
      return getClass().getSimpleName();
    }

    public List<String> getArgumentDesc() {
      return List.of();
    }
  }
}
