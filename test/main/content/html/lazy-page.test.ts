import { selectAll } from 'css-select'
import type { AnyNode, Element } from 'domhandler'
import * as fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import { cssQuery } from '../../../../src/main/content/css-query.ts'
import { parsePage } from '../../../../src/main/content/html/parse-page.ts'
import { LazyPage } from '../../../../src/main/content/html/lazy-page.ts'
import { pageOf } from '../../../../src/main/content/markup.ts'
import type { HtmlElement } from '../../../../src/main/script/library/html/element.ts'
import { Selection } from '../../../../src/main/script/library/html/selection.ts'
import { damagedPage, fieldPieces, ordinaryPage, pieces } from './pages.ts'
import { OF_SCRIPTS, OF_TASKS, parse5Tree } from './trees.ts'

/** After a change of the finder or of parse5, run this once with `HTML_PAGES=20000`. */
const numRuns = Number(process.env['HTML_PAGES'] ?? 1000)

/** @param known what earlier pages have shown about the selectors; by default nothing. */
function open(source: string, known = new WeakMap()): { page: Selection; hasTree: () => boolean } {
  let hasTree = false
  const parse: typeof parsePage = (text, options) => {
    hasTree ||= text === source
    return parsePage(text, options)
  }
  return { page: Selection.ofPage(new LazyPage(source, parse, OF_SCRIPTS, known), ''), hasTree: () => hasTree }
}

const markupOf = (source: string) => ({ body: Buffer.from(source), hasHtmlType: true })

const ATTRIBUTES = ['id', 'class', 'href', 'type', 'viewbox', '__proto__', 'É']
const METHODS = ['id', 'nodeName', 'name', 'value', 'type', 'checked', 'disabled', 'content', 'action', 'method']
const answersOf = (found: Selection): unknown => [
  found.size(),
  found.map((_, one) => [one.val(), one.data(), ...ATTRIBUTES.map((name) => one.attr(name))]),
  (found.get() as HtmlElement[]).map((element) => METHODS.map((name) => Reflect.get(element, name)?.call(element))),
]

/** These answers can need the tree. */
const laterAnswersOf = (found: Selection): unknown => [
  found.serialize(),
  (found.get() as HtmlElement[]).map((element) => [element.parentNode()?.nodeName(), element.textContent()]),
]

/** A selector is tried only on pages with its word, to save time. */
const SELECTORS: [word: RegExp, selector: string][] = [
  [/input/i, 'input'],
  [/meta/i, 'meta'],
  [/form/i, 'form'],
  [/hidden/i, 'input[type=hidden]'],
  [/\Wname(?!-)/i, 'input[name=k]'],
  [/\Wname(?!-)/i, '[name="k"]'],
  [/id=a/i, '#a'],
]

/** Compares the results of tasks and of scripts. Returns whether a script found fields without the tree. */
function expectSameFields(source: string): boolean {
  const ofTasks = parse5Tree(source.toWellFormed().trimStart(), OF_TASKS)
  const whole = new Selection([parse5Tree(source, OF_SCRIPTS)], '')
  return SELECTORS.map(([word, selector]) => {
    if (!word.test(source)) return false
    expect(cssQuery(selector, 'id')(markupOf(source))?.values).toEqual(
      selectAll<AnyNode, Element>(selector, ofTasks).flatMap(({ attribs }) => attribs['id'] ?? []),
    )
    const { page, hasTree } = open(source)
    const [found, expected] = [page.find(selector), whole.find(selector)]
    expect(answersOf(found)).toEqual(answersOf(expected))
    const isWithoutTree = !hasTree() && found.size() > 0
    if (isWithoutTree) expect(laterAnswersOf(found)).toEqual(laterAnswersOf(expected))
    return isWithoutTree
  }).includes(true)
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
  ['carriage returns in tags', `<style\r></style\r><script\r></script\r><svg\r></svg\r>${FIELD}`],
  ['several forms', `<table></table><form>${FIELD}</form><table><td><form>${FIELD}</form></table>`],
  ['a field in each row', `<table>${`<tr><td><table></table><form>${FIELD}</form></td></tr>`.repeat(3)}</table>`],
  ['a script that reads the field', `${FIELD}<script>find('[name=csrf]')</script><p id=ab name=csrf2>`],
  ['many tags', `${'<p class=a>b</p>'.repeat(100_000)}${FIELD}`],
  ['many attributes', `<p${' a="b"'.repeat(100_000)}>${FIELD}`],
  ['many open tags', `${FIELD}${'<a b '.repeat(100_000)}`],
  ['many open quotes', `${FIELD}<a b='${'<a b="c">'.repeat(100_000)}`],
])('a page with %s needs no tree', (_, source) => {
  const { page, hasTree } = open(source)
  for (const selector of ['input[name=csrf]', `input[name='csrf'][value]`, 'input#a', '#a', '[name=csrf]'])
    expect(page.find(selector).first().attr('value')).toBe('é&\n')
  expect(hasTree()).toBe(false)
})

test('a page with fields in a comment, a script and a noscript needs no tree', () => {
  const { page, hasTree } = open(
    `<noscript>${FIELD}</noscript><script><!--<script></script>${FIELD}</script><!--${FIELD}-->${FIELD}`,
  )
  expect([page.find('input[name=csrf]').size(), hasTree()]).toEqual([1, false])
})

test('the attributes of a form, and of each field in turn, need no tree', () => {
  const { page, hasTree } = open(`<form id=f action=/a>${FIELD}</form><form action=/b><input name=b></form>`)
  const names: unknown[] = []
  void page.find('input').each((_, element) => names.push(element.getAttribute('name')))
  const actions = [page.find('#f').attr('action'), page.find('form').last().attr('action')]
  expect([names, actions, hasTree()]).toEqual([['csrf', 'b'], ['/a', '/b'], false])
})

test('a task gets the text of a form', () => {
  expect(cssQuery('form', undefined)(markupOf('<form>Log in</form>'))?.values).toEqual(['Log in'])
})

describe('a selector whose pages need their tree for another question', () => {
  /** Returns how many of 1000 pages were scanned. */
  function scansOf(needsTree: (page: number) => boolean): number {
    const known = new WeakMap()
    return Array.from({ length: 1000 }).filter((_, i) => {
      const { page, hasTree } = open(`<h1>a</h1>${FIELD}`, known)
      expect(page.find('input[name=csrf]').attr('id')).toBe('a')
      const isScanned = !hasTree()
      if (needsTree(i)) page.find('h1')
      return isScanned
    }).length
  }

  test('rarely scans them first', () => {
    expect(scansOf(() => true)).toBeLessThan(70)
  })

  test('still scans if most pages need none', () => {
    expect(scansOf((page) => page % 3 === 0)).toBeGreaterThan(950)
  })

  test('scans again when they no longer need it', () => {
    expect(scansOf((page) => page < 500)).toBeGreaterThan(450)
  })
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

test.each(['form input', 'input + b', 'input:first-child', 'input, b', '[id]', '#c', 'input[id=a] ~ [id=b]'])(
  '%s is looked up in the tree',
  (selector) => {
    const { page, hasTree } = open('<form><input id=a><b id=c>x</b><input id=b></form>')
    expect(page.find(selector).size()).toBeGreaterThan(0)
    expect(hasTree()).toBe(true)
  },
)
