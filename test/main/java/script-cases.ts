import type { Language } from '../../../src/main/java/syntax.ts'

export const VARIABLES = {
  n: '7',
  price: '1.50',
  name: 'Ann',
  json: '{"id":3}',
  tab: 'a\\tb',
  lines: 'a\nb',
  list: '[1, 2]',
  empty: '',
}

/** One case per line: a script, ` → `, and what it gives. `§` stands for `$`, and `⏎` for a line break. */
export function cases({ raw }: TemplateStringsArray): [string, string][] {
  const lines = raw[0]!.trim().split(/\n\s*/)
  return lines.map((line) => line.replaceAll('§', '$').replaceAll('⏎', '\n').split(' → ') as [string, string])
}

/** The value of each script as text, or `fails`. */
export const VALUES: Record<Language, [string, string][]> = {
  groovy: cases`
    7 / 2 + 1 → 4.5
    int x = 7; x /= 2; x → 3
    2147483647 + 1 → -2147483648
    0xFFFFFFFF + 010 + 1_000L → 4294968303
    (int) 7.9 / 2 → 3.5
    int a = 7; double d = a / 2, e = a / 2.0, f = -a / 2; "§d §e §f" → 3.0 3.5 -3.5
    double d; d = (§{n} + 2L) / 2; d → 4.0
    int a = 7; double d = a / 2; def f = { a }; d → 3.5
    -2 ** 2 → -4
    1 + 2 + 'a' + 1 + (2 + 3) → 3a15
    int x; String s; boolean b; "§x §s §b" → 0 null false
    String s = 5; s + 1 → 51
    def a = 1⏎-2 → -2
    def a = (1⏎-2)⏎a → -1
    def a = 'x'⏎  .toUpperCase()⏎[a].size() → 1
    def a = 4, b = 2; a /b/ 1 → 2
    '12' as int == 12 → true
    Map<String, List<Integer>> m = [a: [1]]; m.a[0] += 2; m.'a'[0] → 3
    def k = 'a'; def m = [(k): 1, k: 2]; m."§k" + m.k → 3
    def m = [:]; def x = m.a = m['b'] = 2; x → 2
    def i = 1; "§{i++} §{++i} §i" → 1 3 3
    def (a, b) = 'x,y'.split(','); b + a → yx
    0 ?: [] ?: '' ?: 'last' → last
    vars.get('none')?.trim()?.size() ?: 5 → 5
    def a = null; a?.b.c → fails
    ['a', 'bc']*.size().sum() → 3
    [1, 2, 3].findAll { it > 1 }.collect { x -> if (x == 2) 'two' }.join() → twonull
    def f = { it }; f() → null
    def add = { a -> { b -> a + b } }; add(1)(2) → 3
    def f = { a, b -> a }; f(1) → fails
    def f; f = { x -> x }; f(1, 2) → fails
    def f(a, b = 2) { a * b }; f(3) → 6
    x = f(4); int f(int i) { i < 2 ? 1 : i * f(i - 1) }; x → 24
    def f(String s) { s }; f(1) → fails
    def f(double d) { d }; f(1) → 1.0
    def f() { total = 5 }; f(); total → 5
    if (false) x = 1; x → fails
    if (false) x = 1; try { x } catch (e) { 'none' } → none
    x = 1; if (true) { y = x; def x = 5; y += x }; x + y → 7
    def text = [1], plus = 2, function = 3; "§text §{text[0] + plus + function}" → [1] 6
    switch (5) { case 1..4: 'low'; break; case [5, 6]: 'high'; break; default: 'none' } → high
    switch ('a') { case 'a': 5; default: 6 } → 6
    switch (1) { case 1: 'one'; break; case 2: 'two' } → one
    try { 'x'.toInteger() } catch (IOException e) { 1 } catch (NumberFormatException n) { 2 } finally { 3 } → 2
    try { assert 1 > 2 : 'no' } catch (e) { 1 } → fails
    def s = ''; for (String i in 1..<3) s += i + 1; s → 1121
    ('id=12' =~ /id=(\d+)§/)[0][1] → 12
    '''a'b''' + """"c" \§d""" → a'b"c" §d
    import static java.lang.Math.max⏎import java.lang.Integer as I⏎max(I.parseInt('3'), 2) → 3
    vars.put 'a', 'b'⏎vars.a + vars['a'] → bb
    §{n} * §{price} + §{n}000L → 7010.50
    §{list}.size() → 2
    '§{tab}'.size() → 3
    '§{json}' → {"id":3}
    "§{json}" → fails
    '''§{lines}'''.size() → 3
    if (false) { '§{lines}' }; 1 → fails
    if (false) { x = "§{none}" + §{none} }; 1 → 1
    '§{none}' → §{none}
    "§{none}" → fails
    def name = 'own', i = [a: 1]; "§{name} §{i.a} §{i.size() + 1}" → Ann 1 2
    vars.put('name', 'Bob'); '§{name}' → Ann
    §{name} → fails`,
  beanshell: cases`
    7 / 2 + 0.5 → 3.5
    'a' + 1 + "b" + 'c' + null → 98bcnull
    char c = 'a'; c++; c → b
    int x = 1; x += 1.5; → fails
    long x = 2147483647; x + 1 → 2147483648
    String x = "§{name}"; x == "Ann" → true
    vars.get("name") == "Bob" → false
    String s = null; s += "a"; → fails
    float f = 0.1f; f * 3 + " " + (double) f → 0.3 0.10000000149011612
    if (1) return 2; → fails
    if (true) { 5; } → null
    for (i = 0; i < 2; i++) { y = i; } i + y → 3
    f() { x = 2; z = 1; z; } x = 1; f() + x → 3
    int x = 1; int x = x + 1; { int x = x + 5; } x → 2
    String[] a = {"x", "y"}; int[] b = new int[2]; b[1]++; a[b[1]] + a.length → y2
    x = 0; switch (vars.get("name")) { case "Ann": x++; default: x++; } x → 2
    x = 0; for (c : new int[] {1, 2}) x += c; x → 3
    try { String s = null; s.length(); } catch (e) { return 1; } → 1
    "§{none}" + §{price} → §{none}1.5
    return 1; x = "§{json}"; → 1
    if (false) x = §{empty}; 1 → fails`,
  jexl: cases`
    §{n} gt 5 and not ("§{name}" eq 'Bob') → true
    §{n} div 2 + §{n} mod 2 → 4
    "§{n}" == 7 → true
    empty("§{empty}") && size("§{name}") == 3 → true
    "§{name}" =~ 'A\w+' && 2 !~ [1, 3] && 'ab' =^ 'a' → true
    "§{none}" == '§' + '{none}' → true
    true || §{none} → fails
    var x = '' ?: 2; if (x > 1) { x * §{price} } else { 0 } → 3.0
    vars.get('name').length() → 3`,
  javascript: cases`
    §{n} / 2 > 3 && "§{name}!" == 'Ann!' → true
    true || §{none} → fails
    "§{json}" → fails
    var java = vars.get('name'); if (java.equals('Ann')) java.length(); else 0 // §{n} → 3
    vars.put('a', 1 + 1); vars.get('a') + 1 → 21
    'a.b'.replaceAll('.', '-') → ---
    x = §{json}; x.id → 3
    if (false) x = 1; x → fails
    var a = 1; a + 1; var b = 5 → 2
    var a = 1⏎"§{name}!".length → 4
    eval('(' + vars.get('json') + ')').id → 3
    eval('var r = ' + vars.get('json')); r.id → 3`,
}
