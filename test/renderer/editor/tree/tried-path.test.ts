import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { tryTask } from '../../../../src/main/app/lifecycle/try-task.ts'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { pathReader } from '../../../../src/renderer/src/editor/tree/tried-path.ts'
import type { TryEvent } from '../../../../src/shared/contract/try-event.ts'
import { enabledSpec } from '../../../../src/shared/task/scenarios/enabled-spec.ts'
import { editedTree, load, nameOf } from './edited-tree.ts'
import { prepared } from '../../../support/prepared.ts'

/** Starts a server, and returns a function that makes a step for it. */
async function served(): Promise<(name: string, more?: object) => object> {
  const server = createServer(({ url }, response) =>
    response.writeHead(url === '/bad' ? 500 : 200).end('{"role":"guest"}'),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return (name, more) => ({
    name,
    request: { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}` },
    ...more,
  })
}

test('marks the path that was taken, with repetitions, values and the failing step', async () => {
  const step = await served()
  const { tree, opened, row } = editedTree({
    load,
    steps: [
      step('login', { once: 'user', extract: { role: '$.role' } }),
      step('off', { disabled: true }),
      step('a'),
      step('b'),
      step('bad'),
    ],
    flow: [
      'off',
      { repeat: 3, do: ['off', { parallel: ['a', 'b'] }] },
      { if: 'step.role == "admin"', do: ['a'], else: ['b'] },
      { transaction: 'end', do: ['bad', 'a'] },
    ],
  })
  const tried = pathReader(tree.rows.value, opened)(await tryOnce(enabledSpec(opened)))
  const marks = tree.rows.value.flatMap((one) => {
    const mark = tried.get(one.node)
    return mark ? `${nameOf(one)}:${mark.reached}${mark.hasFailed ? '!' : ''}` : []
  })
  expect(marks.join(' ')).toBe(
    'login:1 off:0 repeat:1 off:0 parallel:3 a:3 b:3 if:1 a:0 else:1 b:1 transaction:1! bad:1! a:0',
  )
  expect(['repeat', 'if'].map((name) => tried.get(row(name).node)?.passes)).toEqual([3, 0])
  expect(tried.get(row('login').node)?.response?.extracted).toEqual({ role: 'guest' })
})

test.each([
  [500, 'request'],
  [501, 'note'],
])('a try says so only if it stops before the end: %i steps', async (repeat, last) => {
  const { opened } = editedTree({ load, steps: [(await served())('a')], flow: [{ repeat, do: ['a'] }] })
  const events: TryEvent[] = []
  await tryTask(await prepared(opened), {
    entry: new URL(import.meta.url),
    allowedHosts: [],
    showsTokens: false,
    warn: () => {},
    listener: (event) => void events.push(event),
  })
  expect([events.filter(({ type }) => type === 'request').length, events.at(-1)?.type]).toEqual([500, last])
})
