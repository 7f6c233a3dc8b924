import { expect, test } from 'vitest'
import { ScriptTargets, type ScriptTargetsParts } from '../../../../src/main/engine/script/script-targets.ts'

test.each([
  ['/a/../b/./%2e%2e/c', '/a/../b/./%2e%2e/c'],
  ["/a[]'!*()%2f", "/a[]'!*()%2f"],
  ["/a b/é|^[]\\'!%2f", '/a%20b/%C3%A9%7C%5E%5B%5D%5C%27%21/'],
  [`/q?a="b"&c='<>{}|`, `/q?a="b"&c='<>{}|`],
  ['/q?#top', '/q?'],
  ['?a=1', '/?a=1'],
  ['/a\r\n?b=é c\r\n', '/a%0D%0A?b=%C3%A9%20c%0D%0A'],
])('a script that asks for %j sends %s', (given, path) => {
  const targets = new ScriptTargets({ options: {}, spec: { transport: {} } } as ScriptTargetsParts)
  expect(targets.read(`http://a.test${given}`)).toMatchObject({ origin: 'http://a.test', path })
})
