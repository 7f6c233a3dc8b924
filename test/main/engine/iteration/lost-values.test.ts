import { createServer, type ServerResponse } from 'node:http'
import { expect, it, onTestFinished } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { portOf } from '../../../support/closing.ts'

const FAULTS = {
  'an error status': (response) => response.writeHead(500).end(),
  'a lost connection': (response) => response.destroy(),
  'a body that cannot be decoded': (response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end('plain'),
  'a redirect that cannot be followed': (response) => response.writeHead(302, { location: 'about:blank' }).end(),
  'a second refusal': (response) => response.writeHead(401).end(),
} satisfies Record<string, (response: ServerResponse) => unknown>

/** Creates, pays and ships twice, but only the first order is created. Returns the payments and shipments. */
async function orderTwice(fault: (response: ServerResponse) => unknown, id = '$.id'): Promise<string[]> {
  const paths: string[] = []
  const server = createServer(({ url = '' }, response) => {
    if (url === '/create' && paths.includes(url)) fault(response)
    else response.end('{"id":1}')
    paths.push(url)
  })
  onTestFinished(() => void server.close())
  const origin = `http://127.0.0.1:${await portOf(server)}`
  const step = (name: string, path: string, more: object = {}): object => ({
    name,
    request: { method: 'POST', url: `${origin}/${name}${path}` },
    onFailure: 'continue',
    ...more,
  })
  await tryOnce(
    requireTaskSpec({
      load: { connections: 1, requests: 1 },
      transport: { follow: true },
      relogin: { status: 401 },
      steps: [
        step('login', '', { once: 'user' }),
        step('create', '', { extract: { id } }),
        step('pay', '/{{step.id}}', { extract: { receipt: '$.id' } }),
        step('ship', '/{{step.receipt}}'),
      ],
      flow: [{ repeat: 2, do: ['create', 'pay', 'ship'] }],
    }),
  )
  return paths.filter((path) => /pay|ship/.test(path))
}

it.each(Object.entries(FAULTS))('does not send the values of the repetition before after %s', async (_, fault) => {
  expect(await orderTwice(fault)).toEqual(['/pay/1', '/ship/1'])
})

it.each([
  ['$.id or keep', '/pay/1'],
  ['$.id or "none"', '/pay/none'],
  ['status', undefined],
  ['header date', undefined],
  ['body "\\d*"', undefined],
])('without a response, %s leads to %s', async (id, payment) => {
  expect((await orderTwice(FAULTS['a lost connection'], id))[2]).toBe(payment)
})
