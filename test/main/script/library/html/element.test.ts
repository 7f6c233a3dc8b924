import { describe, expect, test } from 'vitest'
import { load } from '../user.ts'
import { PAGE } from './page.ts'

const { parseHTML } = await load('k6/html')
const page = parseHTML(PAGE)
const first = (selector) => page.find(selector).get(0)

/** The values are those of k6 1.2.3. */
const CASES = [
  [(page, el) => el('h1').id(), 'top'],
  [(page, el) => el('h1').nodeName(), 'h1'],
  [(page, el) => el('h1').nodeType(), 1],
  [(page, el) => el('h1').nodeValue(), undefined],
  [(page, el) => el('h1').toString(), '[object html.Node]'],
  [
    (page, el) => Object.keys(el('h1').attributes()).sort(),
    ['data-not-num-a', 'data-not-num-b', 'data-num-a', 'data-num-b', 'data-test', 'id'],
  ],
  [(page, el) => el('h1').attributes()['data-test'].value, 'dataval'],
  [(page, el) => el('h1').attributes().id.name, 'id'],
  [(page, el) => el('h1').getAttribute('id'), 'top'],
  [(page, el) => el('h1').getAttribute('nope'), undefined],
  [(page, el) => el('h1').hasAttribute('id'), true],
  [(page, el) => el('h1').hasAttributes(), true],
  [(page, el) => el('body').classList(), ['main', 'dark']],
  [(page, el) => el('body').className(), ' main  dark '],
  [(page, el) => el('html').lang(), 'en'],
  [(page, el) => el('ul').childElementCount(), 4],
  [(page, el) => el('ul').firstElementChild().textContent(), 'one'],
  [(page, el) => el('ul').lastElementChild().textContent(), 'four'],
  [(page, el) => el('ul').firstChild().nodeName(), 'li'],
  [(page, el) => el('li.x').nextElementSibling().textContent(), 'three'],
  [(page, el) => el('li.x').previousElementSibling().textContent(), 'one'],
  [(page, el) => el('li.x').nextSibling().textContent(), 'three'],
  [(page, el) => el('li').previousElementSibling(), undefined],
  [(page, el) => el('li').parentNode().nodeName(), 'ul'],
  [(page, el) => el('li').parentElement().nodeName(), 'ul'],
  [(page, el) => el('html').parentNode().nodeName(), '#document'],
  [(page, el) => el('html').parentElement(), undefined],
  [(page, el) => el('html').parentNode().nodeType(), 9],
  [(page, el) => el('li').ownerDocument().nodeName(), '#document'],
  [(page, el) => el('ul').querySelector('.y').textContent(), 'four'],
  [(page, el) => el('ul').querySelector('.none'), undefined],
  [(page, el) => el('ul').querySelectorAll('li').length, 4],
  [(page, el) => el('li').matches('.x'), false],
  [(page, el) => el('li').namespaceURI(), 'http://www.w3.org/1999/xhtml'],
  [(page, el) => el('li').isDefaultNamespace(), true],
  [(page, el) => el('li').selection().text(), 'one'],
  [(page, el) => el('p').innerHTML(), 'Lorem <b>ipsum</b> &lt;dolor&gt; &#34;sit&#34; &amp; &#39;amet&#39;  é<br/>x'],
  [(page, el) => el('a').href(), '/rel?x=1#frag'],
  [(page, el) => el('a').hash(), '#frag'],
  [(page, el) => el('a').pathname(), '/rel'],
  [(page, el) => el('a').search(), '?x=1'],
  [(page, el) => el('a').host(), ''],
  [(page, el) => el('a').protocol(), ':'],
  [(page, el) => el('a').relList(), ['nofollow', 'next']],
  [(page, el) => el('a').target(), '_blank'],
  [(page, el) => el('a').text(), 'rel'],
  [(page, el) => el('a').toString(), '/rel?x=1#frag'],
  [(page, el) => el('#abs').host(), 'other.test:8443'],
  [(page, el) => el('#abs').hostname(), 'other.test'],
  [(page, el) => el('#abs').port(), '8443'],
  [(page, el) => el('#abs').username(), 'user'],
  [(page, el) => el('#abs').password(), 'pw'],
  [(page, el) => el('#abs').origin(), 'https://other.test:8443'],
  [(page, el) => el('#abs').protocol(), 'https'],
  [(page, el) => el('#abs').pathname(), '/p/q'],
  [(page, el) => el('form').action(), '/submit'],
  [(page, el) => el('form').method(), 'post'],
  [(page, el) => el('form').elements().length, 17],
  [(page, el) => el('form').length(), 17],
  [(page, el) => el('form').enctype(), 'application/x-www-form-urlencoded'],
  [(page, el) => el('#text_input').value(), 'input-text-value'],
  [(page, el) => el('#text_input').type(), 'text'],
  [(page, el) => el('#text_input').name(), 'text_input'],
  [(page, el) => el('#text_input').maxLength(), -1],
  [(page, el) => el('#text_input').form().id(), 'form1'],
  [(page, el) => el('#text_input').formMethod(), 'post'],
  [(page, el) => el('button').formAction(), '/other'],
  [(page, el) => el('button').type(), 'submit'],
  [(page, el) => el('button').value(), 'yes'],
  [(page, el) => el('label').control().id(), 'text_input'],
  [(page, el) => el('label').htmlFor(), 'text_input'],
  [(page, el) => el('#select_one').value(), 'yes this option'],
  [(page, el) => el('#select_one').selectedIndex(), 1],
  [(page, el) => el('#select_one').type(), 'select'],
  [(page, el) => el('#select_multi').type(), 'select-multiple'],
  [(page, el) => el('option').value(), 'not this option'],
  [(page, el) => el('option').text(), 'no'],
  [(page, el) => el('option').index(), 0],
  [(page, el) => el('option').selected(), false],
  [(page, el) => el('td').cellIndex(), 0],
  [(page, el) => el('td').colSpan(), 1],
  [(page, el) => el('tr').rowIndex(), 0],
  [(page, el) => el('tr').cells().length, 2],
  [(page, el) => el('table').tHead(), undefined],
  [(page, el) => el('textarea').value(), ''],
  [(page, el) => el('meta').content(), 'a&b'],
  [(page, el) => el('meta').name(), 'csrf'],
  [(page, el) => el('script').text(), "var a = '<b>' && 1;"],
  [(page, el) => el('title').text(), 'This is the title'],
]

describe('elements', () => {
  test.each(CASES)('%s', (read, value) => expect(read(page, first)).toEqual(value))

  test('support contains(), isSameNode() and isEqualNode()', () => {
    const [list, item] = [first('ul'), first('li')]
    expect([list.contains(item), list.contains(list), item.isSameNode(first('li'))]).toEqual([true, false, true])
    expect([item.isSameNode(first('li.x')), item.isEqualNode(first('li'))]).toEqual([false, true])
  })

  test('resolve links against the URL of the page', () => {
    const onShop = parseHTML(PAGE, 'https://shop.test/a/b')
    const link = onShop.find('a').get(0)
    expect([link.href(), link.host(), link.protocol()]).toEqual([
      'https://shop.test/rel?x=1#frag',
      'shop.test',
      'https',
    ])
    expect(onShop.find('form').get(0).action()).toBe('https://shop.test/submit')
    expect(onShop.find('#text_input').get(0).formAction()).toBe('https://shop.test/submit')
  })
})
