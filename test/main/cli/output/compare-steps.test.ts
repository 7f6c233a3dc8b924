import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { renderSummary } from '../../../../src/main/cli/output/summary.ts'
import { compareRuns } from '../../../../src/shared/compare/compare.ts'
import { runOfSteps, stepsOf } from '../../../shared/compare/simulated-steps.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { runCommand } from '../../../support/command.ts'

const folder = temporaryFolder()
const file = (name: string): string => join(folder.path, name)
const command = (...args: string[]) => runCommand([...args, '--lang', 'en'], { dataDir: folder.path })
afterAll(() => folder.remove())

test.each([
  { perSecond: 5, code: 99, sentence: 'Worse, beyond noise: login: p50, p95' },
  { perSecond: 0.1, code: 0, sentence: 'Cannot tell for login' },
])('every format says "$sentence"', async ({ perSecond, code, sentence }) => {
  const runs = [20, 100].map((medianMs) =>
    runOfSteps(stepsOf(5, { medianMs: 300 }, { name: 'login', perSecond, medianMs }), medianMs),
  )
  const [base, slow] = [file('base.json'), file('slow.json')]
  writeFileSync(base, JSON.stringify(runs[0]))
  writeFileSync(slow, JSON.stringify(runs[1]))
  const compared = await command('compare', base, slow, '--fail-on', 'worse', '-o', file('compare.html'))
  expect(compared.code).toBe(code)
  await command('report', slow, '--baseline', base, '-o', file('report.html'))
  await command('report', slow, '--baseline', base, '-o', file('report.md'))
  const documents = ['compare.html', 'report.html', 'report.md'].map((name) => readFileSync(file(name), 'utf8'))
  for (const text of [compared.stdout, ...documents]) {
    expect(text).toContain(sentence)
    expect(text).toMatch(/login: p95|login[ <].*p95 \+\d{3}%/)
  }
  const baseline = compareRuns(runs.map((summary) => ({ summary, spec: null })))
  expect(renderSummary(runs[1]!, 'en', false, baseline)).toMatch(
    code === 0 ? /baseline +Cannot tell for login/ : /baseline +✕ login: [\d.]+ ms → [\d.]+ ms/,
  )
})
