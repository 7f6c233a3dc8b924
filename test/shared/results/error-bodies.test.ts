import { expect, test } from 'vitest'
import { msg } from '../../../src/shared/messages/en/engine.ts'
import { bodyLine, shortBody } from '../../../src/shared/results/error-bodies.ts'

const page = (css: string): string => `<!doctype html><style>${css}</style><h1>Log in</h1><!-- <input name=csrf> -->
  <a class="next" href="/2">More</a><input name="user"><input name="_csrf" value="s3cret">`

test.each([
  ['input csrf', '<input name="_csrf" value="•••"> Log in More'],
  ['input token', '<input name="user"> <input name="_csrf" value="•••"> Log in More'],
  ['css "a.next-page" @href', '<a class="next" href="•••"> Log in More'],
  ['meta csrf-token', '<input name="_csrf" value="•••"> Log in More'],
  ['body "order (.+)"', 'Log in More'],
  ['header next', 'Log in More'],
])('a page in which %s has found nothing is shown as %s', (extraction, text) => {
  const failure = msg('extract.notFound', { name: 'a', extraction })
  expect(bodyLine({ body: page('') }, 300, failure)).toBe(text)
  expect(bodyLine(shortBody(page('p{color:red}'.repeat(50)), 300, failure), 300, failure)).toBe(text)
})

test.each([
  ['<a href="/reset/secret?sid=secret" data-user=ann@corp.example>', '<a href="•••" data-user="•••">'],
  ["<a title='O'Brien' href = '/secret' onclick=go(secret)>", '<a title="•••" href="•••" onclick="•••">'],
  ['<a href="/name=secret" data-state="secret>', '<a href="•••" data-state="•••">'],
  ['<a id="user-471108" class="col-6 ann@corp.example" href>', '<a id="•••" class="col-6 •••">'],
  ['<a name="9f86d081884c7d659a2feaa0c55ad015" data-9f86d0=1 href>', '<a name="•••">'],
  ['<a name="ctl00$ContentPlaceHolder1$Next" href>', '<a name="ctl00$ContentPlaceHolder1$Next">'],
])('the tag %s is shown without its tokens and personal data', (tag, shown) => {
  const failure = msg('extract.notFound', { name: 'a', extraction: 'css "a.more" @href' })
  expect(bodyLine({ body: `<html>${tag}` }, 300, failure)).toBe(shown)
})
