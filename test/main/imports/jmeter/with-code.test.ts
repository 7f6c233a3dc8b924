import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { afterAll, expect, it } from 'vitest'
import { scrubberOf } from '../../../../src/main/engine/request/scrubber.ts'
import { ofEach } from '../../../../src/shared/records.ts'
import { hasStepCode } from '../../../../src/shared/task/code.ts'
import { totalIterations } from '../../../../src/shared/task/load/load.ts'
import { portOf } from '../../../support/closing.ts'
import { runCode } from '../../../support/code-run.ts'
import { skippedOf } from '../imported.ts'
import { CODE_PLANS, post, pre, sampler, STAGE_PLANS } from './code-plans.ts'
import { argumentsOf, element, group, http, importPlan, plan, rawBody, readerOf } from './plan-text.ts'
import { counter, csv, defined, get, loop, parameter, timer } from './thread-elements.ts'
import { FILES, THREAD_PLANS } from './thread-plans.ts'

let sent: string[] = []
const echo = createServer((request, response) => {
  void text(request).then((body) => {
    sent.push(body || request.url!.slice(1))
    if (request.url === '/moved') response.writeHead(302, { Location: '/here' })
    if (request.url === '/login') response.writeHead(302, { Location: '/home', 'Set-Cookie': 'id=7; Path=/app' })
    if (request.url === '/home') response.setHeader('Set-Cookie', ['ID=8', 'theme="dark"'])
    if (request.url === '/logout') response.setHeader('Set-Cookie', 'id=; Path=/app')
    response.end(body || request.url)
  })
})
const server = `http://127.0.0.1:${await portOf(echo)}`
afterAll(() => void echo.close())

const imported = (groups: string) =>
  importPlan(plan({}, groups), { server }, readerOf({ ...FILES, 'user.properties': 'shelf=red' }))
const send = (body: string, ...children: string[]): string => http('Send', 'POST /', rawBody(body), ...children)
/** Makes any plan one with code. */
const CODE = pre('if (vars.get("other") == null) vars.put("other", "1");')

async function run(groups: string, byHand = '') {
  const result = await imported(groups)
  const {
    load,
    request: _,
    data = {},
    ...task
  } = JSON.parse(JSON.stringify(result.spec).replace('// Before is not', `${byHand}$&`)) as typeof result.spec
  expect(hasStepCode(task)).toBe(true)
  sent = []
  const files = ofEach(data, (file) => ({ content: FILES['codes.txt'], ...file }))
  const { steps, iterations } = await runCode({ ...task, data: files }, { iterations: totalIterations(load) })
  const notes = Object.values(skippedOf(result))
  const failures = steps.flatMap(({ failure }) => failure ?? [])
  return { sent: sent.join(' '), notes, failures, isPassed: iterations.every((one) => one === true) }
}

it.each(Object.entries(CODE_PLANS))('sends what JMeter sends for %s', async (_, [groups, paths]) => {
  expect(await run(groups)).toEqual({ sent: paths, notes: [], failures: [], isPassed: true })
})

const OF_ONE_USER = Object.entries(THREAD_PLANS).filter(
  ([, [xml]]) => String(xml.match(/(?<=num_threads">)\d/g)) === '1',
)
it.each(OF_ONE_USER)('sends the same with code as without for %s', async (_, [groups, paths]) => {
  expect((await run(CODE + groups)).sent.split(' ').sort().join(' ')).toBe(paths)
})

const LONG = '${__Random(90000000000000001,90000000000000001,)}'
it.each([
  ['a request', send(LONG)],
  ['a user parameter', parameter('id', [LONG]) + send('${id}')],
  ['a user defined variable', defined({ id: LONG }) + send('${id}')],
])('draws a number of 17 digits in %s', async (_, children) => {
  expect(await run(group({}, children))).toMatchObject({ sent: '90000000000000001', notes: [] })
})

it('adds no escaping, and sends an unset variable as it is written', async () => {
  const form = (isPlain: boolean) =>
    http('Form', 'POST /', { 'HTTPsampler.Arguments': argumentsOf({ 'k${n}': '${y}' }, isPlain) })
  const script = sampler(
    'vars.put("x", "a\\",\\"b"); vars.put("y", "%41"); vars.putObject("n", 1); if (false) vars.put("z", "");',
  )
  expect((await run(group({}, script, send('["${x}","${z}"]'), form(false), form(true)))).sent).toBe(
    '["a","b","${z}"] k1=%41 k1=%2541',
  )
})

it('extracts JSON, also from a variable, and asserts afterwards', async () => {
  const json = (referenceNames: string, jsonPathExprs: string, more: object) =>
    element('JSONPostProcessor', 'JSON', {
      'JSONPostProcessor.referenceNames': referenceNames,
      'JSONPostProcessor.jsonPathExprs': jsonPathExprs,
      ...more,
    })
  const all = json('v', '$.a[*]', { 'JSONPostProcessor.match_numbers': '-1', 'JSONPostProcessor.compute_concat': true })
  const inner = json('w', 'id', { 'Sample.scope': 'variable', 'Scope.variable': 'v_2' })
  const has = (name: string, pattern: string) =>
    element('ResponseAssertion', name, { 'Asserion.test_strings': [pattern], 'Assertion.test_type': 16 })
  const first = send('{"a":["x",{"id":7}]}', has('Right', ':${w}'), has('Wrong', '${w}${w}'), all, inner)
  expect(await run(group({}, first, send('${v_ALL};${v_matchNr};${w}')))).toMatchObject({
    sent: expect.stringContaining(' x,{"id":7};2;7'),
    failures: [expect.stringContaining('Wrong')],
  })
})

it('gives code the properties of a file, the indexes of loops, and a listener its turn', async () => {
  const listener = element('JSR223Listener', 'Note', { script: 'vars.put("y", sampleResult.getResponseCode())' })
  const script = pre('vars.put("x", props.get("shelf") + vars.get("__jm__LoopController__idx") + vars.getIteration());')
  expect((await run(group({}, listener, loop(2, send('${x}${y}', script))))).sent).toBe('red01${y} red11200')
})

it('ends the iteration at what only JMeter can compute', async () => {
  const unknown = post('vars.put("y", "" + vars.get("JMeterThread.pack").length());')
  expect(await run(group({}, get('/a', unknown), get('/b')))).toMatchObject({ sent: 'a', isPassed: false })
})

it('has the cookies of a cookie manager as variables', async () => {
  const manager = element('CookieManager', 'Cookies', {})
  const login = http('Login', 'GET /login')
  const cookies = '${COOKIE_id}-${COOKIE_theme}'
  const plain = await run(group({}, manager, send(cookies), login, get('/logout'), send(cookies)))
  expect(plain).toMatchObject({ sent: `${cookies} login home logout 7-dark`, isPassed: true })
  const read = pre('String name = "theme"; vars.put("x", vars.get("COOKIE_id") + "," + vars.get("COOKIE_" + name));')
  expect((await run(group({}, manager, send('${x}', read), login, send('${x}', read)))).sent).toBe(
    'null,null login home 7,dark',
  )
  const first = sampler('vars.put("x", "" + vars.get("COOKIE_id"));')
  const alone = await run(
    element('SetupThreadGroup', 'Prepare', {}, first) + group({}, manager, first, login, first, send('${x}')),
  )
  expect(alone).toMatchObject({ sent: 'login home 7', isPassed: true })
  expect((await run(group({}, login, send('${x}', read)))).sent).toBe('login home null,null')
})

it('sends the spaces at the end of a path, as JMeter does', async () => {
  const paths = ['/a ', '/b?c=d  ', 'http://shop.test/e ', '/f\n  ']
  const requests = paths.map((path) => http('Get', 'GET /', { 'HTTPSampler.path': path }))
  expect((await run(group({}, CODE, ...requests))).sent).toBe('a%20 b?c=d%20%20 e%20 f')
})

it('sends an object as it is now', async () => {
  const start = sampler('List l = new ArrayList(); vars.putObject("list", l); l.add(1);')
  const add = pre('vars.getObject("list").add(2);')
  expect((await run(group({}, start, send('${list}'), send('${list}', add)))).sent).toBe('[1] [1, 2]')
})

it('fails a request with an unset variable in its URL without sending it, and goes on', async () => {
  const query = (isEncoded: boolean) =>
    http('Query', 'GET /', { 'HTTPsampler.Arguments': argumentsOf({ k: '${x}' }, isEncoded) })
  const requests = [query(true), query(false), get('/${x}', post('vars.put("x", "a");')), get('/${x}')]
  expect(await run(group({}, CODE, ...requests))).toMatchObject({
    sent: '?k=%24%7Bx%7D a',
    failures: Array(2).fill(expect.stringContaining('x in the URL is not set')),
  })
})

it('reports what searches the headers of a request', async () => {
  const agent = element('RegexExtractor', 'R', {
    'RegexExtractor.refname': 'x',
    'RegexExtractor.regex': 'User-Agent: (.+)',
    'RegexExtractor.useHeaders': 'request_headers',
  })
  const host = element('ResponseAssertion', 'A', {
    'Asserion.test_strings': ['Host'],
    'Assertion.test_field': 'Assertion.request_headers',
  })
  expect((await run(group({}, get('/a', agent, host), send('${x}')))).notes).toEqual([
    'request-headers',
    'request-headers',
  ])
})

it('sends a variable as it is written until its thread has set it, without a note', async () => {
  const result = await run(group({}, send('${x}'), get('/a', post('vars.put("x", "1");')), send('${x}')))
  expect(result).toMatchObject({ sent: '${x} a 1', notes: [] })
})

const UNKNOWN = pre('int n = 1;\nvars.put("x", new com.example.Signer().sign());')

it('keeps a script without a translation as a comment', async () => {
  const { spec, skipped } = await imported(group({}, get('/a', UNKNOWN)))
  expect(spec.steps![0]!.before).toContain('// int n = 1;')
  expect(skipped).toMatchObject([
    { what: '/a / Before', sentence: { params: { line: 2, unknown: 'com.example.Signer' } } },
  ])
})

it('fails code that reads what such a script would have set', async () => {
  const { failures } = await run(group({}, CODE, get('/a', UNKNOWN, post('vars.put("y", "" + vars.get("x"));'))))
  expect(failures).toEqual([expect.stringContaining('the variable x')])
})

it('connects code that is written in its place to the variables and properties of the plan', async () => {
  const script = pre(
    's = com.example.Signer.sign(vars.get("code"), "${region}"); vars.put("x", s); vars.put("y", s); props.put("p", s);',
  )
  const groups = group(
    {},
    csv('codes.txt', 'code'),
    defined({ region: 'eu', y: 'first' }),
    send('${x},${y},${__P(p,none)}', script),
  )
  const byHand =
    "const v = pm.variables; v.set('x', v.get('code')); v.set('y', v.get('region')); pm.shared.set('p', 'P');"
  expect(await run(groups)).toMatchObject({ sent: '${x},first,none', notes: ['untranslated', 'lost-property'] })
  expect(await run(groups, byHand)).toMatchObject({ sent: 'A,eu,P', failures: [] })
})

it('fails a loop after one round if only such a script could end it', async () => {
  const poll = element('WhileController', 'Poll', { 'WhileController.condition': '${x}' }, get('/a', UNKNOWN))
  expect(await run(group({}, defined({ x: 'true' }), poll))).toMatchObject({ sent: 'a', isPassed: false })
})

it('writes an outer script once, and computes a pause after it', async () => {
  const { spec } = await imported(group({}, CODE, get('/a'), get('/b', timer('${other}'))))
  expect(JSON.stringify(spec).match(/vars\.put/g)).toHaveLength(1)
  expect(spec.flow).toMatchObject([
    '/a',
    { code: 'runBefore()' },
    { name: 'Timer' },
    { pause: '{{step.pause_ms}}ms' },
    '/b',
  ])
})

it('executes the setup once, and a larger one as an earlier scenario', async () => {
  const [small, large] = await Promise.all(Object.values(STAGE_PLANS).map(([groups]) => imported(groups)))
  const stages = Object.values(small.spec.scenarios!).map(({ steps }) => steps!.flatMap(({ once }) => once ?? []))
  expect(stages).toEqual([['setup', 'setup', 'setup', 'teardown'], []])
  expect(small.skipped).toEqual([])
  expect(large.spec.scenarios!['Users']!.load.after).toEqual(['Setup'])
  expect(large.skipped).toEqual([])
})

it.each([
  ['${__groovy(vars.get("low"))}', /^2$/],
  ['${__groovy("user" + new Random().nextInt(100))}', /^user\d\d?$/],
  ['${__javaScript(Math.floor(Math.random()*10))}', /^\d$/],
])('executes the function %s', async (text, expected) => {
  expect((await run(group({}, defined({ low: '2' }), send(text)))).sent).toMatch(expected)
})

it('reports a method that code computes, and takes a host from it', async () => {
  const on = (name: string) => http(name, 'GET /', { 'HTTPSampler.domain': `\${${name}}` })
  const users = group(
    {},
    defined({ other: 'a' }),
    parameter('same', ['b']),
    CODE,
    on('other'),
    on('same'),
    http('M', '${other} /'),
  )
  const result = await importPlan(plan({}, users))
  expect(skippedOf(result)).toEqual({ '${other} (M)': 'computed-setting' })
  expect(result.spec.steps!.map(({ request }) => request.url)).toContain('http://{{step.other}}:8080/')
})

it('evaluates text functions for a host', async () => {
  const host = defined({ host: '${__lowercase(${__substring(${__P(host,xSHOP.test)},1,10)})}' })
  const result = await importPlan(
    plan({}, group({}, host, CODE, http('A', 'GET /', { 'HTTPSampler.domain': '${host}' }))),
  )
  expect(result.skipped).toEqual([])
  expect(JSON.stringify(result.spec)).toContain('shop.test')
})

it.each([
  [counter('i', { end: '${n}' }), '1 2 3 1'],
  [counter('i', { start: '2', end: '${n}', per_user: false, format: 'a00' }), 'a02 a03 a02 a03'],
  [element('RandomVariableConfig', 'R', { variableName: 'i', minimumValue: '3', maximumValue: '${n}' }), '3 3 3 3'],
])('has limits that a script computes (%#)', async (setter, paths) => {
  const size = sampler('if (vars.get("n") == null) vars.put("n", "" + "abc".length());')
  expect(await run(group({}, size, loop(4, setter, get('/${i}'))))).toMatchObject({ sent: paths, notes: [] })
})

it('names what depends on a script without a translation, with its whole place', async () => {
  const name = 'Prepare the keys and the codes that all later requests are going to need'
  const script = sampler(
    'new FileWriter("codes.txt"); props.put("key", "k");',
    post('vars.put("a", prev.getResponseCode());'),
  )
  const users = group({ name }, CODE, csv('codes.txt', 'c'), script, get('/${__P(key)}/${c}'))
  expect(skippedOf(await imported(users))).toEqual({
    [`${name} / Script`]: 'untranslated',
    [`${name} / codes.txt: codes.txt`]: 'written-file',

    key: 'lost-property',
  })
})

it('executes a script that uses the headers of its request, and says that they differ', async () => {
  const script = post('vars.put("x", "" + prev.getRequestHeaders().contains("X-None"));')
  expect(await run(group({}, get('/a', script), send('${x}')))).toMatchObject({
    sent: 'a false',
    notes: ['request-headers'],
  })
})

it.each([
  ['${__timeShift(MMMM,,P1D,fi_FI,)}', 'the locale fi_FI'],
  ['${__digest(MD2,${x},,,)}', '__digest with MD2'],
])('names the function in %s before the run', async (call, unknown) => {
  const { skipped } = await imported(group({}, CODE, send('a', pre(`vars.put("y", "${call}");`))))
  expect(skipped).toMatchObject([{ sentence: { params: { unknown } } }])
})

it('ends a thread at a break outside of a loop', async () => {
  const leave = element('TestAction', 'Leave', { 'ActionProcessor.action': 5 })
  expect(await run(group({}, CODE, get('/a'), leave, get('/b')))).toMatchObject({ sent: 'a', notes: [] })
})

it('does not mask the name of a variable without a value', async () => {
  const { spec } = await imported(group({}, send('{"token":"${user-token}","password":"open-sesame"}')))
  expect(scrubberOf(spec)('${user-token} open-sesame')).toBe('${user-token} •••')
})
