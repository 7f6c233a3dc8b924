import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { diagnose } from '../../../src/shared/diagnosis/diagnose.ts'
import type { Timeline } from '../../../src/shared/diagnosis/evidence/timeline.ts'
import { rulesOf } from './timelines.ts'

const FOLDER = new URL('recorded/', import.meta.url)

/**
 * Ramps against real services, each with one limit set in its configuration. To add one:
 * `node scripts/findings-fixture.ts RESULT.json NAME`.
 */
const RUNS: [name: string, rules: string[], partOfText: string][] = [
  ['dokuwiki-limit-req', ['refusals'], 'with status 503'],
  ['gitea-pgbouncer-pool', ['pool'], '(2) were in use and up to 195 requests waited'],
  ['gitea-row-lock', ['locks'], 'first in "rename label"'],
  ['hotrod-customer-service', ['downstream'], '"hotrod / customer" took 1.45 s'],
  // Other programs left it less than a third of its core.
  ['node-red-one-core', ['event-loop'], 'too little CPU'],
]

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

  it('are all in the table', () => {
    expect(readdirSync(FOLDER).sort()).toEqual(RUNS.map(([name]) => `${name}.json`).sort())
  })
})
