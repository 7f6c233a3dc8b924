import { describe, expect, test } from 'vitest'
import { createUser, load } from './user.ts'

const FILES = { 'data/users.csv': 'name,age\nann,31\n"bo, b",32\n\ncy,33\n' }
const bytes = Object.fromEntries(Object.entries(FILES).map(([path, text]) => [path, Buffer.from(text)]))
const user = {
  ...createUser().user,
  readFile(path) {
    if (bytes[path] === undefined) throw new Error(`${path} does not exist.`)
    return bytes[path]
  },
}

describe('k6/experimental/fs', () => {
  test('reads a file in parts', async () => {
    const { open, SeekMode } = await load('k6/experimental/fs', user)
    const file = await open('data/users.csv')
    expect(await file.stat()).toEqual({ name: 'users.csv', size: 34 })
    const part = new Uint8Array(30)
    expect([await file.read(part), await file.read(part), await file.read(part)]).toEqual([30, 4, null])
    expect(await file.seek(-3, SeekMode.End)).toBe(30)
    expect(await file.seek(-26, SeekMode.Current)).toBe(4)
    await file.read(part)
    expect(Buffer.from(part).toString()).toMatch(/^,age/)
  })

  test('refuses files that do not exist and positions outside of the file', async () => {
    const { open, SeekMode } = await load('k6/experimental/fs', user)
    await expect(open('other.csv')).rejects.toThrow('other.csv does not exist.')
    await expect(open()).rejects.toThrow('open() needs the path of a file.')
    const file = await open('data/users.csv')
    await expect(file.seek(35, SeekMode.Start)).rejects.toThrow('Position 35 is outside of the file.')
    await expect(file.seek(0)).rejects.toThrow('seek() needs a whole number and a SeekMode')
    await expect(file.read([])).rejects.toThrow('read() needs a Uint8Array')
  })
})

describe('k6/experimental/csv', () => {
  const rows = [
    ['name', 'age'],
    ['ann', '31'],
    ['bo, b', '32'],
    ['cy', '33'],
  ]

  /** The rows are those of k6 1.2.3. */
  test.each([
    [undefined, rows],
    [{ skipFirstLine: true }, rows.slice(1)],
    [{ fromLine: 1, toLine: 2 }, rows.slice(1, 3)],
    [{ fromLine: 2 }, rows.slice(2)],
    [{ asObjects: true, toLine: 1 }, [{ name: 'ann', age: '31' }]],
  ])('with the options %o returns the rows', async (options, expected) => {
    const [{ open }, csv] = [await load('k6/experimental/fs', user), await load('k6/experimental/csv', user)]
    const file = await open('data/users.csv')
    expect(await csv.parse(file, options)).toEqual(expected)
    const parser = new csv.Parser(file, options)
    expect(await parser.next()).toEqual({ done: false, value: expected[0] })
  })

  test('shares the rows among users, read-only', async () => {
    const [{ open }, csv] = [await load('k6/experimental/fs', user), await load('k6/experimental/csv', user)]
    const [first, second] = [
      await csv.parse(await open('data/users.csv')),
      await csv.parse(await open('data/users.csv')),
    ]
    expect(second).toBe(first)
    expect(() => first[0].push('x')).toThrow(TypeError)
  })

  test('refuses options that exclude each other', async () => {
    const [{ open }, csv] = [await load('k6/experimental/fs', user), await load('k6/experimental/csv', user)]
    const file = await open('data/users.csv')
    await expect(csv.parse(file, { asObjects: true, skipFirstLine: true })).rejects.toThrow(
      'asObjects needs the first line',
    )
    await expect(csv.parse(file, { fromLine: 3, toLine: 2 })).rejects.toThrow('fromLine must be less than toLine')
    await expect(csv.parse('data/users.csv')).rejects.toThrow(
      'A file that was opened with k6/experimental/fs is expected',
    )
  })
})
