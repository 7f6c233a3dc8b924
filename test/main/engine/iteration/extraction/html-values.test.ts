import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { htmlValues } from '../../../../../src/main/engine/iteration/extraction/html-values.ts'

const inputs = (html: string): string[] => htmlValues(html, 'input', 'a', 100)

describe('htmlValues', () => {
  it.each<[string, string, string[]]>([
    ['attributes in any order', '<input value="1" type=hidden name="a">', ['1']],
    ['single quotes and none', `<input name='a' value='"1"'><input name=a value=2/3>`, ['"1"', '2/3']],
    ['capitals, spaces and line breaks', '<INPUT\n NAME = "a"\n VALUE\n=\n"1" />', ['1']],
    ['attributes that follow without a space', '<input name="a"value="1">', ['1']],
    ['a missing value', '<input name="a"><input value name="a">', ['', '']],
    ['the first of two equal attributes', '<input name="a" name="b" value="1" value="2">', ['1']],
    ['references, also in the name', '<input name="&#97;" value="&lt;&quot;&copy=1&amp;&#x1F600;">', ['<"&copy=1&😀']],
    ['a bracket in a value', '<input title=">" name="a" value="1>">', ['1>']],
    ['an apostrophe in the text and in a name', `<p>don't</p><b it's><input name="a" value="1">`, ['1']],
    ['nothing from comments', '<!-- <input name="a" value="1"> --><!--><input name="a" value="2">', ['2']],
    ['nothing from scripts', `<script>x='<input name="a" value="1">'</script><input name="a" value="2">`, ['2']],
    ['nothing from text areas', '<textarea><input name="a" value="1"></TEXTAREA ><input name="a" value="2">', ['2']],
    ['nothing from other attributes', `<div title='<input name="a" value="1">'><input name="a" value="2">`, ['2']],
    ['nothing from other tags', '<inputs name="a" value="1"><meta name="a" content="1"><input id="a" value="1">', []],
    ['nothing from a tag that is not closed', '<input name="a" value="1', []],
    ['a field after empty elements of an icon', '<svg><title/><style/><path/></svg><input name=a value=1>', ['1']],
    ['nothing from a title outside of SVG', '<svg/><svg></svg><title/><input name=a value=1></title>', []],
    [
      'nothing from a template',
      '<template><template></template><input name=a value=x></template><input name=a value=1>',
      ['1'],
    ],
    ['a field that is only in a template', '</template><template><input name=a value=1></template>', ['1']],
    ['signs that are no tags', '1 < 2 <3 <><input name="a" value="1">', ['1']],
  ])('reads %s', (_, html, values) => {
    expect(inputs(html)).toEqual(values)
  })

  it('reads the content of meta tags by name or property', () => {
    const html = '<meta charset=utf-8><meta name="csrf-token" content="x"><meta content="y" property="og:title">'
    expect(htmlValues(html, 'meta', 'csrf-token', 1)).toEqual(['x'])
    expect(htmlValues(html, 'meta', 'og:title', 1)).toEqual(['y'])
  })

  it('stops after the number of values that is needed', () => {
    expect(htmlValues('<input name=a value=1><input name=a value=2>', 'input', 'a', 1)).toEqual(['1'])
  })

  it('terminates on any input', async () => {
    const piece = fc.constantFrom(
      '<',
      '>',
      '"',
      "'",
      '=',
      ' ',
      '/',
      '!--',
      '-->',
      'input',
      'name',
      'a',
      'script',
      '</',
      '&',
    )
    await fc.assert(
      fc.property(
        fc.array(piece).map((all) => all.join('')),
        (html) => void inputs(html),
      ),
    )
  })
})
