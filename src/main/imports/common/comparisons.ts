export type Comparison = '==' | '!=' | '<' | '<=' | '>' | '>='

/** The negation of each comparison. */
export const OPPOSITE: Readonly<Record<Comparison, Comparison>> = {
  '==': '!=',
  '!=': '==',
  '<': '>=',
  '>=': '<',
  '>': '<=',
  '<=': '>',
}
