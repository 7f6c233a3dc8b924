import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { inRepository } from '../../bench/bench-context.ts'
import { onEightCores } from '../../bench/k6/entrants.ts'

test.runIf(process.platform === 'linux')('a build can be made to see eight processors', () => {
  const code = `import('${inRepository('src/main/system/container.ts')}').then((m) => console.log(new m.Container().processors.length))`
  const [node, ...flags] = onEightCores({ command: [process.execPath, `--eval=${code}`] }).command
  expect(execFileSync(node, flags, { encoding: 'utf8' })).toBe('8\n')
})
