import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { expect, test } from 'vitest'
import { isPageInUse, isTabInUse } from '../../../../src/renderer/src/editor/draft/in-use.ts'
import { protocolOfForm } from '../../../../src/renderer/src/editor/request/request-protocol.ts'
import { pageOf, pagesOf, tabOf, tabsOf } from '../../../../src/renderer/src/editor/draft/tabs.ts'
import { emptyForm, taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { defaultTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'
import { EVERY_FIELD } from '../every-field.ts'

const DEFAULTS = defaultTaskSpec('')
const RARE = pagesOf('http').filter((page) => page !== 'request' && page !== 'load')
/** A script has no pages: all its settings are beside it. */
const TASKS = Object.entries(EVERY_FIELD)
  .map(([name, task]) => [name, requireTaskSpec(task)] as const)
  .filter(([, spec]) => spec.script === undefined)

function says(field: string, value: unknown): boolean {
  if (field === 'tracing') return true
  if (field !== 'transport')
    return value !== undefined && !isDeepStrictEqual(value, {}) && !isDeepStrictEqual(value, [])
  const defaults = new Map(Object.entries(DEFAULTS.transport))
  return Object.entries(value as object).some(([name, setting]) => setting !== defaults.get(name))
}

const rarePagesOf = (spec: TaskSpec): string[] => RARE.filter((page) => isPageInUse(page, taskForm(spec)))

test('a new task shows no rare page or tab', () => {
  const form = emptyForm()
  expect(RARE.filter((page) => isPageInUse(page, form))).toEqual([])
  expect(tabsOf('http', false).filter((tab) => !isTabInUse(tab, form.steps[0]!.request))).toEqual(['query', 'answer'])
})

test('every field of a task has a page, or a place outside the pages', () => {
  const schema = readFileSync(new URL('../../../../resources/task.schema.json', import.meta.url), 'utf8')
  const fields = Object.keys((JSON.parse(schema) as { properties: object }).properties)
  expect(fields.filter((field) => pageOf(field) === null).sort()).toEqual([
    '$schema',
    'imported',
    'name',
    'scenarios',
    'schema',
    'script',
  ])
})

test.each(TASKS)('each field of the task "%s" is enough to show its page, and no other', (_, spec) => {
  const scenario = { load: spec.load, request: DEFAULTS.request }
  const owners = [spec, ...Object.values(spec.scenarios ?? {})]
  for (const owner of owners)
    for (const [field, value] of Object.entries(owner)) {
      const page = RARE.find((one) => one === pageOf(field))
      if (page === undefined) continue
      const settings =
        field === 'transport'
          ? Object.entries(value as object).map(([key, one]) => ({ [key]: one as unknown }))
          : [value]
      for (const setting of settings) {
        const alone = { [field]: setting as unknown }
        const task = { ...DEFAULTS, ...(owner === spec ? alone : { scenarios: { one: { ...scenario, ...alone } } }) }
        expect(rarePagesOf(task), JSON.stringify(alone)).toEqual(says(field, setting) ? [page] : [])
      }
    }
})

test.each(TASKS)('each field of a request of the task "%s" is on a tab that is shown', (_, spec) => {
  const form = taskForm(spec)
  const owners =
    spec.scenarios === undefined
      ? [[spec, form] as const]
      : Object.values(spec.scenarios).map((one, i) => [one, form.scenarios[i]!] as const)
  const hidden = owners.flatMap(([written, { steps }]) =>
    steps.flatMap(({ request }, i) => {
      const said = written.steps?.[i]?.request ?? written.request!
      const tabs = Object.keys(said).flatMap((field) => tabOf(`request.${field}`, protocolOfForm(request)) ?? [])
      return [...tabs, ...(/\?./.test(said.url) ? (['query'] as const) : [])].filter((tab) => !isTabInUse(tab, request))
    }),
  )
  expect(hidden).toEqual([])
})
