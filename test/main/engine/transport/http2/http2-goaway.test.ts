import { PassThrough } from 'node:stream'
import { expect, it, vi } from 'vitest'
import type { CompiledRequest } from '../../../../../src/main/engine/transport/common/compiled-request.ts'
import type { Address } from '../../../../../src/main/engine/transport/common/resolver.ts'
import { Http2Connection } from '../../../../../src/main/engine/transport/http2/http2-connection.ts'
import type { ActiveStream, Http2Owner } from '../../../../../src/main/engine/transport/http2/http2-connection.ts'
import { NO_ERROR } from '../../../../../src/main/engine/transport/http2/http2-frames.ts'
import { Http2RequestEncoder, Http2Stream } from '../../../../../src/main/engine/transport/http2/http2-stream.ts'

it.each([
  { server: 'accepted other requests', lastStream: 1, resent: 1, failed: 0 },
  { server: 'accepted none', lastStream: 0, resent: 0, failed: 1 },
])('resends after a second GOAWAY only if the server made progress: $server', ({ lastStream, resent, failed }) => {
  const owner = { returned: vi.fn(), failed: vi.fn(), closing: vi.fn(), changed: vi.fn(), notOpened: vi.fn() }
  const dial = () => ({ socket: new PassThrough(), destroy: () => {} })
  const connection = new Http2Connection(owner as unknown as Http2Owner, dial, {} as Address, { firstStream: 3 }, 0)
  const request = { method: 'POST', host: 'localhost', path: '/', headers: [] } as unknown as CompiledRequest
  const stream: ActiveStream = new Http2Stream(new Http2RequestEncoder().encode(request))
  stream.returned = 1
  connection.begin(stream)
  connection.onGoaway(lastStream, NO_ERROR, '')
  connection.destroy()
  expect(owner.returned).toHaveBeenCalledTimes(resent)
  expect(owner.failed).toHaveBeenCalledTimes(failed)
})
