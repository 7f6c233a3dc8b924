import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { createApp } from '../../src/main/app/app.ts'
import type { Comparison } from '../../src/shared/compare/compare.ts'
import type { RunBundle } from '../../src/shared/results/run-bundle.ts'
import type { Point, Summary } from '../../src/shared/results/summary.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { entries } from '../support/entries.ts'
import { RELEASES } from './samples.ts'

describe.each(RELEASES)('release $release', ({ release, sample, sampleJson }) => {
  const folder = temporaryFolder()
  const dataDir = folder.path
  afterAll(() => folder.remove())

  test.each(['flow', 'failing', 'closed'])('report reads all data of %s.summary.json', async (name) => {
    const { code, stdout } = await runCommand(['report', sample(`${name}.summary.json`), '--format', 'json'], {
      dataDir,
    })
    expect([code, JSON.parse(stdout)]).toEqual([0, sampleJson(`${name}.summary.json`)])
    const page = await runCommand(['report', sample(`${name}.summary.json`), '--format', 'html'], { dataDir })
    expect(page.stdout).toContain(sampleJson<Summary>(`${name}.summary.json`).run.name)
  })

  test('compare reads released result files', async () => {
    const { code, stdout } = await runCommand(
      ['compare', sample('flow.summary.json'), sample('flow.summary.json'), '--json', '--fail-on', 'worse'],
      { dataDir },
    )
    expect([code, (JSON.parse(stdout) as Comparison).verdict]).toEqual([0, 'within-noise'])
  })

  test('an exported run can be imported with all its data', async () => {
    const app = await createApp({ entries, memoryStore: true })
    const { id } = await app.api['run.import']({ text: readFileSync(sample('flow.stampede'), 'utf8') })
    expect(await app.api['run.export']({ id })).toEqual(sampleJson<RunBundle>('flow.stampede'))
    await app.close()
  })

  test('results still have all fields that they had: in the summary, in the lines and in each second', async () => {
    const lines = join(folder.path, 'points.ndjson')
    const now = summaryOf(
      await runCommand(
        [
          'demo',
          '-r',
          '50',
          '-d',
          '2s',
          '--threshold',
          'p99<10s',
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
    // From the second release on, this sample is the result of a script.
    const fields = fieldsOf(release === '00ce4e2' ? now : await resultOfScript(dataDir))
    expect(fieldsOf(sampleJson('closed.summary.json')).filter((field) => !fields.includes(field))).toEqual([])
    expect(fieldsOf(releasedFirst).filter((field) => !fieldsOf(first).includes(field))).toEqual([])
    expect(rest.at(-1)).toEqual(now)
  })
})

/** Runs a script with a group, a check, a threshold and each type of metric. */
async function resultOfScript(dataDir: string): Promise<Summary> {
  const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1')
  await once(server, 'listening')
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
      group('checkout', () => check(http.get('http://127.0.0.1:${(server.address() as AddressInfo).port}'), { ok: true }))
      for (const metric of metrics) metric.add(1)
    }`,
  )
  try {
    return summaryOf(await runCli(['run', file, '--json', '-Q'], { dataDir }))
  } finally {
    server.close()
  }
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
