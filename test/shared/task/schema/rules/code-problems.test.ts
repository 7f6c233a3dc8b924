import { describe, expect, test } from 'vitest'
import { workloadsIn } from '../../../../../src/shared/task/scenarios/scenarios.ts'
import { parseTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { withCommonHeaders } from '../../../../../src/shared/task/users/common-headers.ts'
import { dataUsed, lightSpec, withLargeTexts } from '../../../../../src/shared/task/stored/large-texts.ts'
import { taskLoad } from '../../../../../src/shared/task/workload/task-load.ts'
import { accepted, problemsOf } from '../../parse-spec.ts'

const load = { users: 2, duration: '10s' }
const url = 'http://shop.test/'
const request = { url }
const task = (step: object = {}, fields: object = {}) => ({ load, steps: [{ name: 'a', request, ...step }], ...fields })
const warningsOf = (written: object): string[] => parseTaskSpec(written).warnings.map(({ path }) => path)
const SETS = "pm.environment.set('token', 1)"

describe('a value of a step', () => {
  const uses = { request: { url: `${url}{{step.tokn}}` } }

  test('that no code sets is refused', () => {
    expect(problemsOf(task({ ...uses, before: SETS }))).toEqual({
      'steps[0].request.url': expect.stringMatching(/no code sets it.*step\.token/),
    })
    const flow = ['a', { if: 'step.role == "step.other"', do: ['a'] }]
    expect(Object.keys(problemsOf(task({ before: SETS }, { flow })))).toEqual(['flow[1].if'])
  })

  test.each([
    { code: 'for (const name in all) pm.globals.set(name, all[name])' },
    { code: "require('stampede/artillery'); context.vars.tokn = 1" },
    { code: { variables: { globals: { tokn: 1 } } } },
  ])('can come from %j', (fields) => {
    expect(warningsOf(accepted(task(uses, fields)))).toEqual([])
  })

  test('that a later step extracts can first be set by code', () => {
    const step = { request: { url: `${url}{{step.token}}` }, extract: { token: '$.next' } }
    expect(problemsOf(task(step, { code: '' }))).toHaveProperty(['steps[0].request.url'])
    accepted(task(step, { code: SETS }))
  })
})

describe('a variable of Postman', () => {
  const postman = {}

  test('can stand in the request and the auth of an imported step', () => {
    const sent = { url: `${url}{{pm id}}`, headers: { a: '{{pm "a b"}}' }, form: { a: '{{pm step.a}}' } }
    const auth = { type: 'bearer', token: '{{pm token}}' }
    expect(warningsOf(accepted(task({ request: sent, auth, postman }, { auth })))).toEqual([])
  })

  test.each<[object, string]>([
    [task({ request: { url: `${url}{{pm id}}` }, before: '' }), 'steps[0].request.url'],
    [{ load, request: { url: `${url}{{pm id}}` } }, 'request.url'],
    [task({ postman, checks: ['body contains "{{pm id}}"'] }), 'steps[0].checks[0]'],
    [task({ postman, request: { url: `${url}{{md5 (pm id)}}` } }), 'steps[0].request.url'],
    [task({ postman }, { draw: { a: '{{pm id}}' } }), 'draw.a'],
    [task({}, { auth: { type: 'bearer', token: '{{pm id}}' } }), 'auth.token'],
    [task({}, { headers: { a: '{{pm id}}' } }), 'headers.a'],
    [task({ postman, request: { url: 'ws://shop.test/' } }), 'steps[0].postman'],
  ])('is refused elsewhere: %#', (written, path) => {
    expect(problemsOf(written)).toEqual({ [path]: expect.stringContaining('Postman') })
  })
})

test('code without any step is refused', () => {
  expect(problemsOf({ load, request, code: 'a' })).toEqual({ code: expect.stringContaining('needs steps') })
  accepted({ code: 'a', scenarios: { a: { load, request }, b: { load, steps: [{ request }] } } })
})

test('the texts of code.variables are templates', () => {
  const data = { u: { csv: 'u.csv', content: 'id\n1\n' } }
  const withVariables = (variables: object) =>
    task({}, { code: { variables }, vars: { a: '1' }, data, draw: { d: '1' } })
  const good = {
    globals: { a: '{{vars.a}} {{pm b}}', b: 'a/{{id}}' },
    data: { b: { value: '{{u.id}}{{draw.d}}', type: 'auto' } },
  }
  expect(dataUsed(accepted(withVariables(good)))).toEqual(['u', 'draw'])
  expect(warningsOf(withVariables(good))).toEqual([])
  const bad = { globals: { a: '{{vars.b}}', b: '{{vars.a}}/{{id}}', 'b c': '{{u.id}}' }, data: { d: '{{uuid}}' } }
  expect(Object.keys(problemsOf(withVariables(bad)))).toEqual([
    'code.variables.globals.a',
    'code.variables.globals.b',
    'code.variables.globals["b c"]',
    'code.variables.data.d',
  ])
})

test('at a rate without a pool, what code does once per user gets a warning', () => {
  const rate = { rate: 5, duration: '10s' }
  const cached = `if (!pm.environment.get('token')) pm.sendRequest(url, () => ${SETS})`
  expect(warningsOf(task({ before: cached }, { load: rate }))).toEqual(['steps[0].before'])
  expect(warningsOf(task({}, { load: rate, code: 'await pm.sendRequest(url)' }))).toEqual(['code.shared'])
  expect(warningsOf(task({ before: cached }, { load: { ...rate, userPool: 5 } }))).toEqual([])
  expect(warningsOf(task({ before: 'pm.sendRequest(url)' }, { load: rate, code: 'function sign() {}' }))).toEqual([])
})

describe('data that only code reads', () => {
  const rows = (mode?: string) => ({ u: { csv: 'u.csv', content: 'ID,name\n1,a\n2,b\n3,c\n', mode } })

  test.each([
    [{ before: "pm.iterationData.get('name')" }, true],
    [{ before: "pm.variables.get('u.name')" }, true],
    [{ before: 'data.name' }, true],
    [{ before: 'context.vars.name' }, true],
    [{ before: 'const { name } = context.vars' }, true],
    [{ before: 'pm.iterationData.toObject()' }, true],
    [{ before: 'pm.variables.get(key)' }, true],
    [{ before: "pm.variables.replaceIn('a {{name}}')" }, true],
    [{ postman: {}, request: { url, headers: { a: '{{pm name}}' } } }, true],
    [{ before: "const name = pm.variables.get('other')" }, false],
  ])('ends the run when it is unique: %j', (step, isRead) => {
    expect(taskLoad(accepted(task(step, { data: rows('unique') }))).endsWith?.rows).toBe(isRead ? 3 : undefined)
  })

  test('has the rules of rows for users and scenarios', () => {
    const before = "pm.iterationData.get('name')"
    const steps = [{ request, once: 'user', before }, { request }]
    expect(accepted({ load, steps, data: rows() }).data!['u']!.mode).toBe('auto')
    expect(problemsOf({ load: { ...load, users: 4 }, steps, data: rows('user') })).toHaveProperty(['data.u'])
    const both = { steps: [{ request }], scenarios: { a: { load }, b: { load } }, data: rows('unique') }
    expect(problemsOf({ ...both, code: { before } })).toHaveProperty(['data.u'])
    accepted({ ...both, code: { before }, scenarios: { a: { load }, b: { load, code: { before: '' } } } })
  })

  test('keeps the spelling of its column', () => {
    const step = { request: { url: `${url}{{u.id}}` }, before: "pm.iterationData.get('ID')" }
    expect(problemsOf(task(step, { data: rows() }))).toHaveProperty(['steps[0].request.url'])
  })
})

describe('in scenarios', () => {
  const scenarios = {
    extracts: { load, steps: [{ request, extract: { token: '$.token' } }, { request }] },
    sets: { load, steps: [{ request, after: SETS }, { request }] },
    other: { load, steps: [{ request, after: 'other()' }] },
  }

  test('auth with a value of code is sent by those that set or extract it', () => {
    const spec = accepted({ auth: { type: 'bearer', token: '{{step.token}}' }, scenarios })
    expect(workloadsIn(spec).map((one) => one.spec.auth?.type)).toEqual(['bearer', 'bearer', undefined])
  })

  test('so is a header for all steps', () => {
    const headers = { a: '{{step.token}}' }
    const { scenarios: all } = withCommonHeaders(accepted({ headers, scenarios }))
    expect(Object.values(all!).map((one) => [one.headers, ...one.steps!.map((step) => step.request.headers)])).toEqual([
      [undefined, {}, headers],
      [headers, headers, headers],
      [undefined, {}],
    ])
    expect(problemsOf(task({ after: SETS }, { headers: { a: '{{step.b}}' } }))).toHaveProperty(['headers.a'])
  })

  test('large code is stored apart, and each gets its own back', () => {
    const large = (text: string): string => `${text}${' '.repeat(70_000)}`
    const spec = accepted({
      code: { shared: large('all'), groups: { 'a.b': { after: { file: 'a.js', text: large('file') } } } },
      data: { u: { csv: 'u.csv', content: 'id\n1\n', mode: 'unique' } },
      scenarios: {
        a: { load, steps: [{ request, before: large('data.id') }] },
        b: { load, steps: [{ request }], code: 'own' },
      },
    })
    const texts: string[] = []
    const light = lightSpec(spec, (text) => String(texts.push(text) - 1))
    const whole = (one: typeof spec) => withLargeTexts(one, (hash) => texts[Number(hash)]!)
    expect(JSON.stringify(light).length).toBeLessThan(2000)
    expect(whole(light)).toEqual(spec)
    expect(workloadsIn(light).map((one) => whole(one.spec))).toEqual(workloadsIn(spec).map((one) => one.spec))
    expect(workloadsIn(light).map((one) => dataUsed(one.spec))).toEqual([['u'], []])
  })
})
