import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import * as fc from 'fast-check'
import { html } from 'parse5'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { parsePage } from '../../../../src/main/content/html/parse-page.ts'
import { Tag } from '../../../../src/main/content/html/tag.ts'
import { PAGE } from '../../script/library/html/page.ts'
import { damagedPage, narrowPieces, ordinaryPage, pieces } from './pages.ts'
import { OF_SCRIPTS, OF_TASKS, outline, parse5Tree } from './trees.ts'

/** After a change of the scanner or of parse5, run this once with `HTML_PAGES=100000`. */
const numRuns = Number(process.env['HTML_PAGES'] ?? 1000)

/** Returns how many characters the scanner left to parse5, in scripts and in tasks. */
function expectSameTrees(given: string): number[] {
  // With half of a surrogate pair, the whole page would be left to parse5.
  const page = given.toWellFormed()
  return [OF_SCRIPTS, OF_TASKS].map((options) => {
    const { document, unscanned } = parsePage(page, options)
    expect(outline(document)).toBe(outline(parse5Tree(page, options)))
    return unscanned
  })
}

afterEach(() => void vi.restoreAllMocks())

describe('the tree is that of parse5', { timeout: 180 * numRuns }, () => {
  test('for ordinary pages, which the scanner reads to their end', async () => {
    expect(expectSameTrees(PAGE)).toEqual([0, 0])
    await fc.assert(
      fc.property(ordinaryPage, (page) => void expect(expectSameTrees(page)).toEqual([0, 0])),
      { numRuns },
    )
  })

  test.each([
    ['damaged pages', damagedPage, 1],
    ['heaps of any markup', pieces, 1],
    ['heaps of similar markup', narrowPieces, 5],
  ])('for %s, whether or not the scanner stops', async (_, pages, factor) => {
    const runs = numRuns * factor
    let stopped = 0
    await fc.assert(
      fc.property(pages, (page) => {
        if (expectSameTrees(page)[0]! > 0) stopped++
      }),
      { numRuns: runs },
    )
    expect(stopped / runs).toBeGreaterThan(0.1)
    expect(stopped / runs).toBeLessThan(0.9)
  })

  test('for each tag that parse5 knows', () => {
    for (const name of Object.values(html.TAG_NAMES))
      for (const around of ['', '<body><p><b>', '<table><td>', '<svg>'])
        expectSameTrees(`${around}<${name} id=a>\nb</${name}>c<${name}><i></${name}>\nd</b></p>e`)
  })

  test('for a page beyond the 64 KB after which parse5 drops what it has read', () => {
    const long = PAGE.repeat(40)
    expect(expectSameTrees(long)).toEqual([0, 0])
    expect(expectSameTrees(`${long}\0${long}`)).toEqual([long.length + 1, long.length + 1])
  })

  test('for characters that are not ASCII, in any place', () => {
    const places = [
      '<p>_',
      '<a_ _=_ b="_&amp;_">_</a_>b',
      '<!--_--><?_>',
      '<title>_</title><svg _=_><![CDATA[_]]>',
      '_\0_<b _',
    ]
    for (const text of ['é', '张三', '😀', '\ufeff', '\u00a0', '\u0085', '\ufffd'])
      for (const place of places) expectSameTrees(place.replaceAll('_', text))
    // The bytes of é are the characters Ã©.
    expectSameTrees('<body>a<xÃ© Ã©=1 é=2>b</xé>c<xé>d</xÃ©>e')
  })

  test('for half of a surrogate pair', () => {
    const page = '<p id="\ud83d">\ude00'
    expect(outline(parsePage(page, OF_SCRIPTS).document)).toBe(outline(parse5Tree(page, OF_SCRIPTS)))
  })

  test('for more names and references than the scanner remembers', () => {
    expectSameTrees(repeated(5000, (i) => `<t${i} a${i}="&#${i};">&#x${i};</t${i}>`))
  })
})

test.each([
  ['NUL', '<p>a', '\0b<p>c'],
  ['a tag with NUL', '<p>a', '<b id="\0">c'],
  ['a script with NUL', '<script>', 'a\0</script><p>'],
  ['plain text', '<plaintext>', '<p>a'],
  ['a tag without an end', '<p>a', '<b id=c'],
  ['a value without an end', '<p>a', '<b id="c><p>'],
  ['a comment without an end', '<p>a', '<!-- b <p>'],
  ['a doctype without an end', '', '<!DOCTYPE html'],
  ['CDATA without an end', '<svg>', '<![CDATA[a>'],
  ['a title without an end', '<title>', 'a &amp; b</title'],
  ['a script whose end is hidden', '<script>', '<!-- <script> </script><p>'],
])('parse5 takes over at %s', (_, scanned, rest) => {
  expect(expectSameTrees(scanned + rest)).toEqual([rest.length, rest.length])
})

test('attributes are read only where they are used', () => {
  const read = vi.spyOn(Tag.prototype, 'attributes')
  const { document } = parsePage('<body class=a><div id=b><a href=c>d</a><img src=e></div>', OF_SCRIPTS)
  expect(read).not.toHaveBeenCalled()
  outline(document)
  outline(document)
  expect(read).toHaveBeenCalledTimes(4)
})

function repeated(count: number, piece: (i: number) => string): string {
  return Array.from({ length: count }, (_, i) => piece(i)).join('')
}

/** With quadratic time, so many pieces would take minutes. */
const MANY = 100_000

test.each([
  ['the deepest nesting', () => '<div>'.repeat(510)],
  ['different attributes', () => `<svg${repeated(MANY, (i) => ` a${i}=b`)}>`],
  ['equal attributes', () => `<p${' a="&lt;"'.repeat(MANY)}>`],
  ['reopened elements', () => `<p><b${' a=b'.repeat(MANY)}>${'<p>c'.repeat(MANY / 5)}`],
  ['open comments', () => '<!-- >'.repeat(MANY)],
  ['open quotes', () => `<a b='${'<a b="c">'.repeat(MANY)}`],
  ['open tags', () => '<a '.repeat(MANY)],
  ['open comments in a script', () => `<script>${'<!--<script>'.repeat(MANY)}`],
  ['texts that are joined', () => `<body>${'a text &amp; </i>'.repeat(MANY)}`],
  ['signs that start nothing', () => '< & '.repeat(MANY)],
])('a page of %s is read', (_, create) => {
  const page = create()
  expect(outline(parsePage(page, OF_TASKS).document) === outline(parse5Tree(page, OF_TASKS))).toBe(true)
})

test('the internals of parse5 are those for which the scanner and the tree builder were written', () => {
  const folder = dirname(createRequire(import.meta.url).resolve('parse5'))
  const hash = createHash('sha256')
  for (const file of ['parser/index.js', 'parser/open-element-stack.js', 'tokenizer/index.js'])
    hash.update(readFileSync(join(folder, file)))
  const advice = 'Compare src/main/content/html with the changes of parse5, try many pages, and then update this hash'
  expect(hash.digest('hex').slice(0, 16), advice).toBe('0a7c57f91b9aee1c')
})
