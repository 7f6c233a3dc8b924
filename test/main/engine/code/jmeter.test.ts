// What is expected here follows the source of JMeter 5.6.3.
import { createServer } from 'node:http'
import { afterAll, beforeEach, describe, expect, test } from 'vitest'
import { codeOfCondition } from '../../../../src/main/imports/jmeter/code/condition-code.ts'
import { codeOfElement } from '../../../../src/main/imports/jmeter/code/element-code.ts'
import { codeOfText } from '../../../../src/main/imports/jmeter/code/text-code.ts'
import { elementWith } from '../../../../src/main/imports/jmeter/document/plan.ts'
import { expressionPieces } from '../../../../src/main/imports/jmeter/variables/expressions.ts'
import { portOf } from '../../../support/closing.ts'
import { runCode } from '../../../support/code-run.ts'

let seen = []
const server = createServer((request, response) => {
  seen.push([request.url, request.headers['x-sign'], request.headers.cookie].filter(Boolean).join(' '))
  if (request.url === '/cut') return request.socket.destroy()
  if (request.url === '/login') return response.writeHead(302, { Location: '/b?q=1#token=7' }).end()
  response.writeHead(Number(request.url.slice(1)) || 200, { 'Content-Type': 'text/plain; charset=ISO-8859-1' })
  response.end(Buffer.from('café', 'latin1'))
})
const target = `http://127.0.0.1:${await portOf(server)}`
afterAll(() => void server.close())
beforeEach(() => void (seen = []))

const names = new Set(['vars', 'keepResult', 'sampler', 'Header'])
function codeOf(written) {
  expect(written.unknown).toBeUndefined()
  for (const name of written.imports) names.add(name)
  return written.code
}
const element = (type, script, more = {}, options = {}) =>
  codeOf(codeOfElement(elementWith(type, { script, ...more }), options))
const pre = (...given) => element('JSR223PreProcessor', ...given)
const post = (script) => element('JSR223PostProcessor', script)
const logged = (text) => `console.log('%s', ${codeOf(codeOfText(text, { key: 'k' }))})`
const step = (path, more = {}) => ({ name: path, request: { url: `${target}/${path}` }, ...more })
const failures = ({ steps }) => steps.map(({ failure }) => failure)

function run(steps, { flow = undefined, ...options } = {}) {
  const shared = `const { ${[...names].join(', ')} } = require('stampede/jmeter')
    vars.put('n', '2'); vars.put('id_2', 'b'); vars.put('query', 'id=\${n}')`
  const variables = { globals: { 'props.host': ' shop ', 'env.STAGE': 'test', 'env.UNSET': '' } }
  return runCode(
    { code: { shared, after: 'keepResult()', variables }, transport: { follow: true }, steps, ...(flow && { flow }) },
    options,
  )
}

async function expectTexts(rows) {
  const result = await run([step('a', { before: rows.map(([text]) => logged(text)).join('\n') })])
  expect(failures(result)).toEqual([null])
  expect(rows.map(([text], i) => [text, result.log[i]])).toEqual(rows)
}

describe('functions', () => {
  test('read and set variables and properties', () =>
    expectTexts([
      ['`${n}\\${n}\\d ${none} $${n}', '`2${n}\\d ${none} $2'],
      ['${__V(id_${n})} ${__V(no)} ${__V(no,)}.', 'b no .'],
      ['${__eval(${query})} ${__evalVar(query)}', 'id=2 id=2'],
      ['${__intSum(${n},2147483647,sum)} ${sum} ${__longSum(${n},1, 3)}', '-2147483647 -2147483647 6'],
      ['${__P(host)} ${__P(no)} ${__P(no, x)} ${__property(no,p)} ${p}', 'shop 1 x no no'],
      ['${__setProperty(a,${n})}${__setProperty(a,3,true)}${__P(a)}', '23'],
      ['${__isVarDefined(n)} ${__isPropDefined(n)}', 'true false'],
      ['${__split(|a||b|,s,|)} ${s_n} ${s_1}${s_2}${s_3}${s_4}', '|a||b| 4 a?b?'],
      ['${__Random(${n}, 2,r)}${r}${__RandomString(${n},x)}${__chooseRandom(y,y,)}', '22xxy'],
      ['${__threadNum} ${__counter(TRUE)} ${__counter(,c)}${c}', '1 1 11'],
      ['${__if(${n},2,${__intSum(1,1,k)},${__intSum(x,1,k)},m)}${k}${m}', '222'],
      ['${__substring(abc, 1, 2, v)} ${__isDefined(v)} ${__isDefined( n)}', 'b 0 1'],
      ['${__env(STAGE)} ${__env(UNSET,,x)}', 'test x'],
    ]))

  test('convert texts', () =>
    expectTexts([
      ['${__urlencode(a b\\,~*)} ${__urldecode(a+%C3%A9)}', 'a+b%2C%7E* a é'],
      ['${__changeCase(aB,capitalize)}${__changeCase(c)}', 'ABC'],
      ['${__digest(MD5,a,bc,true)}', '900150983CD24FB0D6963F7D28E17F72'],
      ['${__char(65,0x42,0103,x)}${__unescape(\\t\\u0041\\101)}', 'ABC\tAA'],
      ["${__escapeHtml(<éÿ')} ${__escapeXml(<é')}", "&lt;&eacute;&yuml;' &lt;é&apos;"],
      ['${__unescapeHtml(&amp;lt;&apos;&#39;&#x41;&euro;)}', "&lt;&apos;'A€"],
      ['${__substring(abcd,1,${n})}${__strLen(abc)}${__strReplace(a.b,.,$&)}${__base64Encode(a)}', 'b3a$&bYQ=='],
    ]))

  test('shift and convert dates', () =>
    expectTexts([
      ['${__timeShift(dd MMM yyyy,28 Feb 2024,P${n}D,,day)} ${day}', '01 Mar 2024 01 Mar 2024'],
      ['${__timeShift(,5000,-PT${n}S,)} ${__timeShift(,5000,P1M,)}', '3000 5000'],
      ['${__timeShift(HH:mmXXX,23:30+02:00,PT1H,)}', '00:30+02:00'],
      ['${__dateTimeConvert(01212018,MMddyyyy,dd/MM/yyyy)}', '21/01/2018'],
      ['${__RandomDate(,2020-01-01,2020-01-02)} ${__strLen(${__time(YMDHMS)})}', '2020-01-01 15'],
    ]))

  test('execute scripts', () =>
    expectTexts([
      ['${__groovy(Math.max(${n}\\, 7) / 2,g)} ${g}', '3.5 3.5'],
      ['${__BeanShell(7 / ${n})} ${__jexl3(${n} > 1 && "${id_2}" == "b",)}', '3 true'],
      ['${__javaScript(Math.floor(${n} * 1.6) + ctx.getThreadNum())}', '3'],
      ['${__groovy(vars.get("none"))}.', '.'],
    ]))

  test('a request is not sent if its function throws', async () => {
    const result = await run([step('a', { before: logged('${__intSum(${none},1)}') })])
    expect([seen, failures(result)]).toEqual([[], [expect.stringContaining('NumberFormatException')]])
  })
})

describe('elements', () => {
  test('an exception fails the step, but the other scripts, the request and the iteration go on', async () => {
    const before = `${pre('vars.get("none").trim()')}\n${pre('log.info("{} {}", args[1], Label)', { parameters: 'a  ${n}' })}`
    const result = await run([step('a', { before }), step('500', { before }), step('c')])
    expect(seen).toEqual(['/a', '/500'])
    expect(result.log[0]).toBe('2 JSR223PreProcessor')
    expect(failures(result)[0]).toMatch(/^a \(before\):2: NullPointerException/)
  })

  test('prev is null at first, and then the last result, also one without a response', async () => {
    const before = pre('log.info(prev == null ? "none" : prev.responseCode + prev.getResponseDataAsString())')
    const more = { before: `${before}\n${logged('${JMeterThread.last_sample_ok}')}`, onFailure: 'continue' }
    const { log } = await run(['201', '404', 'cut', 'd'].map((path) => step(path, more)))
    expect(log.join()).toBe(
      'none,true,201café,true,404café,false,Non HTTP response code: org.apache.http.NoHttpResponseException,false',
    )
  })

  test('setSuccessful works in both directions, and reading the status does not lift its check', async () => {
    const result = await run([
      step('404', { after: post('if (!prev.isSuccessful()) prev.setSuccessful(true)') }),
      step('a', { after: post('prev.successful = false; prev.setResponseMessage("empty")'), onFailure: 'continue' }),
      step('500', { after: element('JSR223Assertion', 'assert prev.getResponseCode() == "500"') }),
    ])
    expect(failures(result)).toEqual([null, 'setSuccessful(false): 200 empty', expect.stringContaining('500')])
  })

  test.each([
    ['500', 'setStopTest'],
    ['cut', 'setStopTestNow'],
  ])('after /%s, %s ends the iteration and is named', async (path, method) => {
    const stop = `prev.${method}(true)`
    const { tests } = await run([
      step('first', { after: post(`${stop}; prev.${method}(false)`) }),
      step('second', { before: pre(stop) }),
      step(path, { after: post(stop), onFailure: 'continue' }),
      step('last'),
    ])
    expect([...new Set(seen)]).toEqual(['/first', '/second', `/${path}`])
    expect(tests.join()).toContain(`${method} has stopped this user`)
  })

  test('a message that may differ from that of Java can be logged, but not used', async () => {
    const before = pre('try { [].first() } catch (e) { log.info("no: " + e.message); vars.put("e", e.getMessage()) }')
    const result = await run([step('a', { before })])
    expect(result.log[0]).toContain('no: Cannot access')
    expect(failures(result)[0]).toContain('Unsupported: the message of NoSuchElementException')
  })

  test('what only JMeter can compute ends the iteration', async () => {
    const after = element('BeanShellPostProcessor', 'if (vars.get("n") == "2") vars.put("done", "true");')
    await run([step('a', { after, onFailure: 'continue' }), step('b')])
    expect(seen).toEqual(['/a'])
  })

  test('an extractor of an earlier import fails if its value may be in a redirect', async () => {
    names.add('extractRegex')
    const after = "extractRegex('to', 'token=(.)', { inRedirects: true })"
    expect(failures(await run([step('login', { after })]))).toEqual([expect.stringContaining('redirect')])
  })

  test('each assertion is a check', async () => {
    const after = [
      element('BeanShellAssertion', 'Failure = ResponseData.length == 4; FailureMessage = "is " + ResponseCode;'),
      element('JSR223Assertion', 'AssertionResult.setFailureMessage("only a message")'),
      element('JSR223Assertion', 'assert SampleResult.isSuccessful()'),
    ].join('\n')
    expect((await run([step('a', { after })])).tests.slice(0, 3)).toEqual([
      ['BeanShellAssertion', 'is 200'],
      ['JSR223Assertion', null],
      ['JSR223Assertion', expect.stringContaining('AssertionError')],
    ])
  })

  test('a script sampler is a check and has a result, unless it is ignored', async () => {
    const shown = post('println prev.getResponseDataAsString()')
    const flow = [
      element('JSR223Sampler', 'sleep(1); 6 * 7'),
      element('JSR223Sampler', 'SampleResult.setIgnore(); 1'),
      element('BeanShellSampler', 'IsSuccess = false; ResponseCode = 503; return "x";'),
    ].map((code) => ({ code: `${code}\n${shown}` }))
    const { log, tests } = await run([step('a')], { flow: [...flow, 'a'] })
    expect([log, seen]).toEqual([['42', 'x'], []])
    expect(Object.fromEntries(tests)).toEqual({ JSR223Sampler: null, BeanShellSampler: '503 OK' })
  })

  test('a timer gives only whole milliseconds', async () => {
    const before = ['${n} * 100', '1.5'].map((text) => `console.log(${element('JSR223Timer', text)})`).join('\n')
    expect((await run([step('a', { before })])).log).toEqual(['200', '0'])
  })

  test('a script starts the next loop after its request', async () => {
    await run([step('a', { before: pre('ctx.setStartNextThreadLoop(vars.getIteration() == 1)') }), step('b')], {
      iterations: 2,
    })
    expect(seen).toEqual(['/a', '/a', '/b'])
  })

  test.each([
    [{}, ['2', '2']],
    [{ cacheKey: 'false' }, ['2', '3']],
    [{ scriptLanguage: 'java' }, ['2', '3']],
    [{ scriptLanguage: 'java', filename: 'a.bsh' }, ['${n}', '${n}']],
  ])('with %j, a variable in the text of a script gives %j', async (settings, expected) => {
    const text = 'vars.put("n", "3"); log.info("${n}");'
    const before = pre(text, settings, { file: () => text })
    expect((await run([step('a', { before })], { iterations: 2 })).log).toEqual(expected)
  })

  test('the URL of a result is that of the last redirect, with its fragment', async () => {
    const after = post('println prev.getUrlAsString(); println prev.getURL().getQuery()')
    const { log } = await run([step('login', { after }), step('c', { after })])
    expect(log).toEqual([`${target}/b?q=1#token=7`, 'q=1', `${target}/c`, 'null'])
  })

  test('Groovy fills in what is no variable of JMeter', async () => {
    const before = pre('def a = [b: 1]; def c = 3; log.info("${a.b} ${c} ${c + 1} ${vars.get("n")} ${n}")')
    expect((await run([step('a', { before })])).log).toEqual(['1 3 4 2 2'])
  })

  test('a script adds a cookie', async () => {
    const before = pre(`import org.apache.jmeter.protocol.http.control.*
      CookieManager manager = sampler.getCookieManager()
      manager.add(new Cookie('id', '7', sampler.getDomain(), '/', false, 0))`)
    await run([step('a', { before }), step('b')])
    expect(seen).toEqual(['/a id=7', '/b id=7'])
  })

  test('a script reads the request and adds a header', async () => {
    const before = `const text = sampler.getUrl().getQuery() + sampler.getArguments().getArgument(0).getValue()
      sampler.getHeaderManager().add(new Header('X-Sign', text))`
    await run([{ name: 'a', request: { method: 'POST', url: `${target}/a?q=1`, body: '[2]' }, before }])
    expect(seen).toEqual(['/a?q=1 q=1[2]'])
  })
})

describe('properties', () => {
  test('all spellings reach the same values', async () => {
    const before = pre(`import org.apache.jmeter.util.JMeterUtils
      JMeterUtils.setProperty('a', '5'); props.b = 6; System.setProperty('c', '7'); props.remove('host')
      println([props['a'], JMeterUtils.getPropDefault('a', 0) + 1, props.get('b'), props.getProperty('b')].join(' '))
      System.out.println([props.getProperty('c'), props.get('c'), props.host, System.currentTimeMillis() > 0].join(' '))`)
    expect((await run([step('a', { before })])).log).toEqual(['5 6 6 null', '7 null null true'])
  })

  test.each(['props.put("g", "a$i")', 'props.g = "a$i"'])('%s is no text for __P', async (put) => {
    const result = await run([
      step('a', { before: pre(`def i = 1; ${put}; println props.g`), after: logged('${__P(g)}') }),
    ])
    expect([result.log, failures(result)]).toEqual([['a1'], [expect.stringContaining('GString')]])
  })

  const fill = 'if (!props.containsKey("ids")) props.put("ids", []); def ids = props.get("ids");'

  test('a change of an object reaches the other users', async () => {
    const more = { before: pre(`${fill} ids.add(ctx.threadNum)`), after: post('println props.get("ids")') }
    expect((await run([step('a', more)], { users: 2 })).log).toEqual(['[0, 1]', '[0, 1]'])
  })

  test('a change that would overwrite that of another user fails the step', async () => {
    const result = await run([step('a', { before: pre(`${fill} sleep(1); ids.add(1)`) })], { users: 2 })
    expect(failures(result).filter(Boolean)).toEqual([expect.stringContaining('the property ids')])
  })
})

describe('conditions', () => {
  const condition = (type, text, more = {}) =>
    codeOf(codeOfCondition(elementWith(type, { [`${type}.condition`]: text, ...more })))

  test('an If is JavaScript, or a text that must be true', async () => {
    const asText = { 'IfController.useExpression': 'true' }
    const all = [['${n} == 2 && "${id_2}" != ""'], ['${n}'], ['${n} == 2', asText], ['${__jexl3(${n} == 2)} ', asText]]
    const before = `console.log(${all.map((one) => condition('IfController', ...one)).join()})`
    expect((await run([step('a', { before })])).log).toEqual(['true false false true'])
  })

  test.each([
    ['javaScript("${s}" != "a" && "${s}" != "b")', `() => jsString('s') != "a" && jsString('s') != "b"`],
    ['groovy("${s}" == "a" || "${s}" == "b",)', "() => groovyString('s') === 'a' || groovyString('s') === 'b'"],
    [
      'jexl3("${s}" != "a" && ${n} < 5)',
      "(nValue = jexlValue('n')) => jexlString('s') !== 'a' && jexl.less(nValue, 5)",
    ],
  ])('%s is one line', (call, script) => {
    const loop = elementWith('WhileController', { 'WhileController.condition': `\${__${call}}` })
    expect(codeOfCondition(loop).script).toBe(script)
  })

  test('a While is evaluated twice between its rounds', async () => {
    const before = `while (${condition('WhileController', '${__jexl3(${__counter(TRUE,i)} < 6)}')}) console.log(vars.get('i'))`
    expect((await run([step('a', { before })])).log).toEqual(['1', '3', '5'])
  })
})

describe('at the import', () => {
  test('a backslash keeps a variable as it is written', () => {
    expect(expressionPieces('\\${a} \\\\${b}')).toEqual(['${a} \\', { variable: 'b' }])
  })

  test('code says what it uses, and takes fixed values', () => {
    const fixed = (written) => (written === '${step}' ? '5' : null)
    expect(codeOfText('/${__intSum(${n},${step},sum)}/${__P(a)}', { fixed })).toMatchObject({
      code: "`/${__intSum(variable('n'), '5', 'sum')}/${__P('a')}`",
      reads: ['n'],
      writes: ['sum'],
      propertyReads: ['a'],
      needsPrevious: false,
    })
  })

  test.each([
    ['prev.setIgnore()', 'setIgnore'],
    ['ctx.getEngine()', 'getEngine'],
    ['log.info("${__FileToString(secret)}")', '__FileToString(…)'],
    ['${__groovy(f(1,2,"secret"))}', '__groovy(…,…,…)'],
  ])('%s is refused by name', (line, name) => {
    expect(codeOfElement(elementWith('JSR223PostProcessor', { script: `def a = 1\n${line}` }))).toEqual({
      ok: false,
      line: 2,
      original: `def a = 1\n${line}`,
      unknown: expect.stringContaining(name),
      comment: `// def a = 1\n// ${line}`,
    })
  })
})
