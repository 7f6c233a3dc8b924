import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { prepareRun } from '../../../src/main/task-files/prepare-run.ts'
import { readTarget } from '../../../src/main/task-files/sources/task-source.ts'
import type { ResolvedEnvironment } from '../../../src/shared/environments/environment.ts'
import type { AppError } from '../../../src/shared/errors.ts'
import { serversText } from '../../../src/shared/task/running/servers-text.ts'
import { workloadsIn } from '../../../src/shared/task/scenarios/scenarios.ts'
import { entries } from '../../support/entries.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { executed, prepared } from '../../support/prepared.ts'

const load = { users: 1, iterations: 1 }
const request = { url: 'https://shop.test/orders' }
const task = (step: object = {}, fields: object = {}) => ({
  load,
  steps: [{ name: 'Buy', request, ...step }],
  ...fields,
})

async function fromFiles(
  fields: object,
  files: Record<string, string | Buffer> = {},
  flags: object = {},
  environment: ResolvedEnvironment | null = null,
) {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  for (const [name, content] of Object.entries({ ...files, 'task.json': JSON.stringify(fields) })) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true })
    writeFileSync(join(folder.path, name), content)
  }
  const written = await readTarget(join(folder.path, 'task.json'), flags)
  return prepareRun(written, { process: entries.process, flags, environment })
}

const refusal = (preparing: Promise<unknown>): Promise<string[]> =>
  preparing.then(
    () => [],
    ({ problems }: AppError) => problems.map(({ path, message }) => `${path}: ${message}`),
  )

describe('a file with code', () => {
  const text = "const city = '北京' // 城市名称\nconst next = 1\n"

  test('is read in every place, and can be stored without its file', async () => {
    const file = { file: 'lib\\sign.js' }
    const scenarios = { a: { load, code: file }, b: { load, code: { after: file, groups: { G: { before: file } } } } }
    const written = { steps: [{ request, before: file }], code: { shared: file }, scenarios }
    const { spec, saved, warnings } = await fromFiles(written, { 'lib/sign.js': text })
    const read = { ...file, text }
    expect(warnings).toEqual([])
    expect(workloadsIn(spec).map(({ spec: { code, steps } }) => [code, steps![0]!.before])).toEqual([
      [{ shared: read }, read],
      [{ shared: read, after: read, groups: { G: { before: read } } }, read],
    ])
    expect(await executed(saved)).toEqual(spec)
  })

  test.each([
    ['UTF-8 with a mark and CRLF', Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`)],
    ['UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ])('can be saved as %s', async (_, bytes) => {
    const { spec } = await fromFiles(task({ before: { file: 'a.js' } }), { 'a.js': bytes })
    expect(spec.steps![0]!.before).toEqual({ file: 'a.js', text })
  })

  test('in another encoding refuses the run', async () => {
    const files = { 'a.js': Buffer.from("\nconst city = '\xb1\xb1\xbe\xa9'", 'latin1') }
    expect(await refusal(fromFiles(task({ before: { file: 'a.js' } }), files))).toEqual([
      'steps[0].before: Line 2 of a.js is not text in UTF-8.',
    ])
  })

  test('that is missing or cannot be read refuses the run', async () => {
    const written = task({ request: { url: `${request.url}/{{step.id}}` }, before: { file: 'a.js' } })
    expect(await refusal(fromFiles(written))).toEqual(['steps[0].before: cannot read a.js: there is no such file.'])
    expect(await refusal(prepared(written))).toEqual([expect.stringContaining('a.js was not read')])
  })
})

describe('before the run', () => {
  const BROKEN = 'const a = 1\nif (a {\n}\n'

  test('a syntax error is named with its step and line', async () => {
    const steps = [
      { name: 'Off', request, before: '(', disabled: true },
      { name: 'Buy', request, before: 'await 1\nreturn', after: BROKEN },
    ]
    const scenarios = { a: { load, steps }, b: { load, steps: [{ request }] } }
    expect(await refusal(fromFiles({ code: { file: 'a.js' }, scenarios }, { 'a.js': '\n\nf(\n' }))).toEqual([
      'code.shared: a.js, line 3: Unexpected token.',
      'scenarios.a.steps[1].after: Buy (after), line 2: Unexpected token.',
    ])
    expect(await refusal(fromFiles({ scenarios }, {}, { scenario: 'b' }))).toEqual([])
  })

  test('a syntax error in code from Postman is a warning', async () => {
    const { warnings } = await prepared(task({ postman: {}, after: BROKEN }, { code: { before: ')' } }))
    expect(warnings.map(({ path }) => path)).toEqual(['code.before', 'steps[0].after'])
  })

  test('a module that code cannot have is named', async () => {
    const fine = "require('node:crypto') // require('a')\ntry { require('b') } catch {}\n"
    expect((await prepared(task({ before: fine }))).warnings).toEqual([])
    expect(await refusal(prepared(task({ before: `${fine}const fs = require('fs')` })))).toEqual([
      'steps[0].before: Buy (before), line 3: there is no module fs.',
    ])
    for (const step of [{ before: "function f() { require('fs') }" }, { before: "require('fs')", postman: {} }])
      expect((await prepared(task(step))).warnings).toMatchObject([{ hint: expect.stringContaining('crypto-js') }])
  })

  test('nothing is executed', async () => {
    await prepared(task({ before: 'globalThis.wasExecuted = true' }))
    expect(globalThis).not.toHaveProperty('wasExecuted')
  })
})

describe('the variables of code', () => {
  const environment = {
    name: 'staging',
    variables: { region: 'eu {{x}}', limit: '5' },
    secrets: ['KEY'],
    secretValues: { KEY: 'staging-key' },
  }

  test('are not looked for in its text', async () => {
    const before = "pm.variables.replaceIn('{{vars.KEY}} {{env.PATH}} {{once uuid}} {{step.a}} {{$guid}} {{')"
    const { spec, warnings } = await fromFiles(task({ before }, { code: before }), {}, {}, environment)
    expect([spec.steps![0]!.before, spec.code!.shared, spec.env]).toEqual([before, before, { KEY: 'staging-key' }])
    expect(warnings.map(({ message }) => message)).toEqual([expect.stringContaining('uses none of its variables')])
  })

  test('come from the environment and from flags, and none is called unused', async () => {
    const variables = { environment: { limit: { value: '1', type: 'number' }, KEY: 'own', user: 'own' } }
    const written = task({ before: "pm.environment.get('KEY')" }, { vars: { region: 'us' }, code: { variables } })
    const flags = { env: ['user=ada', 'other=1'], var: ['page=2'] }
    const { spec, saved, warnings } = await fromFiles(written, {}, flags, environment)
    expect(spec.env).toEqual({ KEY: 'staging-key', user: 'ada', other: '1' })
    expect(spec.vars).toEqual({ region: 'eu {{x}}', page: '2' })
    expect(spec.code!.variables!.environment).toEqual({
      limit: { value: '5', type: 'number' },
      region: "eu {{'{{'}}x}}",
      KEY: '{{env.KEY}}',
      user: '{{env.user}}',
    })
    expect(warnings.filter(({ path }) => path.startsWith('--'))).toEqual([])
    expect(JSON.stringify(saved)).not.toContain('staging-key')
  })

  test('take only those from the machine that are declared', async () => {
    const code = { variables: { environment: { path: '{{env.PATH}}' } } }
    const { spec } = await fromFiles(task({ before: "pm.environment.get('HOME')" }, { code }))
    expect(Object.keys(spec.env!)).toEqual(['PATH'])
  })

  test('need the secrets that they name', async () => {
    const unset = { ...environment, secretValues: {} }
    await expect(prepared(task({ before: "pm.environment.get('KEY')" }), unset)).rejects.toThrow('KEY')
  })

  test('include a server that only a URL uses', async () => {
    const spec = await executed(
      task({ request: { url: '{{env.BASE}}/a' }, after: '' }, { env: { BASE: 'http://a.test' } }),
    )
    expect([spec.env, spec.code]).toEqual([undefined, { variables: { environment: { BASE: 'http://a.test' } } }])
  })
})

describe('the servers of code', () => {
  const login = "pm.sendRequest('https://login.test/token'); const schema = 'http://json-schema.org/draft-07/schema'"
  const imported = {
    request: { url: 'https://shop.test/api/books' },
    postman: { base: { url: 'https://shop.test/api', text: '{{base}}' }, server: 'https://shop.test' },
  }
  const variables = { collection: { base: 'https://shop.test/api', logo: 'https://cdn.test/a.png' } }
  const scenarios = {
    buy: { load, steps: [{ request, before: login }] },
    books: { load, steps: [imported], code: { variables } },
    plain: { load, request },
  }

  test('are listed apart from those of the steps', async () => {
    const found = await prepared({ scenarios })
    expect(serversText(found, false).text).toBe(
      'Requests go to https://shop.test. The code also names https://login.test.',
    )
  })

  test('follow an environment in each scenario that has code', async () => {
    const staging = {
      name: 'staging',
      target: 'http://127.0.0.1:81/v2',
      servers: { 'login.test': 'http://127.0.0.1:82' },
    }
    const { spec, servers, codeServers, warnings } = await prepared({ scenarios }, staging)
    const [buy, books, plain] = workloadsIn(spec).map((one) => one.spec)
    const moved = { 'https://shop.test': 'http://127.0.0.1:81/v2', 'https://login.test': 'http://127.0.0.1:82' }
    expect([buy!.code, books!.code]).toMatchObject([{ servers: moved }, { servers: moved, variables }])
    expect(plain!.code).toBeUndefined()
    expect(buy!.steps![0]!.before).toBe(login)
    expect(books!.steps![0]!.postman).toMatchObject({
      base: { url: 'http://127.0.0.1:81/v2/api' },
      server: staging.target,
    })
    expect([servers, codeServers, warnings]).toEqual([['http://127.0.0.1:81'], ['http://127.0.0.1:82'], []])
  })

  test('that --target leaves get a warning, and another one if they are reached', async () => {
    const { warnings, environmentHosts } = await fromFiles({ scenarios }, {}, { target: 'http://127.0.0.1:81' })
    expect(warnings).toMatchObject([{ message: expect.stringContaining('names https://login.test, which --target') }])
    expect(environmentHosts).toEqual(['127.0.0.1:81'])
  })

  test('are moved once, also into a path of the same server or by two runs in a row', async () => {
    const { spec, saved } = await prepared(task({ before: login }), { name: 'a', target: 'https://shop.test/v2' })
    expect(spec.code!.servers).toMatchObject({ 'https://shop.test/v2': 'https://shop.test/v2' })
    const again = await executed(saved, { name: 'b', target: 'https://b.test' })
    expect([again.request.url, again.code!.servers!['https://shop.test']]).toEqual([
      'https://b.test/v2/orders',
      'https://b.test/v2',
    ])
  })

  test('follow a variable in the host of an imported request', async () => {
    const step = {
      request: { url: '{{vars.base}}/books' },
      postman: { base: { url: '{{vars.base}}', text: '{{base}}' } },
    }
    const written = task(step, { vars: { base: 'https://shop.test/' } })
    const { spec } = await prepared(written, { name: 'a', variables: { base: 'https://a.test/' } })
    expect([spec.request.url, spec.steps![0]!.postman!.base!.url]).toEqual(['https://a.test/books', 'https://a.test'])
  })
})
