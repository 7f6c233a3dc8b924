import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { describe, expect, test } from 'vitest'
import { MemoryMap } from '../../../../src/main/engine/shared-values/memory-map.ts'
import { ProcessValues } from '../../../../src/main/engine/shared-values/process-values.ts'
import { RunValues } from '../../../../src/main/engine/shared-values/run-values.ts'
import { SharedStore } from '../../../../src/main/engine/shared-values/shared-store.ts'
import { runCode } from '../../../support/code-run.ts'
import { giversFirst } from '../../../../src/shared/task/steps/with-others.ts'

const run = (code: string, users = 1) =>
  runCode(
    {
      steps: [{ name: 'a', request: { url: 'http://localhost/' }, before: 'pm.execution.skipRequest()' }],
      flow: [{ code }, 'a'],
    },
    { users },
  )

describe('pm.shared', () => {
  test('gives all users copies of the same values', async () => {
    const { log } = await run(
      `pm.shared.update('ids', (ids = []) => [...ids, ids.length]).push('lost')
      pm.shared.set('none', null); pm.shared.set('gone', 1); pm.shared.unset('gone')
      console.log(JSON.stringify([pm.shared.get('ids'), pm.shared.has('none'), pm.shared.keys()]))`,
      2,
    )
    expect(log).toEqual(['[[0],true,["ids","none"]]', '[[0,1],true,["ids","none"]]'])
  })

  test.each([
    ['undefined', 'must be JSON'],
    ['[NaN]', 'must be JSON'],
    ['new Map()', 'must be JSON'],
    ['Promise.resolve()', 'add await'],
    ["'x'.repeat(2 ** 22)", 'at most 4 MiB'],
  ])('refuses %s', async (value, problem) => {
    expect((await run(`pm.shared.set('a', ${value})`)).flowCode[0][1]).toContain(problem)
  })

  test('loses no change of three threads, although their log is often full', async () => {
    const memory = MemoryMap.memory(200)
    const map = new MemoryMap(memory)
    map.set('名\n', 'kept')
    const source = new URL('../../../../src/main/engine/shared-values/memory-map.ts', import.meta.url)
    const count = `import('${source.href}').then(({ MemoryMap }) => {
      const map = new MemoryMap(require('worker_threads').workerData)
      for (let done = 0; done < 10000; ) {
        const n = map.get('n')
        if (map.set('n', (n ?? 0) + 1, (present) => present === n) === 'done') done++
      }
    })`
    await Promise.all([1, 2, 3].map(() => once(new Worker(count, { eval: true, workerData: memory }), 'exit')))
    expect(Object.fromEntries(map.entries())).toEqual({ '名\n': 'kept', n: 30_000 })
  })

  test('reaches another process of the run', () => {
    const values = RunValues.of('two processes', [['a', { json: '0' }]])
    const [one, other] = [new SharedStore(), new SharedStore()].map((store) => {
      const link = new ProcessValues(store, (changes) => values.change(changes, receive))
      const receive = link.receive.bind(link)
      values.keep(receive)
      return { store, link }
    })
    one.store.values.set('a', null)
    one.store.values.set('b', { json: '1' })
    one.link.sendChanges()
    expect(other.store.values.entries()).toEqual([['b', { json: '1' }]])
  })
})

test('Try once begins with the earliest scenario that sets a shared value', () => {
  const scenario = (code: string, startAfter?: string) => ({ spec: { load: { startAfter }, flow: [{ code }] } })
  const all = [scenario('pm.shared.get(a)'), scenario('pm.shared.set(a, b)', '5s'), scenario('props.put(a, b)')]
  expect(giversFirst(all)).toEqual(all.toReversed())
})
