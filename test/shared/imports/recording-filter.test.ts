import * as fc from 'fast-check'
import { describe, expect, it, test } from 'vitest'
import { hasResponses, RecordingFilter } from '../../../src/shared/imports/recording-filter.ts'
import { textOfFile } from '../../../src/shared/imports/file-text.ts'

const answer = '<p class="a\\b">\\"{[</p>'
const entry = {
  _initiator: { stack: [{ url: 'x' }] },
  startedDateTime: '2026-01-01T00:00:00Z',
  time: 5,
  timings: { wait: 5 },
  request: {
    method: 'POST',
    url: 'http://a.test/',
    headers: [{ name: 'x', value: '"}' }],
    queryString: [{ name: 'a', value: 'b' }],
    postData: { mimeType: 'text/plain', text: answer },
  },
  response: {
    status: 200,
    content: { size: 9, mimeType: 'text/html', text: answer },
    headers: [
      { name: 'Server', value: '"' },
      { name: 'Set-Cookie', value: 'a=1' },
    ],
    redirectURL: '',
  },
}
const wanted = {
  _initiator: 0,
  startedDateTime: entry.startedDateTime,
  time: 5,
  timings: 0,
  request: { ...entry.request, queryString: 0 },
  response: {
    status: 200,
    content: { size: 9, mimeType: 'text/html', text: 0 },
    headers: [0, { name: 'Set-Cookie', value: 'a=1' }],
    redirectURL: 0,
  },
}

function filtered(text: string, cuts: readonly number[]): string {
  const filter = new RecordingFilter()
  const places = [0, ...cuts.map((cut) => cut % (text.length + 1)).sort((a, b) => a - b), text.length]
  return places
    .slice(1)
    .map((place, index) => filter.push(text.slice(places[index], place)))
    .join('')
}

test('knows whether a recording contains responses, before and after they are removed', () => {
  const content = { size: 9, mimeType: 'text/html' }
  const without = { ...entry, response: { ...entry.response, content } }
  for (const [one, expected] of [
    [entry, true],
    [without, false],
  ] as const) {
    const text = JSON.stringify({ log: { entries: [one] } }, null, 2)
    expect(hasResponses(text)).toBe(expected)
    expect(hasResponses(new RecordingFilter().push(text))).toBe(expected)
  }
})

describe('RecordingFilter', () => {
  it.each([undefined, 2])(
    'keeps only the data that an import needs, wherever the text is split (indentation: %s)',
    async (indent) => {
      const text = JSON.stringify(
        { log: { version: '1.2', pages: [{ title: 'text' }], entries: [entry, entry] } },
        null,
        indent,
      )
      const whole = { log: { version: '1.2', pages: [{ title: 'text' }], entries: [wanted, wanted] } }
      expect(JSON.parse(filtered(text, []))).toEqual(whole)
      await fc.assert(
        fc.property(fc.array(fc.nat(), { maxLength: 12 }), (cuts) => {
          // A header that is split between two chunks is not removed.
          const result = JSON.parse(filtered(text, cuts), (_, value) =>
            (value as { name?: string } | null)?.name === 'Server' ? 0 : (value as unknown),
          ) as unknown
          expect(result).toEqual(whole)
        }),
      )
    },
  )

  it('allows responses that are larger than the size limit of a file', async () => {
    const answers = Array.from({ length: 40 }, () => 'y'.repeat(2 ** 20))
    const file = new Blob([
      '{"log":{"entries":[{"request":{"url":"http://a.test/"},"response":{"content":{"text":"',
      ...answers,
      '"}}}]}}',
    ])
    expect(await textOfFile(file, 'a.har')).toBe(
      '{"log":{"entries":[{"request":{"url":"http://a.test/"},"response":{"content":{"text":0}}}]}}',
    )
  })
})

it('other JSON stays unchanged', async () => {
  await fc.assert(
    fc.property(fc.json(), fc.array(fc.nat(), { maxLength: 5 }), (text, cuts) => {
      expect(filtered(text, cuts)).toBe(text)
    }),
  )
})

test('keeps the start of responses that can contain values, and no static files', async () => {
  const html = '<p title="\\">text\u0007 & more</p>'.repeat(100_000)
  const entries = [
    { ...entry, response: { status: 200, content: { mimeType: 'text/html; charset=utf-8', text: html } } },
    { ...entry, response: { status: 200, content: { mimeType: 'image/png', text: 'aGVsbG8=', encoding: 'base64' } } },
    { ...entry, response: { status: 200, content: { text: answer } } },
  ]
  const file = new Blob([JSON.stringify({ log: { entries } })])
  const kept = JSON.parse(await textOfFile(file, 'a.har', undefined, { responses: true })) as {
    log: { entries: typeof entries }
  }
  const [long, image, unknown] = kept.log.entries.map(({ response }) => response.content.text)
  expect(html.startsWith(long!)).toBe(true)
  expect(long!.length).toBeGreaterThan(1_500_000)
  expect(long!.length).toBeLessThan(2_200_000)
  expect([image, unknown]).toEqual([0, answer])
})

test('keeps less of each response when there are very many long ones, and marks those that it cuts', async () => {
  const entryOf = (text: string) => ({ response: { status: 200, content: { mimeType: 'text/html', text } } })
  const entries = [...Array.from({ length: 80 }, () => entryOf('x'.repeat(2 ** 20))), entryOf('{"token":"last"}')]
  const file = new Blob([JSON.stringify({ log: { entries } })])
  const text = await textOfFile(file, 'a.har', undefined, { responses: true })
  const contents = JSON.parse(text).log.entries.map(({ response }: (typeof entries)[0]) => response.content)
  expect(text.length).toBeLessThan(25 * 2 ** 20)
  expect(contents[0]).toEqual(entries[0]!.response.content)
  expect(contents.at(-2)).toMatchObject({ text: expect.stringMatching(/^x{8000,9000}$/), _isShortened: true })
  expect(contents.at(-1)).toEqual(entries.at(-1)!.response.content)
})

test('keeps a script that is the response to a form, but not one that is a file', async () => {
  const entries = ['POST', 'GET'].map((method) => ({
    request: { method },
    response: { content: { mimeType: 'text/javascript', text: "token.val('a1')" } },
  }))
  const file = new Blob([JSON.stringify({ log: { entries } })])
  const { log } = JSON.parse(await textOfFile(file, 'a.har', undefined, { responses: true }))
  expect(log.entries.map(({ response }: (typeof entries)[0]) => response.content.text)).toEqual(["token.val('a1')", 0])
})
