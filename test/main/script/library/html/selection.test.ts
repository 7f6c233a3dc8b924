import { describe, expect, test } from 'vitest'
import { load } from '../user.ts'
import { PAGE } from './page.ts'

const { parseHTML } = await load('k6/html')
const page = parseHTML(PAGE)

/** The values are those of k6. */
const CASES = [
  [(page) => page.find('h1').text(), 'Lorem ipsum'],
  [(page) => page.find('H1').size(), 1],
  [(page) => page.find('h1:contains("LOREM")').size(), 1],
  [(page) => ['"LOREM"', 'ipsum'].map((text) => page.find(`p:containsOwn(${text})`).size()), [1, 0]],
  [(page) => ['^Lorem', '^ipsum'].map((pattern) => page.find(`h1:matches(${pattern})`).size()), [1, 0]],
  [() => parseHTML(null).text(), ''],
  [(page) => page.find('h1').attr('id'), 'top'],
  [(page) => page.find('h1').attr('class'), undefined],
  [(page) => page.find('h1').attr('class', 'none'), 'none'],
  [
    (page) => page.find('head').html(),
    '\n\t<title>This is the title</title><meta name="csrf" content="a&amp;b"/>\n\t<script>var a = \'<b>\' && 1;</script>\n',
  ],
  [(page) => page.find('p').html(), 'Lorem <b>ipsum</b> &lt;dolor&gt; &#34;sit&#34; &amp; &#39;amet&#39;  é<br/>x'],
  [(page) => page.find('p').text(), 'Lorem ipsum <dolor> "sit" & \'amet\'  éxNullam id nisi rel abs'],
  [
    (page) => page.find('table').html(),
    '<tbody><tr><th>A</th><th>B</th></tr><tr><td>1</td><td colspan="2">2</td></tr></tbody>',
  ],
  [(page) => page.find('nothing').html(), ''],
  [(page) => page.find('nothing').text(), ''],
  [(page) => page.find('nothing').val(), undefined],
  [(page) => page.find('nothing').attr('x'), undefined],
  [(page) => page.find('[[').size(), 0],
  [(page) => page.find('li').size(), 4],
  [(page) => page.find('li.x').size(), 2],
  [(page) => page.find('li:first-child').text(), 'one'],
  [(page) => page.find('li:nth-child(2)').text(), 'two'],
  [(page) => page.find('li:nth-child(2n)').text(), 'twofour'],
  [(page) => page.find('li:not(.x)').text(), 'onethree'],
  [(page) => page.find('li:contains("o")').text(), 'onetwofour'],
  [(page) => page.find('ul:has(.y)').size(), 1],
  [(page) => page.find('ul > li + li').text(), 'twothreefour'],
  [(page) => page.find('input[type=hidden]').attr('value'), 't & o'],
  [(page) => page.find('input[name="token"]').val(), 't & o'],
  [(page) => page.find('input[name^=of]').size(), 2],
  [(page) => page.find('a[href*="rel"]').text(), 'rel'],
  [(page) => page.find('a[rel~=next]').text(), 'rel'],
  [(page) => page.find('input[type!=hidden]').size(), 11],
  [(page) => page.find(':input').size(), 17],
  [(page) => page.find('#text_input').val(), 'input-text-value'],
  [(page) => page.find('#select_one').val(), 'yes this option'],
  [(page) => page.find('#select_none').val(), ''],
  [(page) => page.find('#select_multi').val(), ['option 2', '3']],
  [(page) => page.find('#select_multi option').val(), 'option 1'],
  [(page) => page.find('textarea').val(), 'Lorem &amp; ipsum'],
  [(page) => page.find('button').val(), 'yes'],
  [(page) => page.find('input[name=c2]').val(), 'on'],
  [(page) => page.find('input[name=empty]').val(), ''],
  [(page) => page.find('h1').val(), undefined],
  [(page) => page.find('li').first().text(), 'one'],
  [(page) => page.find('li').last().text(), 'four'],
  [(page) => page.find('li').eq(1).text(), 'two'],
  [(page) => page.find('li').eq(-1).text(), 'four'],
  [(page) => page.find('li').eq(9).size(), 0],
  [(page) => page.find('li').slice(1, 3).text(), 'twothree'],
  [(page) => page.find('li').slice(1).text(), 'twothreefour'],
  [(page) => page.find('li').slice(1, 9).text(), 'twothreefour'],
  [(page) => page.find('li').next().text(), 'twothreefour'],
  [(page) => page.find('li').next('.x').text(), 'twofour'],
  [(page) => page.find('li.x').nextAll().text(), 'threefour'],
  [(page) => page.find('li.x').prev().text(), 'onethree'],
  [(page) => page.find('li.y').prevAll().text(), 'threetwoone'],
  [(page) => page.find('li.y').prevAll('.x').text(), 'two'],
  [(page) => page.find('li').first().nextUntil('.y').text(), 'twothree'],
  [(page) => page.find('li').first().nextUntil().text(), 'twothreefour'],
  [(page) => page.find('li').first().nextUntil(page.find('li.y'), '.x').text(), 'two'],
  [(page) => page.find('li').first().nextUntil(null, '.x').text(), 'twofour'],
  [(page) => page.find('li.y').prevUntil('.x').text(), 'three'],
  [(page) => page.find('li.x').siblings().text(), 'onethreefourtwo'],
  [(page) => page.find('li.x').siblings('.x').text(), 'fourtwo'],
  [(page) => page.find('li.x').parent().size(), 1],
  [
    (page) =>
      page
        .find('td')
        .parents()
        .map((i, e) => e.get(0).nodeName()),
    ['tr', 'tbody', 'table', 'body', 'html'],
  ],
  [(page) => page.find('td').parents('tr').size(), 1],
  [
    (page) =>
      page
        .find('td')
        .parentsUntil('body')
        .map((i, e) => e.get(0).nodeName()),
    ['tr', 'tbody', 'table'],
  ],
  [(page) => page.find('td').closest('table').attr('id'), 't'],
  [(page) => page.find('td').closest('td').text(), '12'],
  [(page) => page.find('ul').children().size(), 4],
  [(page) => page.find('ul').children('.x').text(), 'twofour'],
  [(page) => page.find('body').contents().size(), 17],
  [(page) => page.find('p').has('b').size(), 1],
  [(page) => page.find('p').not(':first-child').size(), 2],
  [(page) => page.find('li').not('.x').text(), 'onethree'],
  [(page) => page.find('li').not(page.find('.x')).text(), 'onethree'],
  [
    (page) =>
      page
        .find('li')
        .not((i) => i == 0)
        .text(),
    'twothreefour',
  ],
  [(page) => page.find('li').filter('.x').text(), 'twofour'],
  [
    (page) =>
      page
        .find('li')
        .filter((i) => i % 2 == 0)
        .text(),
    'onethree',
  ],
  [(page) => page.find('li').filter(page.find('.y')).text(), 'four'],
  [(page) => page.find('li').is('.y'), true],
  [(page) => page.find('li').is('p'), false],
  [(page) => page.find('li').is((i) => i == 3), true],
  [(page) => page.find('h1').add('footer').text(), 'Lorem ipsumThis is the footer.'],
  [(page) => page.find('h1').add(page.find('footer')).text(), 'Lorem ipsumThis is the footer.'],
  [(page) => page.find('li').find(page.find('li')).size(), 0],
  [(page) => page.find('ul').find(page.find('.y')).text(), 'four'],
  [(page) => page.find('li').filter('.x').end().size(), 4],
  [(page) => page.find('li').end().size(), 1],
  [(page) => page.find('li.x').index(), 1],
  [(page) => page.find('li.x').index('li'), 1],
  [(page) => page.find('li').index(page.find('.y')), 3],
  [(page) => page.find('li').toArray()[1].text(), 'two'],
  [(page) => page.find('li').get(1).textContent(), 'two'],
  [(page) => page.find('li').get(9), undefined],
  [(page) => page.find('li').map((i, e) => i + e.text()), ['0one', '1two', '2three', '3four']],
  [(page) => page.find('h1').data(), { numB: 1.5, notNumA: '1.50', notNumB: '1.1e02', test: 'dataval', numA: 123 }],
  [(page) => page.find('h1').data('test'), 'dataval'],
  [(page) => page.find('h1').data('num-a'), 123],
  [(page) => page.find('h1').data('numA'), 123],
  [(page) => page.find('h1').data('notNumA'), '1.50'],
  [(page) => page.find('p').data('opts'), { id: 101 }],
  [(page) => page.find('p').data('testB'), true],
  [(page) => page.find('p').data('testEmpty'), undefined],
  [(page) => page.find('p').data('userName'), 'x'],
  [(page) => page.find('li').data(), undefined],
  [
    (page) => page.find('form').serialize(),
    'c1=some+checkbox&c2=on&c3=on&empty=&r1=some+radio&select_multi=option+2&select_multi=3&select_none=&select_one=yes+this+option&text_input=input-text-value&textarea=Lorem+%26amp%3B+ipsum&token=t+%26+o',
  ],
  [
    (page) => page.find('form').serializeArray(),
    [
      { name: 'text_input', value: 'input-text-value' },
      { name: 'empty', value: '' },
      { name: 'token', value: 't & o' },
      { name: 'select_one', value: 'yes this option' },
      { name: 'select_none', value: '' },
      { name: 'select_multi', value: ['option 2', '3'] },
      { name: 'textarea', value: 'Lorem &amp; ipsum' },
      { name: 'c1', value: 'some checkbox' },
      { name: 'c2', value: 'on' },
      { name: 'c3', value: 'on' },
      { name: 'r1', value: 'some radio' },
    ],
  ],
  [
    (page) => page.find('form').serializeObject(),
    {
      text_input: 'input-text-value',
      token: 't & o',
      select_multi: ['option 2', '3'],
      textarea: 'Lorem &amp; ipsum',
      c2: 'on',
      c3: 'on',
      r1: 'some radio',
      empty: '',
      select_one: 'yes this option',
      select_none: '',
      c1: 'some checkbox',
    },
  ],
  [
    (page) => page.find('input').serialize(),
    'c1=some+checkbox&c2=on&c3=on&empty=&r1=some+radio&text_input=input-text-value&token=t+%26+o',
  ],
]

describe('selections', () => {
  test.each(CASES)('%s', (read, value) => expect(read(page)).toEqual(value))

  test('each() calls the callback for each element, and awaits an async callback', async () => {
    const items = page.find('li')
    const seen = []
    expect(items.each((i, element) => void seen.push(i + element.innerHTML()))).toBe(items)
    await items.each(async (i, element) => {
      await Promise.resolve()
      seen.push(i + element.nodeName())
    })
    expect(seen).toEqual(['0one', '1two', '2three', '3four', '0li', '1li', '2li', '3li'])
    expect(() => items.each('x')).toThrow('must be a function')
  })

  test('map() and filter() await async callbacks', async () => {
    const items = page.find('li')
    expect(await items.map(async (i, item) => item.text())).toEqual(['one', 'two', 'three', 'four'])
    expect((await items.filter(async (i, item) => item.is('.x'))).text()).toBe('twofour')
  })

  test('map() leaves out calls that throw', () => {
    const classes = page.find('li').map((i, item) => {
      if (i === 0) throw new Error('first')
      return item.attr('class')
    })
    expect(classes).toEqual(['x', undefined, 'x y'])
  })

  /** The results are those of k6 1.2.3. */
  test.each([
    ['<p>a<p>b<b><i>x</b>y</i>', '<p>a</p><p>b<b><i>x</i></b><i>y</i></p>'],
    ['<table><td>1<td>2</table>', '<table><tbody><tr><td>1</td><td>2</td></tr></tbody></table>'],
    ['<template><p>t</p></template>', '<template><p>t</p></template>'],
    ['<div><textarea>\n\nx</textarea><pre>\nab</pre>', '<div><textarea>\n\nx</textarea><pre>ab</pre></div>'],
  ])('reads %j as browsers do', (text, html) => {
    const whole = parseHTML(text)
    expect(whole.find('head').html() + whole.find('body').html()).toBe(html)
  })

  test('find() refuses an argument that is not a selector, a selection or an element', () => {
    expect(() => page.find(5)).toThrow('A selector, a selection or an element is expected, not number.')
  })
})

test('finds an element however deeply it is nested', () => {
  const deep = parseHTML(`${'<div>'.repeat(50_000)}<input name=a value=b>`)
  expect(deep.find('input[name=a]').val()).toBe('b')
})
