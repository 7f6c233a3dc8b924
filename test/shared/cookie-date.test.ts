import { afterEach, describe, it, expect } from 'vitest'
import { parseCookieDate } from '../../src/shared/cookies.ts'

const zone = process.env['TZ']
afterEach(() => {
  if (zone === undefined) delete process.env['TZ']
  else process.env['TZ'] = zone
})

describe('parseCookieDate', () => {
  it.each([
    ['Sun, 06 Nov 1994 08:49:37 GMT', '1994-11-06T08:49:37Z'],
    ['Sunday, 06-Nov-94 08:49:37 GMT', '1994-11-06T08:49:37Z'],
    ['Sun Nov  6 08:49:37 1994', '1994-11-06T08:49:37Z'],
    ['Sun, 06 Nov 1994 08:49:37 +0200', '1994-11-06T08:49:37Z'],
    ['08:49:37 6 november 1994', '1994-11-06T08:49:37Z'],
    ['6-Nov-2069 8:9:7', '2069-11-06T08:09:07Z'],
    ['6 Nov 69 08:49:37', '2069-11-06T08:49:37Z'],
    ['6 Nov 70 08:49:37', '1970-11-06T08:49:37Z'],
    ['6th Nov 1994 08:49:37GMT', '1994-11-06T08:49:37Z'],
    ['29 Feb 2028 00:00:00', '2028-02-29T00:00:00Z'],
  ])('reads %s as %s, in every time zone', (text, instant) => {
    for (const here of ['UTC', 'America/New_York', 'Asia/Shanghai']) {
      process.env['TZ'] = here
      expect(parseCookieDate(text)).toBe(Date.parse(instant))
    }
  })

  it.each([
    '',
    '0',
    '-1',
    'tomorrow',
    'Sun, 06 Nov 1994',
    '06 Nov 1994 24:00:00',
    '06 Nov 1994 23:60:00',
    '30 Feb 2028 00:00:00',
    '32 Jan 2028 00:00:00',
    '0 Jan 2028 00:00:00',
    '6 Nov 1600 00:00:00',
    '6 Nov 12345 00:00:00',
    '1994-11-06T08:49:37Z',
  ])('refuses %j', (text) => {
    expect(parseCookieDate(text)).toBeNull()
  })
})
