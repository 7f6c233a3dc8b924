import { describe, expect, test } from 'vitest'
import type { Environment } from '../../../src/shared/environments/environment.ts'
import { requestUrls } from '../../../src/shared/environments/task-urls.ts'
import { parseWrittenTask } from '../../../src/shared/environments/written-task.ts'
import { toCurl } from '../../../src/shared/task/commands/to-curl.ts'
import { maskSpec } from '../../../src/shared/task/secrets/mask-spec.ts'
import { secretsOfScript } from '../../../src/shared/task/secrets/script-secrets.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { executed } from '../../support/prepared.ts'

const load = { connections: 1, requests: 1 }
const staging = { name: 'staging', target: 'https://staging.test' }
const stepsTo = (...urls: string[]): object[] => urls.map((url, i) => ({ name: `s${i}`, request: { url } }))
const urlsOf = (spec: TaskSpec): string[] => requestUrls({ ...spec })

/** Parses a task, and checks that the result can be saved again. */
function saved(task: object, ...environments: Environment[]): TaskSpec {
  const parsed = parseWrittenTask('scenarios' in task ? task : { load, ...task }, environments)
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
  expect(parseWrittenTask(parsed.value, environments)).toMatchObject({ value: parsed.value })
  return parsed.value
}

describe('a variable as the server', () => {
  test('stays in the saved task, and sets the server of the run', async () => {
    const scenarios = { buy: { load, steps: stepsTo('{{vars.base}}/audit', 'http://shop.test/') } }
    const spec = saved({ vars: { base: 'http://audit.test/' }, scenarios })
    expect(urlsOf(spec)[0]).toBe('{{vars.base}}/audit')
    expect(toCurl({ ...spec, vars: { base: 'http://audit.test' } })).toContain('http://audit.test/audit')
    expect(toCurl({ ...spec, vars: {} })).toContain('{{vars.base}}/audit')
    expect(urlsOf(await executed(spec, null))).toEqual(['http://audit.test/audit', 'http://shop.test/'])
    expect((await executed(spec, { name: 'b', variables: { base: 'http://b.test' } })).request.url).toBe(
      'http://b.test/audit',
    )
  })

  test('can differ between scenarios that share their steps', async () => {
    const scenarios = { eu: { load, vars: { base: 'http://eu.test' } }, us: { load, vars: { base: 'http://us.test' } } }
    const spec = saved({ steps: stepsTo('{{vars.base}}/'), scenarios })
    expect(urlsOf(await executed(spec, null))).toEqual(['http://eu.test/', 'http://us.test/'])
    const other = await executed(spec, { name: 'b', variables: { base: 'http://b.test' } })
    expect(urlsOf(other)).toEqual(['http://b.test/', 'http://b.test/'])
  })

  test('needs a value in the task or in an environment', async () => {
    const task = { steps: stepsTo('{{env.TARGET}}/a', 'http://cdn.test/', 'http://cdn.test/') }
    expect(() => saved(task)).toThrow('has no value')
    const spec = saved(task, staging)
    expect(spec.env).toBeUndefined()
    await expect(executed(spec, null)).rejects.toThrow('choose an environment')
    expect(urlsOf(await executed(spec, staging))).toEqual([
      'https://staging.test/a',
      'http://cdn.test/',
      'http://cdn.test/',
    ])
  })
})

describe('addresses', () => {
  test('do not replace a server that a variable of the same environment has set', async () => {
    const preview = { name: 'preview', target: 'https://a.test/pr-1', variables: { base: 'https://a.test/pr-1/api' } }
    const spec = saved({ request: { url: '{{vars.base}}/orders' } }, preview)
    expect((await executed(spec, preview)).request.url).toBe('https://a.test/pr-1/api/orders')
  })

  test('replace the server of a recorded request in its URL, headers, query and form', async () => {
    const requestTo = (site: string): object => ({
      method: 'POST',
      url: `${site}/login?next=${encodeURIComponent(`${site}/cart`)}`,
      headers: { Origin: site, Referer: `${site}/` },
      form: { back: `${site}/home`, other: 'http://shop.test.other.test/' },
    })
    expect((await executed(saved({ request: requestTo('http://shop.test:81') }), staging)).request).toEqual(
      requestTo(staging.target),
    )
  })

  test('replace each server once, and refuse to guess the main one', async () => {
    const spec = saved({ steps: stepsTo('https://shop.test/', 'https://login.test/') })
    await expect(executed(spec, staging)).rejects.toThrow('shop.test, login.test')
    const listed = await executed(spec, { ...staging, servers: { 'login.test': 'https://shop.test/sso' } })
    expect(urlsOf(listed)).toEqual(['https://staging.test/', 'https://shop.test/sso/'])
  })
})

describe('secrets', () => {
  const environment = { ...staging, secrets: ['pin', 'unused'], secretValues: { pin: 'correct-horse' } }

  test('are masked also if the task uses them as vars, and never fall back to the value in the task', async () => {
    const spec = saved({ vars: { pin: 'own' }, request: { url: 'http://shop.test/?p={{vars.pin}}' } })
    const applied = await executed(spec, environment)
    expect([applied.request.url, applied.env]).toEqual([
      'https://staging.test/?p={{env.pin}}',
      { pin: 'correct-horse' },
    ])
    expect(JSON.stringify(maskSpec(applied))).not.toContain('correct-horse')
    await expect(executed(spec, { ...environment, secretValues: {} })).rejects.toThrow('The secret pin')
  })

  test('reach a script, and are masked whatever their name', async () => {
    const modules = { 'a.js': "export default () => get('http://shop.test/', __ENV.pin)" }
    const script = (await executed(saved({ script: { file: 'a.js', modules } }), environment)).script!
    expect(script.modules['a.js']).toContain("'https://staging.test/'")
    expect(script.env).toMatchObject({ pin: 'correct-horse' })
    expect(secretsOfScript(script).certain).toContain('correct-horse')
  })
})
