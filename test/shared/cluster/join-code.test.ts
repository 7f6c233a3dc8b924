import { describe, expect, test } from 'vitest'
import { holdsJoinCode } from '../../../src/shared/cluster/holds-join-code.ts'
import { readJoinCode, writeJoinCode } from '../../../src/shared/cluster/join-code.ts'
import { SAMPLE_CODE } from '../../support/sample-join-code.ts'

const text = writeJoinCode(SAMPLE_CODE)
const wrapped = (between: string): string => text.replace(/.{70}/g, `$&${between}`)

describe('a join code', () => {
  test('is one word of letters and digits', () => {
    expect(text).toMatch(/^stampede1[0-9A-Za-z]{400,800}$/)
  })

  test('is read whatever its checksum is', () => {
    const codes = Array.from({ length: 16 }, (_, index) => ({ ...SAMPLE_CODE, password: `password-${index}` }))
    expect(codes.map((code) => readJoinCode(writeJoinCode(code)))).toEqual(codes)
  })

  test.each([
    ['as it is', text],
    ['in quotes and a code block', `\`\`\`\n“${text}”\n\`\`\``],
    ['wrapped and quoted by a mail program', `> ${wrapped('\r\n> ')}`],
    ['with invisible characters', wrapped('\u200b\u00ad')],
    ['between other words', `Log in to stampede2 or stampede1, the code is ${text} Thanks`],
    ['with a capital', `S${text.slice(1)}`],
  ])('is read %s', (_, given) => {
    expect(readJoinCode(given)).toEqual(SAMPLE_CODE)
  })

  test.each([
    ['', 'not a join code'],
    ['rediss://host:6380', 'not a join code'],
    [text.slice(0, 11), 'cut off'],
    [text.slice(0, -1), 'cut off'],
    [`${text.slice(0, 100)}${text[100] === 'a' ? 'b' : 'a'}${text.slice(101)}`, 'damaged'],
    [`${text.slice(0, -1)} and more`, 'damaged'],
    ['stampede100', 'damaged'],
    [text.replace('stampede1', 'stampede2'), 'newer version'],
  ])('names its fault without quoting the text (%#)', (given, fault) => {
    expect(() => readJoinCode(given)).toThrow(fault)
    expect(() => readJoinCode(given)).not.toThrow(/\w{20}/)
  })

  test.each([
    { address: 'redis://127.0.0.1:1' },
    { address: 'rediss://me:password@127.0.0.1:1' },
    { namespace: 'Team A' },
    { password: '' },
    { secret: 'x'.repeat(3000) },
    { certificate: 'none' },
  ])('is not written with an unusable part (%#)', (part) => {
    expect(() => writeJoinCode({ ...SAMPLE_CODE, ...part })).toThrow('A join code needs')
  })

  test('is recognized by its first line', () => {
    expect(holdsJoinCode(`--code=${text.slice(0, 60)}`)).toBe(true)
    expect(holdsJoinCode('https://stampede1.example.test/')).toBe(false)
  })
})
