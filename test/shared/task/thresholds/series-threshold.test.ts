import { expect, test } from 'vitest'
import { capacityThresholds } from '../../../../src/shared/task/running/search-plan.ts'
import { withoutMonitors } from '../../../../src/shared/task/scenarios/without-monitors.ts'
import { seriesThresholdProblems } from '../../../../src/shared/task/thresholds/series-problems.ts'
import { parseThreshold } from '../../../../src/shared/task/thresholds/threshold-parser.ts'
import { formatThreshold } from '../../../../src/shared/task/thresholds/threshold.ts'
import { monitoredTask } from '../../../support/monitored-task.ts'

function read(text: string): string {
  const parsed = parseThreshold(text)
  return parsed.ok ? formatThreshold(parsed.threshold) : `${parsed.problem.message} ${parsed.problem.hint}`
}

test.each([
  ['monitor.host.cpu.avg < 80 %', 'monitor.host.cpu.mean<80%'],
  ['db: monitor.pool.waiting.max{ subject: shop }<=5', 'db: monitor.pool.waiting.max{subject:shop}<=5'],
  ['localhost:9100: monitor.process.cpu.p(99.9)<1.5', '"localhost:9100": monitor.process.cpu.p99.9<1.5'],
  ['monitor.process.memory.last<512mib', 'monitor.process.memory.last<512MiB'],
  ['monitor.host.network.med<10kb/s', 'monitor.host.network.p50<10kB/s'],
  ['monitor.db.query_time.p95<1.5s', 'monitor.db.query_time.p95<1500ms'],
  ['monitor.db.rate.min>2k/s', 'monitor.db.rate.min>2000/s'],
  [`monitor.'Mail: queue'.max{subject:"/a/{id}"}<1`, 'monitor."Mail: queue".max{subject:"/a/{id}"}<1'],
  ['monitor.jobs.open.max{subject:db:5432}<1', 'monitor."jobs.open".max{subject:db:5432}<1'],
])('%s is read as %s', (text, canonical) => {
  expect(read(text)).toBe(canonical)
  expect(parseThreshold(canonical)).toEqual(parseThreshold(text))
})

test.each([
  ['monitor.host.cpu<80%', 'monitor.host.cpu.mean<80%'],
  ['monitor.host.cpu.max<80', 'like 80%'],
  ['monitor.process.memory.max<5s', 'like 512MB'],
  ['monitor.pool.wating.max<1', 'pool.waiting'],
])('%s is refused with a hint', (text, hint) => {
  expect(parseThreshold(text).ok).toBe(false)
  expect(read(text)).toContain(hint)
})

test.each(['monitor', 'monitor.php', 'a: monitor.php'])('a step may be named %s', (step) => {
  const text = `${step.includes(':') ? `"${step}"` : step}: p95<1s`
  expect(parseThreshold(text)).toMatchObject({ threshold: { step, metric: 'response' } })
})

test('a threshold that no monitor can give data for is a problem at the start', () => {
  const task = monitoredTask(
    [{ name: 'app', series: [{ name: 'lag', query: 'lag', unit: 'ms' }] }],
    ['ap: monitor.lag.max<1s', 'monitor.lak.max<1s', 'monitor.lag.max<1%', 'app: monitor.lag.max<1s'],
  )
  const scenarios = { buy: { load: task.load, request: task.request, thresholds: ['monitor.lag.max<1s'] } }
  expect(seriesThresholdProblems({ ...task, scenarios }).map(({ messages }) => messages?.['message']?.key)).toEqual(
    ['monitorUnknown', 'seriesUnknown', 'limitInvalid', 'wholeTaskOnly'].map((key) => `monitored.${key}`),
  )
  expect(seriesThresholdProblems({ ...task, monitors: [] })[3]?.message).toContain('needs a monitor')
})

test('a capacity search keeps them, except for a minimum of throughput', () => {
  const kept = ['monitor.host.cpu.mean<80%', 'monitor.queue.length.last<5']
  expect(capacityThresholds([...kept, 'monitor.db.rate.mean>5/s'])).toEqual([...kept, 'errors<1%', 'rate>=95%'])
})

test('workers get neither monitors, nor their thresholds, nor the variables that only they use', () => {
  const task = monitoredTask(
    [{ name: 'app', headers: { a: '{{env.OWN}} {{env.BOTH}}' } }],
    ['monitor.host.cpu.max<80%', 'p99<1s'],
  )
  const sent = withoutMonitors({
    ...task,
    env: { OWN: 'a', BOTH: 'b' },
    auth: { type: 'bearer', token: '{{env.BOTH}}' },
  })
  expect([sent.monitors, sent.thresholds, sent.env]).toEqual([undefined, ['p99<1s'], { BOTH: 'b' }])
})
