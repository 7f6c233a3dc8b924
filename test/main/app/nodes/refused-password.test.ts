import { createServer } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { awaitRedisBackend } from '../../../../src/main/backend/redis/backend.ts'
import { english } from '../../../../src/shared/messages/message.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { replaceSleep } from '../../../support/replaced-sleep.ts'

test.each([
  ['wrong', ':mistyped@', 'WRONGPASS invalid username-password pair', 'refuses this user or password'],
  ['missing', '', 'NOAUTH Authentication required.', 'needs a password'],
])(
  'a node whose password is %s connects once for each attempt, and pauses ever longer',
  async (_, login, reply, why) => {
    let connections = 0
    const redis = createServer((socket) => {
      connections++
      socket.on('error', () => undefined)
      socket.on('data', (commands) =>
        socket.write(`-${reply}\r\n`.repeat(String(commands).match(/^\*/gm)?.length ?? 0)),
      )
    })
    const address = `redis://${login}127.0.0.1:${await portOf(closing(redis))}`
    // No time limit expires, and the pauses are the shortest possible.
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
    const random = vi.spyOn(Math, 'random').mockReturnValue(0)
    onTestFinished(() => {
      vi.useRealTimers()
      random.mockRestore()
    })
    const patience = new AbortController()
    const pauses: [connections: number, ms: number][] = []
    replaceSleep(async (ms, signal) => {
      if (signal !== patience.signal) return new Promise(() => {})
      if (pauses.push([connections, ms]) === 4) throw new Error('stopped')
    })
    const notices: string[] = []

    await expect(
      awaitRedisBackend(
        { address, namespace: 'default', secret: '' },
        { onNotice: () => undefined },
        { until: patience.signal, notify: (text) => notices.push(english(text)) },
      ),
    ).rejects.toThrow('stopped')
    expect(pauses).toEqual([
      [1, 250],
      [2, 500],
      [3, 1000],
      [4, 2000],
    ])
    expect(notices).toEqual([expect.stringContaining(why)])
  },
)
