import { expect, test } from 'vitest'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'
import { executed } from '../../support/prepared.ts'

/** Writes its own address into links and redirects, and accepts forms only from its own pages. */
async function startBoard(id: number, shared: string) {
  const seen: string[] = []
  let title = ''
  const url: string = await startSite(({ asked, form, headers }) => {
    seen.push(asked)
    if (asked === 'GET /list')
      return {
        html: `<a href="${url}/n/1">Old</a> <b>${title}</b> <a href="${url}/n/${id}">Open</a> <a href="${shared}/k7Qx${id}Zp9w">Share</a>`,
      }
    if (asked !== 'POST /n') return asked.includes(String(id)) ? { html: 'Note' } : undefined
    if (headers['origin'] !== url || form.get('back') !== `${url}/list`) return { status: 403 }
    ;[id, title] = [id + 1, form.get('title')!]
    return { to: `${url}/list` }
  })
  return { url, seen }
}

test('an environment sends a recorded task to another server, although the pages contain their address', async () => {
  const [{ url }, staging] = [
    await startBoard(500, 'http://board.test'),
    await startBoard(700, 'https://staging.board.example'),
  ]
  const visitor = new Visitor()
  const form = { title: visitor.type('title', 'Fresh milk'), back: `${url}/list` }
  await visitor.send('POST', `${url}/n`, { form, headers: { origin: url } })
  for (const path of ['/list', '/n/501', '/k7Qx501Zp9w']) await visitor.send('GET', `${url}${path}`)
  const { spec } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  await executeOnce(await executed(spec, { name: 'staging', target: staging.url }), [])
  expect(staging.seen).toEqual(['POST /n', 'GET /list', 'GET /n/701', 'GET /k7Qx701Zp9w'])
})

test('the port in an address that a request sends back is no dynamic value', async () => {
  const url: string = await startSite(({ asked }) =>
    asked === 'GET /' ? { to: `${url}/login?back=${encodeURIComponent(`${url}/issues`)}` } : { html: 'Log in' },
  )
  const visitor = new Visitor()
  for (const path of ['/', `/login?back=${encodeURIComponent(`${url}/issues`)}`]) await visitor.send('GET', url + path)
  const { spec } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  const moved = await executed(spec, { name: 'staging', target: 'https://staging.example' })
  expect(moved.steps[1].request.url).toBe('https://staging.example/login?back=https%3A%2F%2Fstaging.example%2Fissues')
})
