import { describe, expect, test } from 'vitest'
import { pageOf } from '../../../src/main/content/markup.ts'
import { markupOf } from '../../../src/main/content/selectors.ts'
import { compileExtractors } from '../../../src/main/engine/iteration/extraction/extractor.ts'
import { JsonReader } from '../../../src/main/engine/json/json-reader.ts'
import type { Exchange } from '../../../src/main/engine/measure/checks.ts'
import { judgeChecks } from '../../../src/main/engine/try/try-report.ts'
import { formatCheck, parseCheck } from '../../../src/shared/task/expressions/check.ts'
import { formatExtraction, parseExtraction } from '../../../src/shared/task/expressions/extraction.ts'

function response(type: string, body: string): Exchange {
  const head = Buffer.from(`HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\n\r\n`)
  return { status: 200, head, body: Buffer.from(body), bytesReceived: 0, responseTimeMs: 0 }
}

function extractor(expression: string) {
  const parsed = parseExtraction(expression)
  if (!parsed.ok) throw new Error(parsed.problem.message)
  return compileExtractors({ value: formatExtraction(parsed.extraction) }, 'extract', new JsonReader())[0]!
}

const extracted = (expression: string, from: Exchange) => extractor(expression).find(from, null, 0)

function passes(expression: string, exchange: Exchange): boolean {
  const parsed = parseCheck(expression)
  if (!parsed.ok) throw new Error(parsed.problem.message)
  expect(parseCheck(formatCheck(parsed.check))).toEqual(parsed)
  return judgeChecks([parsed.check], exchange)[0]!.ok
}

const PAGE = response(
  'text/html',
  `<!doctype html><h1 @click=x> Your\n <b>cart</b><br>today</h1><!-- <a href="/old"> -->
  <ul id=list><li><a name=top></a><li><A HREF="/p?a=1&amp;b=2">one</A><li><a href=/two>two</a></ul>
  <input name=who value="O'Neil"><textarea>a  b</textarea><noscript><input name=saml value=s></noscript>`,
)
const SOAP = response(
  'text/xml',
  `\ufeff<?xml version="1.0"?><S:Envelope xmlns:S="urn:soap"><S:Body><order xmlns="urn:shop" xmlns:x="urn:x" x:id="0" id="7">
  <x:no>1</x:no><no>9007199254740993</no><price>10.50</price><note><![CDATA[a<b]]> &amp; c</note></order></S:Body></S:Envelope>`,
)
const JSON_BODY = response(
  'application/json',
  `{"max":5,"ok":true,"a-b":[1,2],"☺":1,"items":[{"id":9007199254740992,"sku":"a]","n":1},{"id":9007199254740993,"sku":"bb","n":9,"tags":[1,2]}]}`,
)

describe('extractions', () => {
  test.each([
    ['css "#list a" @href', '/p?a=1&b=2'],
    ['css "#list a" @HREF all', '["/p?a=1&b=2","/two"]'],
    [`css 'input[name="who"]' @value`, "O'Neil"],
    ['css "h1"', 'Your cart today'],
    ['css "textarea"', 'a  b'],
    ['css "input" @value last', 's'],
    ['css "table" or "none"', 'none'],
    ['css "a" @constructor', null],
    ['xpath "//A/@href"', '/p?a=1&b=2'],
    [`xpath "//a[.='two' or .='three']/@href"`, '/two'],
    ['xpath "count(/html/body/ul/li)"', '3'],
    ['xpath "//input/@value | //b"', 'cart'],
    [`xpath "//*[name()='b']"`, 'cart'],
  ])('%s reads HTML as a browser does', (expression, value) => expect(extracted(expression, PAGE)).toBe(value))

  test.each([
    ['xpath "/Envelope/Body/order/@id"', '7'],
    ['xpath "//soap:Body//price/text()"', '10.50'],
    ['xpath "//x:no" all', '["1"]'],
    ['xpath "//@x:id"', '0'],
    ['xpath "//x:no" xmlns:y="urn:y" xmlns:x="urn:shop" 1', '9007199254740993'],
    ['xpath "//m:no" xmlns:m="urn:other"', null],
    [`xpath "//*[local-name()='note' and position()=last()]"`, 'a<b & c'],
    ['xpath "//PRICE"', null],
  ])('%s reads XML with namespaces', (expression, value) => expect(extracted(expression, SOAP)).toBe(value))

  test.each([
    ['$.items[1:].id', '9007199254740993'],
    ['$.items[::-1].sku all', '["bb","a]"]'],
    [`$.items[0]['n','sku'] last`, 'a]'],
    ['$.items[?@.n > $.max || @.sku == "]"].sku', 'bb'],
    ['$.items[?!@.tags].n', '1'],
    ['$..[?length(@.tags) == 2].n', '9'],
    ['$.items[?match(@.sku, "b")].n', null],
    ['$.items[?search(@.sku, "b")].n', '9'],
    ['$.items[?(@.id == 9007199254740993)].sku', 'bb'],
    ['$.items[?@.id > 9007199254740992].sku', 'bb'],
    ['$.items[?(@.tags[*] == 2)].sku', 'bb'],
    ['$.a-b[-1:]', '2'],
    ['$.☺', '1'],
    ['$.items[?@.tags[1:]].n', '9'],
    ["$['\\u263A']", '1'],
    ['$[?@ >= true]', 'true'],
  ])('%s reads JSON', (expression, value) => expect(extracted(expression, JSON_BODY)).toBe(value))

  test.each([
    'css "a["',
    'css "a >"',
    'css "a:nonsense"',
    'xpath "//a["',
    'xpath "//a[nonsense(.)]"',
    'xpath "//a[contains(.)]"',
    'xpath "//a[@id=$id]"',
    '$[?@.a = 1]',
    '$.a[?(@.b =~ /x/)]',
    '$.a[?(@..b == 1)]',
    '$[?nonsense(@)]',
    '$[?match(@, "(")]',
  ])('%s is refused before any response', (expression) => expect(() => extractor(expression)).toThrow('is not valid'))

  test('one that is nested too deeply is told so', () => {
    expect(() => extractor(`$[?${'@[?'.repeat(1000)}@${']'.repeat(1001)}`)).toThrow('levels deep')
  })
})

describe('checks', () => {
  test.each([
    ['css "a" == "two"', true, PAGE],
    ['css "a" != "two"', false, PAGE],
    ['css "a" @href not contains "old"', true, PAGE],
    ['css ".error" exists', false, PAGE],
    ['xpath "//price" == 10.5', true, SOAP],
    ['xpath "//no" == 9007199254740992', false, SOAP],
    ['xpath "//price > 11" exists', false, SOAP],
    ['xpath "//Fault" not exists', true, SOAP],
    ['xpath "//Fault" not exists', false, response('text/xml', '<a><b></a>')],
    ['xpath "//Fault" not exists', false, JSON_BODY],
    ['xpath "/a/B" == 1', true, response('text/html', '<?xml version="1.0"?><a><B>1</B></a>')],
    ['css ".error" not exists', false, { ...PAGE, unread: { afterBytes: 1_048_576 } }],
    ['$.items[0,1].n == 9', true, JSON_BODY],
    ['$.items[2:] exists', false, JSON_BODY],
  ])('%s gives %s', (expression, result, exchange) => expect(passes(expression, exchange)).toBe(result))
})

test('entities of a DTD are neither loaded nor expanded', () => {
  for (const entity of [`SYSTEM "${import.meta.url}"`, '"text"'])
    expect(extracted('xpath "/a"', response('text/xml', `<!DOCTYPE a [<!ENTITY e ${entity}>]><a>&e;</a>`))).toBeNull()
})

test('the selectors of a response share one tree, and a reused buffer gets a new one', () => {
  const page = response('text/html', '<p>1')
  extracted('css "p"', page)
  const tree = pageOf(markupOf(page.head, page.body!)).tree()
  expect(extracted('xpath "//p"', page)).toBe('1')
  expect(pageOf(markupOf(page.head, page.body!)).tree()).toBe(tree)
  page.body!.write('<p>2')
  expect(extracted('xpath "//p"', page)).toBe('2')
})
