import { readdirSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { diagnose } from '../../../src/shared/diagnosis/diagnose.ts'
import { recorded as read, replayed, withoutKnown } from './replay.ts'
import { rulesOf } from './timelines.ts'

const FOLDER = new URL('recorded/', import.meta.url)

/**
 * Runs against real services, each with one limit set in its configuration. To add one:
 * `node scripts/findings-fixture.ts RUN.stampede NAME`.
 */
const RUNS: [name: string, rules: string[], partOfText: string][] = [
  ['dokuwiki-fpm-children', ['workers'], 'All workers of "php" (1) were busy'],
  ['dokuwiki-limit-req', ['refusals'], 'with status 503'],
  ['gitea-one-core', ['busiest-core'], 'One CPU core of "host"'],
  ['gitea-pgbouncer-pool', ['pool'], '(2) were in use and up to 236 requests waited'],
  ['gitea-row-lock', ['locks'], 'first in "rename label"'],
  ['hotrod-customer-service', ['downstream'], '"hotrod / customer" took 1.54 s'],
  ['httpbin-apache-workers', ['workers'], 'All workers of "apache" (8) were busy'],
  ['node-red-one-core', ['one-core'], 'from 43% to 100% of a core'],
  // Ramps, a spike, stalls and a constant overload that were not used to write the rules.
  ['prometheus-query-gate', ['place'], 'rate(prometheus_engine_query_duration_seconds_sum{slice="queue_time"})'],
  ['postgres-hot-row', ['locks'], 'first in "buy › checkout"'],
  ['bullmq-worker-spike', ['place'], 'recovered 9 s after the load had fallen. Requests wait in "bullmq"'],
  ['flask-one-core', ['one-core'], '"auth" was limited by one CPU core'],
  [
    'nginx-limit-other-traffic',
    ['place'],
    'in or behind "nginx", about 137 at a time. They wait before or outside "app"',
  ],
  // Its queue holds only a small part of the waiting requests.
  ['varnish-threads', ['unknown'], 'The target handled 28.3 req/s.'],
  ['redis-paused-writes', ['place'], 'In 4 stalls, one every 12 s'],
  ['minio-requests-max', ['refusals'], 'counted the failures in rate(minio_api_requests_4xx_errors_total'],
  ['php-fpm-constant', ['workers'], 'All workers of "php" (5) were busy'],
  ['traefik-client-pool', ['downstream'], 'first in "quote"'],
  // Other programs kept the host's CPU busy. Node-RED got less than a third of its core.
  ['gitea-row-lock-busy-host', ['locks'], 'first in "rename label"'],
  ['node-red-one-core-busy-host', ['event-loop'], 'too little CPU'],
]

/** Runs of which all series were recorded. With each: its rule and sentences, and the sentence if no exporter is known. */
const WITH_ALL_SERIES: [name: string, rule: string, sentences: string[], ifUnknown: string][] = [
  [
    'haproxy-queue-users',
    'place',
    ['from 44 virtual users, first in "order"', 'handled 20.1 req/s of that step'],
    'Requests wait in "haproxy": haproxy_backend_current_queue{proxy="orders"}',
  ],
  [
    'gunicorn-workers-steps',
    'place',
    ['The target handled 19.3 req/s', 'in or behind "caddy"'],
    'They wait before or outside "django"',
  ],
  [
    'go-pool-constant',
    'pool',
    ['at its limit throughout', '"shop / shop" (4) were in use and about 48 requests waited'],
    'rate(go_sql_wait_duration_seconds_total{db_name="shop"})',
  ],
  [
    'mariadb-lock-stall',
    'database',
    ['In 4 stalls, one every 15 s', 'in the database "db"'],
    '"db": mysql_global_status_threads_running',
  ],
  [
    'go-lock-behind-pool',
    'place',
    ['connection of the pool "shop / shop", about 39', 'the cause is behind the pool. Monitor the database next.'],
    'rate(go_sql_wait_duration_seconds_total{db_name="shop"})',
  ],
  [
    'otel-pool-spike',
    'pool',
    ['to ≈ 5.6 s', 'handled 19.8 req/s', 'recovered 9 s after the load had fallen', '(4) were in use'],
    'db_client_connection_pending_requests{',
  ],
  [
    'mariadb-connections-ramp',
    'connection-limit',
    ['handled 14.2 req/s', 'with a limit of 15'],
    'counted the failures in rate(mysql_global_status_aborted_connects)',
  ],
]

/** Constant load on a flow that keeps 10 kB of every request. */
const LEAK = 'node-red-leak'

/** The same services without a limit, or below it. */
const HEALTHY = readdirSync(FOLDER).flatMap((file) => /^healthy-[\w-]+/.exec(file) ?? [])

describe('recorded runs of real services', () => {
  it.each(RUNS)('%s gives the findings %j', (name, rules, partOfText) => {
    expect(rulesOf(read(name))).toEqual(rules)
    expect(diagnose(read(name)).findings[0]?.text ?? '').toContain(partOfText)
  })

  it.each(RUNS)('%s gives no finding before its slow period', (name) => {
    const timeline = read(name)
    const { curve, findings } = diagnose(timeline)
    const kneeMs = curve?.knee?.atMs ?? findings[0]!.fromMs
    expect(rulesOf({ ...timeline, seconds: timeline.seconds.filter(({ atMs }) => atMs < kneeMs) })).toEqual([])
  })

  // These capacities follow from the configuration.
  it.each([
    ['hotrod-customer-service', 1 / 0.1],
    ['httpbin-apache-workers', 8 / 0.204],
  ])('%s has its knee at the capacity', (name, capacity) => {
    expect(diagnose(read(name)).curve!.knee!.load / capacity).toBeCloseTo(1, 1)
  })

  it.each(WITH_ALL_SERIES)('%s gives the finding %s', (name, rule, sentences) => {
    const { findings } = diagnose(replayed(name))
    expect(findings.map((one) => one.rule)).toEqual([rule])
    for (const sentence of sentences) expect(findings[0]!.text).toContain(sentence)
  })

  it.each(WITH_ALL_SERIES)('%s has its place named and charted without the table', (name, _, __, sentence) => {
    const timeline = withoutKnown(replayed(name))
    const [finding] = diagnose(timeline).findings
    expect(finding).toMatchObject({ rule: 'place', text: expect.stringContaining(sentence) })
    expect(finding!.text).toContain(timeline.series[finding!.series[0]!]!.name.replace(')', ''))
  })

  it('a healthy run with a slow second gives no finding from all its series', () => {
    expect(rulesOf(replayed('healthy-otel-users'))).toEqual([])
  })

  it('the load curve is that of the step that the finding names', () => {
    const { curve } = diagnose(read('go-lock-behind-pool'))
    expect(curve).toMatchObject({ step: 'order', counts: 'requests' })
    expect(curve!.levels[1]!.p50).toBeLessThan(100)
    expect(curve!.levels.at(-1)!.p50).toBeGreaterThan(1000)
  })

  it('waits for row locks do not rule out a table lock', () => {
    const timeline = read('mariadb-lock-stall')
    const series = timeline.series.map((info) =>
      info.signal === 'db.active' ? { ...info, signal: undefined, unit: 'ms' as const } : info,
    )
    expect(diagnose({ ...timeline, series }).findings[0]!.text).toMatch(/Not ruled out:[^.]*database locks/)
  })

  it('a leak is found without a knee', () => {
    expect(rulesOf(read(LEAK))).toEqual(['memory-growth'])
  })

  it.each(HEALTHY)('%s gives no finding', (name) => {
    expect(rulesOf(read(name))).toEqual([])
  })

  it('are all in the table', () => {
    expect(readdirSync(FOLDER).sort()).toEqual(
      [...[...RUNS, ...WITH_ALL_SERIES].map(([name]) => name), LEAK, ...HEALTHY].map((name) => `${name}.json`).sort(),
    )
  })
})
