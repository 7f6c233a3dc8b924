import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { urlPattern } from '../../../../src/shared/task/request/url-pattern.ts'

describe('urlPattern', () => {
  it.each([
    ['https://shop.example/users/123', 'https://shop.example/users/{id}'],
    ['https://shop.example/users/9f86d081-884c-4d65-9a2f-eaa0c55ad015/cart', 'https://shop.example/users/{uuid}/cart'],
    ['/blobs/9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08', '/blobs/{hex}'],
    ['/commits/7712323f', '/commits/{hex}'],
    ['/reports/2026-01-31', '/reports/{date}'],
    ['/reports/20260131/2026-01-31T12:00:00.000Z', '/reports/{date}/{date}'],
    ['/orders/order-48213.pdf', '/orders/order-{id}.pdf'],
    ['/users/user12345', '/users/user{id}'],
    ['/events/01ARZ3NDEKTSV4RRFFQ69G5FAV', '/events/{ulid}'],
    ['/invite/ada@example.com', '/invite/{email}'],
    ['/s/dGhpcyBpcyBhIHRva2VuIDEyMzQ1Njc4', '/s/{token}'],
    ['/search?q=shoes&page=2&page=3', '/search?q={}&page={}'],
    ['https://ada:secret@shop.example/a#top', 'https://shop.example/a'],
    ['/users/{{users.id}}?k={{uuid}}', '/users/{{users.id}}?k={}'],
  ])('%s → %s', (url, pattern) => expect(urlPattern(url)).toBe(pattern))

  it.each([
    '/v1/orders',
    '/api/v2.1/deadline',
    '/music.mp3',
    '/hash/sha256',
    '/users/me',
    '/cafe/decade',
    '/tags/blue-suede-shoes',
    '/',
    '',
    '/a//b/',
    '/internationalization-of-everything',
  ])('%s stays unchanged', (url) => expect(urlPattern(url)).toBe(url))

  it('returns the same pattern for all ids of a kind', async () => {
    const id = fc.oneof(
      fc.nat().map(String),
      fc.uuid({ version: 4 }),
      fc
        .date({ min: new Date(0), max: new Date(4e12), noInvalidDate: true })
        .map((date) => date.toISOString().slice(0, 10)),
      fc.stringMatching(/^[0-9a-f]{7}[0-9][0-9a-f]{24}$/),
    )
    const kinds = new Set<string>()
    await fc.assert(
      fc.property(id, id, (a, b) => void kinds.add(urlPattern(`https://shop.example/users/${a}/orders/${b}?at=${a}`))),
      { numRuns: 500 },
    )
    // Four kinds of ids in two positions. A hexadecimal id that has no letters counts as a number.
    expect(kinds.size).toBeLessThanOrEqual(16)
  })

  it('returns at most 240 characters, and does not change a pattern', async () => {
    const piece = fc.oneof(
      fc.webUrl({ withQueryParameters: true, withFragments: true }),
      fc.string({ unit: 'binary' }),
      fc.constantFrom('/', '?', '&', '=', '{', '}', '…', '{{', '123456', 'a@b.com', '/x/'),
      fc.stringMatching(/^[\w./?&=-]{0,300}$/),
    )
    await fc.assert(
      fc.property(
        fc.array(piece, { maxLength: 30 }).map((pieces) => pieces.join('')),
        (url) => {
          const pattern = urlPattern(url)
          expect(pattern.length).toBeLessThanOrEqual(240)
          expect(urlPattern(pattern)).toBe(pattern)
        },
      ),
      { numRuns: 500 },
    )
  })
})
