// Runs in the Debian of `debian.ts`.
import { conclude } from '../../scripts/gates.mjs'
import { buildCases } from './build-cases.ts'
import { commandCases, installCommand, startTarget } from './command-cases.ts'
import { installerCases, removeInstallations } from './installer-cases.ts'
import { createWindows, type Cases } from './wine.ts'

await createWindows()
const target = await startTarget()
const groups: { cases: Cases; prepare: () => Promise<unknown> }[] = [
  { cases: installerCases, prepare: removeInstallations },
  { cases: commandCases(target), prepare: installCommand },
  { cases: buildCases, prepare: async () => undefined },
]

const results = { passed: 0, failures: [] as { name: string }[] }
for (const { cases, prepare } of groups)
  for (const [name, run] of Object.entries(cases)) {
    if (!name.includes(process.argv[2] ?? '')) continue
    target.received.length = 0
    try {
      await prepare()
      await run()
      results.passed += 1
      process.stdout.write(`ok      ${name}\n`)
    } catch (error) {
      results.failures.push({ name })
      process.stdout.write(`FAILED  ${name}\n${String(error).slice(0, 4000)}\n`)
    }
  }
process.exit(conclude(results))
