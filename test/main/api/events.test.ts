import { describe, expect, test } from 'vitest'
import { EventHub, NoticeSender } from '../../../src/main/api/events.ts'
import { Outage } from '../../../src/main/backend/redis/backend.ts'
import { AppError } from '../../../src/shared/errors.ts'
import { msg } from '../../../src/shared/messages/en/common.ts'
import type { Notice } from '../../../src/shared/contract/contract.ts'

const text = (words: string) => msg('notice.text', { text: words })

function watchedBoard() {
  const hub = new EventHub()
  const notices: Notice[] = []
  hub.on('notice', (notice) => notices.push(notice))
  return { board: new NoticeSender(hub), notices }
}

describe('notices', () => {
  test('are not repeated', () => {
    const { board, notices } = watchedBoard()
    for (const words of ['disk full', 'store damaged', 'disk full']) board.notify('bad', text(words))
    for (const words of ['cut off', 'cut off']) board.notify('bad', text(words), { id: 'contact' })
    expect(notices.map(({ id }) => id)).toEqual(['notice-1', 'notice-2', 'contact'])
  })

  test('report a problem again when it returns', () => {
    const { board, notices } = watchedBoard()
    for (let round = 0; round < 2; round++) {
      board.notify('bad', text('cut off'), { id: 'contact' })
      board.notify('info', text('reconnected'), { id: 'contact' })
    }
    expect(notices.map(({ level }) => level)).toEqual(['bad', 'info', 'bad', 'info'])
  })

  test('reach a later listener only while their trouble lasts', () => {
    const hub = new EventHub()
    const board = new NoticeSender(hub)
    board.notify('bad', text('disk full'), { id: 'disk' })
    board.notify('bad', text('cut off'), { id: 'contact' })
    board.notify('info', text('reconnected'), { id: 'contact' })
    const ids: string[] = []
    hub.on('notice', ({ id }) => ids.push(id))
    expect(ids).toEqual(['disk'])
  })

  test('report each outage of Redis, and replace its warning when it is over', () => {
    const { board, notices } = watchedBoard()
    const outage = new Outage('Redis', (words, level = 'warn', id) => board.notify(level, words, id ? { id } : {}))
    for (let round = 0; round < 2; round++) {
      outage.failed(new AppError('store-unavailable', 'Redis does not respond.'))
      outage.over()
    }
    expect(notices.map(({ level }) => level)).toEqual(['warn', 'info', 'warn', 'info'])
    expect(new Set(notices.map(({ id }) => id)).size).toBe(1)
  })
})
