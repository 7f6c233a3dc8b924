import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runCommand } from '../../support/command.ts'
import { rightsProbe } from '../../support/rights-probe.ts'

test.each([
  ['run', []],
  ['try', []],
  ['capacity', ['--hold', '1s', '--ceiling', '2']],
])(
  'in "stampede %s", code can neither read a file, nor start a program, nor reach a foreign host',
  async (command, flags) => {
    const { folder, url, task, expectRefused } = await rightsProbe()
    const steps = [
      { name: 'setup', once: 'setup', request: { url }, before: "await probe('setup')" },
      { name: 'work', request: { url }, after: "await probe('iteration')" },
      { name: 'teardown', once: 'teardown', request: { url }, before: "await probe('teardown')" },
    ]
    const load = command === 'capacity' ? { rate: 2, duration: '1m' } : { users: 1, iterations: 1 }
    // The request to the foreign host fails its step.
    const file = { ...task, load, steps: steps.map((step) => ({ ...step, onFailure: 'continue' })) }
    writeFileSync(join(folder, 'task.json'), JSON.stringify(file))
    const ended = await runCommand([command, join(folder, 'task.json'), ...flags], { dataDir: join(folder, 'data') })
    expect(ended.code, ended.stderr).not.toBe(2)
    expectRefused(['setup', 'iteration', 'teardown'])
  },
)
