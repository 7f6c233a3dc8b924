import { parse, type DefaultTreeAdapterMap } from 'parse5'
import { expect, test } from 'vitest'
import { shopPage } from '../../../bench/targets/shop-page.ts'

type Element = DefaultTreeAdapterMap['element']

function elementsIn({ childNodes }: DefaultTreeAdapterMap['parentNode']): Element[] {
  return childNodes.flatMap((node) => ('tagName' in node ? [node, ...elementsIn(node)] : []))
}

const TOKEN = '0123456789abcdef'.repeat(2)
const page = shopPage(TOKEN)
const elements = elementsIn(parse(page))
const attribute = ({ attrs }: Element, wanted: string): string | undefined =>
  attrs.find(({ name }) => name === wanted)?.value

test('the page has about 100 kB, with the markup that makes real pages expensive', () => {
  expect(Math.abs(Buffer.byteLength(page) - 100_000)).toBeLessThan(5000)
  expect(elements.length).toBeGreaterThan(800)
  expect(elements.map(({ tagName }) => tagName)).toEqual(
    expect.arrayContaining(['script', 'style', 'svg', 'path', 'table', 'select', 'textarea']),
  )
  expect(page.match(/&#?\w+;/g)!.length).toBeGreaterThan(1000)
  expect(elements.filter(({ attrs }) => attrs.some(({ value }) => value.length > 120)).length).toBeGreaterThan(50)
})

test('one of its inputs has the token, after nearly all other elements', () => {
  const found = elements.filter((element) => element.tagName === 'input' && attribute(element, 'name') === 'csrf')
  expect(found.map((input) => attribute(input, 'value'))).toEqual([TOKEN])
  expect(elements.indexOf(found[0]!) / elements.length).toBeGreaterThan(0.95)
})
