import { expect, test } from 'vitest'
import { buildProgram } from '../../../src/main/cli/program.ts'

test('run --help lists the ten common flags first, and the others in short groups', () => {
  const [run] = buildProgram({}, () => {}, 'run').commands
  const groups = run
    .helpInformation()
    .split('\n\n')
    .map((group) => [...group.matchAll(/^ {2}(?:-\w, )?--([\w-]+)/gm)].map(([, name]) => name))
    .filter((flags) => flags.length > 0)
  expect(groups[0].join(' ')).toBe('rate users duration iterations method header data check threshold out')
  expect(Math.max(...groups.map(({ length }) => length))).toBeLessThanOrEqual(20)
})
