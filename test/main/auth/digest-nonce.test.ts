import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { parseChallenges } from '../../../src/main/auth/challenges.ts'
import { DigestNonce } from '../../../src/main/auth/digest-nonce.ts'

const MUFASA = { username: 'Mufasa', password: 'Circle of Life' }
const GET = { method: 'GET', uri: '/dir/index.html', body: () => [] }
const nonceOf = (field: string, own = 'c') => DigestNonce.from(parseChallenges([field]), own)
const fieldsOf = (value: string) => Object.fromEntries(parseChallenges([value])[0].parameters)

test.each([
  ['MD5', '8ca523f5e9506fed4657c9700eebdbec'],
  ['SHA-256', '753927fa0e85d155564e2e272a28d1802ca10daf4496794697cf8db5856cb6c1'],
])('answers the example of RFC 7616 with %s', (algorithm, response) => {
  const nonce = nonceOf(
    `Digest realm="http-auth@example.org", qop="auth, auth-int", algorithm=${algorithm}, nonce="7ypf/xlj9XXwfDPEoM4URrv/xwf94BcCAzFZH4GiTo0v", opaque="o"`,
    'f2/wE4q74E6zIJEtWaHKaf5wv/H5QzzpXusqGemxURZJ',
  )
  expect(fieldsOf(nonce.authorization(MUFASA, GET))).toMatchObject({
    response,
    nc: '00000001',
    qop: 'auth',
    opaque: 'o',
  })
})

test('answers the example of RFC 2617, and counts until the nonce is renewed', () => {
  const nonce = nonceOf(
    'Digest realm="testrealm@host.com", qop="auth", nonce="dcd98b7102dd2f0e8b11d0f600bfb0c093"',
    '0a4f113b',
  )
  const next = () => fieldsOf(nonce.authorization({ ...MUFASA, password: 'Circle Of Life' }, GET))
  expect(next().response).toBe('6629fae49393a05397450978507c4ef1')
  expect(Array.from({ length: 9 }, next).at(-1).nc).toBe('0000000a')
  nonce.renew('other')
  expect(next()).toMatchObject({ nonce: 'other', nc: '00000001' })
})

test('hashes a session, a body, and a name in UTF-8', () => {
  const hash = (text: string) => createHash('sha512-256').update(text).digest('hex')
  const nonce = nonceOf('Digest realm=r, nonce=n, qop=auth-int, algorithm=SHA-512-256-sess, userhash=true')
  const post = { method: 'POST', uri: '/', body: () => [Buffer.from('a'), Buffer.from('b')] }
  expect(fieldsOf(nonce.authorization({ username: 'Jäsøn', password: 'ü' }, post))).toMatchObject({
    username: hash('Jäsøn:r'),
    response: hash(`${hash(`${hash('Jäsøn:r:ü')}:n:c`)}:n:00000001:c:auth-int:${hash(`POST:/:${hash('ab')}`)}`),
  })
})

test('sends no count to a server without qop, and no line break', () => {
  const md5 = (text: string) => createHash('md5').update(text).digest('hex')
  expect(nonceOf('Digest realm=r, nonce=n').authorization({ username: 'a"\nb', password: 'p' }, GET)).toBe(
    `Digest username="a\\" b", realm="r", nonce="n", uri="${GET.uri}", response="${md5(`${md5('a"\nb:r:p')}:n:${md5(`GET:${GET.uri}`)}`)}"`,
  )
})

test('takes the first challenge that it can answer', () => {
  const unknown = 'Basic realm=a, Digest realm=b, nonce=n, algorithm=SHA-1, Digest realm=c, nonce=n, qop=auth-conf'
  expect(nonceOf(unknown)).toBeNull()
  expect(nonceOf(`${unknown}, Digest realm=d, nonce=n, algorithm=sha-256, Digest realm=e, nonce=n`).realm).toBe('d')
})
