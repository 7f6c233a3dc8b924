// The first step of action.yml: names the folders and cache keys of the others.
import { appendFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { hashOfSources } from '../build-stamp.mjs'

const { RUNNER_TEMP, GITHUB_OUTPUT, NAME } = process.env
const name = NAME.replace(/[^\p{L}\p{M}\w.-]+/gu, '-')
const folder = join(RUNNER_TEMP, 'stampede-results', name)
mkdirSync(folder, { recursive: true })
const outputs = {
  folder,
  program: join(RUNNER_TEMP, 'stampede-program'),
  version: hashOfSources(),
  baseline: `stampede-baseline-${name}`,
}
for (const [key, value] of Object.entries(outputs)) appendFileSync(GITHUB_OUTPUT, `${key}=${value}\n`)
