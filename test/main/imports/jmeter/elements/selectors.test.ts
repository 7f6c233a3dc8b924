import { describe, expect, it } from 'vitest'
import { compileExtractors } from '../../../../../src/main/engine/iteration/extraction/extractor.ts'
import { JsonReader } from '../../../../../src/main/engine/json/json-reader.ts'
import { skippedOf } from '../../imported.ts'
import { element, http, importGroup } from '../plan-text.ts'

const PAGE = `<html><!-- <a class="next" href="/old"> --><p id="list"><a class="next" href="/p?a=1&amp;b=2"></a>
  <span class="who" title="O'Neil">x</span></p><table><tr><td>a<td>b<td>c</table><h1 class="big title"> Two seats </h1>
  <input type="checkbox" value="4" title="Old (1)"> <input type="checkbox" value="5" title="New (1)">
  <input title='New (1)' name="x" value='6'> <input title="New (1)"> <input value="7">
  <a class="seats" data-id="1" href="/seats">all</a> <a data-id="2" href="/seat/2" class="free seat">one</a>`

const css = (selector: string, attribute: string): string =>
  element('HtmlExtractor', 'H', {
    'HtmlExtractor.refname': 'v',
    'HtmlExtractor.expr': selector,
    'HtmlExtractor.attribute': attribute,
  })
const xpath = (query: string): string =>
  element('XPathExtractor', 'X', {
    'XPathExtractor.refname': 'v',
    'XPathExtractor.xpathQuery': query,
    'XPathExtractor.tolerant': 'true',
  })

describe('a selector of a JMeter plan', () => {
  it.each([
    ['input[title="New (1)"]', css('input[title="New (1)"]', 'value'), ['5', '6']],
    ['a.seat', css('a.seat', 'data-id'), ['2']],
    ['a[href^=/seat/]', css('a[href^=/seat/]', 'href'), ['/seat/2']],
    ['the text of .title', css('.title', ''), ['Two seats']],
    ['no link in a comment', css('a.next', 'href'), ['/p?a=1&b=2']],
    ['a nested tag', css('#list a[href^=/P]', 'href'), ['/p?a=1&b=2']],
    ['an apostrophe', css('span.who', 'title'), ["O'Neil"]],
    ['positions', css('td:lt(1), td:gt(1)', ''), ['a', 'c']],
    ['a position and a text', css('td:eq(1):contains(B)', ''), ['b']],
    ['a row without tbody', xpath('//table/tr/td[2]'), ['b']],
    ['an XPath', xpath("//input[@type='checkbox' and @title='New (1)']/@value"), ['5']],
    ['a class in an XPath', xpath("//a[contains(concat(' ', @class, ' '), ' seat ')]/@data-id"), ['2']],
    ['a part in an XPath', xpath("//a[contains(@class, 'seat')]/@data-id"), ['1', '2']],
    ['the text in an XPath', xpath("//h1[@class='big title']/text()"), ['Two seats']],
  ])('finds what an HTML parser finds: %s', async (_, extractor, expected) => {
    const { spec, skipped } = await importGroup(http('A', 'GET /a', {}, extractor), http('B', 'GET /b/${v}'))
    expect(skipped).toEqual([])
    const [all] = compileExtractors(
      { v: spec.steps![0]!.extract!['v']!.replace(/(?: random)? or \S+$/, ' all') },
      '',
      new JsonReader(),
    )
    const page = { status: 200, head: null, body: Buffer.from(PAGE), bytesReceived: 0, responseTimeMs: 0 }
    expect(all!.find(page, null, 0)).toBe(JSON.stringify(expected))
  })

  it('can use a value of an earlier request', async () => {
    const { spec, skipped } = await importGroup(
      http('A', 'GET /a', {}, css('a', 'id')),
      http('B', 'GET /b', {}, xpath("//a[@id='${v}']")),
      http('C', 'GET /c/${v}'),
    )
    expect(skipped).toEqual([])
    expect(spec.steps![1]!.extract).toEqual({ v: `xpath "//a[@id='{{step.v}}']" or ""` })
  })

  it('becomes a check in an assertion', async () => {
    const { spec, skipped } = await importGroup(
      http(
        'A',
        'GET /a',
        {},
        element('XPath2Assertion', 'X', {
          'XPath.xpath': '//s:Fault',
          'XPath.namespaces': 's=urn:s',
          'XPath.negate': 'true',
        }),
        element('JSONPathAssertion', 'J', { JSON_PATH: '$.a[?(@.b =~ /x.*/i || @.c)]' }),
      ),
      http('B', 'GET /b'),
    )
    expect(skipped).toEqual([])
    expect(spec.steps![0]!.checks).toEqual([
      'xpath "//s:Fault" xmlns:s="urn:s" not exists',
      '$.a[?(match(@.b, "(?i)x.*") || @.c)] exists',
    ])
  })

  it.each([css('a:matches(one)', 'href'), css('a', 'abs:href'), xpath("//a[matches(., 'o')]/@href")])(
    'is reported if a task cannot run it',
    async (extractor) => {
      const result = await importGroup(http('A', 'GET /a', {}, extractor), http('B', 'GET /b/${v}'))
      expect(Object.values(skippedOf(result))).toContain('extraction')
    },
  )
})
