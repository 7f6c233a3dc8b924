import { describe, expect, test, vi } from 'vitest'
import { load } from './user.ts'

describe('formdata', () => {
  test('creates a body with fields and files', async () => {
    const { FormData } = await load('https://jslib.k6.io/formdata/0.0.2/index.js')
    const form = new FormData()
    form.append('name', 'Zoë')
    form.append('age', 7)
    form.append('photo', { data: new Uint8Array([65, 66]).buffer, filename: 'a"b.png', content_type: 'image/png' })
    form.append('raw', { data: [67] })
    const start = `--${form.boundary}\r\nContent-Disposition: form-data;`
    expect(Buffer.from(form.body()).toString()).toBe(
      [
        `${start} name="name"\r\nContent-Type: text/plain\r\n\r\nZoë\r\n`,
        `${start} name="age"\r\nContent-Type: text/plain\r\n\r\n7\r\n`,
        `${start} name="photo"; filename="a%22b.png"\r\nContent-Type: image/png\r\n\r\nAB\r\n`,
        `${start} name="raw"\r\nContent-Type: application/octet-stream\r\n\r\nC\r\n`,
        `--${form.boundary}--\r\n`,
      ].join(''),
    )
  })
})

describe('papaparse and url', () => {
  test('reads and writes CSV', async () => {
    const { default: papaparse } = await load('https://jslib.k6.io/papaparse/5.1.1/index.js')
    const rows = [
      { name: 'a', text: 'x,y' },
      { name: 'b', text: '' },
    ]
    expect(papaparse.parse('name,text\na,"x,y"\nb,\n', { header: true, skipEmptyLines: true }).data).toEqual(rows)
    expect(papaparse.unparse(rows)).toBe('name,text\r\na,"x,y"\r\nb,')
  })

  test('exports URL and URLSearchParams', async () => {
    const { URL, URLSearchParams } = await load('https://jslib.k6.io/url/1.0.0/index.js')
    const url = new URL('http://shop.test/a?b=1')
    url.searchParams.append('c', 'd e')
    expect(String(url)).toBe('http://shop.test/a?b=1&c=d+e')
    expect(new URLSearchParams([['a', 'b']]).toString()).toBe('a=b')
  })
})

describe('form-urlencoded', () => {
  test('encodes nested objects and arrays', async () => {
    const { default: encode } = await load('https://jslib.k6.io/form-urlencoded/3.0.0/index.js')
    const data = { b: { c: 1, d: [true, "it's"] }, a: 'x y&z', none: null, no: undefined, empty: [] }
    expect(encode(data)).toBe('b%5Bc%5D=1&b%5Bd%5D%5B0%5D=true&b%5Bd%5D%5B1%5D=it%27s&a=x+y%26z&none=null&empty%5B%5D')
    expect(encode({ b: [1], a: null, c: 2 }, { sorted: true, skipIndex: true, ignorenull: true })).toBe('b%5B%5D=1&c=2')
  })
})

describe('totp', () => {
  test('creates the passwords of RFC 6238', async () => {
    const { TOTP } = await load('https://jslib.k6.io/totp/1.0.0/index.js')
    const totp = new TOTP('GEZD GNBV GY3T QOJQ GEZD GNBV GY3T QOJQ', 8)
    vi.useFakeTimers({ now: 59_000 })
    expect(await totp.gen()).toBe('94287082')
    vi.setSystemTime(1_111_111_109_000)
    expect(await totp.gen()).toBe('07081804')
    expect(await totp.verify('07081804')).toBe(true)
    vi.useRealTimers()
    expect(() => new TOTP('1')).toThrow('must be base32; "1" is not allowed')
  })
})
