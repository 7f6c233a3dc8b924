import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { describe, expect, onTestFinished, test } from 'vitest'
import { argumentsOf, element, group, headers, http, plan, rawBody } from '../main/imports/jmeter/plan-text.ts'
import { csv, get, loop, timer, when } from '../main/imports/jmeter/thread-elements.ts'
import { runCli } from '../support/cli.ts'
import { portOf } from '../support/closing.ts'
import { temporaryFolder } from '../support/folder.ts'

/** A plan sends and fails as in JMeter, or is refused before it sends anything. */

/** Bodies are given in Latin-1, so that each byte is a character. */
async function project(text: string, files: Record<string, string> = {}) {
  const folder = temporaryFolder()
  const seen: { path: string; cookie: string | undefined; body: string }[] = []
  const server = createServer((request, response) => {
    void buffer(request).then((body) => {
      seen.push({ path: request.url!, cookie: request.headers.cookie, body: body.toString('latin1') })
      response.writeHead(request.url!.startsWith('/broken') ? 500 : 200).end('{"price":5.0}')
    })
  })
  onTestFinished(() => void server.close())
  onTestFinished(folder.remove)
  const local = text.replace('shop.test', '127.0.0.1').replace('>8080<', `>${await portOf(server)}<`)
  for (const [name, content] of Object.entries({ ...files, 'plan.jmx': local })) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true })
    writeFileSync(join(folder.path, name), content)
  }
  return {
    seen,
    paths: () => seen.map(({ path }) => path),
    read: (name: string) => readFileSync(join(folder.path, name), 'utf8'),
    cli: (...args: string[]) => runCli(args, { dataDir: join(folder.path, 'data'), cwd: folder.path }),
  }
}

const script = (type: string, text: string, settings = {}): string =>
  element(`JSR223${type}`, 'Script', { scriptLanguage: 'groovy', script: text, ...settings })
const DOCUMENTS = { 'docs.csv': 'file,kind\na.txt,letter\nb.txt,bill\n', 'docs/a.txt': 'first', 'docs/b.txt': 'second' }

test.each([
  ['5', 99],
  ['5.0', 0],
])('a JSON assertion that expects %s ends with %d for 5.0', async (expected, code) => {
  const settings = { JSON_PATH: '$.price', EXPECTED_VALUE: expected, JSONVALIDATION: true, ISREGEX: false }
  const { cli } = await project(plan({}, group({}, get('/order', element('JSONPathAssertion', 'Price', settings)))))
  expect((await cli('run', 'plan.jmx', '-l', 'errors<1%')).code).toBe(code)
})

test('a cookie without a domain is not sent', async () => {
  const cookie = (name: string, domain: string) => ({
    'TestElement.name': name,
    'Cookie.value': 'dark',
    'Cookie.domain': domain,
  })
  const cookies = element('CookieManager', 'Cookies', {
    'CookieManager.cookies': [cookie('theme', ''), cookie('mode', '127.0.0.1')],
  })
  const { cli, seen } = await project(plan({}, group({}, cookies, get('/books'))))
  await cli('run', 'plan.jmx')
  expect(seen.map((one) => one.cookie)).toEqual(['mode=dark'])
})

describe('a Runtime controller repeats its requests', () => {
  const hold = element('RunTime', 'Hold', { 'RunTime.seconds': '2' }, get('/books'), timer(100))

  test('as the duration of the load', async () => {
    const { cli, read, seen } = await project(plan({}, group({}, hold)))
    const { code, stderr } = await cli('run', 'plan.jmx')
    expect([code, stderr, seen.length > 1]).toEqual([0, expect.not.stringContaining('Hold'), true])
    await cli('import', 'plan.jmx', '-o', 'task.yaml')
    expect(read('task.yaml')).toContain('duration: 2s')
  })

  test('between other requests', async () => {
    const { cli, paths } = await project(plan({}, group({}, get('/in'), hold, get('/out'))))
    const begunAt = Date.now()
    expect((await cli('run', 'plan.jmx', '-l', 'errors<1%')).code).toBe(0)
    expect(Date.now() - begunAt).toBeGreaterThan(2000)
    expect(paths().join(' ')).toMatch(/^\/in( \/books){1,21} \/out$/)
  })
})

test.each([
  ['', ''],
  [', also with code', script('PreProcessor', 'vars.put("other", "1")')],
])('each row uploads the file that it names%s', async (_, code) => {
  const file = { 'File.path': '${folder}/${file}', 'File.paramname': 'document', 'File.mimetype': 'text/plain' }
  const upload = http('upload', 'POST /docs', { 'HTTPsampler.Files': { 'HTTPFileArgs.files': [file] } }, code)
  const { cli, seen } = await project(
    plan({ folder: 'docs' }, group({ loops: 2 }, csv('docs.csv', ''), upload)),
    DOCUMENTS,
  )
  expect((await cli('run', 'plan.jmx')).code).toBe(0)
  expect(seen.map(({ body }) => /filename="(.*)"[^]*\r\n\r\n(\w+)/.exec(body)?.slice(1))).toEqual([
    ['a.txt', 'first'],
    ['b.txt', 'second'],
  ])
})

test('a name with a variable is counted in one row, and the run says so', async () => {
  const read = element('TransactionController', 'read ${kind}', {}, get('/docs/${kind}'))
  const { cli } = await project(plan({}, group({ loops: 2 }, csv('docs.csv', ''), read)), DOCUMENTS)
  const { stdout, stderr } = await cli('run', 'plan.jmx')
  expect(stdout + stderr).toMatch(/read \$\{kind\}[^]*counted\s+in\s+one\s+row/)
})

describe('a script without a translation', () => {
  test('is named by its own line, also if the path of its file has a variable', async () => {
    const dir = '${__BeanShell(org.apache.jmeter.services.FileServer.getFileServer().getBaseDir())}'
    const tag = script('PreProcessor', '', { filename: '${dir}/tag.groovy' })
    const files = { 'tag.groovy': 'def n = 1\n\nvars.put("tag", new File("tag.txt").text)' }
    const { cli, read, seen } = await project(plan({ dir }, group({}, get('/books/${tag}', tag))), files)
    const { code, stderr } = await cli('run', 'plan.jmx')
    expect([code, seen, stderr]).toEqual([2, [], expect.stringContaining('Line 3 has no translation (File)')])
    await cli('import', 'plan.jmx', '-o', 'task.yaml')
    expect(read('task.yaml')).toContain('// vars.put("tag", new File("tag.txt").text)')
  })

  test('refuses nothing if it only writes a report', async () => {
    const report = script('PostProcessor', 'new File("times.txt") << prev.getTime()')
    const { cli, paths } = await project(plan({}, group({}, get('/books', report))))
    expect([(await cli('run', 'plan.jmx')).code, paths()]).toEqual([0, ['/books']])
  })
})

describe('a thread that stops begins no further iteration', () => {
  const stopping = (users: string): string => users.replace('>continue<', '>stopthread<')
  const firstFails = [when('${__threadNum} == 1', get('/broken')), get('/books')]

  test('while the others execute all of theirs', async () => {
    const { cli, paths } = await project(plan({}, stopping(group({ users: 2, loops: 3 }, ...firstFails))))
    const { code, stdout } = await cli('run', 'plan.jmx')
    expect([code, paths().toSorted()]).toEqual([0, ['/books', '/books', '/books', '/broken']])
    expect(stdout).not.toMatch(/trustworthy|lost|cancelled/)
  })

  test('while the others go on until the end of the duration', async () => {
    const { cli, paths } = await project(
      plan({}, stopping(group({ users: 2, loops: -1, seconds: 3 }, timer(50), ...firstFails))),
    )
    const { code, stdout } = await cli('run', 'plan.jmx')
    expect([code, paths().filter((path) => path === '/broken').length], stdout).toEqual([0, 1])
    expect(stdout).toMatch(/1\s+users that were stopped/)
  })

  test('at the end of its file', async () => {
    const rows = csv('docs.csv', '', { recycle: false, stopThread: true })
    const { cli, paths } = await project(
      plan({}, group({ loops: 9 }, get('/in'), loop(3, rows, get('/${kind}')))),
      DOCUMENTS,
    )
    expect([(await cli('run', 'plan.jmx', '-l', 'errors<1%')).code, paths()]).toEqual([0, ['/in', '/letter', '/bill']])
  })

  test.each([
    ['a duration', { users: 3, loops: -1, seconds: 600 }],
    ['a number of loops', { users: 1, loops: 5 }],
  ])('and a load with %s ends with the last', async (_, load) => {
    const { cli, paths } = await project(plan({}, stopping(group(load, get('/broken')))))
    const { code, stdout } = await cli('run', 'plan.jmx')
    expect([code, paths().length]).toEqual([0, load.users])
    expect(stdout).not.toMatch(/trustworthy|lost|cancelled/)
  })

  test.each([
    ['a script', get('/books', script('PostProcessor', 'prev.setStopThread(true)'))],
    ['a Flow Control Action', get('/books') + element('TestAction', 'Stop', { 'ActionProcessor.action': 0 })],
  ])('also if %s stops it', async (_, stops) => {
    const { cli, paths } = await project(plan({}, group({ users: 2, loops: 3 }, stops, get('/never'))))
    expect([(await cli('run', 'plan.jmx', '-l', 'errors<1%')).code, paths()]).toEqual([0, ['/books', '/books']])
  })
})

test('the Content encoding applies to variables in URLs, parts and bodies', async () => {
  const latin = { 'HTTPSampler.contentEncoding': 'ISO-8859-1', 'HTTPsampler.Arguments': argumentsOf({ q: '${city}' }) }
  const requests = [
    http('query', 'GET /find', latin),
    http('parts', 'POST /parts', { ...latin, 'HTTPSampler.DO_MULTIPART_POST': true }),
    http('form', 'POST /form', latin, headers({ 'Content-Type': 'application/x-www-form-urlencoded' })),
    http('text', 'POST /text', { ...latin, ...rawBody('in ${city}') }, headers({ 'Content-Type': 'text/plain' })),
  ]
  const { cli, seen } = await project(plan({}, group({}, csv('a.csv', 'city'), ...requests)), { 'a.csv': 'Köln Süd\n' })
  expect((await cli('run', 'plan.jmx', '-l', 'errors<1%')).code).toBe(0)
  expect(seen).toMatchObject([
    { path: '/find?q=K%F6ln+S%FCd' },
    { body: expect.stringContaining('charset=ISO-8859-1\r\n\r\nKöln Süd\r\n') },
    { body: 'q=K%F6ln+S%FCd' },
    { body: 'in Köln Süd' },
  ])
})

test('thread groups pass values through a queue', async () => {
  const put = element('FifoPutPostProcessor', 'Put', { FifoName: 'orders', Value: 'no${__iterationNum}' })
  const pop = element('FifoPopPreProcessor', 'Pop', { FifoName: 'orders', Variable: 'order' })
  const groups = group({ name: 'Buy', loops: 2 }, get('/buy', put)) + group({ loops: 2 }, get('/ship/${order}', pop))
  const { cli, paths } = await project(plan({}, groups))
  expect((await cli('run', 'plan.jmx')).code).toBe(0)
  expect(paths().toSorted()).toEqual(['/buy', '/buy', '/ship/no1', '/ship/no2'])
})
