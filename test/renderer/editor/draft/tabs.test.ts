import { expect, test } from 'vitest'
import { reactive } from 'vue'
import { createSelection, pageOf, pagesOf, tabOf, tabsOf } from '../../../../src/renderer/src/editor/draft/tabs.ts'
import { taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const flow = () =>
  reactive(
    taskForm(
      requireTaskSpec({
        load: { rate: 1, duration: '1s' },
        steps: [
          { name: 'login', request: { url: 'https://h/login' }, extract: { token: '$.token' } },
          { name: 'list', request: { method: 'POST', url: 'https://h/list', body: '{}' } },
        ],
      }),
    ),
  )

test('opens the step, the page and the tab that show a problem', () => {
  const shown = createSelection(flow())
  const place = () => [shown.selected.value, shown.page.value, shown.tab.value]
  expect(shown.reveal('steps[1].request.body')).toBe('request.body')
  expect(place()).toEqual([1, 'request', 'body'])
  expect(shown.reveal('steps[0].extract.token')).toBe('steps[0].extract.token')
  expect(place()).toEqual([0, 'request', 'checks'])
  expect(shown.reveal('steps[1].thinkTime')).toBe('steps[1].thinkTime')
  expect(place()).toEqual([1, 'request', 'step'])
  expect(shown.reveal('auth.token')).toBe('auth.token')
  expect(place()).toEqual([1, 'auth', 'step'])
  expect(shown.reveal('thresholds[0]')).toBe('thresholds[0]')
  expect(shown.page.value).toBe('load')
  expect(shown.reveal('steps[0].request.url')).toBe('request.url')
  expect(shown.page.value).toBe('request')
  expect(shown.reveal('name')).toBe('name')
  expect(place()).toEqual([0, 'request', 'step'])
})

test('shows other tabs for each protocol', () => {
  expect(tabsOf('tcp', false)).toEqual(['message', 'checks'])
  expect(pagesOf('tcp')).not.toContain('auth')
  expect(tabsOf('http', true)).toContain('answer')
  expect(tabOf('request.expect', 'http')).toBe('answer')
  expect(tabOf('request.expect', 'tcp')).toBe('message')
  expect([pageOf('load.rate'), pageOf('flow[0]'), pageOf('vars.shop'), pageOf('name')]).toEqual([
    'load',
    'request',
    'variables',
    null,
  ])
})
