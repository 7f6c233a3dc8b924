import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { resultCommands } from '../../../src/main/api/result-commands.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import { history, report } from '../../../src/main/cli/commands/results.ts'
import { renderSummary, summaryShowsSeconds } from '../../../src/main/cli/output/summary.ts'
import { exportRun } from '../../../src/main/report/exports.ts'
import { jsonPieces } from '../../../src/main/report/json-pieces.ts'
import { EXPORT_FORMATS } from '../../../src/shared/contract/contract.ts'
import { bundleOf } from '../../../src/shared/result-files/run-bundle.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { readShown, secondsOfReport } from '../../../src/main/api/shown-seconds.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { openRunOf, pointOf, specOf, summaryOf } from '../../contract/fixtures.ts'
import { RELEASES } from '../../released/samples.ts'
import { heldSummary, holdingTask, hundredHeld } from '../../shared/held-samples.ts'
import { diagnosedRun } from '../report/monitored-run.ts'
import { temporaryFolder } from '../../support/folder.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

const pointsOf = (length: number) => Array.from({ length }, (_, i) => pointOf((i + 1) * 1000))

describe('an output that reads less of the seconds is the same as with all', () => {
  async function expectSame(store: Parameters<typeof readShown>[0], id: string, spec: TaskSpec): Promise<void> {
    const whole = (await store.summary(id))!
    for (const format of EXPORT_FORMATS.filter((one) => secondsOfReport(one, whole) !== 'all')) {
      const textOf = (summary: Summary) =>
        exportRun(format, { summary, spec, baseline: null }, { language: 'en' }).catch(String)
      expect(await textOf((await readShown(store, id, (one) => secondsOfReport(format, one)))!), format).toBe(
        await textOf(whole),
      )
    }
    const shown = (await readShown(store, id, (one) => (summaryShowsSeconds(one, spec) ? 'outline' : 'none')))!
    expect(renderSummary(shown, 'en', false, null, spec)).toBe(renderSummary(whole, 'en', false, null, spec))
  }

  const storeOf = (summary: Summary) => ({
    summary: async () => summary,
    summaryWithoutPoints: async () => summary,
    points: async (_: string, page?: { afterMs: number }) => summary.points.filter(({ atMs }) => atMs > page!.afterMs),
  })

  test.each(RELEASES)('for the runs of $release', async ({ release, copySample }) => {
    copySample('stampede.db', join(folder.path, `${release}.db`))
    const store = openSqliteTaskStore(join(folder.path, `${release}.db`))
    onTestFinished(() => store.close())
    for (const { id, spec } of await store.runs({})) await expectSame(store, id, spec)
  })

  test('for held connections', async () => {
    const spec = holdingTask({ connections: 100, duration: '20s' })
    const store = openSqliteTaskStore(':memory:')
    onTestFinished(() => store.close())
    await store.keepRun(openRunOf('run', 'task', { spec }), heldSummary(spec, hundredHeld(40)))
    await expectSame(store, 'run', spec)
  })

  test('for the series of monitors', async () => {
    await expectSame(storeOf(diagnosedRun()), 'run', specOf())
  })

  test('for a warm-up that only the seconds know', async () => {
    const points = pointsOf(5).map((point, i) => ({ ...point, warmup: i < 2 }))
    const summary = summaryOf('run', 'task', { points })
    expect((await readShown(storeOf(summary), 'run', () => 'none'))?.points.map(({ warmup }) => warmup)).toEqual([
      true,
      true,
      false,
      false,
      false,
    ])
  })
})

test.each([0, 1, 1001])('the JSON of a result with %i points is that of JSON.stringify, in pieces', async (length) => {
  const summary = summaryOf('run', 'task', { points: pointsOf(length) })
  const pieces = await Array.fromAsync(jsonPieces(summary))
  expect(pieces.join('')).toBe(`${JSON.stringify(summary)}\n`)
  expect(pieces).toHaveLength(2 + Math.ceil(length / 500))
})

test('reports, the summary and baselines read only the seconds that they show', async () => {
  const dataDir = folder.path
  const tasks = openSqliteTaskStore(join(dataDir, 'stampede.db'))
  onTestFinished(() => (vi.restoreAllMocks(), tasks.close()))
  const held = heldSummary(holdingTask({ connections: 100, duration: '20s' }), hundredHeld(0))
  const { stream: _, ...plain } = held
  const stored = { ...plain, run: { ...plain.run, id: 'long' }, points: pointsOf(2001) }
  await tasks.keepRun(openRunOf('long', 'task', { spec: specOf() }), stored)
  const summary = (await tasks.summary('long'))!
  const store = Object.getPrototypeOf(tasks) as typeof tasks
  const [points, whole] = [vi.spyOn(store, 'points'), vi.spyOn(store, 'summary')]
  for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, 'write').mockReturnValue(true)
  const api = resultCommands({
    tasks,
    live: { view: () => null, views: () => [], summary: () => null, points: async () => null },
    exportRun: (format, source, language) => exportRun(format, source, { language }),
    exportComparison: async () => '',
  })

  await report('long', { dataDir, out: ['junit=-', 'md=-'] })
  await history('long', { dataDir, limit: '1' })
  await api['run.setBaseline']({ id: 'long' })
  await api['run.report']({ id: 'long', format: 'junit' })
  await api['run.setBaseline']({ id: 'long', on: false })
  expect(new Set(points.mock.calls.map(([, page]) => page?.limit))).toEqual(new Set([1]))

  const [json, bundle] = [join(dataDir, 'long.json'), join(dataDir, 'long.stampede')]
  await report('long', { dataDir, out: [json, bundle] })
  expect(readFileSync(json, 'utf8')).toBe(`${JSON.stringify(summary)}\n`)
  expect(readFileSync(bundle, 'utf8')).toBe(`${JSON.stringify(bundleOf((await tasks.run('long'))!, summary))}\n`)
  expect(whole).not.toHaveBeenCalled()
})
