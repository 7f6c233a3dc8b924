import { expect, test } from 'vitest'
import { exportSearch } from '../../../src/main/report/exports.ts'
import type { CapacityView } from '../../../src/shared/results/capacity.ts'
import { answerTone } from '../../../src/shared/results/views/capacity-levels.ts'
import { searchOfUsers, searchViews } from '../../renderer/capacity-scenes.ts'

async function textOf(view: CapacityView, language: 'en' | 'zh-CN' = 'en'): Promise<string> {
  const [main] = /<main[^]*<\/main>/.exec(await exportSearch(view, '1', { language }))!
  expect(main).not.toMatch(/NaN|undefined|Infinity/)
  return main.replace(/(<[^>]*>|\s)+/g, ' ').replaceAll('&quot;', '"')
}

test('curve and table of a search show the same figures of the missed goal, and the throughput per hour', async () => {
  const text = await textOf(searchOfUsers())
  expect(text).toMatch(/The thresholds hold up to 140 users.*All scenarios run.*threshold: 1 s/)
  expect(text).toMatch(/146 users · 1.31 s · Failed.*146 users · 4,200\/h · Failed/)
  expect(text).toContain('Successful "Save" writing: Save: p95 Failed visits')
  expect(text).toMatch(/140 users ✓ Passed 4,200\/h 880 ms 0.04% 146 users ✕ Failed 4,200\/h 1.31 s/)
  expect(await textOf(searchOfUsers(), 'zh-CN')).toMatch(/满足通过标准的最高负载.*146 个用户 ✕ 未通过/)
})

test('if errors are the limit, the curve shows them, and the table still has a time', async () => {
  const view = searchOfUsers()
  for (const { thresholds, outcome } of view.holds)
    thresholds![1] = {
      expression: 'errors<1%',
      value: outcome === 'held' ? 0 : 7,
      unit: '%',
      ok: outcome === 'held',
      failingSinceMs: null,
    }
  expect(await textOf(view)).toMatch(/threshold: 1%.*146 users · 7.0%.*Failed visits p99 Reason/)
})

test('searches of released versions, and those without a level, have a report', async () => {
  const [stored] = searchViews(0)
  expect(await textOf(stored!)).toMatch(
    /9,890 req\/s meets.*threshold: 100 ms.*9,890 req\/s ✓ Passed 9,880 req\/s 93.1 ms/,
  )
  expect(await textOf({ ...stored!, holds: [] })).not.toContain('Tested loads')
})

test('the report of a search has no secret, and no markup from a name', async () => {
  const view = { ...searchOfUsers(), target: 'http://shop.test/?token=hunter2', taskName: '<img>', counted: '<img>' }
  expect(await exportSearch(view, '1', { language: 'en' })).not.toMatch(/hunter2|<img/)
})

test.each([
  [20, 'target', 'ok'],
  [40, 'ceiling', 'ok'],
  [19, 'target', 'bad'],
  [null, 'target', 'bad'],
  [19, 'ceiling', 'warn'],
  [40, 'pool', 'warn'],
  [40, 'accounts', 'warn'],
  [null, 'generator', 'warn'],
] as const)('%s of 20 planned users, limited by the %s, is shown as %s', (holds, limitedBy, tone) => {
  expect(answerTone({ ...searchOfUsers(), bounds: { holds, failsAt: null, limitedBy } })).toBe(tone)
})

test('reports have the steps and monitors of the levels on either side of the limit', async () => {
  const view = searchOfUsers()
  for (const hold of view.holds) {
    hold.steps = [{ name: '<b>Save', requests: 60, errorRate: 0, p50: hold.rate, p95: 2 * hold.rate }]
    hold.monitored = [{ monitor: 'db', subject: '', name: 'locks', unit: '', mean: hold.rate, max: 200 }]
  }
  const text = await textOf(view)
  expect(text).toMatch(
    /p95 &lt;b&gt;Save ✓ 140 users 60 .* 280 ms &lt;b&gt;Save ✕ 146 users 60 .* 292 ms Target metrics/,
  )
  expect(text).toContain('locks (db) ✓ 140 users 140 200 locks (db) ✕ 146 users 146 200')
  expect(await exportSearch(view, '1', { language: 'en', format: 'md' })).toContain('| ✕ 146 users | 146 | 200 |')
})
