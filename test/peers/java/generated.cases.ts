import { isDeepStrictEqual } from 'node:util'
import { compileFunction } from 'node:vm'
import { JavaError } from '../../../src/main/java/runtime/errors.ts'
import { RUNTIME } from '../../../src/main/java/runtime/library.ts'
import { translate } from '../../../src/main/java/translate.ts'
import { writeFiles, type Cases } from '../programs.ts'
import { generateScript } from './generator.ts'
import { runRealScripts, type Outcome, type Script } from './real-scripts.ts'

const [FIRST = 1, LAST = FIRST] = (process.env['SCRIPTS'] ?? '1-500').split('-').map(Number)
const VARIABLE = /\$\{(\w+)\}/g

export const cases: Cases = {
  async 'scripts give the same variables as in BeanShell and Groovy'(folder) {
    const scripts = Array.from({ length: LAST - FIRST + 1 }, (_, i) => generateScript(FIRST + i))
    const real = runRealScripts(
      scripts.map((script) => ({
        ...script,
        text: script.text.replace(VARIABLE, (_, name) => script.variables[name]!),
      })),
    )
    const differences = scripts.flatMap((script, i) => {
      const difference = differenceOf(script, real[i]!)
      if (difference === null) return []
      writeFiles(folder, { [`${FIRST + i}.${script.language}`]: script.text })
      return `seed ${FIRST + i}: ${difference}`
    })
    if (differences.length > 0) throw new Error(`${differences.length} differ\n${differences.join('\n')}`)
    const failed = real.filter(({ error }) => error !== undefined).length
    return `${scripts.length - failed} end with the same variables, and ${failed} with the same exception`
  },
}

/** A script that we refuse, at the import or later, counts as different. */
function differenceOf(script: Required<Script>, real: Outcome): string | null {
  let ours: Outcome
  try {
    ours = runTranslated(script)
  } catch (error) {
    return `not executed: ${String(error)}`
  }
  const failsAlike = ours.error === undefined ? real.error === undefined : real.error?.includes(ours.error)
  if (!failsAlike) return `${ours.error ?? 'no error'} instead of ${real.error?.slice(-200) ?? 'none'}`
  const name = Object.keys({ ...ours.variables, ...real.variables }).find(
    (one) => !isDeepStrictEqual(ours.variables[one], real.variables[one]),
  )
  if (name === undefined) return null
  return `${name} is ${JSON.stringify(ours.variables[name])} instead of ${JSON.stringify(real.variables[name])}`
}

function runTranslated({ language, text, variables: initial }: Required<Script>): Outcome {
  const source = text
    .split(VARIABLE)
    .map((part, i) => (i % 2 === 0 ? part : { written: `\${${part}}`, code: `variable('${part}')` }))
  const translated = translate(source, { language, as: 'statements', globals: { vars: 'vars' } })
  if (!translated.ok) throw new Error(`line ${translated.line}: ${translated.unknown}`)
  const variables = { ...initial }
  const get = (name: string) => variables[name] ?? null
  const put = (name: string, value: string) => void (variables[name] = value)
  const known = { ...RUNTIME, vars: { get, put }, variable: get }
  const names = [...new Set([...translated.imports, 'vars', 'variable'])]
  try {
    compileFunction(`'use strict'; { ${translated.code}\n}`, names)(...names.map((name) => known[name]))
    return { variables }
  } catch (error) {
    if (!(error instanceof JavaError)) throw error
    // Groovy's own assertions describe themselves without their class.
    return { variables, error: error.javaClass === 'AssertionError' ? 'Assertion failed' : error.javaClass }
  }
}
