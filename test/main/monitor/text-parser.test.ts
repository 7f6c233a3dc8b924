import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { LabelSets } from '../../../src/main/monitor/label-sets.ts'
import { TextParser } from '../../../src/main/monitor/text-parser.ts'

function parse(text: string, { isOpenMetrics = false, size = 4096, sets = new LabelSets() } = {}) {
  const parser = new TextParser(new Set(['a', 'b_total']), sets, isOpenMetrics)
  const bytes = Buffer.from(text)
  for (let at = 0; at < bytes.length; at += size) parser.write(bytes.subarray(at, at + size))
  return parser.end()
}

test.each([
  ['a 1', { labels: {}, value: 1 }],
  ['a{} -1.5e+3\r\n', { labels: {}, value: -1500 }],
  [' a\t{ x = "1" , y="",} \t+Inf ', { labels: { x: '1' }, value: Infinity }],
  ['a -Inf', { labels: {}, value: -Infinity }],
  ['a NaN', { labels: {}, value: NaN }],
  ['a{"x.y"="} # {"} 2 1700000000123', { labels: { 'x.y': '} # {' }, value: 2, at: 1_700_000_000_123 }],
])('parses the line %j', (line, sample) => {
  expect(parse(line).samples.get('a')).toEqual([sample])
})

test('keeps only the wanted names and their types, and does not parse other lines', () => {
  const { samples, types } = parse('# HELP a 5\n# TYPE a gauge\na 1\n# TYPE ab counter\nab 2\nc{broken\n')
  expect([...samples.keys()]).toEqual(['a'])
  expect([...types]).toEqual([['a', 'gauge']])
})

test('OpenMetrics has timestamps in seconds, exemplars and an end mark', () => {
  const text = '# TYPE b counter\nb_total{x="1"} 3 # {id="7"} 1 99\nb_total 4 1700000000.5 # {id="8"} 1\n'
  const { samples, types } = parse(`${text}# EOF\n`, { isOpenMetrics: true })
  expect(samples.get('b_total')).toEqual([
    { labels: { x: '1' }, value: 3 },
    { labels: {}, value: 4, at: 1_700_000_000_500 },
  ])
  expect(types.get('b')).toBe('counter')
  expect(() => parse(text, { isOpenMetrics: true })).toThrow('incomplete')
})

test('any label value arrives unchanged, however the bytes are split', async () => {
  const sets = new LabelSets()
  const texts = fc.string({ unit: fc.constantFrom(...'\\"\n{},=# n<à池😀'), minLength: 1 })
  await fc.assert(
    fc.property(texts, fc.integer({ min: 1, max: 20 }), (x, size) => {
      const { samples } = parse(`a{x=${JSON.stringify(x)}} 1\n`, { size, sets })
      expect(samples.get('a')).toEqual([{ labels: { x }, value: 1 }])
    }),
  )
})

test.each(['a', 'a{x="1"}', 'a{x=1} 1', 'a{x="1" 1', 'a{x="1" y="2"} 1', 'a 1,5', 'a 1 soon'])(
  'refuses the line %j',
  (line) => expect(() => parse(`a 1\n${line}\n`)).toThrow('Line 2 '),
)

test('limits the length of a line, and the number of samples that have the required labels', () => {
  expect(() => parse('x'.repeat(70_000))).toThrow('longer than 64 KB')
  const many = `${'a{job="other"} 1\n'.repeat(20_000)}a{job="shop"} 2\n`
  expect(() => parse(many)).toThrow('more than 20000')
  expect(parse(many, { sets: new LabelSets({ job: 'shop' }) }).samples.get('a')).toMatchObject([{ value: 2 }])
})
