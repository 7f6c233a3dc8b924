import type { Text } from '../../locales/use-text.ts'
import type { Arrival } from './carried-parts.ts'

/** Says what has come along with pasted parts, and what has not. */
export function arrivalText(arrivals: readonly Arrival[], { t, sentences }: Pick<Text, 't' | 'sentences'>): string {
  const nameOf = ({ group, name }: Pick<Arrival, 'group' | 'name'>): string => {
    if (group === 'code' && name === 'shared') return t('carried.sharedCode')
    return group === 'data' || group === 'code' ? name : `${group}.${name}`
  }
  const here = (one: Arrival): string => nameOf({ ...one, name: one.as ?? one.name })
  const listed = (['added', 'kept', 'secret'] as const).map((outcome) => {
    const names = arrivals.filter((one) => one.outcome === outcome).map(here)
    return names.length === 0 ? '' : t(`carried.${outcome}`, { names: names.join(', ') })
  })
  const renamed = arrivals.filter(({ outcome }) => outcome === 'renamed')
  return sentences([...listed, ...renamed.map((one) => t('carried.renamed', { name: nameOf(one), as: here(one) }))])
}
