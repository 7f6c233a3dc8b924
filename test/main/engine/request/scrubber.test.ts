import { describe, expect, test } from 'vitest'
import { scrubberOf } from '../../../../src/main/engine/request/scrubber.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'
import { specOf } from '../../../contract/fixtures.ts'

const SECRET = `Pa&<"ss'/ w+ö\\rd%1>`
const scrub = (text: string, isCut?: boolean, spec: Partial<TaskSpec> = { env: { KEY: SECRET } }): string =>
  scrubberOf(specOf(spec))(text, isCut)

const html = (text: string): string =>
  text.replace(/[&<>"']/g, (one) => ({ '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;' })[one]!)
const json = (text: string): string => JSON.stringify(text).slice(1, -1)
const base64 = (text: string): string => Buffer.from(text).toString('base64')
const SPELLINGS: Record<string, (text: string) => string> = {
  'plain text': (text) => text,
  HTML: html,
  'HTML with hexadecimal references': (text) =>
    text.replace(/[&<>"'/]/g, (one) => `&#x${one.charCodeAt(0).toString(16).toUpperCase()};`),
  'XML with decimal references': (text) => text.replace(/[&<>"'ö]/g, (one) => `&#${one.charCodeAt(0)};`),
  JSON: json,
  'JSON from Go or PHP': (text) =>
    json(text)
      .replace(/[&<>]/g, (one) => `\\u00${one.charCodeAt(0).toString(16)}`)
      .replaceAll('/', '\\/')
      .replaceAll('ö', '\\u00F6'),
  'JSON in HTML': (text) => html(json(text)),
  'HTML in JSON': (text) => json(html(text)),
  URL: encodeURIComponent,
  'URL with lower-case escapes': (text) => encodeURIComponent(text).replace(/%../g, (one) => one.toLowerCase()),
  'form data': (text) => new URLSearchParams({ x: text }).toString().slice(2),
  'Latin-1 header bytes': (text) => Buffer.from(text).toString('latin1'),
}

describe('masking secrets in responses', () => {
  test.each(Object.entries(SPELLINGS))('masks a secret written as %s, also when the text is cut', (_, written) => {
    const sent = written(SECRET)
    expect(scrub(`you sent [${sent}]!`)).toBe('you sent [•••]!')
    expect(scrub(`${sent}, and ${sent}`)).toBe('•••, and •••')
    for (let length = sent.length; length > written(SECRET.slice(0, 4)).length; length--)
      expect(scrub(`you sent [${sent.slice(0, length)}`, true)).toBe('you sent [•••')
  })

  test('masks a secret in Base64, with any text before and after it', () => {
    const secret = 'correct horse battery staple'
    for (const before of ['', 'a', 'ad', 'ada:']) {
      const masked = scrub(`authorization: Basic ${base64(`${before}${secret}!`)}`, false, { env: { KEY: secret } })
      expect(masked).toContain('•••')
      const left = masked.replace(/^.*Basic |•••/g, '')
      expect(left.length).toBeLessThanOrEqual(base64(before).length + 6)
    }
    expect(
      scrub(`authorization: Basic ${base64('ada:geheim99')}`, false, {
        auth: { type: 'basic', username: 'ada', password: 'geheim99' },
      }),
    ).toBe('authorization: Basic •••')
  })

  test('masks values of password, token and key fields in the request', () => {
    const request = {
      method: 'POST',
      url: 'http://a.test/?api_key=key-12345678&page=overview',
      headers: {
        Authorization: 'Bearer token-12345678',
        cookie: 'theme=darkness; session=abcdefgh12',
        accept: 'application/json',
      },
      form: { password: 'word-12345678', city: 'Friedrichshafen' },
    }
    const masked = scrub(
      'token-12345678 abcdefgh12 key-12345678 word-12345678 application/json overview Friedrichshafen',
      false,
      { request },
    )
    expect(masked).toBe('••• ••• ••• ••• application/json overview Friedrichshafen')
  })

  test.each([
    { body: '{"city":"Friedrichshafen","password":"open sesame!"}' },
    { body: 'city=Friedrichshafen&user%5Bpassword%5D=open+sesame%21' },
    { body: '<a><city>Friedrichshafen</city><s:Password Type="text">open sesame!</s:Password></a>' },
    { multipart: [{ name: 'password', value: 'open sesame!' }] },
    { send: '{"token":"open sesame!"}' },
  ])('masks a password in the request %j', (content) => {
    const request = { method: 'POST', url: 'http://a.test/', headers: {}, ...content }
    expect(scrubberOf({ request, transport: {} })('open sesame! Friedrichshafen')).toBe('••• Friedrichshafen')
  })

  test('masks nothing else', () => {
    expect(scrub('Pa is no secret, nor is Pass; Pa&<"ss is half of one', false)).toBe(
      'Pa is no secret, nor is Pass; Pa&<"ss is half of one',
    )
    expect(scrub('anything', true, {})).toBe('anything')
  })
})

test('an access token that is renewed after the first use is masked', () => {
  const tokens = ['first-token']
  const clean = scrubberOf(specOf({}), () => tokens)
  expect(clean('first-token')).toBe('•••')
  tokens.unshift('second-token')
  expect(clean('first-token second-token')).toBe('••• •••')
})

test('the name of a variable of Postman is no secret', () => {
  expect(scrub('{{token}} is empty', false, { auth: { type: 'bearer', token: '{{pm token}}' } })).toBe(
    '{{token}} is empty',
  )
})
