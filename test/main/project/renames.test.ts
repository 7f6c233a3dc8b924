import { expect, test } from 'vitest'
import type { TaskForm } from '../../../src/renderer/src/editor/draft/task-form.ts'
import type { Renamed } from '../../../src/renderer/src/editor/names/named-values.ts'
import { rename } from '../../../src/renderer/src/editor/names/rename.ts'
import { editedTree } from '../../renderer/editor/tree/edited-tree.ts'
import { openProject } from '../../support/project-folder.ts'

const START = 'load: { users: 1, iterations: 1 }\n'
const BODY = '{"c":"{{vars.city}}"}'
const sender = (values: string, file = 'common.json'): string =>
  `name: a\n${START}${values}\nrequest:\n  url: http://127.0.0.1:9/\n  bodyFile: ${file}\n`

async function opened(files: Record<string, string>) {
  const project = await openProject(files)
  const { id, spec: first } = await project.get('t1.yaml')
  const editor = editedTree(first)
  const save = (spec = editor.saved()) => project.api['task.update']({ id, spec })
  return { ...project, ...editor, first, save }
}

test.each(['vars: { city: b }', 'vars: { city: b, town: c }'])(
  'a rename leaves a body file to another task with %s, and Undo names the file again',
  async (values) => {
    const files = {
      't1.yaml': sender('vars: { city: a }'),
      'sub/t2.yaml': sender(values, '../common.json'),
      'common.json': BODY,
    }
    const { form, save, saved, first, read } = await opened(files)
    for (const name of ['town', 'towns']) {
      rename(form, form.vars[0]!, name)
      expect((await save()).spec.request).toEqual({ ...saved().request, body: BODY.replace('city', name) })
      expect(read('common.json')).toBe(BODY)
    }
    await save(first)
    expect(Object.keys(files).map(read)).toEqual(Object.values(files))
  },
)

test('a renamed secret leaves a shared body file too', async () => {
  const task = sender('env: { KEY: abc }')
  const { form, save, read } = await opened({ 't1.yaml': task, 't2.yaml': task, 'common.json': '{{env.KEY}}' })
  rename(form, form.env[0]!, 'OTHER')
  expect([(await save()).spec.request.body, read('common.json')]).toEqual(['{{env.OTHER}}', '{{env.KEY}}'])
})

test('an edited body goes to its shared file as long as the other task stays valid', async () => {
  const { first, save, read } = await opened({
    't1.yaml': sender('vars: { city: a, zip: b, own: c }'),
    't2.yaml': sender('vars: { city: a, zip: b }'),
    'common.json': BODY,
  })
  const sent = async (body: string): Promise<unknown[]> => {
    const { spec } = await save({ ...first, request: { ...first.request, body } })
    return [spec.request.body, read('common.json')]
  }
  expect(await sent('{{vars.zip}}')).toEqual(['{{vars.zip}}', '{{vars.zip}}'])
  expect(await sent('{{vars.own}}')).toEqual(['{{vars.own}}', '{{vars.zip}}'])
})

const written = ({ uid = 'uid', list = 'list', city = 'city' }) => ({
  't1.yaml': `name: a
${START}vars: { ${city}: a }
steps:
  - name: ${list}
    request: { url: 'http://127.0.0.1:9/' }
    extract:
      ${uid}: $['id']
  - name: show
    request: { url: 'http://127.0.0.1:9/', bodyFile: body.txt }
    extract:
      other: body  'a{{step.${uid}}}(b)'
    checks: ['$.uid == {{step.${uid}}}', "body contains '{{vars.${city}}}/{{step.${uid}}}'"]
flow:
  - ${list}
  - if: '{{step.${uid}}}!=none'
    do: [show]
thresholds:
  - ${list}: p95<1000ms
  - '${list.includes(' ') ? `"${list}"` : list}: p99<2s'
`,
  'body.txt': `{{step.${uid}}}`,
})

test.each<[string, string, (form: TaskForm) => Renamed]>([
  ['uid', 'person', (form) => form.steps[0]!.extract[0]!],
  ['city', 'home-town', (form) => form.vars[0]!],
  ['list', 'list all', (form) => form.steps[0]!],
])('renaming %s changes only that name in the files, and Undo restores them', async (from, to, rowOf) => {
  const { form, save, first, read } = await opened(written({}))
  const files = () => ({ 't1.yaml': read('t1.yaml'), 'body.txt': read('body.txt') })
  rename(form, rowOf(form), to)
  await save()
  expect(files()).toEqual(written({ [from]: to }))
  await save(first)
  expect(files()).toEqual(written({}))
})

test('an edited expression gets quotes if it would mean something else without them', async () => {
  const { first, save } = await opened({ 't1.yaml': sender("checks: ['$.id == abc']"), 'common.json': '{}' })
  expect((await save({ ...first, checks: ['$.id == "123"'] })).spec.checks).toEqual(['$.id == "123"'])
})
