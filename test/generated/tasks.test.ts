import { expect, test } from 'vitest'
import { compareTasks } from './compare.ts'

const TASKS = 50

test(`${TASKS} generated tasks send and count what the manual says`, async () => {
  let sent = 0
  for await (const { requests, difference } of compareTasks(1, TASKS)) {
    if (difference !== null) expect.fail(difference)
    sent += requests
  }
  expect(sent).toBeGreaterThan(10 * TASKS)
})
