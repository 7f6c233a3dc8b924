import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { MAX_ARRAYS_CHARACTERS, type ScriptSpec } from '../../../shared/task/script.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { programOf } from './script-program.ts'
import { compiledOf } from './compiled-scripts.ts'

/**
 * In k6, a SharedArray is created only once. So `setup()` can register random accounts from it, and the iterations can
 * log in with them. Here, `setup()` and each thread execute the init code separately. Arrays that would come out
 * differently each time are therefore created once before the run, and sent with the task.
 */

/** The clock is this far ahead in the second execution, so that arrays with timestamps come out differently. */
const CLOCK_SHIFT_MS = 61_001

/**
 * Executes the init code twice, and returns the shared arrays that came out differently, as JSON texts by name. One that is
 * too large is left to each thread. Throws AppError `bad-input` if `setup()` or `teardown()` could then see other values.
 */
export async function generatedArrays(
  task: Pick<TaskSpec, 'transport'> & { script: ScriptSpec },
): Promise<Record<string, string>> {
  const script = await compiledOf(task.script)
  const create = async (): Promise<Map<string, string>> => (await programOf(task, script, () => {})).readArrays()
  const first = await create()
  const second = await withShiftedClock(create)
  const found: [name: string, json: string][] = []
  let room = MAX_ARRAYS_CHARACTERS
  for (const [name, json] of first) {
    if (json === second.get(name)) continue
    if (json.length > room) {
      const { functions } = await (await programOf(task, script, () => {})).readExports(() => undefined)
      if (!functions.includes('setup') && !functions.includes('teardown')) continue
      throw new AppError('bad-input', msg('script.arrayTooLarge', { name }), { hint: msg('script.fixedArray') })
    }
    found.push([name, json])
    room -= json.length
  }
  return Object.fromEntries(found)
}

async function withShiftedClock<T>(execute: () => Promise<T>): Promise<T> {
  const RealDate = Date
  const now = (): number => RealDate.now() + CLOCK_SHIFT_MS
  globalThis.Date = new Proxy(RealDate, {
    construct: (_, args, type) => Reflect.construct(RealDate, args.length === 0 ? [now()] : args, type) as Date,
    get: (_, name) => (name === 'now' ? now : (Reflect.get(RealDate, name) as unknown)),
  })
  return execute().finally(() => (globalThis.Date = RealDate))
}
