/**
 * What generated scripts are made of. `#int` stands for any form of `int`, and `@` for a number that makes a name unique.
 * ` ¦ ` and line breaks separate the forms. A kind such as `int0` has those that end the nesting.
 */
export type Forms = Record<string, string>

const r = (parts: TemplateStringsArray): string => parts.raw[0]!.replaceAll('§', '$')

/** Has the same syntax in BeanShell and Groovy, but often another meaning. */
export const COMMON: Forms = {
  small: '0 ¦ 1 ¦ 1 ¦ 2',
  divisor: '2 ¦ 3 ¦ 7 ¦ 10 ¦ (-4) ¦ (n + 1) ¦ 1000',
  compare: '< ¦ <= ¦ > ¦ >= ¦ == ¦ !=',
  pattern: r`"," ¦ "\\s+" ¦ "\\|" ¦ "|" ¦ "." ¦ "\\." ¦ "" ¦ "[a-c]+" ¦ "\\d*" ¦ "(?i)b" ¦ "\\W" ¦ "^." ¦ "\\p{Upper}"
    "(,)" ¦ "\\Q.\\E" ¦ ".*" ¦ "(?=b)" ¦ "[^\\w,]" ¦ "\\d{1,2}?"`,
  int0: r`0 ¦ 1 ¦ 7 ¦ (-3) ¦ 42 ¦ 100000 ¦ 2147483647 ¦ 0x1F ¦ 010 ¦ n ¦ n ¦ Integer.MIN_VALUE ¦ §{count}
    Integer.parseInt(vars.get("count")) ¦ list.size() ¦ map.size() ¦ parts.length`,
  int: r`(#int + #int) ¦ (#int - #int * #int) ¦ (#int % #divisor) ¦ ((int) (#int / #divisor)) ¦ (-#int) ¦ ((int) #long)
    ((int) #double) ¦ ((int) #char) ¦ (#char + 1) ¦ (#int << #int) ¦ (#int >> 2) ¦ (#int >>> 3) ¦ (#int & 255 | #int ^ 5)
    #text.length() ¦ #text.indexOf(#text) ¦ #text.lastIndexOf("b") ¦ #text.compareTo(#text) ¦ #text.hashCode()
    #text.split(#pattern).length ¦ Math.max(#int, #int) ¦ Math.abs(#int) ¦ (#boolean ? #int : #int)
    Integer.parseInt("" + #int) ¦ new Random(#long).nextInt(100) ¦ #text.getBytes("UTF-8").length`,
  long0: '5L ¦ 1700000000123L ¦ 9007199254740993L ¦ Long.MAX_VALUE ¦ big ¦ Long.parseLong(vars.get("id"))',
  long: `(#long + #int) ¦ (#long * #long) ¦ (#int - #long) ¦ (#long % #divisor) ¦ ((long) #int) ¦ Math.round(#double)
    ((long) (#long / #divisor)) ¦ (#long >> #small) ¦ Math.min(#long, #long)`,
  double0: '0.1d ¦ 2.5d ¦ (-2.5d) ¦ 1e7d ¦ 0.0001d ¦ share ¦ Double.parseDouble(vars.get("price"))',
  double: `(#double + #int) ¦ (#double * #double) ¦ (#int / #double) ¦ (#long - #double) ¦ ((double) #int) ¦ (#double % 2)
    Math.floor(#double) ¦ Math.ceil(#double) ¦ Math.sqrt(#double) ¦ Math.pow(2, #small)`,
  number:
    '#int ¦ #long ¦ #double ¦ (#int / #divisor) ¦ (#long / #divisor) ¦ (#int * 1.10) ¦ (0.1 + 0.2) ¦ (${price} * #int)',
  char: `"Tea".charAt(#small) ¦ ((char) (97 + #small)) ¦ (#text + "xyz").charAt(#small)`,
  text0: r`"" ¦ "a,b,,c,," ¦ " Tea  Pot\t" ¦ "a|b.c" ¦ "12" ¦ "Grüße 茶" ¦ "say \"b\"\\" ¦ "one\nb\n" ¦ s ¦ s
    vars.get("name") ¦ vars.get("empty") ¦ "§{name}-§{count}" ¦ parts[#small]`,
  text: r`(#text + #any) ¦ (#int + #int + #text + #int + #int) ¦ #text.trim() ¦ #text.toUpperCase() ¦ #text.toLowerCase()
    (#text + "ab").substring(#small) ¦ (#text + "abc").substring(#small, 3) ¦ #text.replace(#text, #text)
    #text.replaceAll(#pattern, "_") ¦ #text.replaceFirst(#pattern, "") ¦ #text.concat(#text) ¦ String.valueOf(#number)
    Arrays.toString(#text.split(#pattern)) ¦ Arrays.toString(#text.split(#pattern, -1)) ¦ Integer.toHexString(#int)
    Arrays.toString(#text.split(#pattern, 2)) ¦ (#boolean ? #text : #text) ¦ URLEncoder.encode(#text, "UTF-8")
    Base64.getEncoder().encodeToString(#text.getBytes("UTF-8")) ¦ list.toString() ¦ Long.toString(#long)
    new StringBuilder(#text).append(#number).append(#char).toString()`,
  boolean0: 'true ¦ false ¦ (vars.get("missing") == null) ¦ list.isEmpty() ¦ (n % 2 == 0)',
  boolean: `(#number #compare #number) ¦ (#int #compare #int) ¦ (#boolean && #boolean || #boolean) ¦ (!#boolean)
    #text.equals(#any) ¦ #text.equalsIgnoreCase(#text) ¦ #text.contains(#text) ¦ #text.startsWith(#text) ¦ #text.isEmpty()
    #text.matches(#pattern) ¦ (#char == 'e') ¦ Character.isDigit(#char) ¦ list.contains(#any) ¦ map.containsKey(#text)
    Boolean.parseBoolean("" + #boolean) ¦ (#text != null)`,
  any: '#number ¦ #int ¦ #text ¦ #text ¦ #boolean ¦ #char ¦ vars.get("missing") ¦ map.get("b")',
  condition: '#boolean',
  /** Throws in some cases. */
  risk: `Integer.parseInt(#text) ¦ #text.substring(5, 8) ¦ vars.get("missing").trim() ¦ (#int / #small) ¦ (#int % #small)
    parts[#int] ¦ list.get(#small + 1) ¦ #text.charAt(3) ¦ Integer.parseInt(vars.get("id")) ¦ Double.parseDouble(#text)`,
  statement0: 'vars.put("v@", "" + #any); ¦ vars.put("v@", #text); ¦ n++; ¦ n += #int; ¦ s += #any; ¦ list.add(#any);',
  statement: r`#statement0 ¦ n = #int; ¦ n *= #divisor; ¦ n /= 3; ¦ big = #int; ¦ big -= #long; ¦ share = #number; ¦ s = #text;
    map.put(#text, #any); ¦ parts[#small] = #text; ¦ vars.put("v@", n++ + "," + (--n) + "," + twice(#int));
    if (#condition) { #statement } else if (#condition) { #statement } else { #statement }
    for (int i@ = 0; i@ < 3; i@++) { if (i@ == #small) continue; n += i@; #statement }
    for (String p@ : #text0.split(",")) { list.add(p@); if (#condition) break; }
    int k@ = 3; while (k@-- > 0 && #boolean) { #statement }
    switch (#int % 3) { case 0: #statement0 case 1: #statement0 break; default: #statement0 }
    try { s = "" + #risk; } catch (Exception e@) { s = "caught"; } finally { #statement0 }
    try { s = "" + #risk; } catch (NumberFormatException e@) { s = e@.getMessage(); }
    vars.put("v@", "" + #risk);
    Matcher m@ = Pattern.compile("(\\w)(b)?").matcher(#text); while (m@.find()) { list.add(m@.group(#small)); }`,
}

export const BEANSHELL: Forms = {
  int: `(#int / #divisor) ¦ (#char - '0')`,
  char: `'7' ¦ 'e'`,
  text: r`#text.replaceAll("(\\w)(.)", "§2§1") ¦ #text.replaceAll(".§", "\\§") ¦ #text.replace(',', ';')`,
  statement: 'loose@ = #number; s += loose@ / 2; ¦ do { #statement0 } while (false);',
}

export const GROOVY: Forms = {
  int: `#int.intdiv(#divisor) ¦ vars.get('count').toInteger() ¦ (vars.get('count') as int) ¦ #text.size() ¦ #list.size()
    (#int <=> #int) ¦ json.items[0].id ¦ (#int ?: 5)`,
  number: `json.items[1].price ¦ (json.items[0].price * #int) ¦ json.total ¦ (#small ** 3) ¦ json.items*.price.sum()`,
  list0: '[] ¦ [3, 1, 2, 3] ¦ (1..4).toList() ¦ json.items*.id ¦ json.items.id',
  list: `[#int, #int] ¦ (#list + #list) ¦ (#list - 3) ¦ (#list << #int) ¦ #list.collect { it * 2 } ¦ #list.findAll { it % 2 }
    #list.sort() ¦ #list.sort { a, b -> b <=> a } ¦ #list.unique() ¦ #list.reverse() ¦ #list.take(#small)`,
  text: r`'x' ¦ "§n and §{n + 1} §s".toString() ¦ (#text * #small) ¦ (#text - 'b') ¦ (#text + 'abc')[1..-2] ¦ (#text + 'z')[-1]
    #text.capitalize() ¦ #text.padLeft(5, '0') ¦ #text.tokenize(', ').join('|') ¦ #list.join('-') ¦ (#text ?: 'none')
    #text.replaceAll(/(\w)(.)/, '§2§1') ¦ #text.bytes.encodeBase64().toString() ¦ json.items[0].name ¦ #number.toString()
    String.format('%05d %s %.2f', #int, #any, #double) ¦ JsonOutput.toJson([a: #text, b: #list, c: [d: #boolean, e: null]])
    new JsonBuilder(json.items[#small]).toString() ¦ (#int as String)`,
  boolean: r`(#text == #text) ¦ (#any == #any) ¦ (#text < #text) ¦ (#int in #list) ¦ (#text ==~ /\w.*/) ¦ (!#any)
    (#any && #any) ¦ #list.any { it > 2 } ¦ #list.every { it } ¦ (#list == #list) ¦ #text.isInteger()`,
  any: `#list ¦ #list[#small] ¦ #list.find { it > 1 } ¦ #list.max() ¦ json.next?.id ¦ vars.get('missing')?.trim() ¦ map.b`,
  condition: r`#any ¦ #text =~ /\d/`,
  risk: 'json.next.id ¦ #list.first() ¦ #text.toInteger() ¦ #text[4]',
  statement: r`#list.each { e@ -> if (e@ == 1) return; n += e@ }; ¦ #list.eachWithIndex { e@, i@ -> vars.put('v' + i@, "§e@") };
    2.times { t@ -> #statement0 }; ¦ for (i@ in 0..<#small) { s += i@ }; ¦ map.each { k@, v@ -> s += k@ + v@ }; ¦ map[#text] = #any;
    def f@ = { x@ -> if (x@) { 'yes' } else { x@ } }; vars.put('v@', '' + f@(#any)); ¦ json.items[0].id += #int;
    def d@ = #any; d@ = #number; s += d@ / 4; ¦ assert #boolean || #boolean || #boolean; ¦ vars.put 'v@', #text;
    switch (#any) { case '12': s = 'text'; break; case 0..9: s = 'digit'; break; case null: s = 'null' }`,
}
