import { expect, test } from 'vitest'
import { offersOf, openBraces } from '../../../../src/renderer/src/editor/fields/variable-menu.ts'
import { namesOfCode } from '../../../../src/renderer/src/editor/step-code/code-names.ts'
import { scriptOffers } from '../../../../src/renderer/src/editor/step-code/script-offers.ts'
import { declaredIn, syntaxErrorIn } from '../../../../src/renderer/src/editor/step-code/script-syntax.ts'
import { SNIPPETS } from '../../../../src/renderer/src/editor/step-code/snippets.ts'
import { editedTree, load, step } from '../tree/edited-tree.ts'

const names = { shared: 'function sign(text) {}', variables: ['api key'], steps: ['Log in'] }
const labelsAt = (line: string, isInText = false): string[] =>
  scriptOffers(line, isInText, names).offers.map(({ label }) => label)

test.each([
  ['const a = si', 'si', 'sign'],
  ['Cry', 'Cry', 'CryptoJS'],
  ['if (pm.', '', 'environment'],
  ['pm.request.body?.r', 'r', 'raw'],
  ['pm.response.to.not.have.', '', 'status'],
  ['pm.expect(pm.response.json().id).to.be.ab', 'ab', 'above'],
  ['pm.test("a", () => pm.expect(a).to.be.a("string").and.', '', 'include'],
  ["pm.environment.get('api k", 'api k', 'api key'],
  ['require("', '', 'moment'],
  ["pm.execution.setNextRequest('L", 'L', 'Log in'],
])('after %s, "%s" can become %s', (line, typed, label) => {
  expect(scriptOffers(line, false, names).typed).toBe(typed)
  expect(labelsAt(line)).toContain(label)
})

test('offers nothing for unknown objects, and in texts', () => {
  const lines = ['mine.pm.', 'constructor.', 'pm.response.json().', 'pm.test("pm.']
  expect([...lines.flatMap((line) => labelsAt(line)), ...labelsAt('// pm.', true)]).toEqual([])
})

test('finds the declarations of unfinished shared code', () => {
  expect(declaredIn('async function a(x,\n y) { const inner = 1 }\nconst b = (z) => z, c = 1\nif (')).toEqual([
    { label: 'a', detail: '(x, y)' },
    { label: 'b', detail: '(z)' },
    { label: 'c', detail: '' },
  ])
})

test('finds the line of a syntax error, and none in a script that returns or waits, or in a snippet', () => {
  expect(syntaxErrorIn('let a\nlet b = )')).toEqual({ line: 2, message: 'Unexpected token' })
  const all = Object.values(SNIPPETS).map(({ text }) => text)
  expect(syntaxErrorIn(['await a()', ...all, 'return'].join('\n'))).toBeNull()
})

test('fields offer the variables of code, as {{step.NAME}} or in an imported request as {{pm NAME}}', () => {
  const { form } = editedTree({
    load,
    code: { before: 'postman.setGlobalVariable("old", 1)', variables: { collection: { 'api key': '' } } },
    steps: [step('a', { after: 'pm.environment.set(`id`, 1); pm.globals.set(`n${i}`, 1)' })],
  })
  const offered = (text: string, isPostman: boolean): string[] =>
    offersOf({}, ['id'], openBraces(text, text.length)!.typed, { names: namesOfCode(form, undefined), isPostman }).map(
      ({ name }) => name,
    )
  expect(offered('{{step', false)).toEqual(['step.id', 'step.old'])
  expect(offered('/{{pm ', true).slice(0, 4)).toEqual(['pm old', 'pm id', 'pm "api key"', 'pm $guid'])
})
