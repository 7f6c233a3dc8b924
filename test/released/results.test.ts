import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { createApp } from '../../src/main/app/app.ts'
import type { Comparison } from '../../src/shared/compare/compare.ts'
import type { RunBundle } from '../../src/shared/result-files/run-bundle.ts'
import type { Point, Summary } from '../../src/shared/results/summary.ts'
import { TASK_FORMAT } from '../../src/shared/upgrade/task.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { entries } from '../support/entries.ts'
import { keptOf, RELEASES } from './samples.ts'
import { serve } from '../support/answering-server.ts'

describe.each(RELEASES)('release $release', ({ release, summaries, sample, sampleJson }) => {
  const folder = temporaryFolder()
  const dataDir = folder.path
  afterAll(() => folder.remove())

  test.each(summaries)('report reads all data of %s', async (name) => {
    const { code, stdout } = await runCommand(['report', sample(name), '--format', 'json'], { dataDir })
    expect([code, JSON.parse(stdout)]).toMatchObject([0, keptOf(sampleJson(name))])
    const page = await runCommand(['report', sample(name), '--format', 'html'], { dataDir })
    expect(page.stdout).toContain(sampleJson<Summary>(name).run.name)
  })

  test('compare reads released result files', async () => {
    const { code, stdout } = await runCommand(
      ['compare', sample('flow.summary.json'), sample('flow.summary.json'), '--json'],
      { dataDir },
    )
    expect([code, (JSON.parse(stdout) as Comparison).verdict]).toEqual([0, 'within-noise'])
  })

  test('an exported run can be imported with all its data', async () => {
    const app = await createApp({ entries, memoryStore: true })
    const { id } = await app.api['run.import']({ text: readFileSync(sample('flow.stampede'), 'utf8') })
    const bundle = sampleJson<RunBundle>('flow.stampede')
    // The figures for lists are computed anew, and there are more of them today.
    const run = { ...bundle.run, headline: expect.objectContaining(bundle.run.headline), taskFormat: TASK_FORMAT }
    expect(await app.api['run.export']({ id })).toMatchObject({ ...bundle, run, summary: keptOf(bundle.summary) })
    await app.close()
  })

  test('results still have all fields that they had: in the summary, in the lines and in each second', async () => {
    const { url } = await serve('', { 'server-timing': 'db;dur=1' })
    const lines = join(folder.path, 'points.ndjson')
    const now = summaryOf(
      await runCommand(
        [
          'run',
          url,
          '-r',
          '50',
          '-d',
          '2s',
          '--threshold',
          'p99<60s',
          '--check',
          'status == 200',
          '--json',
          '-Q',
          '-o',
          `ndjson=${lines}`,
        ],
        { dataDir },
      ),
    )
    const [first, ...rest] = readFileSync(lines, 'utf8')
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as object)
    const [releasedFirst] = readFileSync(sample('stages.ndjson'), 'utf8')
      .split('\n')
      .map((line) => (line === '' ? {} : (JSON.parse(line) as Point)))
    const ofUsers = async (): Promise<Summary> =>
      summaryOf(await runCommand(['run', url, '-c', '2', '-n', '40', '--json', '-Q'], { dataDir }))
    // Each release has made this sample with another kind of run.
    const alike = {
      '00ce4e2': async () => now,
      c9ef0b4: () => resultOfScript(dataDir, url),
      f02daeb: ofUsers,
      '51327f2': ofUsers,
      '7dbc405': ofUsers,
      '3575751': ofUsers,
    }
    const fields = fieldsOf(await alike[release]())
    expect(fieldsOf(sampleJson('closed.summary.json')).filter((field) => !fields.includes(field))).toEqual([])
    expect(fieldsOf(releasedFirst).filter((field) => !fieldsOf(first).includes(field))).toEqual([])
    expect(rest.at(-1)).toEqual(now)
  })
})

/** Runs a script with a group, a check, a threshold and each type of metric. */
async function resultOfScript(dataDir: string, url: string): Promise<Summary> {
  const file = join(dataDir, 'script.js')
  writeFileSync(
    file,
    `import http from 'k6/http'
    import { check, group } from 'k6'
    import { Counter, Gauge, Rate, Trend } from 'k6/metrics'
    const metrics = [new Counter('orders'), new Gauge('stock'), new Rate('paid'), new Trend('wait', true)]
    export const options = { vus: 2, iterations: 4, thresholds: { orders: ['count>0'] } }
    export function setup() {}
    export default function () {
      group('checkout', () => check(http.get('${url}'), { ok: true }))
      for (const metric of metrics) metric.add(1)
    }`,
  )
  return summaryOf(await runCli(['run', file, '--json', '-Q'], { dataDir }))
}

/**
 * Returns the paths of all fields, e.g. `.ledger.planned` or `.points.p99`. Leaves out the content of counts by status
 * or reason, and of lists that can be empty.
 */
function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return [...new Set(value.flatMap((item) => fieldsOf(item, path)))]
  if (
    typeof value !== 'object' ||
    value === null ||
    /\.(params|events|errors|problems|statuses|statusCodes)$/.test(path)
  )
    return []
  return Object.entries(value).flatMap(([key, item]) => [`${path}.${key}`, ...fieldsOf(item, `${path}.${key}`)])
}
