import { expect, onTestFinished, test, vi } from 'vitest'
import { capacityText, SearchProgress } from '../../../../src/main/cli/output/search-text.ts'
import { searchOfUsers } from '../../../renderer/capacity-scenes.ts'

test.each([
  [false, 1],
  [true, 3],
])('with a terminal (%s), the progress of a level is written %i times, and each result once', (isTTY, times) => {
  vi.stubEnv('TERM', 'xterm')
  onTestFinished(() => void vi.unstubAllEnvs())
  let text = ''
  const out = { isTTY, write: (part: string) => (text += part) } as unknown as NodeJS.WriteStream
  const estimate = { key: 'capacity.length', params: { time: '6m' } }
  const progress = new SearchProgress(out, 'en', false)
  for (const phase of ['settling', 'settling', 'measuring'] as const)
    progress.show({
      ...searchOfUsers(),
      progress: { phase, levelLeftMs: 41_000, leftMs: 290_000, isMinimum: true, estimate },
    })
  progress.close()
  expect(text.match(/whole search takes about 6m/g)).toHaveLength(1)
  expect(text.match(/About 40s left for this level/g)).toHaveLength(times)
  expect(text.match(/✓ 140 users +Successful "Save" 4,200\/h +writing: Save: p95 880 ms/g)).toHaveLength(1)
})

test('the notes of a search follow its answer', () => {
  expect(capacityText(searchOfUsers(), 'en', false)).toMatch(/^The thresholds hold .*\n ▲ All scenarios .*\n$/)
})
