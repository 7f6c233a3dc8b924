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
  { perSecond: 5, code: 99, sentence: '“login” got slower' },
  { perSecond: 0.1, code: 0, sentence: 'cannot tell for “login”' },
])('every format says "$sentence"', async ({ perSecond, code, sentence }) => {
  const runs = [20, 100].map((medianMs) =>
    runOfSteps(stepsOf(5, { medianMs: 300 }, { name: 'login', perSecond, medianMs }), medianMs),
  )
  const [base, slow] = [file('base.json'), file('slow.json')]
  writeFileSync(base, JSON.stringify(runs[0]))
  writeFileSync(slow, JSON.stringify(runs[1]))
  const compared = await command('compare', base, slow, '--fail-on', 'worse', '-o', file('compare.html'))
  expect(compared.code).toBe(code)
  expect(compared.stdout).not.toContain('login: p95')
  const detailed = await command('compare', base, slow, '--details', '-o', file('compare.md'))
  await command('report', slow, '--baseline', base, '-o', file('report.html'))
  await command('report', slow, '--baseline', base, '-o', file('report.md'))
  const read = (name: string): string => readFileSync(file(name), 'utf8')
  const comparisons = [detailed.stdout, read('compare.html'), read('compare.md')]
  for (const text of [compared.stdout, ...comparisons]) expect(text).toContain(sentence)
  for (const text of [...comparisons, read('report.html'), read('report.md')])
    expect(text).toMatch(/login: p95|login[ <].*p95 \+\d{3}%/)
  const baseline = compareRuns(runs.map((summary) => ({ summary, spec: null })))
  expect(renderSummary(runs[1]!, 'en', false, baseline)).toMatch(
    code === 0 ? /baseline +Cannot tell for login/ : /baseline +✕ login: [\d.]+ ms → [\d.]+ ms/,
  )
})

test.each([false, true])(
  'names a step that was not judged beside a better one; in a transaction: %s',
  async (isInside) => {
    const runs = [300, 100].map((medianMs) => {
      const run = runOfSteps(stepsOf(3, { medianMs }, { name: 'login', perSecond: 0.1, medianMs: 20 }), medianMs)
      const steps = run.steps.map((step) => ({ ...step, within: 'visit' }))
      return isInside
        ? { ...run, steps: [...steps, { ...run.steps[0]!, name: 'visit', transaction: true as const }] }
        : run
    })
    const [base, fast] = [file('before.json'), file('fast.json')]
    writeFileSync(base, JSON.stringify(runs[0]))
    writeFileSync(fast, JSON.stringify(runs[1]))
    const compared = await command('compare', base, fast, '--fail-on', 'worse')
    expect([compared.code, compared.stdout]).toEqual([0, expect.stringMatching(/cannot tell .*login/i)])
    await command('report', fast, '--baseline', base, '-o', file('fast.html'))
    await command('report', fast, '--baseline', base, '-o', file('fast.md'))
    const summary = renderSummary(runs[1]!, 'en', false, compareRuns(runs.map((one) => ({ summary: one, spec: null }))))
    for (const text of [summary, readFileSync(file('fast.html'), 'utf8'), readFileSync(file('fast.md'), 'utf8')])
      expect(text).toContain('Cannot tell for login')
  },
)
