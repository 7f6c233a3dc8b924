import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'

const source = new URL('../../../src/main/system/descriptor-table.ts', import.meta.url)
const program = `const { growDescriptorTable } = await import('${source}')
  const open = () => fs.readdirSync('/proc/self/fd').length
  const before = open()
  growDescriptorTable(900)
  console.log('%s %s', /FDSize:\\s+(\\d+)/.exec(fs.readFileSync('/proc/self/status'))[1], String(open() - before))`

test.runIf(process.platform === 'linux').each([
  [1000, 1024],
  [200, 256],
])('with a limit of %i files, the table grows to %i, and no file stays open', (limit, size) => {
  const output = execFileSync('sh', ['-c', `ulimit -n ${limit}; exec "$0" -e "$1"`, process.execPath, program])
  expect(String(output).trim()).toBe(`${size} 0`)
})
