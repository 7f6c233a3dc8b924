// The first step of action.yml: names the folders and cache keys of the others.
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { hashOfManual, hashOfProduct } from '../build-stamp.mjs'
import { testsDefaultBranch } from './default-branch.mjs'

const { RUNNER_TEMP, GITHUB_EVENT_PATH, GITHUB_OUTPUT, GITHUB_REF, NAME } = process.env
const name = NAME.replace(/[^\p{L}\p{M}\w.-]+/gu, '-')
const folder = join(RUNNER_TEMP, 'stampede-results', name)
mkdirSync(folder, { recursive: true })
const outputs = {
  folder,
  program: join(RUNNER_TEMP, 'stampede-program'),
  // The installed program contains compiled code, which fits only this Node.
  version: `${process.arch}-${process.version}-${hashOfProduct()}${hashOfManual()}`,
  baseline: `stampede-baseline-${name}`,
  'default-branch': testsDefaultBranch(GITHUB_REF, JSON.parse(readFileSync(GITHUB_EVENT_PATH, 'utf8'))),
}
for (const [key, value] of Object.entries(outputs)) appendFileSync(GITHUB_OUTPUT, `${key}=${value}\n`)
