import { expect, test } from 'vitest'
import { requireRateFits } from '../../../../src/main/app/cluster/rate-check.ts'
import { prepared } from '../../../support/prepared.ts'

const request = { url: 'http://127.0.0.1/' }
const at = (rate: number, more = {}) => ({ request, load: { rate, duration: '10s', ...more } })
const counted = { request, load: { users: 5, iterations: 5 } }

test.for<[string, object, number]>([
  ['a rate', at(100), 100],
  ['two steps', { load: at(50).load, steps: [{ request }, { request }] }, 100],
  ['scenarios at once', { scenarios: { a: at(60), b: at(40), c: counted } }, 100],
  ['a later scenario', { scenarios: { a: at(60), b: at(40, { startAfter: '11s' }) } }, 60],
  ['scenarios in a row', { scenarios: { a: at(60), b: at(40, { after: ['a'] }) } }, 60],
  ['a start that is not known', { scenarios: { a: at(40), b: at(60, { after: ['c'] }), c: counted } }, 60],
])('%s is refused if the machines together cannot send it', async ([, fields, needed]) => {
  const task = await prepared(fields)
  for (const limits of [[needed], [needed - 10, 10], [1, null], []]) requireRateFits(task, limits)
  expect(() => requireRateFits(task, [needed - 1])).toThrow(`needs ${needed} requests per second, but its machine`)
  expect(() => requireRateFits(task, [needed - 11, 10])).toThrow(`together may send only ${needed - 1}`)
})

test('scenarios that stay on one machine must fit its limit', async () => {
  const starter = { nodeId: 'a', together: { scenarios: ['a'], isForTeardown: false } }
  const task = { ...(await prepared({ scenarios: { a: at(60), b: at(10) } })), starter }
  expect(() => requireRateFits(task, [50, 50])).toThrow('its machine may send only 50')
})

test('a search is not refused, because it ends at the limit', async () => {
  const task = await prepared(at(100))
  expect(() => requireRateFits({ ...task, searchPeak: task.spec }, [1])).not.toThrow()
})
