import { expect, test } from 'vitest'
import { createReads } from '../../../src/renderer/src/stores/reads.ts'

function screen() {
  const reads = createReads()
  const shown: unknown[] = []
  const show = (value: unknown): void => void shown.push(value)
  /** Starts a read. The result answers it, and resolves with whether the answer was shown. */
  function ask(): (answer: string | Error) => Promise<boolean> {
    const { promise, resolve, reject } = Promise.withResolvers<string>()
    const ended = reads.read(promise, show, show)
    return (answer) => {
      if (answer instanceof Error) reject(answer)
      else resolve(answer)
      return ended
    }
  }
  return { ...reads, shown, show, ask }
}
const failure = new Error('no connection')

test('answers that arrive in order are all shown, so that frequent reloads do not keep a screen empty', async () => {
  const { ask, shown } = screen()
  const [first, second] = [ask(), ask()]
  expect([await first('old'), await second('new'), shown]).toEqual([true, true, ['old', 'new']])
})

test.each(['old', failure])('"%s" is ignored after the answer to a newer read', async (late) => {
  const { ask, shown } = screen()
  const [first, second] = [ask(), ask()]
  expect([await second('new'), await first(late), shown]).toEqual([true, false, ['new']])
})

test.each(['old', failure])('"%s" is ignored once it is outdated, but later reads count', async (late) => {
  const { ask, outdate, shown } = screen()
  const first = ask()
  outdate()
  const second = ask()
  expect([await first(late), await second('new'), shown]).toEqual([false, true, ['new']])
})

test('a read that fails is reported, and does not make an older answer late', async () => {
  const { ask, shown } = screen()
  const [first, second] = [ask(), ask()]
  expect([await second(failure), await first('old'), shown]).toEqual([false, true, [failure, 'old']])
})

test('without a handler, even a late error is thrown', async () => {
  const { read, outdate, show } = screen()
  const ended = read(Promise.reject(failure), show)
  outdate()
  await expect(ended).rejects.toBe(failure)
})

test('patches are repeated in order, but only after the answers that were pending', async () => {
  const { ask, patch, show, shown } = screen()
  const first = ask()
  for (const part of ['a', 'b']) patch(() => show(part))
  const second = ask()
  await first('old')
  await second('new')
  expect(shown).toEqual(['a', 'b', 'old', 'a', 'b', 'new'])
})
