// `npm run test:peers [-- NAME …]`: runs plans, collections and scripts with their own tool and with Stampede, and
// compares the results. Each file `TOOL/*.cases.ts` exports `cases`. A NAME is any part of "k6/results/accounts".
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Case, Cases } from './programs.ts'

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

async function passes(name: string, compare: Case): Promise<boolean> {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-peers-'))
  try {
    console.log(`✓ ${name}: ${await compare(folder)}`)
    rmSync(folder, { recursive: true, force: true })
    return true
  } catch (error) {
    console.log(`✕ ${name} (files in ${folder}): ${error.message}`)
    return false
  }
}

const wanted = process.argv.slice(2)
const chosen = (await allCases()).filter(([name]) => wanted.length === 0 || wanted.some((part) => name.includes(part)))
let passed = 0
for (const [name, compare] of chosen) if (await passes(name, compare)) passed++
console.log(`${passed} passed, ${chosen.length - passed} failed`)
process.exit(passed > 0 && passed === chosen.length ? 0 : 1)
