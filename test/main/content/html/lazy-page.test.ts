import { selectAll } from 'css-select'
import type { AnyNode, Element } from 'domhandler'
import * as fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import { cssQuery } from '../../../../src/main/content/css-query.ts'
import { parsePage } from '../../../../src/main/content/html/parse-page.ts'
import { LazyPage } from '../../../../src/main/content/html/lazy-page.ts'
import { pageOf } from '../../../../src/main/content/markup.ts'
import { Selection } from '../../../../src/main/script/library/html/selection.ts'
import { damagedPage, fieldPieces, ordinaryPage, pieces } from './pages.ts'
import { OF_SCRIPTS, OF_TASKS, parse5Tree } from './trees.ts'

/** After a change of the finder or of parse5, run this once with `HTML_PAGES=20000`. */
const numRuns = Number(process.env['HTML_PAGES'] ?? 1000)

function open(source: string): { page: Selection; hasTree: () => boolean } {
  let hasTree = false
  const parse: typeof parsePage = (text, options) => {
    hasTree ||= text === source
    return parsePage(text, options)
  }
  return { page: Selection.ofPage(new LazyPage(source, parse, OF_SCRIPTS), ''), hasTree: () => hasTree }
}

const markupOf = (source: string) => ({ body: Buffer.from(source), hasHtmlType: true })

const ATTRIBUTES = ['id', 'class', 'href', 'type', 'viewbox', '__proto__', 'É']
const answersOf = (found: Selection): unknown => [
  found.size(),
  found.map((_, one) => [one.val(), one.data(), ...ATTRIBUTES.map((name) => one.attr(name))]),
  found.serialize(),
]

/** Compares the results of tasks and of scripts. Returns whether a script found fields without the tree. */
function expectSameFields(source: string): boolean {
  const ofTasks = parse5Tree(source.toWellFormed().trimStart(), OF_TASKS)
  for (const selector of ['input', 'meta'])
    expect(cssQuery(selector, 'id')(markupOf(source))?.values).toEqual(
      selectAll<AnyNode, Element>(selector, ofTasks).flatMap(({ attribs }) => attribs['id'] ?? []),
    )
  const whole = new Selection([parse5Tree(source, OF_SCRIPTS)], '')
  return ['input', 'meta', 'input[type=hidden]']
    .map((selector) => {
      const { page, hasTree } = open(source)
      expect(answersOf(page.find(selector))).toEqual(answersOf(whole.find(selector)))
      return !hasTree() && whole.find(selector).size() > 0
    })
    .includes(true)
}

describe('the fields are those in the tree of parse5', { timeout: 180 * numRuns }, () => {
  test.each([
    ['ordinary pages', ordinaryPage, 1],
    ['damaged pages', damagedPage, 1],
    ['heaps of any markup', pieces, 1],
    ['heaps of fields', fieldPieces, 5],
  ])('for %s', async (_, pages, factor) => {
    let withoutTree = 0
    await fc.assert(
      fc.property(pages, (page) => {
        if (expectSameFields(`${page}<meta id=last>`)) withoutTree++
      }),
      { numRuns: numRuns * factor },
    )
    expect(withoutTree / (numRuns * factor)).toBeGreaterThan(0.1)
  })
})

const FIELD = '<input name=csrf id=a value="é&amp;\r\n">'

test.each([
  ['icons', `<svg><title>a</title><desc>b</desc><style>.a{}</style><svg><path d="M0"/></svg></svg><svg/>${FIELD}`],
  ['a select', `<select><optgroup><option>a<option>b</select>${FIELD}`],
  ['a template', `<template><tr><td>${FIELD}</template>`],
  ['a table', `<table><col><tr><td><input name=b><td>${FIELD}</table>`],
  [
    'hidden fields',
    `<noscript>${FIELD}</noscript><script><!--<script></script>${FIELD}</script><!--${FIELD}-->${FIELD}`,
  ],
  ['carriage returns in tags', `<style\r></style\r><script\r></script\r><svg\r></svg\r>${FIELD}`],
  ['several forms', `<table></table><form>${FIELD}</form><table><td><form>${FIELD}</form></table>`],
  ['many tags', `${'<p class=a>b</p>'.repeat(100_000)}${FIELD}`],
  ['many attributes', `<p${' a="b"'.repeat(100_000)}>${FIELD}`],
  ['many open tags', `${FIELD}${'<a b '.repeat(100_000)}`],
  ['many open quotes', `${FIELD}<a b='${'<a b="c">'.repeat(100_000)}`],
])('a page with %s needs no tree', (_, source) => {
  const { page, hasTree } = open(source)
  for (const selector of ['input[name=csrf]', `input[name='csrf'][value]`, 'input#a'])
    expect(page.find(selector).first().attr('value')).toBe('é&\n')
  expect(hasTree()).toBe(false)
})

test.each([
  ['a table that moves a field', '<table><td><input id=a></td><input id=b>'],
  ['a template that moves a field', '<template><tr><input id=a><td><input id=b>'],
  ['a template that hides the end of a table', '<table><td><template></table></template><input id=a></td><input id=b>'],
  ['a template of columns', '<template><col><input id=a></template>'],
  ['a select that drops tags', '<select><title><input id=a></title></select>'],
  ['a title in SVG', '<svg><title><input id=a></title></svg>'],
  ['CDATA in SVG', '<svg><![CDATA[></svg><input id=a>]]></svg>'],
  ['HTML that keeps an SVG open', '<svg><desc><b></svg></b></desc><style><input id=a>'],
  ['a frameset', '<input type=hidden><frameset>'],
])('the tree decides for %s', (_, source) => {
  expectSameFields(source)
  const { page, hasTree } = open(source)
  page.find('input')
  expect(hasTree()).toBe(true)
})

test('a task builds the tree only to search in the field that it has found', () => {
  const markup = markupOf(`<svg><title>a</title></svg><template><input></template><form><noscript>${FIELD}`)
  const tree = vi.spyOn(pageOf(markup), 'tree')
  const selected = cssQuery('input[name=csrf]', 'value')(markup)!
  expect(selected.values).toEqual(['é&\n'])
  expect(tree).not.toHaveBeenCalled()
  expect(cssQuery('form input', 'id')(markup, selected.nodes!()[0])?.values).toEqual(['a'])
})

test('a field that was found without the tree has its place in the page', () => {
  const { page } = open('<form id=f><input id=a><b>x</b><input id=b></form>')
  const fields = page.find('input')
  const last = fields.last()
  expect([last.prev().text(), fields.eq(0).parent().attr('id'), last.end().size()]).toEqual(['x', 'f', 2])
  expect(page.find('form input').index(last)).toBe(1)
})

test.each(['form input', 'input + b', 'input:first-child', 'input, b', 'input[id=a] ~ [id=b]'])(
  '%s is looked up in the tree',
  (selector) => {
    const { page, hasTree } = open('<form><input id=a><b>x</b><input id=b></form>')
    expect(page.find(selector).size()).toBeGreaterThan(0)
    expect(hasTree()).toBe(true)
  },
)
