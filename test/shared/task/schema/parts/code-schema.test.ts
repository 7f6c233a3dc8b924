import { Ajv2020 } from 'ajv/dist/2020.js'
import { describe, expect, test } from 'vitest'
import { workloadsIn } from '../../../../../src/shared/task/scenarios/scenarios.ts'
import { taskFileSchema } from '../../../../../src/shared/task/schema/task-file-schema.ts'
import { accepted, problemsOf } from '../../parse-spec.ts'

const load = { users: 2, duration: '10s' }
const request = { url: 'http://shop.test/' }
const task = (step: object = {}, fields: object = {}) => ({ load, steps: [{ name: 'a', request, ...step }], ...fields })
const FILE = { file: 'sign.js', text: 'function sign() {}' }

const WHOLE = task(
  {
    before: FILE,
    after: 'pm.test("a", () => {})',
    groups: 'Books',
    postman: { name: 'Show', id: '1', base: { url: 'http://shop.test', text: '{{base}}' } },
  },
  {
    code: {
      shared: 'const a = 1',
      before: FILE,
      after: '',
      groups: { Books: { before: 'a', after: FILE } },
      variables: { globals: { a: null, 'b c': 0, d: false, e: '' }, data: { f: { value: '1', type: 'auto' } } },
    },
  },
)

describe('the fields for code', () => {
  test('are kept as they are written, also when parsed again', () => {
    const spec = accepted(WHOLE)
    expect(spec).toMatchObject({
      code: (WHOLE as { code?: object }).code,
      steps: [{ before: FILE, groups: ['Books'] }],
    })
    expect(accepted(JSON.parse(JSON.stringify(spec)))).toEqual(spec)
  })

  test.each(['const a = 1', FILE])('%j stands for shared', (code) => {
    expect(accepted(task({}, { code })).code).toEqual({ shared: code })
  })

  test('each field of a scenario replaces that of the task', () => {
    const scenarios = { a: { load }, b: { load, code: 'own' }, c: { load, code: { before: '' } } }
    const spec = accepted({ steps: [{ request }], code: { shared: 'all', before: 'sign()' }, scenarios })
    expect(workloadsIn(spec).map((one) => one.spec.code)).toEqual([
      { shared: 'all', before: 'sign()' },
      { shared: 'own', before: 'sign()' },
      { shared: 'all', before: '' },
    ])
  })

  test.each<[object, string, string]>([
    [task({ before: 5 }), 'steps[0].before', 'a text or a file'],
    [task({ after: { path: 'a.js' } }), 'steps[0].after', 'a text or a file'],
    [task({ after: { text: 'a' } }), 'steps[0].after', 'a text or a file'],
    [task({ after: ' '.repeat(2 ** 21 + 1) }), 'steps[0].after', 'longer than'],
    [task({ before: { file: 'a.js' } }), 'steps[0].before', 'a.js was not read'],
    [task({}, { code: { file: 'a.js' } }), 'code.shared', 'a.js was not read'],
    [task({}, { code: { befor: 'a' } }), 'code.befor', 'before'],
    [task({}, { code: { groups: { A: { afer: 'a' } } } }), 'code.groups.A.afer', 'after'],
    [task({}, { code: { variables: { enviroment: {} } } }), 'code.variables.enviroment', 'environment'],
    [task({}, { code: { variables: { globals: { a: [1] } } } }), 'code.variables.globals.a', 'must be a text'],
    [task({ groups: 'Book' }, { code: { groups: { Books: {} } } }), 'steps[0].groups', 'Books'],
    [{ load, request, code: { before: 'a' } }, 'code', 'needs steps'],
  ])('are refused: %#', (written, path, text) => {
    expect(problemsOf(written)).toEqual({ [path]: expect.stringContaining(text) })
  })

  test('are in the JSON Schema, with their short forms', () => {
    const validate = new Ajv2020({ strict: false }).compile(taskFileSchema())
    const good = [WHOLE, task({}, { code: 'a' }), task({}, { code: { file: 'a.js' } })]
    const bad = [task({ before: 5 }), task({}, { code: { file: 'a.js', before: 'a' } })]
    expect([...good, ...bad].map((one) => validate(one))).toEqual([true, true, true, false, false])
  })
})
