package newer;

import com.jayway.jsonpath.*;
import java.util.*;
import net.minidev.json.JSONValue;
import org.apache.jmeter.assertions.*;
import org.apache.jmeter.extractor.RegexExtractor;
import org.apache.jmeter.processor.PostProcessor;
import org.apache.jmeter.samplers.SampleResult;
import org.apache.jmeter.testelement.*;
import org.apache.oro.text.regex.Perl5Compiler;

/** Each public class is the element of its name. */
public class Elements {
  public static class JSONPostProcessor extends AbstractScopedTestElement implements PostProcessor {
    public void process() {
      var vars = getThreadContext().getVariables();
      var json = isScopeVariable() ? vars.get(getVariableName()) : getThreadContext().getPreviousResult().getResponseDataAsString();
      String[] names = setting("referenceNames").split(";"), paths = setting("jsonPathExprs").split(";");
      var defaults = setting("defaultValues").split(";", -1);
      if (names.length != paths.length || names.length != defaults.length) throw new IllegalArgumentException("The lists differ in length.");
      var numbers = setting("match_numbers").split(";");
      for (int i = 0; i < names.length; i++) {
        var name = names[i].trim();
        vars.remove(name + "_matchNr");
        for (int n = 1; vars.remove(name + "_" + n) != null; ) n++;
        var number = i < numbers.length && !numbers[i].isBlank() ? Integer.parseInt(numbers[i].trim()) : 0;
        try {
          store(name, matches(json, paths[i].trim(), defaults[i]), number, defaults[i]);
        } catch (RuntimeException notJson) {
          vars.put(name, defaults[i]);
        }
      }
    }

    private void store(String name, List<String> found, int number, String fallback) {
      var vars = getThreadContext().getVariables();
      var count = found.size();
      if (number != 0 || count == 0) vars.put(name + "_matchNr", "" + count);
      if (number < 0 && setting("compute_concat").equals("true")) vars.put(name + "_ALL", String.join(",", found));
      if (count == 0) vars.put(name, fallback);
      else if (number < 0) for (int n = 0; n < count; n++) vars.put(name + "_" + (n + 1), found.get(n));
      // A single match is taken whatever number is asked for.
      else if (number == 0 || count == 1) vars.put(name, found.get(new Random().nextInt(count)));
      else vars.put(name, number > count ? fallback : found.get(number - 1));
    }

    private static List<String> matches(String json, String path, String forNull) {
      try {
        Object value = JsonPath.read(json, path);
        List<?> all = JsonPath.isPathDefinite(path) ? Collections.singletonList(value) : (List<?>) value;
        return all.stream().map(one -> one == null ? forNull : textOf(one)).toList();
      } catch (PathNotFoundException missing) {
        return List.of();
      }
    }

    private String setting(String name) {
      return getPropertyAsString("JSONPostProcessor." + name);
    }
  }

  public static class JSONPathAssertion extends AbstractTestElement implements Assertion {
    public AssertionResult getResult(SampleResult sample) {
      var result = new AssertionResult(getName());
      var json = sample.getResponseDataAsString();
      result.setFailure(json.isEmpty() || holds(json, getPropertyAsString("JSON_PATH")) == getPropertyAsBoolean("INVERT"));
      return result;
    }

    private boolean holds(String json, String path) {
      try {
        Object value = JsonPath.read(json, path);
        var isEmpty = List.of().equals(value);
        if (!getPropertyAsBoolean("JSONVALIDATION")) return !isEmpty || JsonPath.isPathDefinite(path);
        if (isEmpty && getPropertyAsString("EXPECTED_VALUE").equals("[]")) return true;
        return value instanceof List<?> list && list.stream().anyMatch(this::isExpected) || isExpected(value);
      } catch (RuntimeException missing) {
        return false;
      }
    }

    private boolean isExpected(Object value) {
      var expected = getPropertyAsString("EXPECTED_VALUE");
      if (value == null && getPropertyAsBoolean("EXPECT_NULL")) return true;
      return getPropertyAsBoolean("ISREGEX", true) ? textOf(value).matches(expected) : Objects.equals(JSONValue.parse(expected), value);
    }
  }

  public static class BoundaryExtractor extends AbstractScopedTestElement implements PostProcessor {
    public void process() {
      var regex = new RegexExtractor();
      for (var settings = propertyIterator(); settings.hasNext(); ) {
        var setting = settings.next();
        regex.setProperty(setting.getName().replace("Boundary", "Regex"), setting.getStringValue());
      }
      regex.setRegex("(?s)" + boundary("l", "\\A") + "(?=(.*?)" + boundary("r", "(?!.)") + ")");
      regex.setTemplate("$1$");
      regex.process();
    }

    private String boundary(String side, String ifEmpty) {
      var text = getPropertyAsString("BoundaryExtractor." + side + "boundary");
      return text.isEmpty() ? ifEmpty : Perl5Compiler.quotemeta(text);
    }
  }

  private static String textOf(Object value) {
    return value instanceof Map || value instanceof List ? JSONValue.toJSONString(value) : String.valueOf(value);
  }
}
