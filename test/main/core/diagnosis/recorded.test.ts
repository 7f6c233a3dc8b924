import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { diagnose } from '../../../../src/main/core/diagnosis/diagnose.ts'
import type { Timeline } from '../../../../src/main/core/diagnosis/evidence/timeline.ts'
import { rulesOf } from './timelines.ts'

const FOLDER = new URL('recorded/', import.meta.url)

/**
 * Ramps against real services, each with one limit set in its configuration. To add one:
 * `node scripts/findings-fixture.ts RESULT.json NAME`.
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
  // Other programs kept the host's CPU busy. Node-RED got less than a third of its core.
  ['gitea-row-lock-busy-host', ['locks'], 'first in "rename label"'],
  ['node-red-one-core-busy-host', ['event-loop'], 'too little CPU'],
]

/** Constant load on a flow that keeps 10 kB of every request. */
const LEAK = 'node-red-leak'

/** The same services without a limit, or below it. */
const HEALTHY = readdirSync(FOLDER).flatMap((file) => /^healthy-[\w-]+/.exec(file) ?? [])

const read = (name: string): Timeline => JSON.parse(readFileSync(new URL(`${name}.json`, FOLDER), 'utf8')) as Timeline

describe('recorded runs of real services', () => {
  it.each(RUNS)('%s gives the findings %j', (name, rules, partOfText) => {
    expect(rulesOf(read(name))).toEqual(rules)
    expect(diagnose(read(name)).findings[0]?.text ?? '').toContain(partOfText)
  })

  it.each(RUNS)('%s gives no finding up to its knee', (name) => {
    const timeline = read(name)
    const kneeMs = diagnose(timeline).curve?.knee?.atMs ?? Infinity
    expect(rulesOf({ ...timeline, seconds: timeline.seconds.filter(({ atMs }) => atMs < kneeMs) })).toEqual([])
  })

  // These capacities follow from the configuration.
  it.each([
    ['hotrod-customer-service', 1 / 0.1],
    ['httpbin-apache-workers', 8 / 0.204],
  ])('%s has its knee at the capacity', (name, capacity) => {
    expect(diagnose(read(name)).curve!.knee!.load / capacity).toBeCloseTo(1, 1)
  })

  it('a leak is found without a knee', () => {
    expect(rulesOf(read(LEAK))).toEqual(['memory-growth'])
  })

  it.each(HEALTHY)('%s gives no finding', (name) => {
    expect(rulesOf(read(name))).toEqual([])
  })

  it('are all in the table', () => {
    expect(readdirSync(FOLDER).sort()).toEqual(
      [...RUNS.map(([name]) => name), LEAK, ...HEALTHY].map((name) => `${name}.json`).sort(),
    )
  })
})
