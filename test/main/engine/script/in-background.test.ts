import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { expect, test } from 'vitest'

test('an error of the engine ends its thread, although the thread ignores unhandled rejections', async () => {
  const module = new URL('../../../../src/main/engine/script/in-background.ts', import.meta.url)
  const thread = new Worker(
    `process.on('unhandledRejection', () => {})
    import(${JSON.stringify(module)}).then(({ inBackground }) => {
      Promise.reject(new Error('of the script'))
      inBackground(Promise.reject(new Error('of the engine')))
    })`,
    { eval: true, execArgv: [] },
  )
  await expect(once(thread, 'exit')).rejects.toThrow('of the engine')
})
