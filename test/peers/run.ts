// `npm run test:peers [-- NAME …]`: runs plans, collections and scripts with their own tool and with Stampede, and
// compares the results. Each file `TOOL/*.cases.ts` exports `cases`. A NAME is any part of "k6/results/accounts".
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Skipped, type Case, type Cases } from './programs.ts'

const ENDING = '.cases.ts'

async function allCases(): Promise<Array<[name: string, Case]>> {
  const files = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith(ENDING))
    .map((file) => file.replaceAll('\\', '/'))
  const found: Array<[string, Case]> = []
  for (const file of files.sort()) {
    const { cases }: { cases: Cases } = await import(`./${file}`)
    for (const [name, compare] of Object.entries(cases))
      found.push([`${file.slice(0, -ENDING.length)}/${name}`, compare])
  }
  return found
}

async function outcomeOf(name: string, compare: Case): Promise<'passed' | 'failed' | Skipped> {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-peers-'))
  try {
    console.log(`✓ ${name}: ${await compare(folder)}`)
    rmSync(folder, { recursive: true, force: true })
    return 'passed'
  } catch (error) {
    if (error instanceof Skipped) {
      console.log(`- ${name}: skipped`)
      rmSync(folder, { recursive: true, force: true })
      return error
    }
    console.log(`✕ ${name} (files in ${folder}): ${error.message}`)
    return 'failed'
  }
}

const wanted = process.argv.slice(2)
const chosen = (await allCases()).filter(([name]) => wanted.length === 0 || wanted.some((part) => name.includes(part)))
const outcomes: Awaited<ReturnType<typeof outcomeOf>>[] = []
for (const [name, compare] of chosen) outcomes.push(await outcomeOf(name, compare))
const [passed, failed] = ['passed', 'failed'].map((kind) => outcomes.filter((one) => one === kind).length)
const skipped = outcomes.filter((one) => one instanceof Skipped)
console.log(`${passed} passed, ${failed} failed`)
for (const [reason, { length }] of Map.groupBy(skipped, ({ message }) => message))
  console.log(`${length} skipped: ${reason}`)
process.exit(passed > 0 && failed === 0 ? 0 : 1)
