import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { generatedPages } from '../../scripts/manual/reference.ts'
import { taskFieldsPage } from '../../scripts/manual/task-fields.ts'

test.each(generatedPages())('$path is what npm run generate writes', ({ path, text }) => {
  expect(readFileSync(new URL(`../../docs/${path}`, import.meta.url), 'utf8')).toBe(text)
})

test('a field without a description is refused, however deep it is', () => {
  const steps = { description: 'Steps.', items: { oneOf: [{ properties: { retries: {} } }] } }
  expect(() => taskFieldsPage({ properties: { steps } })).toThrow('steps.retries has no description')
})
