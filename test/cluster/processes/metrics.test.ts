import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { serve } from '../../support/answering-server.ts'
import { summaryOf } from '../../support/cli.ts'
import { test } from '../../support/cluster-test.ts'
import { temporaryFolder } from '../../support/folder.ts'

test('custom metrics add up over workers, scenarios, the setup and the teardown', async ({ cluster, terminal }) => {
  let n = 0
  const { url } = await serve(() => [200, '', { 'x-n': String(++n) }])
  const step = (name: string, more: object = {}) => ({
    name,
    request: { url },
    extract: { n: 'header x-n', sum: 'header x-n' },
    metrics: { n: 'trend', sum: 'counter' },
    after: "pm.metrics.counter('by ' + pm.info.requestName)",
    ...more,
  })
  const load = { users: 4, iterations: 40 }
  const scenarios = {
    a: { load, steps: [step('open', { once: 'setup' }), step('read')] },
    b: { load, steps: [step('login', { once: 'user' }), step('buy'), step('close', { once: 'teardown' })] },
  }
  const thresholds = ['n: max < 1000', '"by close": count > 0', '"by nobody": count < 5']
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const file = join(folder.path, 'task.json')
  writeFileSync(file, JSON.stringify({ scenarios, thresholds }))
  const env = { STAMPEDE_ALLOW_SCRIPTS: 'true' }
  await Promise.all([cluster.worker('one', { env }), cluster.worker('two', { env })])
  const ended = await terminal.run('run', file, '--workers', '2', '--no-local-load', '--allow-saturated', '--json')
  const summary = summaryOf(ended)
  const metrics = Object.fromEntries(summary.metrics!.map((metric) => [metric.name, metric]))
  expect(summary.nodes.filter(({ started }) => started > 0)).toHaveLength(2)
  expect(metrics).toMatchObject({
    n: { count: n, min: 1, max: n },
    sum: { count: (n * (n + 1)) / 2 },
    'by read': { count: 40 },
    'by buy': { count: 40 },
    'by open': { count: 1 },
  })
  expect(summary.thresholds.map(({ value, ok }) => [value, ok])).toEqual([
    [n, true],
    [1, true],
    [null, false],
  ])
  const charted = summary.points.flatMap((point) => point.metrics ?? []).filter(({ name }) => name === 'sum')
  expect(charted.reduce((all, { value }) => all + value, 0)).toBe((n * (n + 1)) / 2 - 1 - n)
})
