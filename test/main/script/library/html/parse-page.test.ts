import { parse, serialize } from 'parse5'
import { expect, test } from 'vitest'
import { parsePage, treeAdapter } from '../../../../../src/main/script/library/html/parse-page.ts'

const TAGS =
  'html head body p b pre table tr td col frameset template select option svg math script style textarea title noscript'
const PIECES = [
  ...TAGS.split(' ').flatMap((tag) => [`<${tag}>`, `</${tag}>`]),
  ...[
    '<a href="',
    '">',
    '"',
    '<',
    '<!--',
    '-->',
    '<![CDATA[',
    '&',
    '&amp;',
    '&not',
    '&#32;',
    '\0',
    '\r',
    '\r\n',
    '\n',
    ' ',
  ],
  ...Array<string[]>(5).fill(['two words ', 'x', '张 😀\n', '😀', '\ud83d']).flat(),
]

test('random pages give the same tree as with parse5 alone', () => {
  let seed = 1
  const piece = (): string => PIECES[(seed = (seed * 48_271) % 0x7fffffff) % PIECES.length]!
  for (let i = 0; i < 3000; i++) {
    // parse5 drops what it has read after 64 KB.
    const start = i % 300 === 0 ? 'a b '.repeat(16_380) : ''
    const page = start + Array.from({ length: 25 }, piece).join('')
    expect(serialize(parsePage(page), { treeAdapter })).toBe(serialize(parse(page, { treeAdapter }), { treeAdapter }))
  }
})
