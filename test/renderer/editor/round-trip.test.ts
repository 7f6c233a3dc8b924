import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { specInput, taskForm, type TaskForm } from '../../../src/renderer/src/editor/draft/task-form.ts'
import { isRecord } from '../../../src/shared/records.ts'
import { parseTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { EVERY_FIELD } from './every-field.ts'
import { MANUAL_PAGES } from '../../support/manual-pages.ts'

const root = new URL('../../../', import.meta.url)
const textOf = (path: string): string => readFileSync(new URL(path, root), 'utf8')

function specOf(input: unknown): TaskSpec {
  const parsed = parseTaskSpec(input)
  if (!parsed.ok) throw new Error(parsed.problems.map(({ path, message }) => `${path}: ${message}`).join('\n'))
  return parsed.value
}

/** Drafts and undo store the form as JSON. */
function throughForm(spec: TaskSpec): TaskSpec {
  return specOf(specInput(JSON.parse(JSON.stringify(taskForm(spec))) as TaskForm))
}

test.each(Object.entries(EVERY_FIELD))('the form gives back the task "%s" unchanged', (_, task) => {
  const spec = specOf(task)
  expect(throughForm(spec)).toEqual(spec)
})

/** Lists the fields of a JSON Schema as `parent.field`, each with whether one of the values has it. */
function fieldsOf(schema: unknown, values: unknown[], parent: string): [string, boolean][] {
  // The form holds the script of a task as a whole, and flows have tests of their own.
  if (!isRecord(schema) || parent === 'flow') return []
  const { properties = {}, additionalProperties, items, oneOf, anyOf } = schema
  const objects = values.filter(isRecord)
  return [
    ...Object.entries(properties as object).flatMap(([name, field]): [string, boolean][] => {
      const given = objects.map((object) => object[name]).filter((value) => value !== undefined)
      const path = `${parent}.${name}`
      return [[path, given.length > 0], ...(path === 'task.script' ? [] : fieldsOf(field, given, name))]
    }),
    ...fieldsOf(
      additionalProperties,
      objects.flatMap((object) => Object.values(object)),
      parent,
    ),
    ...fieldsOf(items, values.flat(), parent),
    ...[oneOf, anyOf].flat().flatMap((variant) => fieldsOf(variant, values, parent)),
  ]
}

test('every field of the schema comes back from the form (add new fields to every-field.ts)', () => {
  const specs = Object.values(EVERY_FIELD).map((task) => throughForm(specOf(task)))
  const fields = fieldsOf(JSON.parse(textOf('resources/task.schema.json')), specs, 'task')
  const kept = new Set(fields.filter(([, isKept]) => isKept).map(([name]) => name))
  const lost = new Set(fields.map(([name]) => name).filter((name) => !kept.has(name)))
  // These are resolved when a file is read, or set when a run starts.
  expect([...lost].sort()).toEqual([
    'code.file',
    'code.text',
    'load.iterations',
    'load.users',
    'request.protoPath',
    'steps.servers',
    'steps.values',
    'task.$schema',
  ])
})

const TASK_FIELDS = ['load', 'request', 'steps', 'scenarios', 'data', 'auth', 'transport', 'checks', 'thresholds']
const examples = MANUAL_PAGES.flatMap((page) =>
  [...textOf(page).matchAll(/^```(?:yaml|json)\n([^]*?)^```/gm)]
    .flatMap(([, code]) => parseAllDocuments(code!).map((document): unknown => document.toJS()))
    .filter(isRecord)
    .filter((task) => TASK_FIELDS.some((name) => name in task))
    .map((task, i) => [page, i + 1, task] as const),
)

/** Adds what an example leaves out, and what reading its files and environment variables would add. */
function completed(task: Record<string, unknown>): unknown {
  const text = JSON.stringify(task)
    .replace(/"bodyFile":"[^"]*"/g, '"bodyBase64":"AAAA"')
    .replace(/"file":"[^"]*\.c?js"/g, '"text":"// read",$&')
    .replace(/(?<!read",)"file":"[^"]*"/g, '"base64":"AAAA"')
    .replace(/"proto":/g, '"descriptor":"AAAA","proto":')
  const env = Object.fromEntries([...text.matchAll(/\benv\.(\w+)/g)].map(([, name]) => [name!, 'value']))
  const request = { url: 'https://shop.test/' }
  const sends =
    'steps' in task || 'request' in task ? {} : { steps: ['login', 'checkout'].map((name) => ({ name, request })) }
  const data = text.includes('{{users.') ? { data: { users: { csv: 'users.csv' } } } : {}
  const workload = 'scenarios' in task ? {} : { load: { rate: 1, duration: '1s', userPool: 1 }, ...sends }
  return { ...workload, ...data, ...(Object.keys(env).length === 0 ? {} : { env }), ...(JSON.parse(text) as object) }
}

test('the manual has examples of tasks', () => {
  expect(examples.length).toBeGreaterThan(25)
})

test.each(examples)('the form gives back %s, example %i, unchanged', (_, __, task) => {
  const spec = specOf(completed(task))
  expect(throughForm(spec)).toEqual(spec)
})
