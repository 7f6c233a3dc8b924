/**
 * Reduces a run that was saved with `stampede run -o RUN.stampede` to what a diagnosis reads, and prints its findings. With a name, it
 * saves that as a fixture for test/shared/diagnosis/recorded.test.ts.
 *
 *     node scripts/findings-fixture.ts RUN.stampede [NAME]
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { diagnose } from '../src/shared/diagnosis/diagnose.ts'
import { timelineOf, type Timeline } from '../src/shared/diagnosis/evidence/timeline.ts'
import { loadAxisOf } from '../src/shared/diagnosis/evidence/load-axis.ts'
import { parseRunBundle } from '../src/shared/result-files/run-bundle.ts'

const [file, name] = process.argv.slice(2)
if (file === undefined) throw new Error('Usage: node scripts/findings-fixture.ts RUN.stampede [NAME]')

const { run, summary } = parseRunBundle(readFileSync(file, 'utf8'))
const axis = loadAxisOf(run.spec, summary)
const rounded = (_: string, value: unknown): unknown =>
  typeof value === 'number' && !Number.isInteger(value) ? Number(value.toPrecision(3)) : value
const json = JSON.stringify(timelineOf(summary, axis), rounded).replaceAll('{"atMs"', '\n{"atMs"')

if (name !== undefined)
  writeFileSync(new URL(`../test/shared/diagnosis/recorded/${name}.json`, import.meta.url), `${json}\n`)
const lines = diagnose(JSON.parse(json) as Timeline).findings.map(({ rule, text }) => `${rule}: ${text}`)
process.stdout.write(`${lines.join('\n') || 'no finding'}\n`)
