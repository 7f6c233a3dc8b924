import { textParts } from '../../../java/jmeter-text.ts'
import { isSecretVariable } from '../../../../shared/task/secret-names.ts'
import { escaped } from '../../common/extractions.ts'
import { codeOfCondition, type ConditionCode } from '../code/condition-code.ts'
import { codeOfElement } from '../code/element-code.ts'
import { codeOfText } from '../code/text-code.ts'
import type { CodeOptions, Uses, WrittenCode } from '../code/written-code.ts'
import { rulesOf } from '../elements/extractor-rules.ts'
import type { PlanElement } from '../document/plan.ts'
import { referencesIn } from '../code/source.ts'
import { scriptNamesOf } from './script-names.ts'
import type { PlanValues } from '../variables/values.ts'
import { isRequest, isScript, isOfQueue } from '../document/element-kinds.ts'

/** Translates the scripts and texts of a plan, and so finds out which variables and properties its elements use. */

export interface Names {
  named: Set<string>
  /** Code also computes such names. */
  isOpen: boolean
}

/** Settings that name a variable which their element sets, and which it reads. */
const SETS = ['CounterConfig.name', 'variableName', 'ForeachController.returnVal', 'Variable']
const READS = ['Scope.variable', 'VARIABLE', 'ForeachController.inputVal']

/** The settings that a task needs before the run, with their texts or their beginnings. */
const EARLY_SETTING =
  /name="(?:[^"]*(?:\.domain|\.port|\.protocol|\.method|\.server|ncoding|filename|hroughput|File\.path|variableNames|mumValue|_timeout|Assertion\.duration)|(?:ThreadGroup|CounterConfig)\.[^"]*)">[^<]*|\.path">\$\{[^<}]*\}/g

/** Likewise: the loops of a thread group, its target level, and the rows of a Throughput Shaping Timer. */
const EARLY_LOAD =
  /main_controller"[^>]*[^/]>[^]{0,1000}?<\/elementProp>|"TargetLevel">[^<]*|"load_profile">[^]{0,20000}?<\/collectionProp>\s*<\/collectionProp>/g

/** The names in `${name}` and `${__P(name)}`, in the XML of a plan. */
export const VARIABLE_NAME = /(?<=\$\{)[^${}()]+(?=\})/g
const PROPERTY_NAME = /(?<=\$\{__(?:P|property)\()[^${}(),]+/g

export class Survey {
  readonly #xml: string
  readonly #values: PlanValues
  readonly #options: CodeOptions
  readonly #earlySettings: string
  readonly #known = new Map<PlanElement | string, WrittenCode>()
  readonly #methods = new Map<PlanElement, string[]>()
  readonly #uses = new Map<PlanElement, Uses[]>()

  constructor(xml: string, values: PlanValues, options: CodeOptions) {
    this.#earlySettings = [EARLY_SETTING, EARLY_LOAD].flatMap((one) => xml.match(one) ?? []).join('\n')
    this.#xml = xml
    this.#values = values
    this.#options = options
  }

  script(element: PlanElement): WrittenCode {
    const sampler = element.parent?.type.includes('Sampler') === true && { sampler: element.parent.name }
    return this.#translated(element, (options) => codeOfElement(element, { ...options, ...sampler }))
  }

  condition(element: PlanElement): ConditionCode {
    return this.#translated(element, (options) => codeOfCondition(element, options))
  }

  /** @param key tells the counters of this text from others. */
  text(text: string, key: string = ''): WrittenCode {
    return this.#translated(`${key} ${text}`, (options) => codeOfText(text, { ...options, key }))
  }

  names(elements: readonly PlanElement[], kind: keyof Uses): Names {
    const lists = elements.flatMap((element) => this.#usesOf(element)).map((uses) => uses[kind])
    return { named: new Set(lists.flatMap((list) => list ?? [])), isOpen: lists.includes(null) }
  }

  /** Whether a host, a load or the like names this variable or property. */
  isNeededEarly(name: string): boolean {
    return new RegExp(`[{(]${escaped(name)}[,)}]`).test(this.#earlySettings)
  }

  /** Whether the element is a script that calls such a method. */
  calls(element: PlanElement, method: RegExp): boolean {
    if (!isScript(element)) return false
    const methods = this.#methods.getOrInsertComputed(element, () =>
      scriptNamesOf(element, this.script(element).original).flatMap((one) => one.methods),
    )
    return methods.some((name) => method.test(name))
  }

  isUntranslated(element: PlanElement): boolean {
    return isScript(element) && !this.script(element).ok
  }

  /** Variables are read during the run, so that environments can change them. Only code that needs it gets their values. */
  #translated(key: PlanElement | string, write: (options: CodeOptions) => WrittenCode): WrittenCode {
    const first = this.#known.getOrInsertComputed(key, () => write(this.#options))
    if (first.ok) return first
    // `fixed` asks for the translation of a whole call, so it must not be asked for that call.
    const fixed = (text: string): string | null =>
      key === ` ${text}` || isSecretVariable(text.slice(2, -1)) ? null : this.#values.fixed(text)
    const second = write({ ...this.#options, fixed })
    return second.ok ? second : first
  }

  #usesOf(element: PlanElement): Uses[] {
    return this.#uses.getOrInsertComputed(element, () => this.#findUses(element))
  }

  #findUses(element: PlanElement): Uses[] {
    const { type, name, properties } = element
    const ofName = this.#inText(name)
    if (isScript(element)) return [...ofName, this.#ofScript(element)]
    const settings = (names: string[]): string[] => names.flatMap((one) => properties.peek(one).trim() || [])
    const set = [
      ...settings(SETS),
      ...properties.texts('UserParameters.names').map((one) => one.trim()),
      ...rulesOf(element, this.#values).map((rule) => rule.name),
    ]
    const known = (names: string[]): string[] | null => (names.some((one) => one.includes('${')) ? null : names)
    return [
      ...ofName,
      ...properties.settingTexts().flatMap((text) => this.#inText(text)),
      ...(type === 'IfController' ? [this.condition(element)].filter((one) => one.ok) : []),
      { reads: known(settings(READS)), writes: known(set), propertyReads: [], propertyWrites: [] },
    ]
  }

  /** What a script without a translation seems to use counts too, so that the task is ready for code in its place. */
  #ofScript(element: PlanElement): Uses {
    const written = this.script(element)
    if (written.ok) return written
    if (isIdleListener(element)) return { reads: [], writes: [], propertyReads: [], propertyWrites: [] }
    const scripts = scriptNamesOf(element, written.original)
    const references = element.properties.settingTexts().flatMap((text) => referencesIn(text))
    const found = (kind: 'writes' | 'propertyWrites', used: RegExp): string[] =>
      scripts.flatMap((one) =>
        one.isGuessed ? [...new Set(this.#xml.match(used))].filter((name) => one[kind].includes(name)) : one[kind],
      )
    const canChange = (name: string): boolean => !this.isNeededEarly(name)
    return {
      reads: [
        ...scripts.flatMap(({ reads }) => reads),
        ...references.flatMap(({ name, given }) => (given ? [] : name)),
      ],
      writes: found('writes', VARIABLE_NAME).filter((name) => canChange(name) || !this.#values.isDefined(name)),
      propertyReads: [],
      propertyWrites: found('propertyWrites', PROPERTY_NAME).filter(canChange),
    }
  }

  #inText(text: string): Uses[] {
    if (!text.includes('${')) return []
    return textParts(text).flatMap((part): Uses[] => {
      if (typeof part === 'string') return []
      const code = this.text(part.written)
      // A task can have a function that code lacks.
      return code.ok ? [code] : this.#inText(part.written.slice(2))
    })
  }
}

/** `id_2_g1` → `id_2_g1`, `id_2`, `id`: the names of the extractors that can set a variable. */
export function extractorNames(variable: string): string[] {
  const [, base] = /^(.+)_(?:g\d*|\d+|matchNr|ALL|)$/s.exec(variable) ?? []
  return base === undefined ? [variable] : [variable, ...extractorNames(base)]
}

/** The methods with which a listener can change a variable, a property, a result or the run. */
const EFFECT =
  /^(?:get(?:Variables|\w*Properties)|set(?:Property|Successful|Stop|Ignore|Response|Test|Start)|stop|exit|sleep)/

/** Most listeners only write reports. */
export function isIdleListener(element: PlanElement): boolean {
  const { type, properties } = element
  if (!type.endsWith('Listener') || properties.text('filename') !== '') return false
  if (referencesIn(properties.text('script')).some(({ name }) => name === '__setProperty')) return false
  return !scriptNamesOf(element).some(({ mayWrite, methods }) => mayWrite || methods.some((name) => EFFECT.test(name)))
}

/** The elements that need code whatever the rest of the plan is. */
export function elementsForCode(elements: readonly PlanElement[], survey: Survey): PlanElement[] {
  const read = survey.names(elements, 'reads').named
  return elements.filter((element) => {
    if (isScript(element)) return !isIdleListener(element)
    if (element.type === 'DummySampler') return [...element.all()].length > 0
    const { named, isOpen } = survey.names([element], 'propertyWrites')
    return isOpen || named.size > 0 || isOfQueue(element) || storedBy(element, survey).some((name) => read.has(name))
  })
}

/** The variables in which the functions of an element store their results, in places where only code can do so. */
function storedBy(element: PlanElement, survey: Survey): string[] {
  const isFollowed = isRequest(element) || /Manager$|^(?:ConfigTestElement|UserParameters)$/.test(element.type)
  const texts = element.properties
    .settingTexts()
    .filter((text) => !isFollowed || /__(?:\w+Sum|jexl|groovy|javaScript|BeanShell)/.test(text))
  const calls = [element.name, ...texts].filter((text) => text.includes('${__')).map((text) => survey.text(text))
  return calls.flatMap((code) => (code.ok ? (code.writes ?? []) : []))
}
