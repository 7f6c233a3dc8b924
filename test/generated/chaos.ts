import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { compareTasks } from './compare.ts'

/**
 * Compares many generated tasks with the manual (`npm run test:chaos -- --tasks 2000 --seed 1`). Prints those that
 * disagree, and exits with 1 if there are any.
 */

const { values } = parseArgs({ options: { tasks: { type: 'string' }, seed: { type: 'string' } } })
const count = Number(values.tasks ?? 2000)
const from = Number(values.seed ?? randomInt(1, 1e9))
if (![count, from].every((number) => Number.isSafeInteger(number) && number > 0)) {
  console.error('--tasks and --seed must be whole numbers above 0.')
  process.exit(2)
}

console.log(`${count} tasks from seed ${from}`)
let [compared, agreed, sent] = [0, 0, 0]
for await (const { requests, difference } of compareTasks(from, count)) {
  sent += requests
  if (difference === null) agreed++
  else console.log(difference)
  if (++compared % 500 === 0 || compared === count)
    console.log(`${agreed} of ${compared} tasks agree with the manual (${sent} requests)`)
}
process.exitCode = agreed === count ? 0 : 1
