import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { nextTick, shallowRef } from 'vue'
import { matteringFolds, useFolds, type FoldName } from '../../../../src/renderer/src/run/details/folds.ts'
import { runView } from '../../synthetic-run.ts'

let stored: string | null
beforeEach(() => {
  stored = null
  vi.stubGlobal('localStorage', { getItem: () => stored, setItem: (_: string, text: string) => (stored = text) })
})
afterEach(() => void vi.unstubAllGlobals())

test('the next run opens what the user has opened, but not what a link or the last run has', () => {
  const folds = useFolds(() => ['errors'])
  for (const name of ['times', 'steps', 'steps'] as const) folds.toggle(name)
  folds.reveal('target')
  const names = ['errors', 'times', 'steps', 'target'] as const
  expect(names.filter(folds.isOpen)).toEqual(['errors', 'times', 'target'])
  expect(names.filter(useFolds(() => []).isOpen)).toEqual(['times'])
})

test('a section that has mattered stays open until the user closes it, and then stays closed', async () => {
  const mattering = shallowRef<FoldName[]>([])
  const folds = useFolds(() => mattering.value)
  const isOpenAfter = async (names: FoldName[]): Promise<boolean> => {
    mattering.value = names
    await nextTick()
    return folds.isOpen('generators')
  }
  expect([await isOpenAfter([]), await isOpenAfter(['generators']), await isOpenAfter([])]).toEqual([false, true, true])
  folds.toggle('generators')
  expect(await isOpenAfter(['generators'])).toBe(false)
})

test('ignores a damaged memory', () => {
  for (stored of ['{', '7', '["unknown"]']) expect(useFolds(() => []).isOpen('times')).toBe(false)
})

test('errors and load generators open only if they explain the result', () => {
  const live = runView(0)
  const ended = { ...live, run: { ...live.run, endedAt: 1 } }
  const calm = { serviceTime: false, lag: false, generator: false }
  expect(matteringFolds({ ...ended, errors: [] }, calm)).toEqual([])
  expect(matteringFolds(ended, { ...calm, generator: true })).toEqual(['errors', 'generators'])
})
