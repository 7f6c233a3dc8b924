import { describe, expect, it } from 'vitest'
import { parseExtraction } from '../../../../src/shared/task/expressions/extraction.ts'
import { compileFinder } from '../../../../src/main/engine/transport/common/pattern.ts'
import { skippedOf } from '../imported.ts'
import { element, http, importGroup } from './plan-text.ts'

const PAGE = `<h1 class="big title"> Two seats </h1>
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
  element('XPathExtractor', 'X', { 'XPathExtractor.refname': 'v', 'XPathExtractor.xpathQuery': query })

describe('a tag that a JMeter plan selects by its attributes', () => {
  it.each([
    ['input[title="New (1)"]', css('input[title="New (1)"]', 'value'), ['5', '6']],
    ['a.seat', css('a.seat', 'data-id'), ['2']],
    ['a[href^=/seat/]', css('a[href^=/seat/]', 'href'), ['/seat/2']],
    ['the text of .title', css('.title', ''), ['Two seats']],
    ['an XPath', xpath("//input[@type='checkbox' and @title='New (1)']/@value"), ['5']],
    ['a class in an XPath', xpath("//a[contains(concat(' ', @class, ' '), ' seat ')]/@data-id"), ['2']],
    ['a part in an XPath', xpath("//a[contains(@class, 'seat')]/@data-id"), ['1', '2']],
    ['the text in an XPath', xpath("//h1[@class='big title']/text()"), ['Two seats']],
  ])('is found, whatever their order: %s', async (_, extractor, expected) => {
    const { spec, skipped } = await importGroup(http('A', 'GET /a', {}, extractor), http('B', 'GET /b/${v}'))
    expect(skipped).toEqual([])
    const parsed = parseExtraction(spec.steps![0]!.extract!['v']!)
    const { pattern } = (parsed as { extraction: { pattern: string } }).extraction
    expect(compileFinder(pattern, '')(PAGE, 10)).toEqual(expected)
  })

  it.each([css('div a.seat', 'href'), css('a.free.seat', 'href'), xpath("//a[text()='one']/@href")])(
    'is named if it depends on other tags, on its text or twice on an attribute',
    async (extractor) => {
      const result = await importGroup(http('A', 'GET /a', {}, extractor), http('B', 'GET /b/${v}'))
      expect(Object.values(skippedOf(result))).toContain('extraction')
    },
  )
})
