import { expect, test } from 'vitest'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

test.each([
  ['JSON with status 201', (path: string) => ({ status: 201, json: { path, type: 'text' } })],
  ['JSON with status 200', (name: string) => ({ json: { file: { name } } })],
  ['Location', (name: string) => ({ status: 201, json: {}, to: `/files/${name}` })],
])('follows a name that the server assigns in %s, although the replay got the same', async (_, created) => {
  let [next, deleted] = ['draft.txt', '']
  const site = await startSite(({ asked, path, text }) => {
    if (asked === 'POST /files') return created(next)
    deleted = `${path} ${text}`
    return { json: {} }
  })
  const visitor = new Visitor()
  await visitor.send('POST', `${site}/files`, { json: {} })
  await visitor.send('POST', `${site}/files/draft.txt`, { form: { old: 'draft.txt', type: 'text' } })
  const { spec } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  next = 'draft1.txt'
  await executeOnce(spec, [])
  expect(deleted).toBe('/files/draft1.txt old=draft1.txt&type=text')
  expect(spec.steps![1]!.name).toBe('POST /files/{name}')
})
