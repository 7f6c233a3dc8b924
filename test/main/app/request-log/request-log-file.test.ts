import type { FileHandle } from 'node:fs/promises'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { MAX_WAITING_BYTES, RequestLogFile } from '../../../../src/main/app/request-log/request-log-file.ts'

function fileOn(disk: Promise<void>, maxBytes: number): { file: RequestLogFile; texts: string[]; warnings: string[] } {
  const texts: string[] = []
  const warnings: string[] = []
  const handle = {
    stat: async () => ({ isFile: () => false }),
    writeFile: (bytes: Buffer) => disk.then(() => texts.push(String(bytes))),
    close: async () => {},
  } as unknown as FileHandle
  const onOmission = (reason: string): void => void warnings.push(reason)
  return {
    file: new RequestLogFile(handle, { header: () => 'h\n', maxBytes, compresses: false, onOmission }),
    texts,
    warnings,
  }
}

test('while the disk hangs, a fixed amount waits and the rest is counted; then writing goes on', async () => {
  const disk = Promise.withResolvers<void>()
  const { file, texts, warnings } = fileOn(disk.promise, Infinity)
  for (let i = 0; i < 20; i++) file.write(`${'x'.repeat(MAX_WAITING_BYTES / 16 - 1)}\n`)
  disk.resolve()
  await setImmediate()
  file.write('later\n')
  expect(await file.close()).toEqual({ written: 17, leftOut: { 'slow-disk': 4 }, error: null })
  expect([texts.at(-1), warnings]).toEqual(['later\n', ['slow-disk']])
})

test('the size limit counts bytes, and ends the file after a whole line', async () => {
  const { file, texts } = fileOn(Promise.resolve(), 12)
  file.write('失败\n失败\n')
  file.write('a\n')
  expect(await file.close()).toMatchObject({ written: 1, leftOut: { limit: 2 } })
  expect(texts.join('')).toBe('h\n失败\n')
})
