import { describe, expect, test } from 'vitest'
import { specInput, taskForm, type TaskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { formProblems } from '../../../../src/renderer/src/editor/draft/task-value.ts'
import { repeatedNames } from '../../../../src/renderer/src/editor/names/name-lists.ts'
import { typedName, type Renamed } from '../../../../src/renderer/src/editor/names/named-values.ts'
import { rename, settleNames } from '../../../../src/renderer/src/editor/names/rename.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { maskSpec, unmasked } from '../../../../src/shared/task/secrets/mask-spec.ts'
import { editedTree, load, step } from '../tree/edited-tree.ts'

/** Deletes the name letter by letter, types the new one, and leaves the field. */
function retype(form: TaskForm, row: Renamed, name: string): void {
  while (typedName(row) !== '') rename(form, row, typedName(row).slice(0, -1))
  for (const letter of name) rename(form, row, typedName(row) + letter)
  settleNames(form)
}
const get = (name: string, path: string, more: object = {}) =>
  step(name, { request: { url: `http://h/${path}` }, ...more })
const csv = { csv: 'a.csv', content: 'id,pin\n1,2\n' }

/** Each name begins with another one, and so does each new name in the tests. */
const shop = (names: Record<string, string> = {}) => {
  const {
    host = 'host',
    KEY = 'KEY',
    num = 'num',
    users = 'users',
    items = 'items',
    item = 'item',
    slow = 'slow',
  } = names
  return {
    name: 'shop',
    load,
    vars: { ho: 'a', [host]: 'b', se: 'c' },
    env: { KE: 'a', [KEY]: 'b' },
    draw: { [num]: '{{int 1 5}}', nu: `{{draw.${num}}}{{vars.${host}}}` },
    data: { user: csv, [users]: csv },
    rateLimits: { sl: { rate: 1 }, [slow]: { rate: 2 } },
    auth: { type: 'bearer', token: `{{env.${KEY}}}` },
    code: { asText: [items, `draw.${num}`] },
    steps: [
      get('list', `{{vars.${host}}}/{{vars.ho}}/{{vars.se}}/{{${users}.id}}/{{user.id}}/vars.host`, {
        extract: { it: '$.a', [items]: 'css "a" all', [`${items}.id`]: 'css "b"' },
        checks: [`body contains "{{vars.${host}}}"`],
        rateLimit: ['sl', slow],
        after: `pm.variables.get('${host}'); pm.environment.has("${KEY}"); pm.environment.get('${items}'); pm.iterationData.get('${users}.id'); pm.variables.get('draw.${num}'); pm.globals.get('host'); log('host'); pm.variables.get('host' + 1)`,
      }),
      get(
        'show',
        `{{step.${item}.id}}/{{step.${items}.0.id}}/{{step.it}}/{{base64 env.${KEY} "env.KEY" env.KE}}/{{draw.nu}}`,
      ),
    ],
    flow: [
      'list',
      {
        if: `${users}.pin == "{{draw.${num}}}"`,
        do: [
          { forEach: `step.${items}`, as: item, nextRow: [users], do: ['show'] },
          { append: `step.${items}`, value: 'more' },
        ],
      },
    ],
  }
}

test.each<[string, string, (form: TaskForm) => Renamed]>([
  ['host', 'server', (form) => form.vars[1]!],
  ['KEY', 'KEPT', (form) => form.env[1]!],
  ['num', 'number', (form) => form.draw[0]!],
  ['users', 'user_list', (form) => form.data[1]!],
  ['items', 'item_list', (form) => form.steps[0]!.extract[1]!],
  ['item', 'its', (form) => form.flow.iterations.children[1]!.children[0]!],
  ['slow', 'slower', (form) => form.rateLimits[1]!],
])('%s becomes %s with all its uses, and takes no others along', (from, to, rowOf) => {
  const { form, saved } = editedTree(shop())
  retype(form, rowOf(form), to)
  expect(saved()).toEqual(requireTaskSpec(shop({ [from]: to })))
  expect(JSON.stringify(form)).not.toContain('usedAs')
})

test('a name takes the uses that nothing defines only if the user ends with it', () => {
  const { form } = editedTree({ load, vars: { a: '1' }, steps: [get('one', '')] })
  const { request } = form.steps[0]!
  request.url = '{{vars.a}} {{vars.base}}'
  retype(form, form.vars[0]!, 'based')
  expect(request.url).toBe('{{vars.based}} {{vars.base}}')
  retype(form, form.vars[0]!, 'base')
  expect(request.url).toBe('{{vars.base}} {{vars.base}}')
})

test('a name that is left taken still has its uses after a reload', () => {
  const { form } = editedTree({ load, vars: { a: '1', b: '2' }, steps: [get('one', '{{vars.a}}{{vars.b}}')] })
  retype(form, form.vars[1]!, 'a')
  const again = JSON.parse(JSON.stringify(form))
  retype(again, again.vars[1], 'c')
  expect(again.steps[0].request.url).toBe('http://h/{{vars.a}}{{vars.c}}')
})

test('a short name and a variable of Postman follow their extraction', () => {
  const { form } = editedTree({ load, steps: [get('one', '', { extract: { id: '$.id' } }), get('two', '')] })
  form.steps[1]!.request.url = '{{id}} {{json id}} {{pm id}} {{pick id no}} {{ids}}'
  retype(form, form.steps[0]!.extract[0]!, 'uuid2')
  expect(form.steps[1]!.request.url).toBe('{{step.uuid2}} {{json step.uuid2}} {{pm uuid2}} {{pick id no}} {{ids}}')
})

test('code that asks all scopes keeps a name that something else has too', () => {
  const after = (name: string): string => `pm.variables.get('id'); pm.collectionVariables.get('${name}')`
  const { form } = editedTree({
    load,
    vars: { id: '1' },
    env: { id: '2' },
    steps: [get('one', '', { after: after('id') })],
  })
  retype(form, form.vars[0]!, 'no')
  expect(form.steps[0]!.after).toBe(after('no'))
})

test.each([
  "pm.variables.replaceIn('{{region}}/{{NAME}}/{{uids}}'); log('{{uid}}')",
  'pm.environment.replaceIn(`${f(")")}/{{step.NAME}}`); pm.globals.replaceIn("{{uid}}")',
  "pm.variables.replaceIn(JSON.stringify({ uid: f(1) + '{{ _.NAME }}' })) + '{{uid}}'",
  "pm.environment\n  ?.hasOwn('NAME')",
  "postman.getEnvironmentVariable('NAME'); postman.getGlobalVariable('uid')",
  "pm.environment.toObject().NAME + pm.variables.toObject()['NAME'] + pm.variables.toObject().uids",
])('an extraction is renamed in %s', (code) => {
  const after = code.replaceAll('NAME', 'uid')
  const { form } = editedTree({ load, steps: [get('one', '', { extract: { uid: '$.id' }, after })] })
  retype(form, form.steps[0]!.extract[0]!, 'person')
  expect(form.steps[0]!.after).toBe(code.replaceAll('NAME', 'person'))
})

test('code from a file keeps a name, also as a module', () => {
  const code = (name: string) => {
    const file = { file: 'lib.js', text: "pm.variables.get('a')" }
    return { before: file, modules: { 'lib.js': file, 'own.js': `pm.variables.get('${name}')` } }
  }
  const { form } = editedTree({ load, vars: { a: '1' }, code: code('a'), steps: [get('one', '')] })
  retype(form, form.vars[0]!, 'b')
  expect(form.code).toEqual(code('b'))
})

describe('a name that would mix up two values', () => {
  const task = {
    vars: { tongue: 'de', size: '1' },
    scenarios: {
      a: {
        load,
        vars: { region: 'us' },
        steps: [
          get('one', '{{vars.tongue}}/{{vars.region}}', { extract: { uid: '$.id' } }),
          get('two', '', { extract: { oid: '$.id' } }),
          get('three', '{{step.uid}}/{{step.oid}}/{{step.n}}', { after: "pm.variables.get('size')" }),
        ],
        flow: ['one', 'two', { count: 'n' }, 'three'],
      },
    },
  }

  test.each<[string, string, (form: TaskForm) => Renamed]>([
    ['vars.tongue', 'tongue', (form) => form.scenarios[0]!.vars[0]!],
    ['', 'region', (form) => form.vars[0]!],
    ['steps[1].extract.uid.name', 'uid', (form) => form.scenarios[0]!.steps[1]!.extract[0]!],
    ['steps[0].extract.oid.name', 'oid', (form) => form.scenarios[0]!.steps[0]!.extract[0]!],
    ['steps[0].extract.size.name', 'size', (form) => form.scenarios[0]!.steps[0]!.extract[0]!],
    ['flow[2].count', 'uid', (form) => form.scenarios[0]!.flow.iterations.children[2]!],
  ])('is an error at its field, and each keeps its uses: %s %s', (field, name, rowOf) => {
    const { form, opened, saved } = editedTree(task)
    const former = typedName(rowOf(form))
    retype(form, rowOf(form), name)
    const path = field === '' ? `vars.${name}` : `scenarios.a.${field}`
    expect(formProblems(form)).toMatchObject([{ path, message: `The name "${name}" is used twice.` }])
    retype(form, rowOf(form), former)
    expect([formProblems(form), saved()]).toEqual([[], opened])
  })

  test('is an override in a new row', () => {
    const { form, saved } = editedTree(task)
    const { vars } = form.scenarios[0]!
    vars.push({ name: '', value: 'fr' })
    retype(form, vars[1]!, 'tongue')
    expect([formProblems(form), saved().scenarios!['a']!.vars]).toEqual([[], { region: 'us', tongue: 'fr' }])
  })
})

test('of two extractions with one name, each has the uses that get its value', () => {
  const extract = { id: '$.id' }
  const steps = [get('a', '', { extract }), get('b', '{{step.id}}', { extract }), get('c', '{{step.id}}')]
  const { form, saved } = editedTree({ load, steps })
  retype(form, form.steps[1]!.extract[0]!, 'order')
  expect(saved().steps!.map(({ request }) => request.url.slice(9))).toEqual(['', '{{step.id}}', '{{step.order}}'])
  retype(form, form.steps[1]!.extract[0]!, 'id')
  expect(saved()).toEqual(requireTaskSpec({ load, steps }))
})

test('a login and its refresh keep giving the same value', () => {
  const extract = { token: '$.token' }
  const steps = [
    get('in', '', { once: 'user', extract }),
    get('new', '', { once: 'refresh', extract }),
    get('a', '{{step.token}}'),
  ]
  const { form, saved } = editedTree({ load, steps, relogin: { status: 401 } })
  retype(form, form.steps[0]!.extract[0]!, 'jwt')
  expect(JSON.stringify(saved().steps)).not.toMatch(/"token"|step\.token/)
})

describe('with scenarios', () => {
  const task = (a: string, b: string, headers: object = {}) => {
    const steps = (name: string) => [get('one', `{{vars.${name}}}`)]
    return {
      name: 'shop',
      vars: { [a]: '1' },
      headers,
      scenarios: { a: { load, steps: steps(a) }, b: { load, vars: { [b]: '2' }, steps: steps(b) } },
    }
  }

  test('a variable is renamed only where it is seen', () => {
    const { form, saved } = editedTree(task('x', 'x'))
    retype(form, form.vars[0]!, 'y')
    expect(saved()).toEqual(requireTaskSpec(task('y', 'x')))
    retype(form, form.scenarios[1]!.vars[0]!, 'yz')
    expect(saved()).toEqual(requireTaskSpec(task('y', 'yz')))
  })

  test('a header of the task keeps getting the value of each scenario', () => {
    const { form, saved } = editedTree(task('x', 'x', { h: '{{vars.x}}' }))
    retype(form, form.vars[0]!, 'y')
    expect(saved()).toEqual(requireTaskSpec(task('y', 'y', { h: '{{vars.y}}' })))
  })
})

test('stored secrets keep their values when they swap their names', () => {
  const stored = requireTaskSpec({ load, env: { A: 'one', B: 'two' }, request: { url: 'http://h/{{env.A}}' } })
  const form = taskForm(maskSpec(stored))
  for (const [index, name] of [
    [0, 'C'],
    [1, 'A'],
    [0, 'B'],
  ] as const)
    retype(form, form.env[index]!, name)
  expect(unmasked(specInput(form), stored)).toMatchObject({
    env: { B: 'one', A: 'two' },
    request: { url: 'http://h/{{env.B}}' },
  })
})

test.each<[string, (form: TaskForm) => { name: string }[]]>([
  ['vars.ho', (form) => form.vars],
  ['env.KE', (form) => form.env],
  ['draw.num', (form) => form.draw],
  ['data.user', (form) => form.data],
  ['rateLimits.sl', (form) => form.rateLimits],
  ['steps[0].extract.it.name', (form) => form.steps[0]!.extract],
  ['steps[1].name', (form) => form.steps],
])('a name that is used twice is an error at %s, and both rows stay', (path, rowsOf) => {
  const { form, opened } = editedTree(shop())
  const [first, second] = rowsOf(form)
  const [former, size] = [second!.name, JSON.stringify(specInput(form)).split(':').length]
  expect(repeatedNames(form)).toEqual([])
  rename(form, second!, first!.name)
  expect(repeatedNames(form)).toMatchObject([{ path, message: `The name "${first!.name}" is used twice.` }])
  expect(JSON.stringify(specInput(form)).split(':')).toHaveLength(size)
  rename(form, second!, former)
  expect(requireTaskSpec(specInput(form))).toEqual(opened)
})
