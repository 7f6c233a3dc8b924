import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { specInput, taskForm, type TaskForm } from '../../../src/renderer/src/editor/draft/task-form.ts'
import { parseWrittenTask } from '../../../src/shared/environments/written-task.ts'
import { openProject } from '../../support/project-folder.ts'
import { MANUAL_PAGES } from '../../support/manual-pages.ts'

const root = new URL('../../../', import.meta.url)
const TASK_FIELD = /^(?:load|request|steps|flow|scenarios|script|data|auth|transport|checks|thresholds|vars|draw):/m
const examples = MANUAL_PAGES.flatMap((page) =>
  [...readFileSync(new URL(page, root), 'utf8').matchAll(/^```yaml\n([^]*?)^```/gm)]
    .flatMap(([, code]) => code!.split(/^---\n/m))
    .filter((text) => TASK_FIELD.test(text))
    .map((text, i) => ({ folder: `${page}-${i + 1}`, text: completed(text) })),
)

/** Many examples show only some fields. The others are appended, so the example's own text stays as it is. */
function completed(text: string): string {
  const lacks = (...names: string[]): boolean => !names.some((name) => name in parse(text))
  const steps = ['login', 'checkout'].map((name) => ({ name, request: { url: 'https://shop.test/' } }))
  const added = {
    ...(lacks('load', 'scenarios', 'script') && { load: { rate: 1, duration: '1s', userPool: 1 } }),
    ...(lacks('request', 'steps', 'scenarios', 'script') && { steps }),
    ...(lacks('data') && text.includes('{{users.') && { data: { users: { csv: 'users.csv' } } }),
    ...(lacks('name') && { name: 'example' }),
  }
  return Object.keys(added).length === 0 ? text : text + stringify(added)
}

/** The files that an example names, with contents that fit it. */
function filesOf(text: string): [string, string][] {
  const columns = ['id', ...[...text.matchAll(/\{\{\w+\.(\w+)/g)].map(([, name]) => name!)]
  const row = Object.fromEntries(columns.map((name) => [name, 'x']))
  const [, scope, service, method] = /grpcs?:\/\/[^/]+\/([\w.]+)\.(\w+)\/(\w+)/.exec(text) ?? []
  const functions = [...text.matchAll(/exec: (\w+)/g)].map(([, name]) => `export function ${name}() {}\n`)
  const contents: Record<string, string> = {
    csv: `${Object.keys(row).join()}\n${`${Object.values(row).join()}\n`.repeat(1000)}`,
    jsonl: `${JSON.stringify(row)}\n`,
    proto: `syntax = "proto3"; package ${scope}; message M {} service ${service} { rpc ${method} (M) returns (M); }`,
    script: `export default function () {}\n${functions.join('')}`,
  }
  const named = [...text.matchAll(/\b(csv|jsonl|proto|script|bodyFile|file): ([\w./-]+\.\w+)/g)]
  return named.map(([, field, path]) => [path!, contents[field!] ?? '{}'])
}

const EDITS: ((form: TaskForm) => void)[] = [
  (form) => (form.name += '2'),
  (form) => {
    const { request } = (form.scenarios.at(-1) ?? form).steps.findLast((step) => step.request.url.includes('://')) ?? {}
    if (request === undefined) form.name += '3'
    else request.url = request.url.replace(/:\/\/[^:/]+/, '://other.test')
  },
]

test('every task in the manual opens in the editor and is saved byte for byte, one edit changes one line, and Undo restores it', async () => {
  const files = examples.flatMap(({ folder, text }) =>
    [['task.yaml', text], ...filesOf(text)].map(([path, content]) => [`${folder}/${path}`, content!] as const),
  )
  const project = await openProject(Object.fromEntries(files))
  const { broken } = await project.api['project.get']({})
  expect.soft(broken.map(({ path, error }) => [path, error.problems?.[0]?.message])).toEqual([])
  expect(examples.length).toBeGreaterThan(25)
  for (const { folder, text } of examples) {
    const path = `${folder}/task.yaml`
    if (broken.some((one) => one.path === path)) continue
    let task = await project.get(path)
    const form = taskForm(task.spec)
    const opened = structuredClone(form)
    const save = async (): Promise<string[]> => {
      const parsed = parseWrittenTask(specInput(form))
      if (!parsed.ok) throw new Error(`${path}: ${parsed.problems[0]!.message}`)
      task = await project.api['project.save']({ id: task.id, version: task.file!.version, spec: parsed.value })
      return project.read(path).split('\n')
    }
    let lines = await save()
    expect.soft(lines.join('\n'), path).toBe(text)
    for (const edit of EDITS) {
      const before = lines
      edit(form)
      lines = await save()
      expect
        .soft([lines.length, lines.filter((line, i) => line !== before[i])], path)
        .toEqual([before.length, [expect.any(String)]])
    }
    form.tags.push({ name: 'added', value: 'x' })
    form.thresholds = []
    await save()
    Object.assign(form, opened)
    expect.soft((await save()).join('\n'), path).toBe(text)
  }
  const others = files.filter(([path]) => !path.endsWith('task.yaml'))
  expect(others.map(([path]) => [path, project.read(path)])).toEqual(others)
  expect(project.files()).toEqual([...new Set(files.map(([path]) => path))].sort())
})
