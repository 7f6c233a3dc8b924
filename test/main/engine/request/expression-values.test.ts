import { describe, expect, it } from 'vitest'
import { compileText, NO_VALUES } from '../../../../src/main/engine/request/expression-values.ts'
import { compilePattern } from '../../../../src/main/engine/transport/common/pattern.ts'
import type { Syntax } from '../../../../src/shared/task/expressions/expression-text.ts'

function filled(text: string, syntax: Syntax, v: string): string {
  return compileText(text, syntax, { ...NO_VALUES, vars: { v } }).text(7)
}

describe('variables in the text of an expression', () => {
  it('replaces the values of the task, and leaves other braces', () => {
    const others = '{{title}} {{user.name}} {{step.a}} {{date}} {{uuid}} {{'
    expect(filled(`{{vars.v}} {{seq}} {{'{{'}}seq}} ${others}`, 'text', '{{seq}}')).toBe(`{{seq}} 7 {{seq}} ${others}`)
  })

  it.each([
    ['^{{vars.v}}$', 'a.(b|c)\\', 'a.(b|c)\\', 'axb'],
    ['^{{vars.v}}+$', 'ab', 'abab', 'abb'],
    ['^[{{vars.v}}]$', '^a-c]', '-', 'b'],
    ['^\\Q.{{vars.v}}\\E$', '\\E.', '.\\E.', '.x'],
    ['^a{1,{{vars.v}}}$', '2', 'aa', 'aaa'],
  ])('matches a value literally in %s', (source, value, right, wrong) => {
    const pattern = compilePattern(filled(source, 'pattern', value), '')
    expect([pattern.test(right), pattern.test(wrong)]).toEqual([true, false])
  })
})
