import { describe, expect, it } from 'vitest'
import {
  maskBody,
  maskHead,
  maskHeader,
  maskResponseBody,
  maskUrl,
  secretsInBody,
} from '../../../src/shared/task/masking.ts'

describe('maskHead', () => {
  it('masks cookies, tokens and keys', () => {
    const head =
      'HTTP/1.1 401 Unauthorized\r\nSet-Cookie: sid=abc\r\nauthorization: Bearer abc\r\nX-Api-Key: abc\r\nX-CSRF-Token: abc\r\nContent-Type: text/plain\r\n\r\n'
    const masked = maskHead(head, 2048)
    expect(masked).not.toContain('abc')
    expect(masked).toContain('Content-Type: text/plain')
    expect(masked).toContain('Set-Cookie: •••')
  })

  it('keeps the address of a redirect, but masks its token', () => {
    expect(maskHead('HTTP/1.1 302 Found\r\nLocation: https://a.example/x?token=abc&p=1\r\n\r\n', 2048)).toContain(
      'Location: https://a.example/x?token=•••&p=1',
    )
  })

  it('is limited to the given length', () => {
    expect(maskHead(`HTTP/1.1 200 OK\r\nX: ${'y'.repeat(5000)}`, 2048)).toHaveLength(2048)
  })
})

describe('maskUrl', () => {
  it('masks the password and secret parameters', () => {
    expect(maskUrl('https://me:pw@a.example/x?api_key=abc&page=2')).toBe(
      'https://me:•••@a.example/x?api_key=•••&page=2',
    )
  })

  it('keeps everything else', () => {
    expect(maskUrl('http://127.0.0.1:8080/a%20b?q=1&q=2')).toBe('http://127.0.0.1:8080/a%20b?q=1&q=2')
    expect(maskUrl('/relative')).toBe('/relative')
  })
})

it.each([
  ['{"user":"ada","password":"a\\"b","n":1}', '{"user":"ada","password":"•••","n":1}'],
  ['user=ada&password=a%26b&n=1', 'user=ada&password=•••&n=1'],
  ['{"next":"/a?b=1&token=c"}', '{"next":"/a?b=1&token=•••"}'],
  ['<user>ada</user><s:Password Type="a">b</s:Password>', '<user>ada</user><s:Password Type="a">•••</s:Password>'],
  ['<Session>\n<id>1</id></Session>', '<Session>\n<id>1</id></Session>'],
])('maskBody masks the secret fields of %j', (body, masked) => {
  expect(maskBody(body)).toBe(masked)
})

it.each([
  ['Ocp-Apim-Subscription-Key', '•••'],
  ['x-functions-key', '•••'],
  ['X-Auth', '•••'],
  ['Cf-Access-Jwt-Assertion', '•••'],
  ['Idempotency-Key', 'a'],
  [':authority', 'a'],
])('maskHeader shows the value of %s as %s', (name, shown) => {
  expect(maskHeader(name, 'a')).toBe(shown)
})

it('masks passwords with spaces or only digits, and tokens in a Referer, but not a field named keyword', () => {
  expect(maskBody('keyword=a b&password=correct horse&author=c')).toBe('keyword=a b&password=•••&author=c')
  expect(maskBody('{"password":87654321}')).toBe('{"password":"•••"}')
  expect(maskHeader('Referer', 'http://a.test/?token=abc&n=1')).toBe('http://a.test/?token=•••&n=1')
})

describe('secrets in GraphQL and in lists', () => {
  const query = (password: string): string => `mutation {\n  login(user: "ann",\npassword: "${password}") { id }\n}`

  it.each([
    ['a query', query],
    ['a query in JSON', (password: string) => JSON.stringify({ query: query(password) })],
  ])('are masked in %s', (_, bodyWith) => {
    for (const password of ['hunter22', String.raw`a \"b\" c\\`])
      expect(maskBody(bodyWith(password))).toBe(bodyWith('•••'))
    expect(secretsInBody(bodyWith('hunter22'))).toEqual(['hunter22'])
  })

  it('are masked in a list, also if the response is cut off', () => {
    expect(maskBody('{"tokens": ["a", "b"], "tags": ["c"]}')).toBe('{"tokens": ["•••", "•••"], "tags": ["c"]}')
    expect(maskResponseBody('{"tokens":["0123456789","abcdefghijk')).toBe('{"tokens":["•••","•••')
  })

  it('are masked in a response, also if they are short', () => {
    expect(maskResponseBody('{"password":"letmein","access_token":"abc123"}')).toBe(
      '{"password":"•••","access_token":"•••"}',
    )
  })

  it('do not hide the messages about a field', () => {
    const body = '{"password":["is too short","missing","密码太短"],"hint":"enter the token: ","code":"x"}'
    expect(maskResponseBody(body)).toBe(body)
  })

  it('are searched without backtracking in an unterminated string', () => {
    const body = `(password: \\"${'\\\\'.repeat(5000)}`
    expect(maskBody(body)).toBe(body)
  })
})
