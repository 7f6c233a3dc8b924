import { logsOut, sendsPassword } from '../users/logout.ts'
import { withoutNumber, type PlacedStep } from './placed-steps.ts'
import { urlParts } from './request-fields.ts'
import { isSameOperation, likeness, mayBeMoved, pathLikeness, traitsOf, type Traits } from './step-likeness.ts'

/** Finds the steps of a task in a new recording. */

export interface Link {
  old: PlacedStep
  now: PlacedStep
  /** The request goes to another path now. */
  isMoved: boolean
}

export interface Matching {
  links: Link[]
  /** Further copies of a read within a transaction, as from polling or typing. Their number is a matter of chance. */
  repeats: Map<PlacedStep, Link>
}

interface Entry {
  placed: PlacedStep
  traits: Traits
  /** The steps of its transaction, or only itself. */
  unit: Entry[]
  /** A write says more about a transaction than the page that follows it. */
  weight: number
}

type Pair = [old: Entry, now: Entry]
type Score = (old: Entry, now: Entry) => number

/** Transactions that are this much alike are paired before all others. */
const CLOSE = 0.8

export function matchSteps(oldSteps: readonly PlacedStep[], recorded: readonly PlacedStep[]): Matching {
  const [olds, news] = [entriesOf(oldSteps), entriesOf(recorded)]
  const kinship = kinships()
  const alike =
    (least: number): Score =>
    (old, now) => {
      const like = likeness(old.traits, now.traits)
      return like > 0 && kinship(old, now) >= least ? like * (1 + kinship(old, now)) : 0
    }
  let pairs: Pair[] = []
  const add = (score: Score): void => {
    // Each round finds steps in the same order, so later rounds find those that have changed places.
    for (let found = true; found;) {
      const taken = new Set(pairs.flat())
      const isFree = (entry: Entry): boolean => !taken.has(entry)
      const more = aligned(olds.filter(isFree), news.filter(isFree), score)
      pairs.push(...more)
      found = more.length > 0
    }
  }
  add(alike(CLOSE))
  add(alike(0))
  const taken = new Set(pairs.flat())
  const isMostlyFound = ({ unit }: Entry): boolean =>
    2 * weightOf(unit.filter((one) => taken.has(one))) > weightOf(unit)
  // Two clicks that only lead to the same page are different transactions. Split or joined ones are found nearly whole.
  pairs = pairs.filter(([old, now]) => kinship(old, now) > 0.5 || (isMostlyFound(old) && isMostlyFound(now)))
  // A login or logout that runs once has no transaction by whose name it could be found at another path.
  for (const hasRole of [sendsPassword, logsOut]) {
    const [own, other] = [olds, news].map((all) => all.find(({ placed }) => !placed.isOptional && hasRole(placed.step)))
    add((old, now) => Number(old === own && now === other && isSameKindOfCall(old, now)))
  }
  const linked = [...pairs]
  const belongTogether: Score = (old, now) =>
    Number(haveSameName(old, now) || linked.some(([one, other]) => one.unit === old.unit && other.unit === now.unit))
  add((old, now) =>
    likeness(old.traits, now.traits) > 0 || mayBeMoved(old.traits, now.traits) ? belongTogether(old, now) : 0,
  )
  const links = pairs.map(([old, now]) => ({
    old: old.placed,
    now: now.placed,
    isMoved: pathLikeness(old.traits.path, now.traits.path) === 0,
  }))
  return { links, repeats: repeatsOf([...olds, ...news], pairs, links) }
}

function isSameKindOfCall(old: Entry, now: Entry): boolean {
  const serverOf = ({ placed }: Entry): string => urlParts(placed.step.request.url).base
  return isSameOperation(old.traits, now.traits) && serverOf(old) === serverOf(now)
}

function entriesOf(steps: readonly PlacedStep[]): Entry[] {
  const units = new Map<object, Entry[]>()
  return steps.map((placed) => {
    const traits = traitsOf(placed.step)
    const unit = units.getOrInsert(placed.transaction ?? placed, [])
    const entry = { placed, traits, unit, weight: (traits.method === 'GET' ? 1 : 3) + Number(unit.length === 0) / 2 }
    unit.push(entry)
    return entry
  })
}

function weightOf(entries: readonly Entry[]): number {
  return entries.reduce((sum, { weight }) => sum + weight, 0)
}

function haveSameName({ placed: one }: Entry, { placed: other }: Entry): boolean {
  if (one.transaction === null || other.transaction === null) return false
  return withoutNumber(one.transaction.transaction) === withoutNumber(other.transaction.transaction)
}

/** How much the transactions of two steps are alike: up to 1 for their steps, and more for the same name. */
function kinships(): Score {
  const known = new Map<Entry[], Map<Entry[], number>>()
  const found = (some: Entry[], others: Entry[]): Entry[] =>
    some.filter((one) => others.some((other) => likeness(one.traits, other.traits) > 0))
  return (old, now) => {
    // A login that was moved to the start has no transaction, and must not lose its steps to those that have one.
    if (old.placed.transaction === null || now.placed.transaction === null) return 1
    const ofOld = known.getOrInsert(old.unit, new Map())
    if (!ofOld.has(now.unit)) {
      const common = weightOf([...found(old.unit, now.unit), ...found(now.unit, old.unit)])
      ofOld.set(now.unit, common / weightOf([...old.unit, ...now.unit]) + Number(haveSameName(old, now)) / 2)
    }
    return ofOld.get(now.unit)!
  }
}

/** The pairs with the highest sum of scores that are in the same order in both lists. Ties go to the earlier steps. */
function aligned(olds: readonly Entry[], news: readonly Entry[], score: Score): Pair[] {
  const width = news.length + 1
  const best = new Float64Array((olds.length + 1) * width)
  const at = (i: number, k: number): number => best[i * width + k]!
  for (let i = olds.length - 1; i >= 0; i--)
    for (let k = news.length - 1; k >= 0; k--)
      best[i * width + k] = Math.max(score(olds[i]!, news[k]!) + at(i + 1, k + 1), at(i + 1, k), at(i, k + 1))
  const pairs: Pair[] = []
  for (let i = 0, k = 0; i < olds.length && k < news.length;) {
    const own = score(olds[i]!, news[k]!)
    if (own > 0 && own + at(i + 1, k + 1) >= at(i, k) - 1e-9) pairs.push([olds[i++]!, news[k++]!])
    else if (at(i + 1, k) >= at(i, k + 1)) i++
    else k++
  }
  return pairs
}

function repeatsOf(entries: readonly Entry[], pairs: readonly Pair[], links: readonly Link[]): Matching['repeats'] {
  const linkOf = new Map(pairs.flatMap((pair, i) => pair.map((entry) => [entry, links[i]!] as const)))
  const repeats: Matching['repeats'] = new Map()
  for (const entry of entries) {
    if (linkOf.has(entry) || entry.traits.method !== 'GET') continue
    const twin = entry.unit.find((other) => linkOf.has(other) && likeness(entry.traits, other.traits) > 0.99)
    if (twin !== undefined) repeats.set(entry.placed, linkOf.get(twin)!)
  }
  return repeats
}
