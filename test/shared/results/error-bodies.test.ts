import { expect, test } from 'vitest'
import { msg } from '../../../src/shared/messages/en/engine.ts'
import { bodyLine, shortBody } from '../../../src/shared/results/error-bodies.ts'

const page = (css: string): string => `<!doctype html><style>${css}</style><h1>Log in</h1><!-- <input name=csrf> -->
  <a class="next" href="/2">More</a><input name="user"><input name="_csrf" value="s3cret">`

test.each([
  ['input csrf', '<input name="_csrf" value="•••"> Log in More'],
  ['input token', '<input name="user"> <input name="_csrf" value="•••"> Log in More'],
  ['css "a.next-page" @href', '<a class="next" href="/2"> Log in More'],
  ['meta csrf-token', '<input name="_csrf" value="•••"> Log in More'],
  ['body "order (.+)"', 'Log in More'],
  ['header next', 'Log in More'],
])('a page in which %s has found nothing is shown as %s', (extraction, text) => {
  const failure = msg('extract.notFound', { name: 'a', extraction })
  expect(bodyLine({ body: page('') }, 300, failure)).toBe(text)
  expect(bodyLine(shortBody(page('p{color:red}'.repeat(50)), 300, failure), 300, failure)).toBe(text)
})
