import { expect, it, onTestFinished } from 'vitest'
import { createRecordedLane } from '../../../../src/main/engine/iteration/recorders/iteration-recorder.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { startChatApp } from '../../../support/chat-app.ts'
import { closing } from '../../../support/closing.ts'
import { until } from '../../../support/until.ts'

/** One user whose iterations the test starts. The first of its WebSocket steps has `once: user`. */
async function userWith(...requests: { path?: string; thinkTime?: string; [field: string]: unknown }[]) {
  const app = closing(await startChatApp())
  const messages: string[] = []
  app.answer = (socket, text) => (messages.push(text), socket.send(text))
  const spec = requireTaskSpec({
    load: { connections: 1, duration: '1m' },
    steps: requests.map(({ path = '/', thinkTime, ...request }, i) => ({
      request: { url: app.wsUrl + path, ...request },
      thinkTime,
      ...(i === 0 && { once: 'user' }),
    })),
  })
  const load = compileLoad(spec.load)
  const { lane, users, recorder } = await createRecordedLane(
    { ...spec, steps: spec.steps! },
    {
      load,
      userPlan: { load, share: [{ from: 0, to: 1 }] },
      seed: 1,
      stepLanes: requests.map(() => 'websocket'),
      options: { maxConnections: 1, maxInFlight: 1, timeoutMs: 60_000, keepAlive: true, connectsPerTurn: 1 },
      data: new Map(),
      tokens: () => [''],
      log: () => {},
    },
  )
  onTestFinished(() => lane.close())
  return {
    lane,
    recorder,
    messages,
    iterate: async (isFarEnough = () => lane.inFlight === 0) => {
      lane.send(performance.now())
      await until('the iteration is far enough', async () => isFarEnough())
    },
    // A user leaves if it gets no iteration between two ticks.
    leave: () => [1000, 2000].forEach((now) => users.tick(now)),
  }
}

it('a user that a ramp brings back joins again, once', async () => {
  const { messages, iterate, leave } = await userWith({ send: 'join' }, { send: 'say' })
  await iterate()
  leave()
  await iterate()
  await iterate()
  expect(messages).toEqual(['join', 'say', 'join', 'say', 'say'])
})

it('a user that held no WebSocket when it left stays logged in', async () => {
  const { messages, iterate, leave } = await userWith({ send: 'login', close: true }, { send: 'say', path: '/news' })
  await iterate()
  leave()
  await iterate()
  expect(messages).toEqual(['login', 'say', 'say'])
})

it('a user joins again after an iteration has closed its WebSocket', async () => {
  const { messages, iterate } = await userWith({ send: 'join' }, { send: 'bye', close: true })
  await iterate()
  await iterate()
  expect(messages).toEqual(['join', 'bye', 'join', 'bye'])
})

it('a thread whose users all pause is not idle beyond the next heartbeat', async () => {
  const { lane, iterate } = await userWith({ heartbeat: { every: '1m' }, thinkTime: '2m' }, { send: 'say' })
  await iterate(() => lane.idleUntil !== undefined)
  expect(lane.idleUntil).toBeLessThan(performance.now() + 60_000)
})

it('a WebSocket whose reply times out is lost, and the wait counts as a gap', async () => {
  const { lane, recorder, messages, iterate } = await userWith({ send: 'join' }, { send: 'say', expect: 'contains no' })
  await iterate(() => messages.length === 2 && recorder.tallyFor(Infinity).pieces!.chunks === 2)
  lane.tick(performance.now() + 60_000)
  const { held, gap } = recorder.tallyFor(Infinity).pieces!.result(1)
  expect(held).toMatchObject({ lost: 1 })
  expect(gap.max).toBeGreaterThan(59_000)
})

it('a wait for the first message that times out counts with its length, although the WebSocket stays open', async () => {
  const { lane, recorder, iterate } = await userWith({}, { expect: 'any' })
  await iterate(() => recorder.tallyFor(Infinity).requests === 2)
  lane.tick(performance.now() + 60_000)
  lane.holds!.countPending()
  const { held, firstChunk } = recorder.tallyFor(Infinity).pieces!.result(1)
  expect(held).toMatchObject({ lost: 0 })
  expect(firstChunk.max).toBeGreaterThan(59_000)
})

it('a user joins again after a cancelled step', async () => {
  const { lane, messages, iterate } = await userWith({ send: 'join' }, { send: 'say', expect: 'contains never' })
  await iterate(() => messages.length === 2)
  lane.cancel(performance.now())
  await iterate(() => messages.length > 2)
  expect(messages[2]).toBe('join')
})
