import { expect, it } from 'vitest'
import type { CompiledRequest } from '../../../../../src/main/engine/transport/common/compiled-request.ts'
import { headerValues } from '../../../../../src/main/engine/transport/common/response-head.ts'
import { UpgradeTemplate } from '../../../../../src/main/engine/transport/websocket/websocket-upgrade.ts'

it('sends the headers of the handshake once, also if they were copied from a browser', () => {
  const headers: CompiledRequest['headers'] = [
    ['Sec-WebSocket-Key', 'copied'],
    ['sec-websocket-version', '13'],
  ]
  const head = new UpgradeTemplate({ path: '/', headers } as CompiledRequest).next().wire.toString()
  expect(headerValues(head, 'sec-websocket-version')).toEqual(['13'])
  expect(headerValues(head, 'sec-websocket-key')).toEqual([expect.stringMatching(/==$/)])
})
