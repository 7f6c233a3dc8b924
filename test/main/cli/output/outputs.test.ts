import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { RunFlags } from '../../../../src/main/cli/input/run-flags.ts'
import { openOutputs } from '../../../../src/main/cli/output/outputs.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { temporaryFolder } from '../../../support/cli.ts'
import { syntheticSummary } from '../../report/report-run.ts'

let folder: ReturnType<typeof temporaryFolder>
beforeEach(() => {
  folder = temporaryFolder()
  for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, 'write').mockReturnValue(true)
})
afterEach(() => {
  vi.restoreAllMocks()
  folder.remove()
})

const file = (name: string): string => join(folder.path, name)
const open = (flags: Partial<RunFlags>) => openOutputs({ keepalive: true, color: false, ...flags })
const base: Summary = { ...syntheticSummary(60), verdict: 'no-thresholds', thresholds: [] }

test.each<[string, Partial<Summary>, boolean]>([
  ['has passed', {}, false],
  ['is worse', { responseTime: { ...base.responseTime, p50: 60, p99: 1120 } }, true],
  ['has failed', { verdict: 'failed' }, true],
])('with --fail-on worse, JUnit shows that a run %s', async (_, changes, fails) => {
  const junit = file('junit.xml')
  const outputs = open({ baseline: 'last', failOn: 'worse', out: [`junit=${junit}`] })
  const summary = { ...base, ...changes }
  await outputs.summary({ summary, spec: null, baseline: { summary: base, spec: null } }, 'en', false)
  outputs.close()
  expect(readFileSync(junit, 'utf8').includes('<failure')).toBe(fails)
})

test('a folder, and the same file for two outputs, are refused', () => {
  expect(() => open({ out: [`json=${folder.path}`] })).toThrow('is a folder')
  expect(() => open({ out: [`json=${file('r')}`, `csv=${file('r')}`] })).toThrow('Two outputs')
  expect(readdirSync(folder.path)).toEqual([])
})
