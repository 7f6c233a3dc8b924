import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { DELIMITERS, parseCsv, writeCsv, detectDelimiter } from '../../src/shared/csv.ts'

describe('CSV', () => {
  it.each<[string, string, string[][]]>([
    [
      'plain rows',
      'a,b\n1,2\n',
      [
        ['a', 'b'],
        ['1', '2'],
      ],
    ],
    [
      'any line breaks, and blank lines',
      '\r\na,b\r1,2\r\n\n\n3,4',
      [
        ['a', 'b'],
        ['1', '2'],
        ['3', '4'],
      ],
    ],
    ['quotes with delimiters, quotes and line breaks', 'a,"b ""x"", y\r\nz",c', [['a', 'b "x", y\r\nz', 'c']]],
    ['quotes within a cell', '5" pipe,6"\n', [['5" pipe', '6"']]],
    ['text after a closing quote', '"a"b,c', [['ab', 'c']]],
    ['empty cells', ',"",\n', [['', '', '']]],
    ['spaces around values, but keeps those in quotes', ' a , "b " , c d\t', [['a', 'b ', 'c d']]],
    [
      'rows without any value as no row',
      'a,b\n   \n,,\n"",\n',
      [
        ['a', 'b'],
        ['', ''],
      ],
    ],
    ['cells that look like formulas as text', '=1+1,@x,+5', [['=1+1', '@x', '+5']]],
  ])('reads %s', (_, text, rows) => {
    expect(parseCsv(text, ',')).toMatchObject({ rows, unclosed: -1 })
  })

  it('reports the position of unclosed quotes', () => {
    expect(parseCsv('a,b\n"1,2\n3,4', ',')).toMatchObject({
      rows: [['a', 'b'], ['1,2\n3,4']],
      starts: [0, 4],
      unclosed: 4,
    })
    expect(parseCsv('a,b\n1,"2\n3,"4"\n', ',').unclosed).toBe(6)
  })

  it.each([
    ['id;name\n1;a,b', ';'],
    ['id\tname', '\t'],
    ['id|name', '|'],
    ['"a;b;c",d', ','],
    ['id', ','],
    ['', ','],
  ])('detects the delimiter of %j', (text, delimiter) => {
    expect(detectDelimiter(text)).toBe(delimiter)
  })

  it('returns the same rows after writing and parsing', async () => {
    const cell = fc.oneof(fc.string(), fc.constantFrom('"', '""', ',', ';', '\n', '\r\n', 'a"b'))
    await fc.assert(
      fc.property(
        fc.array(fc.array(cell, { minLength: 2, maxLength: 4 }), { maxLength: 8 }),
        fc.constantFrom(...DELIMITERS),
        (rows, delimiter) => {
          const text = rows
            .map((row) => row.map((value) => `"${value.replaceAll('"', '""')}"`).join(delimiter))
            .join('\n')
          expect(parseCsv(text, delimiter).rows).toEqual(rows)
          expect(parseCsv(writeCsv(rows, delimiter), delimiter).rows).toEqual(rows)
        },
      ),
    )
  })
})
