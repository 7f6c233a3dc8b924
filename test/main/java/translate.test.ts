import { compileFunction } from 'node:vm'
import { describe, expect, test } from 'vitest'
import { JavaError, Unsupported } from '../../../src/main/java/runtime/errors.ts'
import { RUNTIME } from '../../../src/main/java/runtime/library.ts'
import { javaText } from '../../../src/main/java/runtime/text.ts'
import { translate, type Language, type TranslateOptions } from '../../../src/main/java/translate.ts'
import { cases, VALUES, VARIABLES } from './script-cases.ts'

const globals = { vars: 'vars', props: 'props', prev: 'prev', log: 'log', Failure: 'script.Failure' }

function translated(language: Language, text: string, as: TranslateOptions['as'] = 'statements') {
  const source = text
    .split(/\$\{(.*?)\}/)
    .map((part, at) =>
      at % 2 === 0 ? part : { written: `\${${part}}`, code: part.startsWith('__') ? part : `variable('${part}')` },
    )
  return translate(source, { language, as, globals })
}

function accepted(...given: Parameters<typeof translated>) {
  const result = translated(...given)
  if (!result.ok) throw new Error(result.unknown)
  return result
}

function valueOf(language: Language, text: string): string {
  const { code, imports } = accepted(language, text, 'expression')
  const values = new Map(Object.entries({ ...VARIABLES, negative: '-7' }))
  const vars = { get: (name: string) => values.get(name) ?? null, put: values.set.bind(values) }
  const run = compileFunction(`'use strict'; return ${code}`, ['variable', ...imports])
  try {
    const variable = (name: string) => values.get(name) ?? `\${${name}}`
    return javaText(run(variable, ...imports.map((name) => (name === 'vars' ? vars : RUNTIME[name]))))
  } catch (error) {
    if (error instanceof JavaError || error instanceof Unsupported) return 'fails'
    throw error
  }
}

const REFUSALS: Record<Language, [string, string][]> = {
  groovy: cases`
    import org.foo.Base64⏎Base64.getEncoder() → 2 org.foo.Base64
    import org.foo.*⏎Base64.getEncoder() → 2 org.foo.Base64
    com.acme.Signer.sign('a') → 1 com.acme.Signer
    ⏎⏎new File('a') → 3 File
    'ls'.execute() → 1 String.execute()
    vars.getObject('a').explode() → 1 .explode()
    vars.put('a') → 1 JMeterVariables.put()
    prev.nothing → 1 SampleResult.nothing
    new Random().nothing → 1 Random.nothing
    evaluate('1') → 1 evaluate()
    def a = 1⏎def f() { a } → 2 a
    def a = 1; ["§a"].contains('1') → 1 [GString].contains()
    def a = 1; ["§a": 2] → 1 [GString: …]
    [:].with { a = 1 } → 1 .with {…}
    use(groovy.time.TimeCategory) { 1 } → 1 groovy.time.TimeCategory
    class A {} → 1 class
    x = 15G → 1 15G
    [1].each { sleep 5 } → 1 { sleep() }
    def a = 1; '1'.equals("§a") → 1 .equals(GString)
    def a = []; for (i in 1..2) a << { i } → 1 for (…) { { i } }
    def a = [1], i = 0; a[i++] += 1 → 1 …() += …
    def a = 'a,b'.split(',')⏎a * 2 → 2 String[] * int
    [1].trim() → 1 List.trim()
    'a'.split(',').size → 1 String[].size
    1[0] → 1 int[int]
    'abc'.substring('1') → 1 String.substring(String)
    vars.put('a', 1 + 2) → 1 JMeterVariables.put(String, int)
    new Random('1') → 1 new Random(String)
    Math.abs('1') → 1 Math.abs(String)
    new java.text.SimpleDateFormat('ww') → 1 ww in a date pattern
    new Date().format('ww') → 1 ww in a date pattern
    java.security.MessageDigest.getInstance('SHA3-256') → 1 the algorithm SHA3-256
    vars.get('a').getBytes('GBK') → 1 the charset GBK
    System.getProperty('user.dir') → 1 System.getProperty('user.dir')
    x = 1⏎login("secret" 5) → 2 login("…" 5)`,
  beanshell: cases`
    "1".toInteger(); → 1 String.toInteger()
    if (count == void) count = 0; → 1 void
    List<String> a = null; → 1 BeanShell: Type<…>
    final int a = 1;⏎a++; → 2 final a =
    total = total + 1; → 1 total
    f();⏎f() {} → 1 f()
    do { continue; } while (false); → 1 do { continue }
    true & false; → 1 boolean & boolean
    x = 3000000000; → 1 3000000000`,
  jexl: cases`
    nothing == 1 → 1 nothing`,
  javascript: cases`
    ⏎java.lang.Thread.sleep(1) → 2 java
    require('fs') → 1 require
    'a'.getBytes() → 1 .getBytes()
    prev.nothing() → 1 SampleResult.nothing()`,
}

describe.each(Object.keys(VALUES) as Language[])('%s', (language) => {
  test.each(VALUES[language])('%j gives %s', (text, value) => {
    expect(valueOf(language, text)).toBe(value)
  })

  test.each(REFUSALS[language])('%j is refused', (text, expected) => {
    const result = translated(language, text)
    expect(result.ok ? result.code : `${result.line} ${result.unknown}`).toBe(expected)
  })
})

test('reads the syntax of Groovy 3', () => {
  expect(valueOf('groovy', 'var a = [1, 2].collect(x -> x * 2).inject(0, (s, x) -> { s + x }); a !in [6]')).toBe(
    'false',
  )
})

test('fails where a pasted minus sign can change a division', () => {
  expect(valueOf('groovy', 'double d = ${negative} / 2')).toBe('fails')
})

test('fails where BeanShell could give another value', () => {
  expect(valueOf('beanshell', 'vars.get("name") == "Ann"')).toBe('fails')
  expect(valueOf('beanshell', 'if (false) x = 1; try { return "" + x; } catch (e) {}')).toBe('fails')
})

test.each([
  ['length > 50000', 'x = 1\n'.repeat(20_000)],
  ['nesting > 300', '('.repeat(20_000)],
  ['nesting > 300', `1${' + 1'.repeat(400)}`],
])('refuses a script with %s', (unknown, text) => {
  expect(translated('groovy', text)).toMatchObject({ unknown })
})

test('does not parse nested brackets again and again', () => {
  expect(translated('groovy', `x = ${'[({ '.repeat(25)}1${' })]'.repeat(25)}`).ok).toBe(true)
})

test.each([
  ["props.put('b', vars.get('a'))", { reads: ['a'], writes: [], propertyReads: [], propertyWrites: ['b'] }],
  ["vars['a' + 1] = props.b", { reads: [], writes: null, propertyReads: ['b'] }],
  ['def all = [vars]', { reads: null, writes: null, propertyWrites: [] }],
])('finds the variables and properties of %s', (text, expected) => {
  expect(translated('groovy', text)).toMatchObject(expected)
})

test.each(["vars.get('a').replaceAll('(a)?\\\\1', '')", "vars.get('a') =~ '(a)?\\\\1'"])(
  'refuses a regular expression that it could not execute in %s',
  (text) =>
    expect(translated('groovy', text)).toMatchObject({ unknown: expect.stringContaining('regular expression') }),
)

test.each([
  ['log.info(prev.getRequestHeaders())', false],
  ["def a = prev.requestHeaders; def b = 'sent ' + a; if (b) log.info(b)", false],
  ["def a = prev.requestHeaders; log.info(a); vars.put('a', a)", true],
  ["if (prev.getRequestHeaders().contains('Host')) log.info('yes')", true],
])('knows whether %s does more with the headers of the request than to show them', (text, usesRequestHeaders) => {
  expect(translated('groovy', text)).toMatchObject({ usesRequestHeaders })
})

describe('the JavaScript', () => {
  test('keeps names, comments and empty lines', () => {
    const script = `import groovy.json.JsonSlurper
      // Books in stock
      def json = new JsonSlurper().parseText(prev.responseDataAsString)
      def books = json.data.books.findAll { it.stock > 0 }

      if (prev.responseCode == '200' && books) {
        vars.put('book', "no. \${books[0].id}") // the first
      } else sleep 100`
    expect(accepted('groovy', script).code).toMatchInlineSnapshot(`
      "// Books in stock
      const json = new JsonSlurper().parseText(prev.getResponseDataAsString())
      const books = groovy(property(json, 'data', 'books')).findAll((it) => greater(property(it, 'stock'), 0))

      if (prev.getResponseCode() === '200' && truth(books)) {
        vars.put('book', \`no. \${text(property(getAt(books, 0), 'id'))}\`) // the first
      } else {
        await sleep(100)
      }"
    `)
  })

  test('has native operators where the types are known', () => {
    const script = `int count = Integer.parseInt(vars.get("count"));
      for (int i = 1; i <= count; i++) {
        String id = vars.get("id_" + i);
        if (id == null || "none".equals(id)) Failure = true;
      }`
    expect(accepted('beanshell', script).code).toMatchInlineSnapshot(`
      "const count = Integer.parseInt(vars.get('count'))
      for (let i = 1; i <= count; i++) {
        const id = vars.get('id_' + i)
        if (id == null || 'none' === id) {
          script.Failure = true
        }
      }"
    `)
  })

  test('evaluates functions first, also those in comments and branches', () => {
    const script = 'log.info("${__a()}");\n// ${__b()}\nif (false) { ${__c()}; }'
    expect(accepted('beanshell', script).code).toMatchInlineSnapshot(`
      "const aText = __a()
      __b()
      __c()
      log.info(inJava.string(aText))
      // \${__b()}
      if (false) {}"
    `)
  })
})
