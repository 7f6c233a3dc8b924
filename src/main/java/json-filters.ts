const TEXT = String.raw`'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"`
/** A number, or a variable of a task, which is one if it looks like one. */
const NUMBER = String.raw`-?(?:0|[1-9]\d*)(?:\.\d+)?|\{\{[\w.-]+\}\}`
const MEMBER = String.raw`@(?:\.[\w-]+|\[(?:\d+|${TEXT})\])*`
const COMPARISON = new RegExp(String.raw`(${MEMBER})\s*([=!]=)\s*(['"]?)(${NUMBER})\3(?=\s*[)&|\]])|${TEXT}`, 'g')

/** In a filter of JMeter's JSONPath, the number 5 equals the text "5". In that of a task, both must be asked for. */
export function withLooseFilters(path: string): string {
  if (!path.startsWith('$')) return path
  return path.replace(COMPARISON, (all, member?: string, operator?: string, _quote?: string, value?: string) =>
    member === undefined
      ? all
      : `(${member} ${operator} ${value} ${operator === '==' ? '||' : '&&'} ${member} ${operator} '${value}')`,
  )
}
