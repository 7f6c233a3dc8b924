import { describe, expect, it } from 'vitest'
import { parseTaskSpec, requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'

const load = { users: 2, duration: '1m' }
const sse = { url: 'http://shop.test/feed', stream: 'sse' }
const socket = (request: object): object => ({ request: { url: 'ws://shop.test', ...request } })
const page = { request: { url: 'http://shop.test/' } }

describe('hold', () => {
  it('names the step that opens a WebSocket for a threshold on its figures', () => {
    const steps = [
      { name: 'a', ...socket({}) },
      { name: 'b', ...socket({ hold: '5s' }) },
    ]
    expect(
      parseTaskSpec({ load, steps, thresholds: ['a: stream.lost<1', 'b: p95<1s', 'b: stream.lost<1'] }),
    ).toMatchObject({ problems: [{ path: 'thresholds[2]', hint: 'Write "a: stream.lost<1".' }] })
  })

  it('warns of steps that would be sent only after the load', () => {
    const { warnings } = parseTaskSpec({ load, steps: [{ request: { ...sse, hold: 'end' } }, page] })
    expect(warnings).toMatchObject([{ path: 'steps[0].request.hold', message: expect.stringContaining('"step 2"') }])
  })

  it.each([
    [90, '1m30s'],
    [' End ', 'end'],
    ['20s - 2h', '20s-2h'],
  ])('reads %j, and makes a single request a step', (hold, canonical) => {
    const spec = requireTaskSpec({ load, request: { ...sse, hold } })
    expect(spec.steps).toMatchObject([{ request: { hold: canonical } }])
    expect(requireTaskSpec(spec)).toEqual(spec)
  })

  it.each([
    [{ request: { ...sse, hold: true } }, 'request.hold', 'until the load ends'],
    [{ request: { ...sse, hold: '0s' } }, 'request.hold', ''],
    [{ request: { url: sse.url, hold: '1s' } }, 'request.hold', 'stream: sse'],
    [{ request: { ...sse, maxSilence: '1s' } }, 'request.maxSilence', 'Add hold'],
    [{ request: { ...sse, hold: '1s', expect: 'end' } }, 'request.expect', 'Remove'],
    [{ request: { ...sse, hold: 'background' } }, 'request.hold', 'hold: end'],
    [{ request: { ...sse, hold: 'end' }, load: { users: 1, iterations: 1 } }, 'request.hold', 'a duration'],
    [{ steps: [{ request: { ...sse, hold: 'end' }, once: 'user' }, page] }, 'steps[0].request.hold', 'background'],
    [{ steps: [{ request: { ...sse, hold: '1s' }, once: 'setup' }, page] }, 'steps[0].request.hold', 'Remove'],
    [{ steps: [{ request: { ...sse, hold: '1s' }, extract: { id: '$.id' } }] }, 'steps[0].request.hold', 'events 1'],
    [{ request: { ...sse, hold: '1s' }, checks: ['$.id == 1'] }, 'request.hold', 'events 1'],
    [{ request: { ...sse, hold: '1s', maxSilence: '2s' } }, 'request.maxSilence', 'Shorten'],
    [{ steps: [1, 2].map(() => ({ request: { ...sse, hold: 'end' } })) }, 'steps[0].request.hold', 'background'],
    [{ steps: [socket({ hold: 'background', close: true }), page] }, 'steps[0].request.close', 'Remove'],
    [
      { steps: [socket({ socketio: {} }), socket({ socketio: { namespace: '/b' }, hold: 'end', maxSilence: '1s' })] },
      'steps[1].request.maxSilence',
      'of its own',
    ],
    [{ request: { url: 'grpc://shop.test:1/a.B/C', expect: 'none' } }, 'request.expect', 'Add hold'],
  ])('is refused with what to write: %j', (task, path, hint) => {
    const parsed = parseTaskSpec({ load, ...task })
    expect(parsed.ok ? [] : parsed.problems).toMatchObject([{ path, hint: expect.stringContaining(hint) }])
  })
})
