import { expect, test } from 'vitest'
import { seededRandom } from '../../../../src/main/engine/request/random-values.ts'
import { mayBeMade, namesNewObject } from '../../../../src/main/record/values/page-ids.ts'
import { answerOf } from '../../../../src/main/record/traffic/recorded-request.ts'
import type { Step } from '../../../../src/main/record/traffic/recorded-step.ts'
import { correlateRecording, readRecording, taskOf } from '../../../../src/main/record/recorded-task.ts'
import { RequestPlaces } from '../../../../src/main/record/traffic/request-places.ts'

type Row = [asked: string, extra?: { body?: object; status?: number; json?: object; sent?: Record<string, string> }]

const recordingOf = (rows: Row[]) =>
  readRecording({
    log: {
      entries: rows.map(([asked, { body, status = 200, json = {}, sent = {} } = {}], i) => ({
        startedDateTime: new Date(1e12 + i * 1000).toISOString(),
        _resourceType: 'fetch',
        request: {
          method: asked.split(' ')[0],
          url: `http://app.test${asked.split(' ')[1]}`,
          headers: Object.entries(sent).map(([name, value]) => ({ name, value })),
          postData: body && { mimeType: 'application/json', text: JSON.stringify(body) },
        },
        response: { status, content: { text: JSON.stringify(json) } },
      })),
    },
  })

/** The site accepts everything, so only the recording tells ids from constants. */
async function taskFrom(...rows: Row[]) {
  let sent = 0
  const recording = recordingOf(rows)
  const onStep = (i: number) => void (sent = i)
  return taskOf(await correlateRecording(recording, { onStep, play: async () => responseTo(rows[sent]!) }))
}

const responseTo = ([, { status = 200, json = {} } = {}]: Row) => answerOf(status, [], JSON.stringify(json))
const ID = 'qzkwpxmvhb'

test.each<[string, ...Row[]]>([
  ['a later path', ['POST /notes', { body: { id: ID } }], [`PATCH /notes/${ID}`]],
  ['a field of a later call', ['POST /notes', { body: { noteId: ID } }], [`GET /note?id=${ID}`]],
  ['a longer value', ['POST /notes', { body: { id: ID } }], [`GET /notes/${ID}.json`], [`GET /find?q=note:${ID}`]],
  [
    'a check that it is free',
    [`GET /notes/${ID}`, { status: 404 }],
    ['POST /notes', { body: { id: ID }, status: 201 }],
  ],
  ['the path of a PUT', [`PUT /notes/${ID}`, { body: { id: ID } }], [`GET /notes/${ID}`]],
  ['the header of a tab', ['GET /a', { sent: { 'tab-ref': ID } }], [`GET /push?pushRef=${ID}`]],
])('draws an id that the page has made: %s', async (_, ...rows) => {
  const { spec } = await taskFrom(...rows)
  expect(Object.values(spec.draw!)).toEqual(['{{string 10 a-z}}'])
  expect(JSON.stringify(spec.steps)).not.toContain(ID)
})

test.each<[string, ...Row[]]>([
  ['a kind', ['POST /items', { body: { type: 'x509cert' }, status: 201 }], ['GET /items/x509cert']],
  ['a language', ['POST /me', { body: { id: 'zh-Hant-TW' } }], ['GET /texts/zh-Hant-TW']],
  ['a setting', ['POST /settings', { body: { key: 'darkMode' }, status: 201 }], ['DELETE /settings/darkMode']],
  ['a setting in a path', ['PUT /settings/sidebar-width', { status: 201 }], ['GET /settings/sidebar-width']],
  ['a client', ['POST /clients', { body: { clientId: ID } }], [`GET /clients/${ID}`]],
  ['another object', ['POST /cart', { body: { productId: ID } }], [`DELETE /cart/${ID}`]],
  ['an old object', [`GET /notes/${ID}`], ['POST /pins', { body: { id: ID } }], [`DELETE /pins/${ID}`]],
  ['an offered id', ['GET /all', { json: [ID] }], ['POST /pins', { body: { id: ID } }], [`DELETE /pins/${ID}`]],
  ['keys and versions', ['GET /a', { sent: { 'x-api-key': ID, 'x-client-id': ID, 'x-build': 'a3f9c1e' } }]],
])('does not draw %s', async (_, ...rows) => {
  expect((await taskFrom(...rows)).spec.draw).toBeUndefined()
})

test('lists the ids in headers that it does not draw, but no secrets and no words', async () => {
  const sent = { 'x-workspace': ID, 'x-api-key': 'k3x9qa0z1b', 'x-theme': 'dark-blue', 'x-version': 'a3f9c1e' }
  const { review } = await taskFrom(['GET /a', { sent: { ...sent, 'X-Requested-With': 'XMLHttpRequest' } }])
  expect(review).toMatchObject([{ name: 'x-workspace', origin: 'fixed', canBelongToUser: true }])
})

const SEED = 81
const COUNT = Number(process.env['IDS'] ?? 2000)
const SMALL = 'abcdefghijklmnopqrstuvwxyz0123456789'
const ALL = `${SMALL}ABCDEFGHIJKLMNOPQRSTUVWXYZ`

test.each([
  [16, ALL, 0.001],
  [21, `${ALL}_-`, 0.001],
  [15, SMALL, 0.001],
  [10, SMALL, 0.01],
])(`knows random ids of %i characters of %s (seed ${SEED})`, (length, letters, tolerated) => {
  const { requests } = recordingOf([
    ['POST /notes', { body: { id: ID } }],
    [`GET /notes/${ID}`],
    [`DELETE /notes/${ID}`],
  ])
  const steps = requests.map((request) => ({ request, places: new RequestPlaces(request) }) as Step)
  const places = steps.map((step) => step.places.places.find(({ value }) => value === ID)!)
  const missed = { deleted: 0, kept: 0, unlisted: 0 }
  for (let n = 0; n < COUNT; n++) {
    const id = Array.from(
      { length },
      (_, i) => letters[Math.floor(seededRandom(SEED, n * length + i) * letters.length)],
    )
    for (const place of places) place.value = id.join('')
    if (!namesNewObject(places[0]!, steps[0]!, steps)) missed.deleted++
    if (namesNewObject(places[0]!, steps[0]!, steps.slice(0, 2))) continue
    missed.kept++
    if (!mayBeMade(places[0]!, steps[0]!, steps)) missed.unlisted++
  }
  if ('IDS' in process.env) console.log(`${length} of ${letters.length} characters, missed of ${COUNT}:`, missed)
  expect([missed.deleted, missed.unlisted]).toEqual([0, 0])
  expect(missed.kept / COUNT).toBeLessThanOrEqual(tolerated)
})
