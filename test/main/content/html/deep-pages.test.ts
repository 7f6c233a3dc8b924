import { isTag, type AnyNode, type Element } from 'domhandler'
import { html } from 'parse5'
import { expect, test } from 'vitest'
import { cssQuery } from '../../../../src/main/content/css-query.ts'
import { parsePage } from '../../../../src/main/content/html/parse-page.ts'
import { OF_TASKS } from './trees.ts'

function measured(page: string): { depth: number; elements: number } {
  let level: AnyNode[] = parsePage(page, { ...OF_TASKS, templateFragments: false }).document.children
  let [depth, elements] = [0, 0]
  for (; level.some(isTag); depth++) {
    const tags: Element[] = level.filter(isTag)
    elements += tags.length
    level = tags.flatMap(({ children }) => children)
  }
  return { depth, elements }
}

test('nesting stops at 512 levels, and deeper elements are still found', () => {
  const page = `${'<div>'.repeat(2000)}<input name=csrf value=1>${'</div>'.repeat(2000)}`
  expect(measured(page)).toEqual({ depth: 512, elements: 2004 })
  const found = cssQuery('input[name=csrf]', 'value')({ body: Buffer.from(page), hasHtmlType: true })
  expect(found?.values).toEqual(['1'])
})

test('the fields in the cells of a table keep their order at any depth', () => {
  const table = '<table><caption><input id=a></caption><td><input id=b><td><p><input id=c></table><input id=d>'
  for (let depth = 504; depth < 514; depth++) {
    const body = Buffer.from('<div>'.repeat(depth) + table)
    // The first selector is answered without the tree.
    const found = ['input', 'body input'].map((one) =>
      cssQuery(one, 'id')({ body, hasHtmlType: true })?.values.join(''),
    )
    expect(found, `at ${depth}`).toEqual(['abcd', 'abcd'])
  }
})

test('no kind of element gets around the limit', () => {
  const mixed = ['<table><td>', '<svg><foreignObject>', '<math><mi>', '<ul><li>', '<b><p><i>', '<select><option><div>']
  const pieces = [...Object.values(html.TAG_NAMES).map((name) => `<${name}>`), ...mixed, '\0<span>']
  // A cell brings its row and the body of its table along.
  expect(pieces.filter((piece) => measured(piece.repeat(530)).depth > 514)).toEqual([])
})

test('formatting that is left open does not square the size of a page', () => {
  const page = Array.from({ length: 1000 }, (_, i) => `<div><b id=${i}></div>`).join('')
  expect(measured(page).elements).toBeLessThan(103_000)
})
