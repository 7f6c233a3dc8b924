import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { renderSummary } from '../../src/main/cli/output/summary.ts'
import { exportRun } from '../../src/main/report/exports.ts'
import { parseSummary } from '../../src/shared/result-files/summary-schema.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { visibleText } from '../support/visible-text.ts'
import { RELEASES } from './samples.ts'

const OPTIONS = { language: 'en', now: 0, zone: 'UTC' } as const

const OUTPUTS: Record<string, (summary: Summary) => Promise<string> | string> = {
  terminal: (summary) => renderSummary(summary, 'en', false),
  markdown: (summary) => exportRun('md', { summary, spec: null, baseline: null }, OPTIONS),
  html: async (summary) => visibleText(await exportRun('html', { summary, spec: null, baseline: null }, OPTIONS)),
}

const CASES = RELEASES.flatMap((samples) => Object.keys(OUTPUTS).map((output) => ({ ...samples, output })))

// After a deliberate change, `vitest run --update` with this file writes the texts again.
test.each(CASES)('the results of $release keep their text: $output', async (samples) => {
  const { release, output, summaries, sample } = samples
  const texts = summaries
    .toSorted()
    .map(
      async (name) =>
        `=== ${name}\n${await OUTPUTS[output]!(parseSummary(readFileSync(sample(name), 'utf8'), name))}\n`,
    )
  await expect((await Promise.all(texts)).join('')).toMatchFileSnapshot(`texts/${release}.${output}.txt`)
})
