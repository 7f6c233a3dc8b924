import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { compare, report } from '../../../src/main/kit.ts'
import { execute, search } from '../../../src/main/kit/run.ts'
import { runOfSteps, stepsOf } from '../../shared/compare/simulated-steps.ts'
import { serve } from '../../support/answering-server.ts'
import { entries as scripts } from '../../support/entries.ts'
import { temporaryFolder } from '../../support/folder.ts'

const entries = { ...scripts, renderer: new URL('../../../src/renderer/', import.meta.url) }
const never = new AbortController().signal
const taking = (medianMs: number) => runOfSteps(stepsOf(1, { medianMs, perSecond: 100 }), medianMs)

test('runs are compared and reported, as objects and as files', async () => {
  const [before, after] = [taking(20), taking(40)]
  expect(await compare([before, after])).toMatchObject({ schema: 'stampede.comparison/1', verdict: 'worse' })
  expect(await compare([before, after], { tolerances: ['50ms'] })).toMatchObject({ verdict: 'tolerated' })
  expect(await report(after, { format: 'md', baseline: before })).toContain('Since the baseline')
  expect(await report([before, after], { format: 'md' })).toContain('responses got slower')
  expect(await report(after)).toMatch(/^<!doctype html>/i)
  expect(await compare([before, after], { tolerances: '50ms' as never })).toMatchObject({ verdict: 'tolerated' })
  await expect(report(after, { format: 'junit', baseline: before })).rejects.toThrow('shows no baseline')
  await expect(compare([before])).rejects.toMatchObject({ code: 'bad-input' })
  await expect(compare([before, {} as never])).rejects.toThrow('This is not the result of a run.')
  await expect(compare([before, 'missing.json'])).rejects.toMatchObject({ code: 'not-found' })
})

test('a run with more errors than its baseline is repeated twice, and fails', async () => {
  let status = 200
  const server = await serve(() => [status, ''])
  const task = { url: server.url, rate: 20, duration: '3s', tags: { release: '1.4.2' } }
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const baseline = join(folder.path, 'baseline.json')
  writeFileSync(
    baseline,
    await report(await execute(task, { allowSaturated: true }, never, entries), { format: 'json' }),
  )
  status = 500
  const result = await execute(task, { allowSaturated: true, baseline }, never, entries)
  expect(result).toMatchObject({ ending: { outcome: 'worse', cause: 'worse-than-baseline' } })
  expect(server.seen).toHaveLength(4 * 60)
  expect(await report(result, { format: 'md', baseline })).toContain('Since the baseline, release 1.4.2')

  const mistyped = execute(task, { baseline, tolerances: ['login: 10%'] }, never, entries)
  await expect(mistyped).rejects.toThrow('no step, transaction or scenario named "login"')
  await expect(execute({ ...task, rate: 40 }, { baseline }, never, entries)).rejects.toMatchObject({
    code: 'bad-input',
  })
  expect(server.seen).toHaveLength(4 * 60)
})

test('a sweep is followed, reported and compared, and its signal cancels it', async () => {
  const server = await serve()
  const task = { url: server.url, rate: 10, thresholds: ['p95<20s in every 1m'] }
  const found = await search(task, { levels: [10], hold: '1s', allowSaturated: true }, never, entries)
  expect(found.holds.map(({ rate }) => rate)).toContain(10)
  expect(await report(found, { format: 'md' })).toContain('10')
  expect(await compare([found, found])).toHaveProperty('verdict')

  const cancel = new AbortController()
  const options = { signal: cancel.signal, onProgress: () => cancel.abort(new Error('enough')) }
  await expect(search(task, options, never, entries)).rejects.toThrow('enough')
})
