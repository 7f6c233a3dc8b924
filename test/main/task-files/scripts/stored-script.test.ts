import { expect, test } from 'vitest'
import { taskOfOptions } from '../../../../src/main/task-files/scripts/script-task.ts'
import { readStoredScript } from '../../../../src/main/task-files/scripts/stored-script.ts'
import { requireNoGaps } from '../../../../src/main/task-files/sources/left-out.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

async function start(options: object, changes = {}) {
  const script = { file: 'a.js', modules: { 'a.js': 'export default () => {}' }, options }
  const stored = { ...requireTaskSpec(taskOfOptions(script).task), ...changes }
  const spec = requireTaskSpec(await readStoredScript(stored, null, null, []))
  return requireNoGaps(spec, spec, {}, (text) => text)
}

const thresholds = { http_req_duration: ['p(95)<500', 'fastest<3'] }

test('a threshold of a stored script that cannot be read refuses the run', async () => {
  await expect(start({ thresholds })).rejects.toMatchObject({ hint: expect.stringContaining('fastest<3') })
})

test.each([{ thresholds: ['errors<1%'] }, { imported: { from: 'k6' } }])(
  'it does not once it is replaced or dropped: %j',
  async (changes) => {
    expect(await start({ thresholds }, changes)).toEqual([])
  },
)

test('so does an option that cannot be followed', async () => {
  await expect(start({ dns: { select: 'first' } })).rejects.toThrow('select=first')
})
