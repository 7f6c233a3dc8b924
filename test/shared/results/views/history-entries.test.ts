import { expect, test } from 'vitest'
import { historyEntries } from '../../../../src/shared/results/views/history-entries.ts'

const run = (id: string, taskName: string, tags = {}) => ({ id, taskName, tags, spec: { tags } })

test('the levels of a search are one entry, and runs with an own tag of the same name are not', () => {
  const level = (id: string, more = {}) => run(id, 'shop · capacity', { capacity: 's1', ...more })
  const own = ['a', 'b'].map((id) => run(id, 'shop', { capacity: 'high' }))
  expect(
    historyEntries([level('2'), own[0], level('1'), level('0', { capacity_search: 'levels' }), own[1]]),
  ).toMatchObject([
    { id: 's1', taskName: 'shop', levels: [{ id: '1' }, { id: '2' }], runs: { length: 3 } },
    { run: { id: 'a' } },
    { run: { id: 'b' } },
  ])
})
