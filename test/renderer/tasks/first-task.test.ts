import { expect, test } from 'vitest'
import { firstTask } from '../../../src/renderer/src/tasks/first-task.ts'
import { demoSpec } from '../../../src/shared/task/demo-task.ts'
import { requireParsed } from '../../../src/shared/task/schema/task-schema.ts'

const DEMO = 'http://127.0.0.1:7411/'
const OWN = { url: 'http://127.0.0.1:8080/items', rate: null, duration: '30s' }

test('only the demo target gets the load of the demo', () => {
  expect(requireParsed(firstTask({ ...OWN, url: DEMO }, DEMO))).toMatchObject(demoSpec(DEMO))
  expect(requireParsed(firstTask(OWN, DEMO))).toMatchObject({ name: '127.0.0.1:8080/items', load: { rate: 10 } })
})

test('a typed load is used, and a wrong one is refused', () => {
  const { load } = requireParsed(firstTask({ ...OWN, rate: '2k', duration: '1m' }, DEMO))
  expect(load).toMatchObject({ rate: 2000, duration: '1m' })
  for (const wrong of [{ rate: 'many' }, { rate: '' }, { rate: '0' }, { duration: 'long' }, { duration: '' }])
    expect(firstTask({ ...OWN, ...wrong }, DEMO).ok, JSON.stringify(wrong)).toBe(false)
})
