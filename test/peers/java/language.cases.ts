import { VALUES, VARIABLES } from '../../main/java/script-cases.ts'
import type { Cases } from '../programs.ts'
import { runRealScripts } from './real-scripts.ts'

export const cases: Cases = {
  async 'the tests of the translator expect what Groovy, BeanShell and JEXL give'() {
    const variables: Record<string, string> = VARIABLES
    const scripts = (['groovy', 'beanshell', 'jexl'] as const).flatMap((language) =>
      VALUES[language].map(([written, expected]) => {
        const text = written.replace(/\$\{(\w+)\}/g, (whole, name) => variables[name] ?? whole)
        return { language, text, variables, expected }
      }),
    )
    const differences = runRealScripts(scripts).flatMap(({ value = 'fails' }, i) =>
      value === scripts[i]!.expected ? [] : `${scripts[i]!.text} → ${value}`,
    )
    if (differences.length > 0) throw new Error(differences.join('\n'))
    return `${scripts.length} scripts`
  },
}
