import { afterEach, expect, test, vi } from 'vitest'
import { prepareTarget } from '../../../src/main/app/single-run/prepare-target.ts'
import { preparationOf } from '../../../src/shared/task/running/prepared-task.ts'
import { prepareRun } from '../../../src/main/task-files/prepare-run.ts'
import { NO_FLAGS } from '../../../src/main/task-files/sources/run-flags.ts'
import { prepared } from '../../support/prepared.ts'

const load = { connections: 1, requests: 1 }
const request = { url: 'https://shop.test/' }
const seriousness = ({ warnings }) => warnings.map(({ path, changesResult = false }) => [path, changesResult])

afterEach(() => void vi.unstubAllEnvs())

test('what an import leaves out changes the result, unless the same is sent', async () => {
  const task = await prepareTarget(undefined, { ...NO_FLAGS, curl: 'curl https://shop.test/ -o a --ntlm' }, {})
  expect(seriousness(task)).toEqual([['--ntlm', true]])
})

test('a password from a variable of the shell is refused, but not one from the environment', async () => {
  vi.stubEnv('PWD', '/home/ada')
  const fields = { load, request: { ...request, method: 'POST', form: { pwd: '{{env.PWD}}' } } }
  const prepare = (environment = null) => prepareRun({ fields, files: { folder: '.' } }, { environment })
  await expect(prepare()).rejects.toMatchObject({ problems: [{ path: 'request.form.pwd' }] })
  const qa = { name: 'qa', target: request.url, secrets: ['PWD'], secretValues: { PWD: 'correct-horse' } }
  expect(seriousness(await prepare(qa))).toEqual([])
})

test('a stored task reads no variable of the process', async () => {
  vi.stubEnv('TOKEN', 'correct-horse')
  await expect(prepared({ load, request: { url: `${request.url}{{env.TOKEN}}` } })).rejects.toThrow('have no value')
})

test('a disabled step needs no secret, and has no say in which server is the main one', async () => {
  const disabled = { disabled: true, request: { url: 'https://pay.test/{{env.KEY}}' } }
  const qa = { name: 'qa', target: 'https://qa.test', secrets: ['KEY'] }
  expect(await prepared({ load, steps: [{ request }, disabled, disabled] }, qa)).toMatchObject({
    servers: ['https://qa.test'],
    warnings: [],
  })
})

test('a server that an environment lists as its own replacement gives no warning', async () => {
  const task = { load, steps: [{ request }, { request }, { request: { url: 'https://cdn.test/' } }] }
  const qa = { name: 'qa', target: 'https://qa.test' }
  expect(seriousness(await prepared(task, qa))).toEqual([['', true]])
  expect(seriousness(await prepared(task, { ...qa, servers: { 'cdn.test': 'https://cdn.test' } }))).toEqual([])
})

test('an environment that has a variable for a part of the host mentions that server', async () => {
  const task = {
    load,
    vars: { stage: 'www', domain: 'shop.test' },
    request: { url: 'https://{{vars.stage}}.{{vars.domain}}/' },
  }
  expect(await prepared(task, { name: 'qa', variables: { stage: 'qa' } })).toMatchObject({
    servers: ['https://qa.shop.test'],
    warnings: [],
  })
})

test('the servers show where the connections go', async () => {
  const { servers } = await prepared({ load, request, transport: { resolve: ['shop.test:443:10.0.0.5'] } })
  expect(servers).toEqual(['https://shop.test (10.0.0.5:443)'])
})

test('the stored warnings are few, begin with the serious ones, and contain no secret', async () => {
  const step = { request: { ...request, method: 'GET', body: 'a' } }
  const steps = [...Array.from({ length: 30 }, () => step), { name: 'pay', request, disabled: true }]
  const fields = { load, steps, thresholds: ['pay: p95<1s'], env: { KEY: 'battery-staple' } }
  const task = await prepareRun({ fields, warnings: [{ path: 'a', message: 'It has battery-staple.' }] }, {})
  const { warnings } = preparationOf(task)
  expect([warnings.length, warnings[0]!.changesResult, warnings.at(-1)!.text]).toEqual([
    21,
    true,
    expect.stringMatching(/^12 more/),
  ])
  const ofUrl = await prepared({ load, request: { url: `${request.url}#token=correct-horse` } })
  expect(JSON.stringify([warnings, ofUrl.warnings])).not.toMatch(/correct-horse|battery-staple/)
})

test('the task to store cannot take a secret into another environment', async () => {
  const qa = { name: 'qa', target: 'https://qa.test', secrets: ['KEY'], secretValues: { KEY: 'correct-horse' } }
  const { saved } = await prepared({ load, request: { url: `${request.url}{{env.KEY}}` } }, qa)
  expect(JSON.stringify(saved)).not.toContain('correct-horse')
  await expect(prepared(saved, { name: 'other', target: request.url })).rejects.toThrow('cannot run')
})

test('a second port in a script is named before the start', async () => {
  const script = {
    file: 'a.js',
    modules: { 'a.js': "const [login, api] = ['http://shop.test:81', 'http://shop.test:82']" },
  }
  const { warnings } = await prepared({ load, script }, { name: 'qa', target: 'http://shop.test:83' })
  expect(warnings).toMatchObject([{ message: expect.stringContaining('also names http://shop.test:82,') }])
})

test('the warnings that change the result come first', async () => {
  const leftOut = [
    { what: 'expect', why: 'expect-ignored' },
    { what: 'plugin', why: 'unsupported' },
  ]
  const fields = { request: { url: 'https://shop.test/' }, imported: { from: 'artillery', leftOut } }
  expect(seriousness(await prepareTarget(fields, NO_FLAGS, {}))).toEqual([
    ['plugin', true],
    ['expect', false],
  ])
})
