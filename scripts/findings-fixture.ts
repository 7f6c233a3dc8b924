/**
 * Reduces the result file of `stampede run --json` to what a diagnosis reads, and prints its findings. With a name, it
 * saves that as a fixture for test/main/core/diagnosis/recorded.test.ts.
 *
 *     node scripts/findings-fixture.ts RESULT.json [NAME]
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { diagnose } from '../src/main/core/diagnosis/diagnose.ts'
import { timelineOf, type LoadAxis, type Timeline } from '../src/main/core/diagnosis/evidence/timeline.ts'
import { parseSummary } from '../src/shared/results/summary-schema.ts'

const [file, name] = process.argv.slice(2)
if (file === undefined) throw new Error('Usage: node scripts/findings-fixture.ts RESULT.json [NAME]')

const summary = parseSummary(readFileSync(file, 'utf8'), file)
// A result file has no plan of its virtual users, but each of them has one iteration in progress.
const axis: LoadAxis =
  summary.run.model === 'closed'
    ? { unit: 'users', loadOf: ({ inFlight }) => inFlight }
    : {
        unit: summary.points.some(({ steps }) => steps !== undefined) ? 'iter/s' : 'req/s',
        loadOf: ({ target }) => target,
      }
const rounded = (_: string, value: unknown): unknown =>
  typeof value === 'number' && !Number.isInteger(value) ? Number(value.toPrecision(3)) : value
const json = JSON.stringify(timelineOf(summary, axis), rounded).replaceAll('{"atMs"', '\n{"atMs"')

if (name !== undefined)
  writeFileSync(new URL(`../test/main/core/diagnosis/recorded/${name}.json`, import.meta.url), `${json}\n`)
const lines = diagnose(JSON.parse(json) as Timeline).findings.map(({ rule, text }) => `${rule}: ${text}`)
process.stdout.write(`${lines.join('\n') || 'no finding'}\n`)
