import { oneLine, ROWS } from '../../main/java/runtime/library-table.ts'
import type { Cases } from '../programs.ts'
import { runRealScripts } from './real-scripts.ts'

export const cases: Cases = {
  async 'the table of the library has the values of Groovy, BeanShell and JEXL'() {
    // Debian has Groovy 2.4.
    const rows = ROWS.filter(({ section, expected }) => expected !== 'unsupported' && !section.includes('Groovy 3'))
    const differences = runRealScripts(rows).flatMap(({ value, error }, i) => {
      const { text, expected } = rows[i]!
      const real = error === undefined ? oneLine(value!) : `throws ${/(\w+)(?::|$)/.exec(error)?.[1]}`
      return real === expected ? [] : `${text} gives ${real} instead of ${expected}`
    })
    if (differences.length > 0) throw new Error(differences.join('\n'))
    return `${rows.length} of ${ROWS.length} rows compared`
  },
}
