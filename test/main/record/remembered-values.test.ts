import { expect, test } from 'vitest'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

const [FIRST, SECOND, THIRD] = [1, 2, 3].map((n) => `/tickets/71a826ca-4c1d-4b1e-9a55-0c8e5f1d2b3${n}`)

test.each([
  [THIRD, THIRD],
  ['/tickets/new', FIRST],
  [null, FIRST],
])('an account whose last page is %s opens %s', async (ofAccount, expected) => {
  let last: unknown = FIRST
  const requests: string[] = []
  const site = await startSite(({ asked, text }) => {
    requests.push(asked)
    if (asked === 'POST /track') last = JSON.parse(text).last_page
    return { json: asked === 'GET /me' ? { last_page: last } : { items: asked === 'GET /all' ? [SECOND] : [] } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/me`)
  await visitor.send('GET', `${site}/api${FIRST}`)
  await visitor.send('POST', `${site}/track`, { json: { last_page: FIRST } })
  await visitor.send('GET', `${site}/all`)
  await visitor.send('POST', `${site}/track`, { json: { last_page: SECOND } })
  const { spec } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  last = ofAccount
  requests.length = 0
  await executeOnce(spec, [])
  expect(requests.toSorted()).toEqual(['GET /all', `GET /api${expected}`, 'GET /me', 'POST /track', 'POST /track'])
})
