import { expect, test } from 'vitest'
import { correlate } from '../../../src/main/record/values/correlate.ts'
import { answerOf, recordedEntries, recordedRequests } from '../../../src/main/record/traffic/recorded-request.ts'

const SEED = 20_261
const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'

/** Random letters: tokens without digits look the most like words. */
function randomTokens(seed: number, count: number) {
  let state = seed
  const next = () => (state = (state * 48_271) % 2_147_483_647)
  return Array.from({ length: count }, () =>
    Array.from({ length: 12 }, () => LETTERS[next() % LETTERS.length]).join(''),
  )
}

const pageOf = (tokens: string[]) =>
  `<p>first-words</p><script>${tokens.map((token, i) => `key${LETTERS[i]}="${token}"`).join(';')}`

test(`finds all random tokens, and no fixed words (seed ${SEED})`, async () => {
  const [recorded, live] = [randomTokens(SEED, LETTERS.length), randomTokens(SEED + 1, LETTERS.length)]
  const entry = (method: string, path: string, request: object, text: string) => ({
    startedDateTime: new Date(Date.now() - 60_000).toISOString(),
    _resourceType: method === 'GET' ? 'document' : 'xhr',
    request: { method, url: `http://app.test${path}`, headers: [], ...request },
    response: { status: 200, headers: [], content: { mimeType: 'text/html', text } },
  })
  const body = { ...recorded, word: 'first-words' }
  const requests = recordedRequests(
    recordedEntries({
      log: {
        entries: [
          entry('GET', '/', {}, pageOf(recorded)),
          entry('POST', '/save', { postData: { mimeType: 'application/json', text: JSON.stringify(body) } }, 'saved'),
        ],
      },
    }),
  )
  const sent: string[] = []
  const { steps } = await correlate(requests, { user: null, password: null, texts: [] }, null, async (request) => {
    sent.push(request.body ?? '')
    return answerOf(200, [], request.method === 'GET' ? pageOf(live) : 'saved')
  })
  expect(Object.values(JSON.parse(sent[1]!))).toEqual([...live, 'first-words'])
  const origins = steps[1]!.values.flatMap(({ place, origin }) => (place.where === 'json' ? [origin] : []))
  expect(origins).toEqual([...live.map(() => 'extracted'), 'fixed'])
})
