import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { useOpening, type Progress } from '../../../src/renderer/src/stores/opening.ts'
import { textOfFile } from '../../../src/shared/imports/file-text.ts'

const MANY = 'x'.repeat(300_000)

beforeEach(() => {
  setActivePinia(createPinia())
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
})
afterEach(() => void vi.useRealTimers())

/** Begins to open a file. Returns the progress that the work reports, and the function that ends it. */
function begin() {
  const [started, end] = [Promise.withResolvers<Progress>(), Promise.withResolvers<void>()]
  const done = useOpening().follow('shop.har', async (progress) => {
    started.resolve(progress)
    await end.promise
  })
  return { progress: started.promise, end, done }
}

test('shows the progress of a file only if it takes a while', async () => {
  const opening = useOpening()
  const { end, done } = begin()
  vi.advanceTimersByTime(250)
  expect(opening.shown).toEqual([])
  vi.advanceTimersByTime(100)
  expect(opening.shown).toMatchObject([{ name: 'shop.har', read: null }])
  end.resolve()
  await done
  expect(opening.shown).toEqual([])
})

test('counts the bytes that are read, also of a part of the file', async () => {
  const opening = useOpening()
  const { progress, end, done } = begin()
  vi.advanceTimersByTime(300)
  const { reading, converting } = await progress
  const file = new File([MANY], 'big.txt')
  expect(await textOfFile(reading(file), file.name)).toBe(MANY)
  expect(opening.shown).toMatchObject([{ name: 'big.txt', read: MANY.length, size: MANY.length }])
  await new Response(reading(file).slice(0, 1000).stream()).text()
  expect(opening.shown[0]?.read).toBe(1000)
  converting()
  expect(opening.shown).toMatchObject([{ name: 'shop.har', read: null }])
  end.resolve()
  await done
})

test('a cancellation ends the reading, and hides the errors that follow from it', async () => {
  const opening = useOpening()
  const { progress, end, done } = begin()
  vi.advanceTimersByTime(300)
  const { reading, signal } = await progress
  // Several parts, because a stream may read each at once.
  const reader = reading(new File(Array(8).fill(MANY), 'big.txt'))
    .stream()
    .getReader()
  expect((await reader.read()).done).toBe(false)
  opening.shown[0]?.cancel()
  expect([opening.shown, signal.aborted]).toEqual([[], true])
  await expect(
    (async () => {
      while (!(await reader.read()).done);
    })(),
  ).rejects.toThrow('abort')
  end.reject(new Error('The file cannot be read.'))
  await expect(done).resolves.toBeUndefined()
})

test('passes on an error without a cancellation', async () => {
  const { end, done } = begin()
  end.reject(new Error('The file cannot be read.'))
  await expect(done).rejects.toThrow('cannot be read')
})
