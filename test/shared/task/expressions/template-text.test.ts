import { inEnglish } from '../../in-english.ts'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { maskVariables } from '../../../../src/shared/task/masking.ts'
import { parseTemplate, type KnownNames } from '../../../../src/shared/task/expressions/template-text.ts'

const known: KnownNames = { vars: ['region'], env: ['TOKEN'], data: { users: ['id', 'name'], later: null } }

describe('parseTemplate', () => {
  it('splits a text into literals and variables', () => {
    const parsed = parseTemplate(
      '/{{users.id}}/{{ int 1 5 }}-{{int -3 3}}{{seq}}{{uuid}}{{now}}{{now iso}}{{now s}}{{vars.region}}{{env.TOKEN}}{{later.any}}!',
      known,
    )
    expect(parsed).toEqual({
      ok: true,
      parts: [
        '/',
        { kind: 'data', data: 'users', column: 'id' },
        '/',
        { kind: 'int', from: 1, to: 5 },
        '-',
        { kind: 'int', from: -3, to: 3 },
        { kind: 'seq' },
        { kind: 'uuid' },
        { kind: 'now', format: 'ms' },
        { kind: 'now', format: 'iso' },
        { kind: 'now', format: 's' },
        { kind: 'vars', name: 'region' },
        { kind: 'env', name: 'TOKEN' },
        { kind: 'data', data: 'later', column: 'any' },
        '!',
      ],
    })
  })

  it.each<[string, object]>([
    ['{{pick red green}}', { kind: 'pick', values: ['red', 'green'] }],
    [`{{ pick "dark blue" 'it "is"' "{{x}}" }}`, { kind: 'pick', values: ['dark blue', 'it "is"', '{{x}}'] }],
    ['{{raw users.id}}', { kind: 'data', data: 'users', column: 'id', raw: true }],
    [
      `{{base64 users.id ":" 'a "b"'}}`,
      { kind: 'base64', parts: [{ kind: 'data', data: 'users', column: 'id' }, ':', 'a "b"'] },
    ],
    ['{{base64url vars.region}}', { kind: 'base64url', parts: [{ kind: 'vars', name: 'region' }] }],
    ['{{int 007 120}}', { kind: 'int', from: 7, to: 120, digits: 3 }],
    ['{{int 0 9}}', { kind: 'int', from: 0, to: 9 }],
    ['{{string 8}}', { kind: 'string', length: 8 }],
    ['{{string 8 A-C0-2_-}}', { kind: 'string', length: 8, characters: 'ABC012_-' }],
    ['{{words 500}}', { kind: 'words', from: 500, to: 500 }],
    ['{{words 200 800}}', { kind: 'words', from: 200, to: 800 }],
    ['{{words 9 shared}}', { kind: 'words', from: 9, to: 9, shared: true }],
    ['{{digits 6}}', { kind: 'digits', length: 6 }],
    ['{{date}}', { kind: 'date', fromMs: 0, toMs: 0, stepMs: 86_400_000, format: 'iso' }],
    ['{{date -2h30m s}}', { kind: 'date', fromMs: -9_000_000, toMs: -9_000_000, stepMs: 60_000, format: 's' }],
    [
      '{{date "+1d" +30d yyyy-MM-dd}}',
      { kind: 'date', fromMs: 86_400_000, toMs: 30 * 86_400_000, stepMs: 86_400_000, format: 'yyyy-MM-dd' },
    ],
    [
      `{{date "yyyy-MM-dd'T'HH:mm"}}`,
      { kind: 'date', fromMs: 0, toMs: 0, stepMs: 86_400_000, format: "yyyy-MM-dd'T'HH:mm" },
    ],
  ])('reads %s', (text, part) => {
    expect(parseTemplate(text, known)).toEqual({ ok: true, parts: [part] })
  })

  it.each([
    ['{{raw}}', 'needs the name', '{{raw step.path}}'],
    ['{{raw seq}}', 'needs the name', '{{raw step.path}}'],
    ['{{raw users.idd}}', 'no column "idd"', '{{users.id}}'],
    ['{{base64}}', '{{base64}} needs the name', '{{base64 users.name ":" step.token}}'],
    ['{{base64 hello}}', 'hello is neither the name of a value nor quoted text', '{{base64 users.name'],
    ['{{base64 ":" users.idd}}', 'no column "idd"', '{{users.id}}'],
    ['{{pick}}', 'has no values', '{{pick red green'],
    ['{{pick "a b}}', 'quote at character 8', 'Close it'],
    ['{{string}}', 'length from 1 to 10,000', '{{string 8}}'],
    ['{{digits 20000}}', 'length from 1 to 10,000', '{{digits 6}}'],
    ['{{words}}', 'length from 1 to 200,000', '{{words 500}}'],
    ['{{words 0 5}}', 'length from 1 to 200,000', '{{words 500}}'],
    ['{{words 200001}}', 'length from 1 to 200,000', '{{words 500}}'],
    ['{{words 2 8 shared}}', 'length from 1 to 200,000', '{{words 500 shared}}'],
    ['{{words 8 2}}', 'the first value is greater', '{{words 2 8}}'],
    ['{{strnig 8}}', 'not a valid variable', '{{string 8}}'],
    ['{{date +1x}}', '"+1x" is not a valid offset', '{{date +1d yyyy-MM-dd}}'],
    ['{{date 1d}}', '"1d" is not a valid offset', '{{date +1d}}'],
    ['{{date +2d +1d}}', 'the first value is greater', '{{date +1d +2d}}'],
    ['{{date yyyy-MM-dd HH:mm}}', 'followed by "HH:mm"', '"yyyy-MM-dd HH:mm"'],
    ['{{date yyyy-MM-DD}}', 'unknown field DD at character 9', 'Did you mean "dd"?'],
    [`{{date "yyyy 'T"}}`, 'quote at character 6 that is not closed', '{{date'],
  ])('refuses %s: %s', (text, message, cure) => {
    expect(inEnglish(parseTemplate(text, known))).toMatchObject({
      ok: false,
      message: expect.stringContaining(message),
      hint: expect.stringContaining(cure),
    })
  })

  it('accepts quoted braces as text', () => {
    expect(parseTemplate(`a{{'{{'}}name}}b{{"it's"}}`, known)).toEqual({ ok: true, parts: ["a{{name}}bit's"] })
  })

  it('does not change the braces of JSON', () => {
    const json = '{"a":{"b":{"c":[1,{}]}},"d":{{int 1 5}}}'
    expect(parseTemplate(json, known)).toEqual({
      ok: true,
      parts: ['{"a":{"b":{"c":[1,{}]}},"d":', { kind: 'int', from: 1, to: 5 }, '}'],
    })
  })

  it.each<[string, string]>([
    ['{{usr.id}}', 'Did you mean {{users.id}}?'],
    ['{{users.nmae}}', 'Did you mean {{users.name}}?'],
    ['{{vars.regoin}}', 'Did you mean {{vars.region}}?'],
    ['{{vars.zzzzzzzz}}', '--var zzzzzzzz='],
    ['{{uid}}', 'Did you mean {{uuid}}?'],
    ['{{int 1}}', '{{int 1 5}}'],
    ['{{int a b}}', '{{int 1 5}}'],
    ['{{now utc}}', '{{now iso}}'],
    ['{{seq 5}}', 'Write {{seq}}.'],
    ['{{}}', '{{seq}}'],
    ['{{a {b}}', "{{'{{'}}"],
    ['x {{seq', 'For example, write {{seq}}'],
  ])('refuses %s with a hint', (text, cure) => {
    const parsed = parseTemplate(text, known)
    expect(inEnglish(parsed)).toMatchObject({ ok: false, hint: expect.stringContaining(cure) })
  })

  it('never throws, and returns text without variables unchanged', async () => {
    const piece = fc.oneof(
      fc.constantFrom('{{', '}}', '{', '}', "'", '"', ' ', '.', 'int', '1', 'users', 'seq', '{{seq}}'),
      fc.string(),
    )
    await fc.assert(
      fc.property(
        fc.array(piece, { maxLength: 20 }).map((pieces) => pieces.join('')),
        (text) => {
          const parsed = parseTemplate(text, known)
          if (parsed.ok && !text.includes('{{')) expect(parsed.parts).toEqual(text === '' ? [] : [text])
          if (!parsed.ok) expect(parsed.hint).not.toBe('')
        },
      ),
    )
  })

  it('refuses 100,000 unclosed braces in linear time', () => {
    expect(parseTemplate('{{'.repeat(100_000) + 'x'.repeat(100_000)).ok).toBe(false)
    expect(parseTemplate(`{{'${'x'.repeat(100_000)}`.repeat(3)).ok).toBe(false)
  })
})

describe('maskVariables', () => {
  it('replaces variables so that the original text can be restored', async () => {
    const piece = fc.oneof(fc.constantFrom('{{seq}}', '{{int 1 5}}', 'xvx', 'xv', 'vx', 'x', '0', '1'), fc.string())
    await fc.assert(
      fc.property(
        fc.array(piece, { maxLength: 12 }).map((pieces) => pieces.join('')),
        (text) => {
          const { text: masked, restore } = maskVariables(text)
          expect(masked).not.toMatch(/\{\{\s*seq\s*\}\}/)
          expect(restore(masked)).toBe(text)
        },
      ),
    )
  })
})
