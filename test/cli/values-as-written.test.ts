import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { group, http, plan } from '../main/imports/jmeter/plan-text.ts'
import { serve } from '../support/answering-server.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

/** What a task and its files say is what is sent. Otherwise nothing is. */

type Files = Record<string, string | object>

/** In a file, URL stands for the server. */
async function project(files: Files, answer = '{"name":"张三"}') {
  const [folder, { seen, url }] = [temporaryFolder(), await serve(answer)]
  onTestFinished(folder.remove)
  const save = (more: Files): void => {
    for (const [name, content] of Object.entries(more)) {
      const text = typeof content === 'string' ? content : JSON.stringify(content)
      writeFileSync(join(folder.path, name), Buffer.isBuffer(content) ? content : text.replaceAll('URL/', url))
    }
  }
  save(files)
  const cli = (args: string[], env = {}) => runCli(args, { dataDir: join(folder.path, 'data'), cwd: folder.path, env })
  const run = async (args = ['task.json'], env = {}) => {
    const { code, stdout, stderr } = await cli(['run', ...args], env)
    const requests = seen.splice(0)
    return { code, stdout, stderr, requests, bodies: requests.map(({ body }) => body) }
  }
  return { run, cli, save, url, read: (name: string) => readFileSync(join(folder.path, name), 'utf8') }
}

const task = (fields: object, iterations = 1) => ({ 'task.json': { load: { users: 1, iterations }, ...fields } })
const post = (fields: object, type = 'application/json') => ({
  request: { method: 'POST', url: 'URL/', headers: { 'content-type': type }, ...fields },
})
const refusal = (pattern: RegExp) => ({ code: 2, requests: [], stderr: expect.stringMatching(pattern) })
const quiet = { code: 0, stderr: expect.not.stringContaining('warning') }

describe('a variable', () => {
  test('is refused in a check if it names no value, and in vars, tags and names', async () => {
    const { run } = await project(
      task({
        name: 'Shop {{vars.sku}}',
        vars: { sku: 'tea', key: 'k-{{uuid}}' },
        tags: { build: '{{env.BUILD}}' },
        request: { url: 'URL/' },
        checks: ['body not contains "{{var.sku}}"'],
      }),
    )
    const refused = await run()
    expect(refused).toMatchObject(refusal(/checks\[0\].*\{\{var\.sku\}\}[^]*Did you mean \{\{vars\.sku\}\}/))
    for (const path of ['vars.key', 'tags.build', 'name']) expect(refused.stderr).toContain(`${path}: {{`)
  })

  test('is replaced in the names of fields, and escaped braces are text in vars and checks', async () => {
    const { run } = await project(
      task({
        vars: { sku: 'green tea', page: "{{'{{'}}title}}" },
        thresholds: ['errors < 1%'],
        steps: [
          { request: { url: 'URL/', form: { '{{vars.sku}}': '{{vars.page}}' } }, extract: { field: '$.field' } },
          { request: { url: 'URL/', form: { '{{field}}-{{env.SHOP}}': '1' } } },
          { request: { url: 'URL/', multipart: [{ name: '{{step.field}}', value: '1' }] } },
        ],
        checks: [`body contains "{{'{{'}}title}}"`],
      }),
      JSON.stringify({ field: 'a"&b', page: '{{title}}' }),
    )
    expect(await run(undefined, { SHOP: 'eu' })).toMatchObject({
      ...quiet,
      bodies: ['green%20tea=%7B%7Btitle%7D%7D', 'a%22%26b-eu=1', expect.stringContaining('name="a%22&b"')],
    })
  })

  test('for a secret is refused if the shell gives it its value', async () => {
    const { run } = await project(task({ request: { url: 'URL/', form: { password: '{{env.PWD}}' } } }))
    expect(await run(undefined, { PWD: '/home' })).toMatchObject(refusal(/sets PWD too/))
    expect(await run(['task.json', '--env', 'PWD=pw'])).toMatchObject({ code: 0, bodies: ['password=pw'] })
  })
})

describe('a file that is sent as bytes', () => {
  const large = (id: string) => ({ 'big.json': { pad: 'x'.repeat(5e6), id } })

  test('is refused for a variable beyond 4 MiB, and sent without a warning if it has none', async () => {
    const { run, save } = await project({ ...task(post({ bodyFile: 'big.json' })), ...large('{{uuid}}') })
    expect(await run()).toMatchObject(refusal(/request\.bodyFile.*\{\{uuid\}\}[^]*up to 4 MiB/))
    save(large('{{title}}'))
    const { bodies, requests: _, ...ended } = await run()
    expect([ended, JSON.parse(bodies[0]!).id]).toMatchObject([quiet, '{{title}}'])
  })

  test('is refused for a variable if it is no UTF-8, belongs to a part, or is named by a row', async () => {
    const steps = [
      post({ bodyFile: 'old.txt' }),
      { request: { url: 'URL/', multipart: [{ name: 'a', file: 'part.txt' }] } },
      post({ bodyFile: '{{rows.file}}' }),
      post({ bodyBase64: btoa('{{uuid}}') }),
    ]
    const { run } = await project({
      ...task({ steps, data: { rows: { csv: 'rows.csv' } } }),
      'old.txt': Buffer.from('Köln {{seq}}', 'latin1'),
      'part.txt': '{{rows.file}}',
      'rows.csv': 'file\nrow.txt\n',
      'row.txt': '{{int 1 5}}',
    })
    const refused = await run()
    expect(refused).toMatchObject(refusal(/steps\[0\].*seq[^]*steps\[1\].*rows\.file[^]*steps\[2\].*int 1 5/))
    expect(refused.stderr).not.toContain('steps[3]')
  })
})

describe('the rows of a data file', () => {
  const sending = (body: string, rows: object, iterations = 1) =>
    task({ data: { rows }, ...post({ body }) }, iterations)

  test.each([
    ['jsonl', '{"first name":"Ada"}\n'],
    ['csv', 'first name\nAda\n'],
  ])('keep their keys in %s', async (format, text) => {
    const { run } = await project({ ...sending('[{{json rows}},"{{rows.first_name}}"]', { [format]: 'a' }), a: text })
    expect(await run()).toMatchObject({ ...quiet, bodies: ['[{"first name":"Ada"},"Ada"]'] })
  })

  test('are text in CSV, whatever a cell looks like', async () => {
    const cells = ['007', '42', 'true', '1e3']
    const files = { ...sending('[{{json rows.code}},{{json rows}}]', { csv: 'a' }, 4), a: `code\n${cells.join('\n')}` }
    const { bodies } = await (await project(files)).run()
    expect(bodies.map((body) => JSON.parse(body))).toEqual(cells.map((code) => [code, { code }]))
  })

  test('keep the spaces of a password, below a title', async () => {
    const files = { ...sending('"{{rows.password}}"', { csv: 'a' }), a: 'Test users,,\nid,user,password\n1,ada, pw \n' }
    expect(await (await project(files)).run()).toMatchObject({ ...quiet, bodies: ['" pw "'] })
  })

  test('are not taken for a title if they stand above a value like the name of their column', async () => {
    const files = { ...sending('"{{rows.user}}"', { csv: 'a', columns: ['user'] }, 2), a: 'admin\nuser\nada\n' }
    expect(await (await project(files)).run()).toMatchObject({ ...quiet, bodies: ['"admin"', '"user"'] })
  })

  test.each([
    ['a row of units', 'item,price\n,USD\nink,2.10\npen,0.90\n', {}, /Row 2 looks like the units[^]*Remove it/],
    ['the fence of Markdown', '```csv\nitem\nink\n```\n', {}, /fence of a Markdown block/],
    ['a code page that is not stated', Buffer.from('item\nk\xb3os\n', 'latin1'), {}, /not text in UTF-8[^]*encoding:/],
    ['UTF-8 under a stated code page', 'item\nkłos\n', { encoding: 'windows-1250' }, /is text in UTF-8, but/],
  ])('are refused for %s', async (_, a, options, message) => {
    const { run } = await project({ ...sending('"{{rows.item}}"', { csv: 'a', ...options }), a })
    expect(await run()).toMatchObject(refusal(message))
  })
})

describe('a character that the charset lacks', () => {
  const LATIN = 'text/plain; charset=iso-8859-1'

  test('refuses the task before its setup', async () => {
    const steps = [{ once: 'setup', request: { url: 'URL/' } }, post({ body: 'for {{vars.name}}' }, LATIN)]
    const { run } = await project(task({ vars: { name: '张三' }, steps }))
    expect(await run()).toMatchObject(refusal(/steps\[1\]\.request\.body.*iso-8859-1 lacks[^]*charset=utf-8/))
  })

  const sent = post({ body: '{{rows.name}}' }, LATIN)
  const fromValue = { request: { ...sent.request, url: 'http://{{rows.host}}/' } }

  test.each([
    ['a request', sent],
    ['a step', { steps: [sent] }],
    ['a step with code', { steps: [{ ...sent, before: 'pm.request.headers.add({ key: "a", value: "b" })' }] }],
    ['a step whose server is a value', { steps: [fromValue] }],
  ])('in a value of the run fails %s, and the others are sent', async (_, fields) => {
    const { run, save, url, cli } = await project(
      task({ data: { rows: { csv: 'a' } }, thresholds: ['errors < 1%'], ...fields }, 3),
    )
    save({ a: `name,host\n${['张三', 'Jörg', 'Ada'].map((name) => `${name},${new URL(url).host}`).join('\n')}` })
    const { code, stdout, requests } = await run()
    expect([code, requests.map(({ bytes }) => bytes.toString('latin1'))]).toEqual([99, ['Jörg', 'Ada']])
    expect(stdout).toContain('iso-8859-1 lacks')
    expect(await cli(['try', 'task.json'])).toMatchObject({ code: 99, stdout: expect.stringContaining('lacks') })
  })
})

describe('a task file', () => {
  test.each([
    ['a no-break space', 'request:\n  url:\u00a0URL/\n  method: GET\n', /no-break space/],
    ['the fence of Markdown', '```yaml\nrequest:\n  url: URL/\n```\n', /fence of a Markdown block/],
  ])('is refused for %s by that name', async (_, text, message) => {
    expect(await (await project({ 'a.yaml': text })).run(['a.yaml'])).toMatchObject(refusal(message))
  })

  test('is written as JSON if its name says so', async () => {
    const { cli, read, run } = await project({ 'a.txt': 'curl URL/ -d id=1' })
    expect(await cli(['import', 'a.txt', '-o', 'a.json'])).toMatchObject({ code: 0 })
    expect(JSON.parse(read('a.json')).request.method).toBe('POST')
    expect(await run(['a.json', '--users', '1', '-n', '1'])).toMatchObject({ code: 0, bodies: ['id=1'] })
  })
})

test.each([
  [['--scenario', 'buy'], /has no scenarios/],
  [['--var', 'regoin=us'], /--var.*regoin[^]*Did you mean "region"/],
  [['-u', '50'], /--users 50/],
  [['--data', '@task.json'], /--data-file task\.json/],
  [['--environment', 'staging'], /uses none of its variables and servers/],
])('%j is refused if the run would go on without it', async (flags, message) => {
  const { run } = await project({
    ...task({ vars: { region: 'eu' }, request: { url: 'URL/{{vars.region}}' } }),
    'stampede.environments.yaml': {
      schema: 'stampede.environments/1',
      environments: { staging: { servers: { 'shop.test': 'http://127.0.0.1:1' } } },
    },
  })
  expect(await run(['task.json', ...flags])).toMatchObject(refusal(message))
})

test.each([
  ['capacity', 'task.json', '--fail-on', 'worse'],
  ['demo', '--target', 'http://127.0.0.1:1'],
])('%s refuses a flag for a gate or a server that it would ignore', async (...args) => {
  const { cli } = await project(task({ request: { url: 'URL/' } }))
  expect(await cli(args)).toMatchObject({ code: 2, stderr: expect.stringContaining(`${args.at(-2)}: No effect`) })
})

test('the properties of a JMeter plan are read with the escapes of Java', async () => {
  const { run, save, url } = await project({ 'user.properties': 'opens=9\\:15\n' })
  const server = { 'HTTPSampler.domain': '127.0.0.1', 'HTTPSampler.port': new URL(url).port }
  save({ 'plan.jmx': plan({}, group({}, http('hours', 'GET /at/${__P(opens)}', server))) })
  const { requests } = await run(['plan.jmx'])
  expect([...new Set(requests.map(({ path }) => decodeURIComponent(path)))]).toEqual(['/at/9:15'])
})

test('a k6 script in TypeScript can have an enum', async () => {
  const script =
    "import http from 'k6/http'\nenum Cup { Small, Large }\nexport default () => { http.get(`URL/cup/${Cup.Large}`) }"
  const { run } = await project({ 'a.ts': script })
  expect(await run(['a.ts'])).toMatchObject({ code: 0, requests: [{ path: '/cup/1' }] })
})
