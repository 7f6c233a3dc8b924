package newer;

import java.util.*;
import javassist.*;

/** Writes copies of JMeter's classes with newer settings and methods into a folder that is first on the class path. */
public class Patches {
  private static final Set<CtClass> changed = new HashSet<>();

  public static void main(String[] args) throws Exception {
    addMethods();
    addSettings();
    for (var type : changed) type.writeFile(args[0]);
  }

  private static void addMethods() throws Exception {
    var result = type("jmeter.samplers.SampleResult");
    result.addField(CtField.make("private boolean ignored;", result));
    result.addMethod(CtMethod.make("public void setIgnore() { ignored = true; }", result));
    result.addMethod(CtMethod.make("public boolean isIgnore() { return ignored; }", result));
    method("jmeter.threads.JMeterThread", "notifyListeners").insertBefore("if ($2.isIgnore()) return;");
    var logger = type("log.Logger");
    for (var level : List.of("debug", "info", "warn", "error"))
      for (var values : List.of("Object a", "Object a, Object b", "Object a, Object b, Object c"))
        logger.addMethod(CtMethod.make("public void %s(String text, %s) { %1$s(text); }".formatted(level, values), logger));
  }

  private static void addSettings() throws Exception {
    method("jmeter.config.CSVDataSet", "iterationStart").insertBefore("""
        if (getPropertyAsBoolean("ignoreFirstLine")) firstLineIsNames = true;""");
    method("jmeter.config.CSVDataSet", "iterationStart").instrument(new javassist.expr.ExprEditor() {
      public void edit(javassist.expr.MethodCall call) throws CannotCompileException {
        if (call.getMethodName().equals("reserveFile") && call.getSignature().endsWith("V"))
          call.replace("$0.reserveFile($1, $2, $3, getPropertyAsBoolean(\"ignoreFirstLine\"));");
      }
    });
    for (var name : List.of("RegexExtractor", "HtmlExtractor"))
      method("jmeter.extractor." + name, "process").insertBefore("""
          if (getPropertyAsBoolean("%s.default_empty_value")) getThreadContext().getVariables().put(getRefName(), "");""".formatted(name));
    // A basic login is sent without waiting for a challenge.
    method("jmeter.protocol.http.sampler.HTTPHC4Impl", "setupRequest").insertAfter("""
        String login = getAuthManager() == null ? null : getAuthManager().getAuthHeaderForURL($1);
        if (login != null && !$2.containsHeader("Authorization")) $2.setHeader("Authorization", login);""");
    // The bit 32 joins the patterns with "or".
    method("jmeter.assertions.ResponseAssertion", "getResult").insertBefore("""
        for (int i = 0; (getTestType() & 32) != 0 && i < getTestStrings().size(); i++) {
          org.apache.jmeter.assertions.ResponseAssertion one = (org.apache.jmeter.assertions.ResponseAssertion) clone();
          one.clearTestStrings();
          one.addTestString(getTestStrings().get(i).getStringValue());
          org.apache.jmeter.assertions.AssertionResult result = one.evaluateResponse($1);
          if (!result.isFailure()) return result;
        }""");
    for (var name : List.of("LoopController", "ForeachController"))
      method("jmeter.control." + name, "next").insertBefore("""
          org.apache.jmeter.threads.JMeterVariables vars = org.apache.jmeter.threads.JMeterContextService.getContext().getVariables();
          if (vars != null) vars.put("__jm__" + getName() + "__idx", String.valueOf(loopCount));""");
  }

  private static CtMethod method(String type, String name) throws Exception {
    return type(type).getDeclaredMethod(name);
  }

  private static CtClass type(String name) throws Exception {
    var type = ClassPool.getDefault().get("org.apache." + name);
    changed.add(type);
    return type;
  }
}
