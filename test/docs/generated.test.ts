import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { FIELDS_BY_SECTION } from '../../scripts/manual/field-rules.ts'
import { generatedPages } from '../../scripts/manual/reference.ts'
import { taskFieldsPage } from '../../scripts/manual/task-fields.ts'
import { filesFromPmTypes } from '../../scripts/pm-types.ts'

test.each(generatedPages())('$path is what npm run generate writes', ({ path, text }) => {
  expect(readFileSync(new URL(`../../docs/${path}`, import.meta.url), 'utf8')).toBe(text)
})

test.each(filesFromPmTypes())('$path has what npm run generate takes from pm.d.ts', ({ path, text }) => {
  expect(readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')).toBe(text)
})

test('a field without a description is refused, however deep it is', () => {
  const steps = { description: 'Steps.', items: { oneOf: [{ properties: { retries: {} } }] } }
  expect(() => taskFieldsPage({ properties: { steps } })).toThrow('steps.retries has no description')
})

test('a field leads to its rules, or else to those of the field that contains it', () => {
  const retry = { description: 'Again.', properties: { times: { description: 'How often.' } } }
  const properties = { name: { description: 'Name.' }, steps: { description: 'Steps.', properties: { retry } } }
  const rows = taskFieldsPage({ properties }).flatMap((block) => block.split('\n'))
  expect(rows).toContain('| `name` | Name. |')
  expect(rows).toContain('| [`retry`](#stepsretry) | Again. [Rules](steps.md#retry) |')
  expect(rows.slice(rows.indexOf('## steps.retry'))).toEqual(
    expect.arrayContaining(['See the [rules](steps.md#retry).', '| `times` | How often. |']),
  )
})

test('rules are listed only for fields that exist, and in one place for each', () => {
  const sections = taskFieldsPage().join('\n').split(/^## /m).slice(1)
  const fields = sections.flatMap((section) => {
    const prefix = section.startsWith('Top level') ? '' : `${section.split('\n')[0]}.`
    return [...section.matchAll(/^\| \[?`([^`]+)`/gm)].map(([, name]) => prefix + name)
  })
  const listed = Object.values(FIELDS_BY_SECTION).flat()
  expect(listed.filter((path, i) => !fields.includes(path) || listed.indexOf(path) !== i)).toEqual([])
})
