import { expect, test } from 'vitest'
import { inRepository } from '../../bench/bench-context.ts'
import { laptopThreads } from '../../bench/k6/laptop-threads.ts'
import { WHOLE } from '../../src/main/core/cluster/share.ts'
import { threadsFor } from '../../src/main/engine/thread-plans.ts'
import { compileLoad } from '../../src/shared/task/load/load.ts'

test.each([1, 300, 100_000])('%i users get the threads that the checkout would start on eight cores', async (users) => {
  const load = compileLoad({ connections: users, duration: '15s' })
  expect(await laptopThreads(inRepository(), users)).toBe(threadsFor({ threads: 0, load, share: WHOLE }, 8))
})
