import { expect, test } from 'vitest'
import { readTrend } from '../../../src/main/api/run-trend.ts'
import { compareWithBaseline } from '../../../src/shared/compare/baseline.ts'
import { mayBeSameServers, serverGroups } from '../../../src/shared/compare/run-servers.ts'
import { trendChangeText } from '../../../src/shared/compare/trend-text.ts'
import { overviewIn } from '../../../src/main/cli/output/overview-rows.ts'
import { trendText } from '../../../src/shared/locales/trend.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { endedRun } from '../../../src/shared/results/views/run-view.ts'
import { openRunOf } from '../../contract/fixtures.ts'
import { CALM, simulatedRun } from './simulated-run.ts'

const at = (...servers: string[]) => ({ servers })

test('servers differ unless those of one run are among those of the other', () => {
  expect(mayBeSameServers(at('shop'), at('shop', 'cdn'))).toBe(true)
  expect(mayBeSameServers(at(), at('shop'))).toBe(true)
  expect(mayBeSameServers(at('login', 'a'), at('login', 'b'))).toBe(false)
  expect(mayBeSameServers({ ...at('localhost'), machine: 'ann' }, { ...at('localhost'), machine: 'bob' })).toBe(false)
})

test.each([
  ['a pipeline with another host in each run', 'abcd', [0, 0, 0, 0]],
  ['a service that has moved', 'aabb', [0, 0, 0, 0]],
  ['two testers', 'abab', [1, 2, 1, 2]],
  ['previews between the runs of a main branch', 'axay', [1, 0, 1, 0]],
])('the groups of %s', (_, servers, groups) => {
  expect(serverGroups(servers.split('').map((one) => at(one)))).toEqual(groups)
})

/** The server `slow` takes twice as long. */
function runAt(host: string, index: number): Summary {
  const summary = simulatedRun({ ...CALM, seconds: 15, ...(host === 'slow' && { medianMs: 40 }) }, index + 1)
  return { ...summary, run: { ...summary.run, id: `r${index}`, servers: [`http://${host}`] } }
}

function trendAt(...hosts: string[]) {
  const summaries = hosts.map(runAt)
  const runs = summaries.map((summary) => endedRun(openRunOf(summary.run.id, 'task'), summary)).reverse()
  const summary = async (id: string) => summaries.find(({ run }) => run.id === id)!
  return readTrend({ runs: async () => runs, summary }, { taskId: 'task' })
}

test('a comparison with a baseline on another server is made, and names both', () => {
  const [base, run] = ['fast', 'slow'].map((host, index) => ({ summary: runAt(host, index), spec: null }))
  const comparison = compareWithBaseline(base!, run!)
  expect(comparison.verdict).toBe('worse')
  expect(overviewIn('en', run!.summary, null, comparison).change?.note).toBe(
    'The runs went to different servers: http://fast and http://slow. Tolerance: 20% and 5 ms.',
  )
})

test('a trend keeps servers apart that are tested by turns, and else names the other server of a change', async () => {
  expect((await trendAt('fast', 'slow', 'fast', 'slow')).changes).toEqual([])
  const moved = await trendAt('fast', 'fast', 'slow')
  expect(trendChangeText(moved.changes[0]!, moved, ({ id }) => id, wordsIn('en', trendText))).toMatch(
    /^Slower since r2: .*, on another server: http:\/\/fast → http:\/\/slow$/,
  )
})
